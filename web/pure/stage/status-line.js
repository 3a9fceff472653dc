/** Chooses what the line under the cluster says: a violation, a step, a milestone or the diagnosis, and less while a story card speaks. */

import { secondsText } from "../format.js";
import { lossText, verdictOf } from "../verdict.js";
import { violatedProperties } from "../violations.js";
import { narrate } from "./narration.js";
import { diagnosisMentions, milestoneMentions, violationMentions } from "./status-subject.js";

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {object} StatusLine
 * @property {import("./narration.js").Narration["tone"] | "violated"} tone
 * @property {string} label the name of a milestone, or the time of a violation
 * @property {string} loss the acknowledged ops that were lost
 * @property {string} text
 * @property {import("./mentions.js").Mentions} mentions what it is about
 */

/** @typedef {import("./step-text.js").StepReport & { frame: Frame, isBack: boolean }} Step with the frame after it */

/** @type {Record<import("../types.js").MilestoneKind, string>} */
const MILESTONE_LABELS = {
  timeout: "Timeout",
  votes: "Votes",
  "do-view-change": "DoViewChange",
  merge: "Merge",
  "start-view": "StartView",
  "first-commit": "First commit",
  truncation: "Truncation",
  repair: "Repair",
  recovery: "Recovery",
  handover: "Handover",
  configuration: "New configuration",
  violation: "Violation",
};

/** The caption steps at which a card that its author wrote describes the run. */
const SPEAKING = ["card", "way", "end"];
/** How long a violation is reported between two cards. Playback pauses within this time for one that no card explains. */
const VIOLATION_TICKS = 100;

/**
 * @param {Frame} frame
 * @param {object} [context]
 * @param {import("./forecast.js").Forecast} [context.forecast]
 * @param {import("../types.js").Milestone | null} [context.milestone]
 * @param {{ step: string, text: string, told?: { outcome: { subject?: string } | null } } | null} [context.caption]
 * @param {Step | null} [context.lastStep]
 * @param {boolean} [context.hasHeadline] it is under free play's headline
 * @returns {StatusLine | null} null if there is nothing to add to the card or the headline
 */
export function statusLine(frame, { forecast, milestone, caption, lastStep, hasHeadline } = {}) {
  // Playback goes on under the outcome of a card that waited, as it does between cards. Until one applies, the card has no text.
  const step = caption?.step === "outcome" && caption.text ? "way" : (caption?.step ?? "");
  const isCardSpeaking = SPEAKING.includes(step);
  const violated = violatedProperties(frame.violations);
  const stepped = lastStep?.frame === frame && step !== "card" ? lastStep : null;
  // A story moves on from its violation. The card that explains one comes a tick after it.
  const age = step === "way" ? VIOLATION_TICKS : 1;
  const isCurrent = !(isCardSpeaking || stepped?.text) || violated.some(({ first }) => frame.tick <= first.tick + age);
  if (violated.length > 0 && isCurrent) {
    const { tick, words } = violated[0].first;
    const text = step === "broke" ? "show its history." : words;
    const mentions = violationMentions(violated[0].first);
    return { tone: "violated", label: `Violated at ${secondsText(tick)}`, loss: "", text, mentions };
  }
  const loss = lossText(frame);
  if (milestone && !isCardSpeaking) {
    const { kind, row } = milestone;
    const text = `${row.replica === null ? "" : `R${row.replica} `}${row.text}.`;
    return { tone: "waiting", label: MILESTONE_LABELS[kind], loss, text, mentions: milestoneMentions(milestone) };
  }
  const { tone, text: diagnosis } = narrate(frame, forecast, hasHeadline);
  const change = frame.membership.text ?? "";
  const text = `${frame.diagnosis.names_change ? "" : change} ${diagnosis.trim()}`.trim();
  const line = { tone, label: "", loss, text, mentions: diagnosisMentions(frame.diagnosis) };
  if (stepped) {
    const label = stepped.isBack ? "Back to" : "This step";
    const mentions = stepped.mentions ?? line.mentions;
    return { ...line, label, text: stepped.text || `Nothing to report. ${text}`, mentions };
  }
  if (!isCardSpeaking) {
    const whole = (text + minorityText(frame)).trim();
    return whole || loss ? { ...line, text: whole } : null;
  }
  // An outcome with a subject was written for these faults, so it needs no second narrator.
  const isOutcome = caption?.step === "outcome" && !caption.told?.outcome?.subject;
  // An outcome is about the write, and about the replicas that are down. Nothing else would describe the reader's other faults.
  const hasOtherFault = isOutcome && frame.active_faults.some(({ by, undo }) => by === "person" && !undo[0]?.startsWith("restart."));
  if (isOutcome && !hasOtherFault && frame.diagnosis.phase === "no-quorum") return { ...line, text: frame.diagnosis.text };
  if (hasOtherFault || (isOutcome && (tone === "stalled" || verdictOf(frame).state === "suspended"))) return line;
  return loss || change ? { ...line, text: change } : null;
}

/** Explains commits by a minority, which look like a bug to someone who knows Raft. @param {Frame} frame */
function minorityText({ diagnosis, effective_quorums: quorums, membership }) {
  if (!diagnosis.is_safe_minority) return "";
  const count = membership.members.length;
  return ` A commit needs only ${quorums.replication} of ${count}, because a view change needs ${quorums.view_change}: the two always overlap.`;
}
