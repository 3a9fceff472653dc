/**
 * Decides what the cluster shows at a card that has a `Subject:`, before any layout. The result is also a valid guided
 * still, which is how a poster's code and a thumbnail draw it.
 */

import { guidedStill } from "../stage/subject.js";
import { isClient, sideOf, splitOf, walledSplitOf } from "../stage/sides.js";
import { shortViewText } from "../views.js";
import { arrowsOf } from "./arrows.js";
import { readCard, slotsOf } from "./card.js";
import { reportsOf } from "./clients.js";
import { logsOf } from "./logs.js";

/** @import { CardMark } from "../engine-types.js" */
/** @import { Still, StillReplica } from "../share/still.js" */
/** @import { Context, Quorum, Subject } from "../stage/subject.js" */
/** @import { Frame, Packet, Replica } from "../types.js" */
/** @import { Card } from "./card.js" */
/** @import { Cue, Log } from "./types.js" */

/**
 * The lines that each of these marks writes beside a replica's tiles.
 * @type {Partial<Record<CardMark, (replica: Replica) => string[]>>}
 */
const VARIABLES = {
  "log.view": ({ log_view }) => [`log.view = ${shortViewText(log_view)}`],
  "log.last_op_view": ({ log }) => [`log.last_op_view = ${shortViewText(log.at(-1)?.view ?? 0)}`],
  "commit numbers": ({ up, commit_max }) => (up ? [`commit number ${commit_max}`] : []),
  "saved replies": ({ up, primary, sessions }) => {
    const answered = sessions.filter(({ request }) => up && primary && request > 0);
    return answered.map(({ client, request }) => `saved reply: C${client} #${request}`);
  },
};

/**
 * Like `guidedStill`, which it is without a cue.
 * @param {Frame} frame
 * @param {Packet[]} packets
 * @param {number} now virtual time in ticks, with a fraction
 * @param {Context & { cue?: Cue | undefined }} context
 * @returns {Still}
 */
export function focusedStill(frame, packets, now, { cue, ...context }) {
  if (!cue) return guidedStill(frame, packets, now, context);
  const card = readCard(cue, context.marks, frame);
  const slots = slotsOf(cue.story);
  const kept = context.op ? [...new Set([context.op, ...card.ops])].slice(0, slots) : card.ops;
  const ops = [...kept].sort((a, b) => a - b);
  const mentions = { nodes: card.nodes, ops: kept, kinds: card.kinds };
  const guided = guidedStill(frame, packets, now, { ...context, mentions, hidesAcks: card.hidesAcks });
  const subject = /** @type {Subject} */ (guided.subject);
  const logs = logsOf(frame, packets, card, ops).map((log, id) => {
    const fault = frame.replicas[id].disk.faults.find((each) => each.is_on_disk);
    const variables = card.details.flatMap((mark) => VARIABLES[mark]?.(frame.replicas[id]) ?? []);
    return { ...log, variables, diskFault: card.isAboutDisk ? fault?.label : undefined };
  });
  const arrows = arrowsOf(frame, packets, card).filter(({ fate }) => !cue.isMoving || fate === "held");
  const involved = [`${card.you}`, ...arrows.flatMap(({ from, to }) => [from, to])];
  const isNamed = (/** @type {string} */ node) => card.isOpenEnded || [...card.nodes, ...involved].includes(node);
  const unnamed = [...logs.keys()].filter((id) => !isNamed(`${id}`) && frame.replicas[id].up);
  const dimmed = card.nodes.every(isClient) ? [] : unnamed;
  const clients = frame.clients.map(({ id }) => {
    const isDimmed = !isNamed(`c${id}`);
    const reports = isDimmed && card.hidesAcks ? [] : reportsOf(frame, id, card.quoted);
    // In a story, the author has placed the clients, and can say why.
    const explainsSide = cue.story.lesson && reports.length < 2 && reachesEverySide(guided, `c${id}`);
    return { isDimmed, reports: explainsSide ? [...reports, { wordings: ["reaches every side"] }] : reports };
  });
  // The op of a lost write is used again, and its acks are then for another entry.
  const hasLoss = frame.data.writes.some(({ state, op }) => state === "lost" && op === subject.op);
  const hasBands = ops.includes(subject.op) && !hasLoss && !splitOf(guided);
  const bands = hasBands ? bandsOf(subject.quorums, card, dimmed) : [];
  const isMajority = guided.quorums.every((size) => size === Math.floor(frame.membership.members.length / 2) + 1);
  const quorumTerm = isMajority ? card.terms.quorum : "quorum";
  const followed = logs.flatMap(({ tiles }) => tiles.filter(({ op }) => op === subject.op));
  return {
    ...guided,
    ops,
    kept,
    replicas: guided.replicas.map((replica, id) => ({
      ...withLog(replica, logs[id]),
      ...(!cue.isMoving && !showsTimer(replica, card) && { wait: 0 }),
      // It cannot know that it has been deposed.
      ...(card.isDeciding && id === card.you && replica.role === "stale primary" && { role: "primary" }),
    })),
    hiddenDecisions: ["truncation", ...card.offTopic, ...(hasLoss ? /** @type {const} */ (["acks"]) : [])],
    subject: {
      ...subject,
      tiles: followed.map(({ word, op, status }) => ({ word: word || `op ${op}`, status })),
      quorums: bands.map((band) => ({ ...band, labels: bands.length > 1 ? band.labels : [`a ${quorumTerm}`] })),
      dimmed,
    },
    focus: { slots, you: card.you, logs, clients, arrows, quorumTerm, isMoving: cue.isMoving ?? false },
  };
}

/** Such a client is drawn above the wall, on no side. @param {Still} still @param {string} client */
function reachesEverySide(still, client) {
  const split = walledSplitOf(still);
  const isCut = still.lanes.some(({ from, to, block }) => block && (from === client || to === client));
  return split !== null && sideOf(split, client) < 0 && !isCut;
}

/** @param {StillReplica} replica @param {Card} card */
function showsTimer({ role }, { offTopic, shows }) {
  // The ring of a joining replica is its state transfer, and only a backup waits for heartbeats.
  return role === "joining" || (!offTopic.includes("timer") && (role === "backup" || shows.includes("timer")));
}

/** The struck-out tiles and the clients show the harm. @param {StillReplica} replica @param {Log} log */
function withLog(replica, { tiles }) {
  return { ...replica, cells: tiles.map(({ cell }) => cell), truncated: [], isBroken: false };
}

/** @param {Quorum[]} quorums @param {Card} card @param {number[]} dimmed @returns {Quorum[]} those that it speaks of */
function bandsOf(quorums, { shows, offTopic }, dimmed) {
  if (!shows.includes("quorum")) return [];
  return quorums.filter(({ members, awaits, isViewChange }) => {
    const isWhole = !awaits && members.length > 1 && !members.some((id) => dimmed.includes(id));
    return isWhole && !(isViewChange && offTopic.includes("logs"));
  });
}
