/** Decides the verdict on a run, and on each invariant, from one frame. Everything that shows a verdict gets it here. */

import { secondsText } from "./format.js";
import { violatedProperties } from "./violations.js";

/**
 * @typedef {import("./types.js").Frame} Frame
 * @typedef {keyof typeof VERDICT_ICONS} VerdictState
 * @typedef {{ state: VerdictState, label: string, detail: string }} PageVerdict label: a few words; detail: sentences, or empty
 */

/** Stroked paths in a 16 × 16 box. */
export const VERDICT_ICONS = {
  holds: "M2.5 8.5l3.6 3.8L13.5 4",
  suspended: "M2 8a6 6 0 1 0 12 0A6 6 0 1 0 2 8M5 8h6",
  lost: "M8 2l6.5 12h-13zM8 6.5v3.5M8 11v1.5",
  violated: "M1 8a7 7 0 1 0 14 0A7 7 0 1 0 1 8M8 4v5M8 10.5v1.8",
};

const DURABILITY = "I4";
const AVAILABILITY = "I16";

/**
 * The verdict covers all groups, up to the frame's tick.
 * @param {Frame} frame
 * @param {number} [violationAhead] the tick of a violation that was seen before rewinding to this frame
 * @returns {PageVerdict}
 */
export function verdictOf(frame, violationAhead) {
  const violated = violatedProperties(frame.violations);
  const { kind } = frame.verdict;
  if (violated.length > 0) {
    return { state: "violated", label: `${violated.length} ${violated.length === 1 ? "invariant" : "invariants"} violated`, detail: violated[0].first.words };
  }
  if (kind === "engine-fault" || kind === "stuck") return { state: "violated", label: kind === "stuck" ? "Unexpected stall" : "Engine error", detail: "" };
  if (kind === "memory-limit") return { state: "suspended", label: "Memory limit reached", detail: "" };
  if (frame.lost_ops > 0) {
    const detail = lossText(frame) + (isLossPermitted(frame) ? " No invariant is violated." : "");
    return { state: "lost", label: "Data lost", detail };
  }
  if (kind === "excused") return { state: "suspended", label: "Expected stall", detail: "No invariant is violated, but the replicas cannot converge." };
  const { is_expected: isExpected, context, text } = frame.diagnosis;
  if (isExpected)
    return { state: "suspended", label: "Safe, may stall", detail: `The safety invariants hold. Availability is not checked now. ${context}${text}` };
  if (violationAhead === undefined) return { state: "holds", label: "Invariants hold", detail: "" };
  return { state: "holds", label: "No violation yet", detail: `An invariant is violated later, at ${secondsText(violationAhead)}.` };
}

/** @param {Frame} frame @param {import("./types.js").Check} check @returns {VerdictState} */
export function invariantState(frame, { id, state }) {
  if (state === "violated") return state;
  if (id === DURABILITY && frame.lost_ops > 0) return "lost";
  const isSuspended = id === AVAILABILITY ? frame.diagnosis.is_expected : frame.suspensions.some(({ invariant, is_current }) => invariant === id && is_current);
  return isSuspended ? "suspended" : "holds";
}

/** @param {Frame} frame @returns {string} empty unless acknowledged ops were lost without a violation */
export function lossText(frame) {
  const lost = frame.lost_ops;
  return lost > 0 ? `${lost} acknowledged ${lost === 1 ? "op" : "ops"} lost${isLossPermitted(frame) ? ", outside the fault model" : ""}.` : "";
}

/** The durability checker judges a loss when the next view starts. @param {Frame} frame */
const isLossPermitted = ({ totals, lost_ops: lost }) => totals.acked_ops_lost >= lost;
