/**
 * Decides what a guided frame shows, before any layout: the followed write, the quorums that were counted for it, and what is dimmed. Stories,
 * figures, and their clips and images all use it, so the width of a screen cannot change what a frame means.
 */

import { isHandover } from "../data.js";
import { counted as countedText } from "../format.js";
import { classOf, KINDS, packetText } from "../message-kinds.js";
import { isDownRole } from "../replica-state.js";
import { stillOf } from "../share/still.js";
import { NO_MARKS } from "../story/marks.js";
import { shortViewText } from "../views.js";
import { OWN_NODE } from "./areas.js";
import { lastOp } from "./logs.js";
import { mentionsOf } from "./mentions.js";
import { hueIndex } from "./palette.js";

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {import("../types.js").WriteFrame} Write
 * @typedef {import("../share/still.js").Still} Still
 * @typedef {import("../share/still.js").StillPacket} Packet
 * @typedef {import("./logs.js").Cell} Cell
 * @typedef {{ word: string, status: string, cell?: Cell }} Tile what a replica has of the followed write. cell: drawn in place of its entry at that op
 * @typedef {{ members: number[], hue: number, labels: string[], awaits?: "acks" | "logs", isViewChange?: boolean }} Quorum labels: longest first;
 *   awaits: what it has too few of
 * @typedef {object} Subject
 * @property {number} op of the followed write; 0 while no log has it
 * @property {{ client: number, request: number } | null} request the followed write, while its client waits
 * @property {Tile[]} tiles by replica
 * @property {Quorum[]} quorums
 * @property {number[]} dimmed replicas
 * @property {boolean} [hidesMinor] whether messages that play no part, and the arrows of links' faults, are left out
 * @property {{ id: number, isSettled: boolean }} [own] set for the own client's write in a run without a story. isSettled: it no longer waits
 * @property {number[]} terms the kinds of message that the card calls by their protocol names
 * @typedef {object} Context
 * @property {import("../story/marks.js").Marks | null} marks of the card; null if none describes the run
 * @property {import("./mentions.js").Mentions} [mentions] in place of what the marks name
 * @property {number | null | undefined} [op] one that the reader chose to follow
 * @property {import("./forecast.js").Forecast | undefined} [forecast]
 * @property {boolean} [hidesAcks] leaves out quorums and replies, which would give a decision away
 * @property {boolean} [isFigure] its steps compare commits, so an op without a word always has the same kind of band
 */

/** @type {Record<Cell["state"], string>} */
const STATUS = {
  "": "",
  header: "not fetched",
  memory: "in memory",
  known: "on disk",
  done: "committed",
  snapshot: "in snapshot",
  truncated: "truncated",
  plain: "",
};

/** What a message is called unless the card uses its protocol name. @type {Partial<Record<(typeof KINDS)[number], string>>} */
export const EVERYDAY_NAMES = {
  Request: "request",
  PrepareOk: "ack",
  Reply: "reply",
  Commit: "heartbeat",
  StartViewChange: "vote",
  DoViewChange: "log report",
  StartView: "new log",
  RequestPrepares: "fetch request",
};
const LOAD_REPLIES = ["PrepareOk", "Reply"];
/** These only accompany another message. */
const MINOR_KINDS = ["RepairDone", "RequestStartView"];

/** @param {Cell} cell */
export const isSession = ({ request }) => request?.request === 0 && !isHandover(request);

/**
 * Like `stillOf`, with one subject.
 * @param {Frame} frame
 * @param {import("../types.js").Packet[]} packets
 * @param {number} now virtual time in ticks, with a fraction
 * @param {Context} context
 * @returns {Still}
 */
export function guidedStill(frame, packets, now, context) {
  const marks = context.marks ?? NO_MARKS;
  const { mentions = mentionsOf(marks, frame), op: chosen, forecast, hidesAcks } = context;
  const { op, write } = followed(frame, chosen ? [chosen] : mentions.ops);
  const whole = stillOf(frame, packets, now, forecast, mentions, op);
  const still = withColumns(whole, (each, cells) => each === op || mentions.ops.includes(each) || !cells.some(isSession));
  const cells = still.replicas.flatMap((replica) => replica.cells[still.ops.indexOf(op)] ?? []);
  const text = write?.text ?? cells.find(({ request }) => request?.text)?.request?.text;
  const isContested = new Set(cells.flatMap(({ view }) => view ?? [])).size > 1;
  const name = text && (write || !isContested) ? `“${text}”` : `op ${op}`;
  const quorums = frame.replica_count > 1 && !hidesAcks ? quorumsOf(frame, { op, write, cells }, context) : [];
  const named = still.replicas.map((_, id) => mentions.nodes.includes(`${id}`));
  const shownResult = (/** @type {number} */ id) => (hidesAcks ? { note: "" } : resultOf(frame, id, write));
  const matters = (/** @type {number} */ id) => named[id] || isDownRole(still.replicas[id].role) || quorums.some(({ members }) => members.includes(id));
  return {
    ...still,
    replicas: still.replicas.map((replica, id) => (replica.role === "view change" && id === frame.diagnosis.primary ? { ...replica, isNext: true } : replica)),
    clients: still.clients.map((client, id) => (client.hasRead ? client : { ...client, ...shownResult(id) })),
    subject: {
      op,
      request: write ? requestOf(frame, write) : null,
      tiles: cells.map((cell) => tileOf(cell, op, awaitedName(cell, cells) ?? name, isContested ? cells : [])),
      quorums,
      dimmed: named.includes(true) ? [...named.keys()].filter((id) => !matters(id)) : [],
      terms: marks.terms,
    },
  };
}

/** @param {Still} still @param {(op: number, cells: Cell[]) => boolean} isShown @returns {Still} with only those ops in its logs */
function withColumns(still, isShown) {
  const shown = still.ops.map((op, index) =>
    isShown(
      op,
      still.replicas.map(({ cells }) => cells[index]),
    ),
  );
  const replicas = still.replicas.map((replica) => ({ ...replica, cells: replica.cells.filter((_, index) => shown[index]) }));
  return { ...still, replicas, ops: still.ops.filter((_, index) => shown[index]) };
}

/**
 * The first named op that exists, or else a lost write, or else the latest one of the script or the reader.
 * @param {Frame} frame
 * @param {number[]} named
 * @returns {{ op: number, write: Write | undefined }}
 */
function followed(frame, named) {
  const writes = frame.data.writes.map((write) => ({ op: write.op ?? pendingOp(frame, write), write }));
  const newest = Math.max(...frame.replicas.map(lastOp), ...frame.truncated.map(({ entry }) => entry.op), ...writes.map(({ op }) => op));
  const op = named.find((each) => each > 0 && each <= newest);
  if (op) return { op, write: writes.findLast((each) => each.op === op)?.write };
  return writes.find(({ write }) => write.state === "lost") ?? writes.at(-1) ?? { op: 0, write: undefined };
}

/** @param {Frame} frame @param {Write} write @returns {{ client: number, request: number } | null} its request, unless it is queued or has a reply */
export function requestOf({ clients }, { client, state, stage }) {
  return state === "pending" && stage !== "queued" ? { client, request: clients[client].request } : null;
}

/** @param {Frame} frame @param {Write} write without a reply @returns {number} its op, by preference in the primary's log; 0 if no log has it */
function pendingOp(frame, write) {
  const [{ replicas, diagnosis, truncated }, sent] = [frame, requestOf(frame, write)];
  if (!sent) return 0;
  const isIt = (/** @type {{ client: number, request: number } | null} */ label) => label?.client === sent.client && label.request === sent.request;
  const logs = [replicas[diagnosis.primary], ...replicas].flatMap(({ log }) => log);
  return logs.find(({ label }) => isIt(label))?.op ?? truncated.find(({ entry }) => isIt(entry))?.entry.op ?? 0;
}

/** @param {Cell} cell @param {Cell[]} cells all at its op @returns {string | undefined} if it is only a header, its write, which may not be the followed one */
function awaitedName({ state, view }, cells) {
  const text = state === "header" && cells.find((other) => other.view === view && other.request?.text)?.request?.text;
  return text ? `“${text}”` : undefined;
}

/** @param {Cell} cell */
export const tileStatus = (cell) => (cell.isDamaged ? "damaged" : (cell.place ?? STATUS[cell.state]));

/** @param {Cell} cell @param {number} op @param {string} name @param {Cell[]} rivals all at this op, if they differ @returns {Tile} */
function tileOf(cell, op, name, rivals) {
  const status = tileStatus(cell);
  if (!cell.isDamaged && (cell.state === "" || cell.state === "header")) return { word: `no ${name}`, status };
  if (rivals.length === 0 || !cell.request || cell.request.text) return { word: tileWord(cell, op), status };
  const isRetry = rivals.every(({ request }) => !request || request.client === cell.request?.client);
  const mark = isRetry ? `v${shortViewText(cell.view ?? 0)}` : `C${cell.request.client}`;
  return { word: `${tileWord(cell, op)} (${mark})`, status };
}

/** @param {Cell} cell @param {number} op 0 for a request */
export function tileWord({ request }, op) {
  if (request && isHandover(request)) return "handover";
  return request?.text || (op === 0 ? `#${request?.request}` : `op ${op}`);
}

/** @param {Frame} frame @param {number} client @param {Write | undefined} followedWrite @returns {Pick<Still["clients"][number], "result">} */
function resultOf({ data, clients }, client, followedWrite) {
  const write = data.writes.findLast((each) => each.client === client);
  const isBusy = clients[client].state === "waiting" || clients[client].state === "registering";
  if (!write || write.state === "unknown" || (isBusy && write.state !== "pending" && write !== followedWrite)) return {};
  const name = write.text ? `“${write.text}”` : write.op ? `op ${write.op}` : "request";
  return { result: { name, state: write.stage === "queued" ? "queued" : write.state } };
}

/**
 * The acks that the primary counted for the op, and the logs that it counted in a view change since.
 * @param {Frame} frame
 * @param {{ op: number, write: Write | undefined, cells: Cell[] }} followed cells: of that op, by replica
 * @param {Context} context
 * @returns {Quorum[]}
 */
function quorumsOf(frame, { op, write, cells }, { isFigure }) {
  const { counted, replicas, diagnosis, effective_quorums: sizes } = frame;
  const commit = counted.commits.find((each) => each.op === op);
  const acks = commit?.from ?? replicas[diagnosis.primary].acks.find((each) => each.op === op)?.from ?? [];
  // A bug can replace the entry of one of them with an older one.
  const [entry] = acks.flatMap((id) => (cells[id]?.view === undefined ? [] : cells[id])).sort((a, b) => (b.view ?? 0) - (a.view ?? 0));
  // A write that has no reply may have lost its op to another.
  const text = write?.op === op ? write.text : entry?.request?.text;
  const hasSpread = cells.some(({ state, view }, id) => !acks.includes(id) && ["known", "done", "snapshot"].includes(state) && view === entry?.view);
  const change = counted.view_change;
  const view = change && replicas[change.primary].view;
  // Those who ack an op of an earlier view to the new primary need not be those who stored it first.
  const isInherited = change?.is_started && commit && commit.tick > change.tick && entry?.view !== view;
  // A bug can commit without a quorum.
  const verb = isInherited || acks.length < sizes.replication ? "acked" : "quorum for";
  const stored = `${hasSpread || (isFigure && !text) ? verb : "stored"} ${text ? `“${text}”` : `op ${op}`}`;
  const ackWords = commit ? { labels: [stored] } : incomplete("acks", acks.length);
  /** @type {Quorum[]} */
  const quorums = [{ members: acks, hue: entry?.hue ?? 0, ...ackWords }];
  // A configuration's first view begins without an election.
  if (change && view !== frame.first_view && (!change.is_started || (commit && commit.tick <= change.tick))) {
    const isComplete = change.is_started || change.from.length >= sizes.view_change;
    const words = isComplete ? { labels: [`reported to R${change.primary}`] } : incomplete("logs", change.from.length);
    quorums.push({ members: change.from, hue: hueIndex(view ?? 0), isViewChange: true, ...words });
  }
  // A quorum of former members says nothing about the present ones.
  return quorums.filter(({ members }) => members.length > 0 && members.every((id) => frame.membership.members.includes(id)));
}

/** @param {"acks" | "logs"} awaits @param {number} count */
function incomplete(awaits, count) {
  const amount = countedText(count, awaits === "acks" ? "ack" : "log");
  return { awaits, labels: [`${amount} so far`, amount] };
}

/**
 * @template {Packet} P
 * @param {P} packet
 * @param {Pick<Still, "subject" | "mentions" | "replicas" | "focus">} still
 * @returns {P & { name: string, isFaint: boolean, isHidden?: boolean }} with only the entry that is to be drawn. name: empty for none
 */
export function shownPacket(packet, { subject, mentions, replicas, focus }) {
  const { kind, op, to, message, cells } = packet;
  const isTargetDown = isDownRole(replicas[Number(to)]?.role);
  const isNamed = mentions?.kinds.includes(kind) ?? false;
  const isRoutine = classOf(kind) === "heartbeat" && !isNamed;
  if (!subject || subject.own) {
    // Until the own write has its reply, generated load is dimmed. Every other message keeps its protocol name.
    const isLoad = cells ? !cells[0]?.request?.text : LOAD_REPLIES.includes(KINDS[kind]) && op !== subject?.op && to !== OWN_NODE;
    if (subject?.own?.isSettled === false && isLoad) return { ...packet, name: "", cells: undefined, isFaint: true };
    const name = cells && !isTargetDown ? KINDS[kind] : packetText(kind, op, to, message);
    return { ...packet, name, cells: isTargetDown ? undefined : cells, isFaint: isTargetDown || isRoutine || packet.isLost === true };
  }
  const arrow = focus?.arrows.find((each) => each.from === packet.from && each.to === to);
  if (arrow || focus?.isMoving === false) {
    // A named message lies under the head of its arrow, where it can be pressed.
    return { ...packet, part: arrow?.tip ?? 0, name: "", cells: undefined, isFaint: true, isHidden: arrow?.kind !== kind };
  }
  const request = cells?.[0]?.request;
  const isFollowed =
    op > 0 ? op === subject.op : request !== undefined && request.client === subject.request?.client && request.request === subject.request.request;
  const isOther = (op > 0 || request !== undefined) && !isFollowed && !mentions?.ops.includes(op);
  // Every replica gets a DoViewChange, but only the next primary counts it.
  const isUncounted = KINDS[kind] === "DoViewChange" && !replicas[Number(to)].isNext;
  const isMinor = isTargetDown || isUncounted || isRoutine || isOther || (MINOR_KINDS.includes(KINDS[kind]) && !isNamed);
  const isTile = isFollowed && cells !== undefined && !isTargetDown;
  const term = packetText(kind, isFollowed ? -1 : op, to, message);
  const everyday = isTile ? "" : term === KINDS[kind] ? EVERYDAY_NAMES[term] : undefined;
  const name = isMinor ? "" : subject.terms.includes(kind) ? term : (everyday ?? term);
  return { ...packet, name, cells: isTile ? cells : undefined, isFaint: isMinor || packet.isLost === true, isHidden: isMinor && subject.hidesMinor === true };
}
