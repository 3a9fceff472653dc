/**
 * Reduces a recording to what its decisions counted, for a figure that hides extras. A failover has two pages, since
 * their labels do not fit on one: the view change, and then the write of the last reply. A figure that follows a typed
 * write has a page for each view change, and one for each stretch between them.
 */

import { within } from "./read.js";

/** @import { Arrow, LaneDecision, LaneWait } from "../engine-types.js" */
/** @import { Marks } from "../story/marks.js" */
/** @import { Range } from "../timeline/types.js" */
/** @import { Mark } from "./subject.js" */
/** @import { Recording } from "./types.js" */

/** Leaves room for the new primary's bar. */
const TICKS_AFTER_START = 4;
/** Room before a write, as a share of its length, so that its request misses the labels of roles and faults. */
const LEAD_IN = 0.35;

/** A step that names a replica or another client shows what reached it in this time. */
const RECENT_TICKS = 60;

/**
 * @param {Recording} run
 * @param {Range} range
 * @param {number} now
 * @param {Marks | null} followed
 * @returns {{ runs: Recording[], range: Range }}
 */
export function essentialsOf(run, range, now, followed = null) {
  if (followed && followed.writes.length > 0) return pageOfWrite(run, range, now, followed);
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

/** Each lasts from its first vote until the new log has arrived. @param {Recording} run @param {Range} range */
function viewChangesIn({ decisions, arrows }, range) {
  let free = range.from;
  return decisions.flatMap((merge) => {
    if (merge.kind !== "merge" || merge.tick < free) return [];
    const later = decisions.filter(({ tick }) => tick >= free);
    const opening = later.find(({ topic, kind }) => topic === "view-change" && kind !== "truncation");
    const starts = arrows.filter(({ kind, view }) => kind === "StartView" && view === merge.view);
    const arrivals = starts.filter(({ sent }) => sent === starts[0].sent).map(({ ended }) => ended ?? range.to);
    const to = Math.min(range.to, Math.max(merge.tick, ...arrivals) + TICKS_AFTER_START);
    free = to + 1;
    return { from: Math.min(merge.tick, (opening?.tick ?? merge.tick) + TICKS_AFTER_START), to, merge };
  });
}

/** @param {Recording} run @param {Range} range @param {number} now @param {Marks} marks */
function pageOfWrite(run, range, now, marks) {
  const changes = viewChangesIn(run, range);
  const index = changes.findLastIndex(({ from }) => from <= now);
  const [change, next] = [changes[index], changes[index + 1]];
  const own = writeMarked(run, marks, now);
  const isAboutWrite = own.arrows.some(({ ended }) => ended === now);
  if (change && now <= change.to && !isAboutWrite) {
    const page = { from: changes[index - 1]?.to ?? range.from, to: change.to };
    return { runs: [viewChangeOf(within(run, page), change.merge)], range: page };
  }
  const to = Math.max(now, next ? next.from - 1 : range.to);
  if (!change) return { runs: [own], range: { from: range.from, to } };
  const sent = Math.min(now, ...own.arrows.flatMap((arrow) => (arrow.sent >= change.merge.tick ? arrow.sent : [])));
  const leadIn = Math.max(TICKS_AFTER_START, Math.ceil(Math.min(RECENT_TICKS, to - sent) * LEAD_IN));
  const from = Math.max(range.from, sent - leadIn);
  return { runs: [own], range: { from, to } };
}

/**
 * @param {Recording} run
 * @param {Marks} marks
 * @param {number} now
 * @returns {Recording} every entry that was made of the write, and what has just reached the marked nodes
 */
function writeMarked(run, { writes, nodes, ops }, now) {
  const worded = run.arrows.filter(({ word }) => word !== null && writes.includes(word));
  const requests = worded.filter(({ kind }) => kind === "Request").sort((a, b) => a.sent - b.sent);
  const client = requests[0]?.from;
  const answer = run.waits.find(({ kind, lane, from, until }) => {
    return kind === "reply" && lane === client && from <= requests[0].sent && (until ?? Infinity) >= requests[0].sent;
  });
  const end = answer?.until ?? Infinity;
  const prepares = worded.filter(({ kind }) => kind === "Prepare");
  /** After a view change, its op may be another write's. @param {{ op: number | null, view: number | null }} mark */
  const isOwn = ({ op, view }) => {
    if (op === null) return false;
    return op === answer?.op || prepares.some((prepare) => prepare.op === op && prepare.view === view);
  };
  const isRecent = (/** @type {number | null} */ tick) => tick !== null && tick <= now && tick > now - RECENT_TICKS;
  const others = nodes.filter((node) => node !== client);
  const replies = run.arrows.filter(({ kind }) => kind === "Reply");
  const otherReply = replies.findLast(({ to, ended }) => others.includes(to) && isRecent(ended));
  const isCatchingUp = (/** @type {string} */ lane) => now > end && others.includes(lane);
  const isKept = (/** @type {Arrow} */ arrow) => {
    const { kind, topic, effect, sent, to } = arrow;
    // Retries that came to nothing would hide the rest.
    if (kind === "Request") return requests.includes(arrow) && (arrow === requests[0] || arrow.op !== null);
    if (kind === "Prepare") return prepares.includes(arrow) && sent <= end && isFirstOfItsKind(arrow, prepares);
    if (kind === "RepairPrepare" && isOwn(arrow) && sent <= end) return effect === "counted";
    if (topic === "repair") return effect === "counted" && isRecent(sent) && (isCatchingUp(to) || bringsLog(arrow));
    if (kind === "Reply") return arrow === otherReply || (to === client && isOwn(arrow) && sent <= end);
    return kind === "PrepareOk" && isOwn(arrow) && sent <= end && (effect === "counted" || effect === null);
  };
  const truncations = run.decisions.filter(({ kind, op, view }) => {
    return kind === "truncation" && (isOwn({ op, view }) || ops.includes(op ?? 0));
  });
  /** @param {Arrow} arrow */
  const bringsLog = ({ kind, to, ended }) => {
    return kind === "StartView" && truncations.some(({ lane, tick }) => lane === to && tick === ended);
  };
  return {
    ...run,
    isEssential: true,
    arrows: run.arrows.filter(isKept),
    waits: run.waits.filter((wait) => {
      const { kind, topic, lane, until } = wait;
      if (kind === "reply") return wait === answer || (lane === otherReply?.to && until === otherReply.ended);
      if (topic === "view-change") return kind === "timeout";
      return topic === "commit" && kind !== "timeout" && isOwn(wait) && wait.from <= end;
    }),
    decisions: run.decisions.filter((decision) => {
      const { kind, tick, lane, topic } = decision;
      if (kind === "violation" || truncations.includes(decision)) return true;
      if (topic === "repair") return isCatchingUp(lane) && isRecent(tick);
      return kind === "commit" && isOwn(decision) && tick <= end;
    }),
  };
}

/** A Prepare that is resent in vain adds nothing. @param {Arrow} arrow @param {Arrow[]} prepares */
function isFirstOfItsKind(arrow, prepares) {
  const first = prepares.find(({ to, op, view }) => to === arrow.to && op === arrow.op && view === arrow.view);
  return arrow === first || arrow.effect === "counted";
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
