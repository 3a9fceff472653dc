/** Chooses the one decision that the cluster drawing shows: one of the engine's, or else what a timer awaits. */

import { displayedTimer } from "../replica-state.js";

/** @import { Decision } from "../engine-types.js" */
/** @import { Still } from "../share/still.js" */
/** @import { Frame } from "../types.js" */

/**
 * @typedef {object} Pill a decision as it is drawn
 * @property {number} replica
 * @property {Decision["kind"] | "timer"} kind
 * @property {string} label
 * @property {{ have: number, need: number } | null} tally
 * @property {number | null} op
 * @property {number | null} event the number of the event that explains it
 */

/**
 * @typedef {Pill & { key: string, isOpen: boolean, isRoutine: boolean, isOld: boolean }} Candidate
 *   key: stays the same while a tally grows; isOld: worth keeping on screen, but not worth bringing there
 */

/** For how many ticks a decision is news, by what it compared. A reason without values, such as a status, is soon untrue. */
const NEWS_TICKS = { tally: 5, values: 15, nothing: 0 };
/** A healthy cluster resets its timers at least once in this many heartbeat intervals. */
const OVERDUE_HEARTBEATS = 1.5;
/** What makes one decision outrank another. Ties keep the engine's order. */
const WEIGHTS = { isNew: 3, isFollowed: 2, isNamed: 2, isNamedFirst: 1, isRoutine: -4, lacksValues: -3 };

/** @type {Record<string, string | undefined>} */
const AWAITED = {
  "heartbeat-wait": "a heartbeat",
  "view-change-wait": "a new primary",
  abdicate: "a commit",
  probe: "its peers",
};

/**
 * @param {Frame} frame
 * @param {Still} still of that frame
 * @returns {Candidate[]} best first
 */
export function candidatesOf(frame, still) {
  const { subject, mentions, hiddenDecisions = [] } = still;
  const ownOp = frame.data.writes.findLast(({ text }) => text)?.entry?.op;
  const followedOps = [subject?.op ?? ownOp, ...(mentions?.ops ?? [])];
  const ranked = frame.decisions.flatMap((decision) => {
    const { replica, kind, compared, op, event, tick, is_open: isOpen } = decision;
    const isFollowed = op !== null && followedOps.includes(op);
    const isRoutine = decision.is_routine && !isFollowed;
    if (subject && !subject.own && (isRoutine || !fitsStory(decision, still, isFollowed))) return [];
    const tally = compared?.is === "tally" ? { have: compared.have, need: compared.need } : null;
    const isOld = !isOpen && kind !== "truncation" && frame.tick - tick > NEWS_TICKS[compared?.is ?? "nothing"];
    const label = labelOf({ ...decision, label: ackersText(decision, frame) ?? decision.label }, subject?.op);
    const score =
      WEIGHTS.isNew * Number(tick === frame.tick) +
      WEIGHTS.isFollowed * Number(isFollowed) +
      WEIGHTS.isNamed * Number(mentions?.nodes.includes(`${replica}`) ?? false) +
      WEIGHTS.isNamedFirst * Number(mentions?.nodes[0] === `${replica}`) +
      WEIGHTS.lacksValues * Number(kind === "refusal" && !compared) +
      WEIGHTS.isRoutine * Number(isRoutine);
    const key = `${replica} ${kind} ${tally ? op : label}`;
    return [{ replica, kind, label, tally, op, event, key, isOpen, isRoutine, isOld, score }];
  });
  ranked.sort((a, b) => b.score - a.score);
  return [...ranked, ...overdueTimers(frame, still)].filter(({ replica, kind }) => !hiddenDecisions.includes(kind) && !subject?.dimmed.includes(replica));
}

/**
 * A guided frame has one subject, and replicas refuse stray messages all the time.
 * @param {Decision} decision
 * @param {Still} still
 * @param {boolean} isFollowed whether its op is the subject, or is named
 */
function fitsStory({ replica, kind, compared }, { subject, mentions }, isFollowed) {
  if (kind === "acks") return isFollowed || subject?.op === 0;
  if (kind !== "refusal") return true;
  const place = mentions?.nodes.indexOf(`${replica}`) ?? -1;
  return compared ? place >= 0 : place === 0;
}

/** @param {Decision} decision @param {number | undefined} followedOp which has tiles, and needs no naming */
function labelOf({ kind, label, compared, op }, followedOp) {
  if (kind === "refusal") return `refused: ${label}`;
  const isAboutOp = compared?.is === "tally" && (compared.of === "acks" || compared.of === "nacks");
  return isAboutOp && op !== null && op !== followedOp ? `${label} for op ${op}` : label;
}

/**
 * “2 of 2 acks” would read as both backups, although the primary counts its own.
 * @param {Decision} decision
 * @param {Frame} frame
 * @returns {string | undefined} who acked, if two acks have just committed its op
 */
function ackersText({ kind, compared, op, tick }, { counted }) {
  if (kind !== "acks" || compared?.is !== "tally" || compared.have !== 2 || compared.need !== 2) return undefined;
  // Only an op's first commit is recorded. A later primary commits it again, with other acks.
  const from = counted.commits.find((commit) => commit.op === op && commit.tick >= tick)?.from;
  return from?.length === 2 ? `R${from[0]} + R${from[1]} acks` : undefined;
}

/** @param {number} ticks */
const silenceText = (ticks) => `no heartbeat for ${(ticks / 100).toFixed(1)} s`;

/** @param {Frame} frame @param {Still} still @returns {Candidate[]} the first to expire comes first */
function overdueTimers({ replicas, knobs }, still) {
  const overdue = replicas.flatMap((replica) => {
    const { wait, role } = still.replicas[replica.id];
    // The ring of a joining replica is its state transfer.
    const timer = wait > 0 && role !== "joining" ? displayedTimer(replica) : null;
    if (!timer || !AWAITED[timer.timer]) return [];
    return timer.of - timer.left > OVERDUE_HEARTBEATS * knobs.heartbeat_ticks ? [{ ...timer, replica: replica.id }] : [];
  });
  overdue.sort((a, b) => a.left - b.left);
  return overdue.map(({ replica, timer, of, left }) => ({
    replica,
    kind: "timer",
    label: still.focus && timer === "heartbeat-wait" ? silenceText(of - left) : `awaits ${AWAITED[timer]}`,
    tally: null,
    op: null,
    event: null,
    key: `${replica} ${timer}`,
    isOpen: true,
    isRoutine: false,
    isOld: false,
  }));
}

/**
 * Adds the decision to a picture that does not move.
 * @param {Frame} frame
 * @param {Still} still
 * @param {import("../story/marks.js").Marks | null} marks of its card. If that asks a question, a decision could give away the answer
 * @returns {Still}
 */
export function withDecision(frame, still, marks) {
  const candidates = marks?.shows.includes("question") ? [] : candidatesOf(frame, still);
  return { ...still, decision: candidates.find(({ isOld, isRoutine }) => !isOld && !isRoutine) };
}
