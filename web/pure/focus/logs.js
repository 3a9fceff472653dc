/** What each replica holds at the ops of a card's subject, and which entries it has lost. */

import { entryName } from "../data.js";
import { KINDS } from "../message-kinds.js";
import { cellOf, truncatedCell } from "../stage/logs.js";
import { tileStatus } from "../stage/subject.js";

/** @import { Cell } from "../stage/logs.js" */
/** @import { Frame, Packet, Replica } from "../types.js" */
/** @import { Card } from "./card.js" */
/** @import { Log, Tile } from "./types.js" */

/** @type {Cell} */
const BLANK = { state: "", hue: -1, isDamaged: false };

/** By the story's term for the page cache, longest first. @type {Record<string, string[]>} */
const CACHED_STATUS = {
  "": ["in memory", "memory"],
  "not fsynced": ["not fsynced"],
  "page cache": ["page cache", "cache"],
};
/** @type {Partial<Record<Cell["state"], string>>} */
const SHORT_STATUS = { memory: "memory", snapshot: "snapshot" };

/** @param {Frame} frame @param {Packet[]} packets @param {Card} card @param {number[]} ops @returns {Log[]} */
export function logsOf(frame, packets, card, ops) {
  const decider = card.isDeciding ? frame.replicas[card.you ?? -1] : undefined;
  return frame.replicas.map((replica) => {
    const tiles = ops.map((op) => tileOf(frame, replica, op, card));
    if (decider && decider !== replica) {
      const isKnown = (/** @type {Tile} */ { op }) => hasTold(replica.id, decider, op, packets);
      const unknown = { cell: BLANK, word: "?", status: "" };
      return { tiles: tiles.map((tile) => (isKnown(tile) ? tile : { ...unknown, op: tile.op })), struck: [] };
    }
    const struck = struckIn(frame, replica, card).filter(({ op, word, isLost }) => {
      const isQuoted = card.quoted.includes(word);
      if (isLost || card.shows.includes("truncation")) return isQuoted || ops.includes(op);
      // A retry may have brought the word back.
      const isBack = replica.log.some(({ label }) => label?.text === word);
      return !isBack && (isQuoted || (card.isOpenEnded && ops.includes(op)));
    });
    const isVacant = (/** @type {Tile} */ { op }) => tiles[ops.indexOf(op)]?.cell === BLANK;
    if (!struck.every(isVacant)) return { tiles, struck };
    return { tiles: tiles.map((tile) => struck.findLast(({ op }) => op === tile.op) ?? tile), struck: [] };
  });
}

/**
 * Whether a replica has reported its log to the decider, or acked the op.
 * @param {number} id
 * @param {Replica} decider
 * @param {number} op
 * @param {Packet[]} packets
 */
function hasTold(id, decider, op, packets) {
  const arriving = packets.filter(({ from, to, isHeld }) => from === `${id}` && to === `${decider.id}` && !isHeld);
  const isReport = (/** @type {Packet} */ { kind }) => KINDS[kind] === "DoViewChange";
  const hasAcked = decider.acks.some((each) => each.op === op && each.from.includes(id));
  return hasAcked || decider.log_votes.includes(id) || arriving.some(isReport);
}

/** @param {Frame} frame @param {Replica} replica @param {number} op @param {Card} card @returns {Tile} */
function tileOf(frame, replica, op, card) {
  const cell = cellOf(replica, op, frame.truncated);
  const { state, request } = cell;
  if (cell.isDamaged) return { cell, op, word: "", status: "damaged" };
  if (state === "header" && card.terms.hasHeaders) {
    return { cell, op, word: "", status: "header only", shortStatus: "header" };
  }
  if (state === "" || state === "header" || state === "truncated") {
    return { cell: BLANK, op, word: "", status: op <= replica.head ? "missing" : "empty" };
  }
  const name = wordOf(frame, cell, op);
  const word = card.isAboutNumbers && request?.text ? `${name} #${request.request}` : name;
  const tile = { cell, op, word, isQuoted: card.quoted.includes(name) };
  const checksum = replica.log.find((entry) => entry.op === op)?.checksum;
  const isLost = frame.data.writes.some((write) => write.state === "lost" && write.checksum === checksum);
  // A card that describes the run may be about a replica that still takes the write for committed.
  if (isLost && (!replica.up || card.isOpenEnded)) return { ...tile, status: "left out" };
  return { ...tile, ...storageOf(cell, replica, op, card) };
}

/**
 * @param {Cell} cell
 * @param {Replica} replica
 * @param {number} op
 * @param {Card} card
 * @returns {Partial<Tile> & { status: string }} where the entry is, that it is committed, or both
 */
function storageOf(cell, { disk, writes_pending }, op, { terms, isAboutDisk }) {
  const isDone = cell.state === "done";
  const isCached = cell.state !== "snapshot" && (cell.isOnlyCached || disk.cached_ops.includes(op));
  if (isCached && (terms.cached || !isDone)) {
    const [status, shortStatus = status] = CACHED_STATUS[terms.cached];
    return { cell: { ...cell, state: "memory" }, status, shortStatus, done: isDone ? terms.done : "" };
  }
  if (!isDone) {
    const status = tileStatus(cell) || "stored";
    return { status, shortStatus: cell.place ?? SHORT_STATUS[cell.state] ?? status };
  }
  // A replica can execute an op before its own write has completed.
  const isOnDisk = !isCached && writes_pending === 0;
  return isAboutDisk && isOnDisk ? { status: "on disk", done: terms.done } : { status: terms.done };
}

/** @param {Frame} frame @param {Cell} cell @param {number} op @returns {string} */
function wordOf({ replicas }, cell, op) {
  if (cell.request?.text) return cell.request.text;
  const entries = replicas.flatMap(({ log }) => log.filter((entry) => entry.op === op && entry.view !== null));
  const label = entries.find((entry) => entry.view === cell.view && entry.label)?.label;
  if (!label) return "";
  if (label.kind === "read") return "read";
  const isContested = entries.some(({ view }) => view !== cell.view);
  return label.text || label.request === 0 || isContested ? entryName(label) : "";
}

/**
 * @param {Frame} frame
 * @param {Replica} replica
 * @param {Card} card
 * @returns {Tile[]} what it truncated, or acked and no longer has
 */
function struckIn({ data, counted, truncated }, { id, log, pinned, checkpoint }, card) {
  // The frame omits acks that came after the commit, so this says what is true of every replica without a copy.
  const showsDisk = card.isOpenEnded && card.isAboutDisk;
  const entries = [...log, ...pinned];
  const dropped = truncated.flatMap(({ replica, entry }) => (replica === id ? entry : []));
  const lostWrites = data.writes.filter(({ state }) => state === "lost");
  const lost = lostWrites.flatMap(({ op, checksum, text }) => {
    const isIt = (/** @type {{ checksum: string | null }} */ entry) => entry.checksum === checksum;
    const hadIt = dropped.some(isIt) || counted.commits.some((each) => each.op === op && each.from.includes(id));
    if (op === null || op <= checkpoint || !(hadIt || showsDisk) || entries.some(isIt)) return [];
    /** @type {Cell} */
    const cell = { ...BLANK, state: "truncated" };
    return { cell, op, word: text ?? "", status: showsDisk ? "not on disk" : "lost", isLost: true };
  });
  const others = dropped
    .filter(({ checksum }) => !lostWrites.some((write) => write.checksum === checksum))
    .map((entry) => ({ cell: truncatedCell(entry), op: entry.op, word: entry.text ?? "", status: "truncated" }));
  return [...lost, ...others].sort((a, b) => a.op - b.op);
}
