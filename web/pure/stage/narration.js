/** The status line under the cluster: the engine's diagnosis, and a countdown to the next predicted event. */

import { isBlocked, wireOf } from "../wires.js";

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {import("../types.js").Prediction} Prediction
 * @typedef {{ tone: "ok" | "waiting" | "stalled", text: string }} Narration
 */

/** Shorter countdowns would be gone before they are read. */
const COUNTDOWN_TICKS_MIN = 30;

/** @param {number} ticks */
const seconds = (ticks) => `${(Math.ceil(ticks / 10) / 10).toFixed(1)}\u00a0s`;

/**
 * @param {Frame} frame
 * @param {import("./forecast.js").Forecast} [forecast] without one, nothing is said about the future
 * @param {boolean} [hasHeadline] leave out what free play's headline, fault chips and picture show
 * @returns {Narration}
 */
export function narrate(frame, { timeline, remedy } = {}, hasHeadline = false) {
  const { tick, diagnosis } = frame;
  const { cause } = diagnosis;
  const context = hasHeadline && !mayNameTimeout(frame) ? "" : diagnosis.context;
  const text = hasHeadline && repeatsHeadline(frame) ? "" : diagnosis.text;
  if (cause === null) {
    const isStalling = timeline?.stalls.some(([from, until]) => from <= tick && tick < until);
    if (isStalling) return { tone: "waiting", text: `${context}A request is waiting.${countdown(frame, timeline)}` };
    return { tone: "ok", text: context + text + (hasHeadline ? "" : queuedText(frame)) };
  }
  const isHealingFutile = diagnosis.is_stalled && remedy?.is_futile;
  const isPermanent = isHealingFutile && remedy.is_complete && !timeline?.commits.some((at) => at > tick);
  const outlook = (isHealingFutile ? futileText(remedy, cause) : "") + (isPermanent ? "" : countdown(frame, timeline));
  return { tone: diagnosis.is_stuck || isPermanent ? "stalled" : "waiting", text: context + text + outlook };
}

/** Beside the faults, the context names a timeout that is too short, which has no chip. @param {Frame} frame */
function mayNameTimeout({ diagnosis, suspensions }) {
  return diagnosis.quorum.length === 0 && suspensions.some(({ reason }) => reason === "timeouts");
}

/** @param {Frame} frame @returns {boolean} whether the diagnosis has no fact or number beyond the headline's */
function repeatsHeadline(frame) {
  const { cause, phase, ops, primary, names_change: namesChange } = frame.diagnosis;
  if (namesChange) return false;
  if (cause !== null) return cause === "primary-silent" && phase === "timeout";
  const hasStalledClient = frame.clients.some(({ id, state }) => {
    const wires = [wireOf(frame, `c${id}`, `${primary}`), wireOf(frame, `${primary}`, `c${id}`)];
    return state === "waiting" && wires.some(stopsMessages);
  });
  const namesFirstCommit = ops.length > 0;
  return !hasStalledClient && !namesFirstCommit;
}

/** @param {import("../types.js").Wire | undefined} wire */
function stopsMessages(wire) {
  return wire !== undefined && (isBlocked(wire) || wire.clogged || wire.filtered.length + wire.held_kinds.length > 0);
}

/** @param {Prediction} remedy @param {Frame["diagnosis"]["cause"]} cause */
function futileText({ from, until, undecidable }, cause) {
  const reason =
    undecidable === null || cause === "undecided-op" || cause === "data-lost" ? "" : `: no log has a copy of op ${undecidable}, which may have been committed`;
  return ` Healing brings no commit within ${seconds(until - from)}${reason}.`;
}

/** @param {Frame} frame @param {Prediction | undefined} timeline */
function countdown({ tick, step, entered_view: view, diagnosis }, timeline) {
  const { phase } = diagnosis;
  if (!timeline || phase === "no-quorum") return "";
  // A prediction that began in the middle of a tick covers only the rest of that tick.
  const first = step > 0 && timeline.from === tick ? tick : tick + 1;
  const next = (/** @type {number[]} */ ticks) => (ticks.find((at) => at >= first) ?? Number.POSITIVE_INFINITY) - tick;
  const commit = next(timeline.commits);
  const change = next(timeline.view_changes.flatMap(([at, entered]) => (entered > view ? [at] : [])));
  // Mention an abdication only if the backups are not about to time out anyway.
  const abdication = phase === "normal" ? next(timeline.abdications) : Number.POSITIVE_INFINITY;
  const left = Math.min(commit, change, abdication);
  if (!Number.isFinite(left) || (left < COUNTDOWN_TICKS_MIN && phase !== "timeout")) return "";
  const abdicating = timeline.abdicating[timeline.abdications.indexOf(tick + abdication)];
  const upset = left === change ? "The next view change begins" : `R${abdicating} abdicates`;
  const what = left === commit ? "The next commit is" : upset;
  return ` ${what} in ${seconds(Math.max(1, left))}.`;
}

/** @param {Frame} frame */
function queuedText({ links }) {
  const queued = links.reduce((sum, { clogged, waiting }) => sum + (clogged ? waiting : 0), 0);
  return queued === 0 ? "" : ` ${queued} ${queued === 1 ? "packet is" : "packets are"} queued on clogged links.`;
}
