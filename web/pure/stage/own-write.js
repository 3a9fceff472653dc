/** Makes the write of the visitor's own client the subject of a run that has no story. */

import { ownWrite } from "../data.js";
import { stillOf } from "../share/still.js";
import { cellOf, truncatedCell } from "./logs.js";
import { requestOf, tileStatus } from "./subject.js";

/** @import { Frame, Packet, Replica, WriteFrame } from "../types.js" */
/** @import { Still } from "../share/still.js" */
/** @import { Forecast } from "./forecast.js" */
/** @import { Cell } from "./logs.js" */
/** @import { Mentions } from "./mentions.js" */
/** @import { Tile } from "./subject.js" */

/** @type {Cell} */
const ABSENT = { state: "", hue: 0, isDamaged: false };

/**
 * Like `stillOf`, but once the own client has sent a word, every replica has a tile for it.
 * @param {Frame} frame
 * @param {Packet[]} packets
 * @param {number} now virtual time in ticks, with a fraction
 * @param {{ mentions: Mentions, forecast?: Forecast | undefined, op?: number | null }} context op: another to show
 * @returns {Still}
 */
export function freeStill(frame, packets, now, { mentions, forecast, op: chosen }) {
  const write = ownWrite(frame);
  if (!write) return stillOf(frame, packets, now, forecast, mentions, chosen ?? 0);
  const op = write.op ?? write.entry?.op ?? 0;
  const named = chosen ? { ...mentions, ops: [chosen, ...mentions.ops] } : mentions;
  const tiles = op > 0 ? tilesOf(frame, write, op) : [];
  const isSettled = write.state !== "pending";
  const still = stillOf(frame, packets, now, forecast, named, op);
  // A note that the word was truncated would contradict a tile that has it again.
  const replicas = still.replicas.map((replica, id) => {
    const isBack = replica.truncatedText === write.text && tiles[id]?.cell?.state !== "truncated";
    return isBack ? { ...replica, truncated: [] } : replica;
  });
  return {
    ...still,
    replicas,
    subject: { op, request: requestOf(frame, write), tiles, quorums: [], dimmed: [], terms: [], own: { id: write.id, isSettled } },
  };
}

/** @param {Replica} replica */
const entriesOf = ({ log, pinned }) => [...log, ...pinned];

/**
 * A retry can give a write a second op while a deposed primary still has the first. So a tile shows the replica's copy
 * of the request, at whichever op it is.
 * @param {Frame} frame
 * @param {WriteFrame} write
 * @param {number} op its latest
 * @returns {Tile[]} by replica
 */
function tilesOf(frame, write, op) {
  const word = write.text ?? "";
  const checksum = write.checksum ?? write.entry?.checksum;
  const latest = frame.replicas.flatMap(entriesOf).find((entry) => entry.checksum === checksum && entry.label);
  const request = (latest?.label ?? requestOf(frame, write))?.request;
  const isRequest = (/** @type {Cell["request"] | null} */ label) => label?.client === write.client && label.request === request && label.text === word;

  /** @param {Replica} replica @returns {Cell} */
  const copyIn = (replica) => {
    const first = replica.log.find((entry) => isRequest(entry.label));
    const held = first ?? entriesOf(replica).find((entry) => entry.checksum === checksum);
    const cell = cellOf(replica, held?.op ?? op, frame.truncated);
    const dropped = frame.truncated.find((each) => each.replica === replica.id && isRequest(each.entry));
    // The retry can arrive first, so the truncation stays in view until the new copy is on disk.
    if (dropped && (!held || cell.state === "header" || cell.state === "memory")) return truncatedCell(dropped.entry);
    if (write.stage === "truncated" && replica.id === write.entry?.primary) return { ...ABSENT, state: "truncated", hue: -1 };
    // A snapshot or a damaged entry does not say which request it holds, but the reply has settled that.
    const isImplied = write.state === "acknowledged" && cell.view === undefined;
    return held || isImplied ? cell : ABSENT;
  };
  return frame.replicas.map(copyIn).map((cell, id) => {
    const isAbsent = !cell.isDamaged && (cell.state === "" || cell.state === "header");
    // An empty tile between two entries would look like a gap in the log.
    const isTaken = cell === ABSENT && op <= frame.replicas[id].held;
    return { word: isAbsent ? `no “${word}”` : word, status: isTaken ? `other op ${op}` : tileStatus(cell), cell };
  });
}
