/**
 * Reduces a recording to what its decisions counted, for a figure that hides extras. A failover has two pages, since
 * their labels do not fit on one: the view change, and then the write of the last reply.
 */

/** @import { Arrow, LaneDecision, LaneWait } from "../engine-types.js" */
/** @import { Range } from "../timeline/types.js" */
/** @import { Mark } from "./subject.js" */
/** @import { Recording } from "./types.js" */

/** Leaves room for the new primary's bar. */
const TICKS_AFTER_START = 4;
/** Room before a write, as a share of its length, so that its request misses the labels of roles and faults. */
const LEAD_IN = 0.35;

/** @param {Recording} run @param {Range} range @param {number} now @returns {{ runs: Recording[], range: Range }} */
export function essentialsOf(run, range, now) {
  const replies = run.waits.filter(({ kind, until }) => kind === "reply" && until !== null && until <= range.to);
  const reply = replies.sort((a, b) => (a.until ?? 0) - (b.until ?? 0)).at(-1);
  const merge = run.decisions.findLast(({ kind }) => kind === "merge");
  if (!merge) return { runs: [reply ? writeOf(run, reply, 0) : run], range };
  const change = viewChangeOf(run, merge);
  const starts = change.arrows.filter(({ kind, sent }) => kind === "StartView" && sent >= merge.tick);
  const [first] = starts;
  if (!first || !reply || (reply.until ?? 0) <= first.sent) return { runs: [change], range };
  const arrivals = starts.filter(({ sent }) => sent === first.sent).map(({ ended }) => ended ?? range.to);
  const to = Math.min((reply.until ?? 0) - 1, Math.max(...arrivals) + TICKS_AFTER_START);
  if (now <= to) return { runs: [change], range: { ...range, to } };
  const write = writeOf(run, reply, merge.tick);
  // An op of the old view reaches the backups with the new log.
  if (!write.arrows.some(({ kind }) => kind === "Prepare")) write.arrows.unshift(...starts);
  const sent = Math.min(now, ...write.arrows.map((arrow) => arrow.sent));
  const from = Math.max(Math.min(sent - 1, first.sent), sent - Math.ceil((range.to - sent) * LEAD_IN));
  return { runs: [write], range: { ...range, from } };
}

/** @param {Recording} run @param {LaneWait} reply @param {number} from a tick @returns {Recording} */
function writeOf(run, reply, from) {
  const requests = run.breakdowns.get(reply.event ?? -1)?.requests ?? [];
  /** @param {Mark} mark @param {number} tick */
  const belongs = ({ topic, op }, tick) => topic !== "view-change" && op === reply.op && tick >= from;
  // A retry that crossed the reply changed nothing.
  const answer = run.arrows.find(({ kind, op, effect }) => kind === "Reply" && op === reply.op && effect === "counted");
  const arrows = run.arrows.filter((arrow) => {
    if (arrow.effect !== "counted" || (arrow.ended ?? from) < from) return false;
    if (arrow.kind !== "Request") return belongs(arrow, arrow.sent);
    return requests.includes(arrow.key) && arrow.sent <= (answer?.sent ?? Infinity);
  });
  const acks = arrows.filter(({ kind }) => kind === "PrepareOk");
  const lanes = [reply.lane, ...acks.flatMap((ack) => [ack.from, ack.to])];
  const takesPart = (/** @type {string} */ lane) => acks.length === 0 || lanes.includes(lane);
  return {
    ...run,
    isEssential: true,
    arrows: arrows.filter((arrow) => arrow.kind === "Request" || [arrow.from, arrow.to].every(takesPart)),
    waits: run.waits.filter((wait) => wait === reply || (belongs(wait, wait.from) && takesPart(wait.lane))),
    decisions: run.decisions.filter((it) => it.kind === "violation" || (belongs(it, it.tick) && takesPart(it.lane))),
  };
}

/** @param {Recording} run @param {LaneDecision} merge @returns {Recording} */
function viewChangeOf(run, merge) {
  const opening = run.decisions.find(({ topic }) => topic === "view-change");
  const counted = run.arrows.filter(({ topic, effect }) => topic === "view-change" && effect === "counted");
  const votes = counted.filter(({ kind }) => kind === "StartViewChange");
  // The new primary may have joined a view change whose votes another replica counted.
  const entered = run.decisions.find(({ kind }) => kind === "view-change")?.lane;
  const voteTo = (/** @type {string | undefined} */ lane) => votes.find(({ to }) => to === lane);
  const counter = (voteTo(merge.lane) ?? voteTo(entered) ?? votes.at(0))?.to;
  const firstVotes = run.arrows.filter(({ kind, from, effect }) => {
    return kind === "StartViewChange" && from === opening?.lane && effect === "counted";
  });
  const firstVote = firstVotes.find(({ to }) => to === counter) ?? firstVotes.at(0);
  const isKept = (/** @type {Arrow} */ arrow) => {
    if (votes.includes(arrow)) return arrow.to === counter;
    return counted.includes(arrow) && (arrow.from === merge.lane || arrow.to === merge.lane);
  };
  const abdicated = run.decisions.filter(({ kind }) => kind === "abdication").map(({ lane }) => lane);
  const oldPrimary = run.strip.roles.findLast(({ role, from }) => role === "primary" && from < merge.tick)?.replica;
  /** The old primary's timeout explains nothing unless it led to the view change. @param {string} lane */
  const isCause = (lane) => lane !== String(oldPrimary) || abdicated.includes(lane) || lane === opening?.lane;
  return {
    ...run,
    isEssential: true,
    arrows: run.arrows.filter((arrow) => arrow === firstVote || isKept(arrow)),
    waits: run.waits.filter(({ kind, topic, lane, from, until }) => {
      if (kind === "reply") return from < merge.tick && (until ?? Infinity) > merge.tick;
      return kind === "timeout" && topic === "view-change" && isCause(lane);
    }),
    decisions: run.decisions.filter((it) => it.kind === "violation" || it === merge || it === opening),
  };
}
