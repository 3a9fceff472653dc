/**
 * Encodes the cluster drawing as a short code for an embed's poster (the image shown before Play): replicas, logs, clients, link faults and
 * packets in flight. Published embeds store these codes, so the format must stay backward compatible.
 */

import { CELLS } from "../stage/logs.js";
import { VERDICTS } from "../stage/sides.js";
import { hueIndex } from "../stage/palette.js";
import { classOf, isAboutOp, KINDS } from "../message-kinds.js";
import { entryName, isHandover } from "../data.js";
import { BitReader, BitWriter, repeat } from "./bits.js";
import { readSubject, writeSubject } from "./subject-code.js";
import { standardQuorums } from "./still.js";

/** @typedef {import("./still.js").Still} Still */
/** @typedef {import("./still.js").StillLane} StillLane */
/** @typedef {import("./still.js").StillPacket} StillPacket */

/** Codes store an index into this list, so add new roles at the end. */
const ROLES = [
  "backup",
  "primary",
  "stale primary",
  "view change",
  "recovering",
  "rebuilding",
  "starting",
  "paused",
  "crashed",
  "killed",
  "exited",
  "halted",
  "abdicated",
  "spare",
  "joining",
  "removed",
];
const CELL_STATES = /** @type {const} */ (["", "known", "done", "memory", "header", "snapshot", "truncated", "plain"]);
/** For each of those, the nearest of the first three, which are all that older readers know. */
const OLDER_CELL_STATES = [0, 1, 2, 1, 1, 2, 0, 1];
/** More characters of a message than any entry shows. */
const MESSAGE_MAX = 14;
const CLIENT_STATES = /** @type {const} */ (["idle", "registers", "asks"]);
/** In place of a client's state, this marks the own client. Its word, its stage and its state follow. */
const OWN_CLIENT = 3;
const BLOCKS = /** @type {const} */ (["", "cut", "partitioned"]);
const SIGNS = /** @type {const} */ (["", "filter", "hold"]);

/** The outlooks of codes from before the engine gave a verdict on each side. @type {import("../types.js").SideVerdict[]} */
const OLDER_VERDICTS = ["unknown", "quorum", "commits", "elects", "unreached", "stalls", "no-quorum", "unknown"];
const FORMAT_VERSION = "1";
/** The length limit of a code in a URL, or half that of a guided one. The least informative packets are dropped to meet it, and then the names in the logs. */
const LENGTH_MAX = 200;
/** Longer than any code that a release has produced. */
const READ_MAX = 1000;

/**
 * @param {Still} still
 * @returns {string} the snapshot as URL-safe text
 */
export function codeOf(still) {
  // Sort heartbeats and queued packets last, so that they are dropped first.
  const packets = [...still.packets].sort((a, b) => Number(isQuiet(a)) - Number(isQuiet(b)));
  for (;;) {
    const code = write({ ...still, packets });
    if (code.length <= (still.subject && still.ops.length > 0 ? 2 : 1) * LENGTH_MAX) return code;
    if (packets.length === 0) return still.ops.length > 0 ? codeOf({ ...still, ops: [] }) : code;
    packets.pop();
  }
}

/** @param {StillPacket} packet */
function isQuiet({ kind, isQueued }) {
  return isQueued || classOf(kind) === "heartbeat";
}

/**
 * @param {Still} still
 * @returns {string}
 */
function write(still) {
  const { replicas, clients, lanes, packets, quorums, outlooks, ops, kept } = withAllColumns(still);
  const bits = new BitWriter();
  const ends = bitsFor(replicas.length + clients.length);
  const end = (/** @type {string} */ name) => bits.put(name.startsWith("c") ? replicas.length + Number(name.slice(1)) : Number(name), ends);
  bits.put(replicas.length, 4);
  bits.put(clients.length, 4);
  for (const { role, view, wait, cells, hasDiskTrouble, isClockOff, isBroken } of replicas) {
    bits.put(Math.max(0, ROLES.indexOf(role)), 4);
    bits.number(view);
    bits.put(Math.ceil(wait * 15), 4);
    bits.flag(hasDiskTrouble);
    bits.flag(isClockOff);
    bits.flag(isBroken);
    let before = 0;
    for (const { state, hue, isDamaged } of cells) {
      const cell = (OLDER_CELL_STATES[CELL_STATES.indexOf(state)] << 4) | (hueIndex(hue) << 1) | Number(isDamaged);
      bits.flag(cell !== before);
      if (cell !== before) bits.put(cell, 6);
      before = cell;
    }
  }
  for (const { state, request, target, queued, own } of clients) {
    if (own) {
      const [word, status] = own;
      bits.put(OWN_CLIENT, 2);
      bits.string([...word].slice(0, MESSAGE_MAX).join(""));
      bits.string(status);
    }
    bits.put(CLIENT_STATES.indexOf(state), 2);
    bits.put(target, 4);
    bits.number(request);
    bits.number(queued);
  }
  bits.number(lanes.length);
  for (const { from, to, block, isClogged, waiting, sign, delay } of lanes) {
    end(from);
    end(to);
    bits.put(BLOCKS.indexOf(block), 2);
    const hasMore = isClogged || sign !== "" || delay > 0;
    bits.flag(hasMore);
    if (!hasMore) continue;
    bits.flag(isClogged);
    bits.number(waiting);
    bits.put(SIGNS.indexOf(sign), 2);
    bits.number(delay);
  }
  bits.number(packets.length);
  for (const { from, to, kind, hue, op, part, isQueued } of packets) {
    end(from);
    end(to);
    bits.put(kind, 5);
    bits.put(hue, 3);
    bits.put(Math.round(part * 31), 5);
    bits.flag(isQueued);
    if (isAboutOp(kind)) bits.number(op + 1);
  }
  // An optional tail: older codes end here, and older readers ignore it.
  bits.flag(true);
  for (const quorum of quorums) bits.put(quorum, 4);
  for (const { isClogged, ticksLeft } of lanes) if (isClogged) bits.number(ticksLeft);
  // Older codes have their outlooks here.
  bits.flag(false);
  bits.flag(Boolean(outlooks?.length));
  for (const { verdict, running } of outlooks ?? []) bits.put(VERDICTS.indexOf(verdict) * 16 + running, 8);
  bits.flag(ops.length > 0);
  if (ops.length > 0) writeLogs(bits, { replicas, ops, kept });
  if (ops.length > 0 && still.subject) writeSubject(bits, still, still.subject);
  else bits.flag(false);
  bits.flag(true);
  writeFilters(bits, lanes);
  return FORMAT_VERSION + bits.text();
}

/** A guided drawing hides some ops, but a code has a fixed number. @param {Still} still @returns {Still} with empty ones at the end */
function withAllColumns(still) {
  if (!still.subject) return still;
  const empty = { state: /** @type {const} */ (""), hue: 0, isDamaged: false };
  const { op, tiles } = still.subject;
  const replicas = still.replicas.map((replica, id) => {
    const drawn = replica.cells.map((cell, index) => (still.ops[index] === op && tiles[id]?.cell) || cell);
    return { ...replica, cells: Array.from({ length: CELLS }, (_, index) => drawn[index] ?? empty) };
  });
  const ops = Array.from({ length: still.ops.length > 0 ? CELLS : 0 }, (_, index) => still.ops[index] ?? (still.ops.at(-1) ?? 0) + index);
  return { ...still, replicas, ops, kept: still.kept.filter((op) => still.ops.includes(op)) };
}

/** Writes the logs op by op, since most replicas agree on each. @param {BitWriter} bits @param {Pick<Still, "replicas" | "ops" | "kept">} still */
function writeLogs(bits, { replicas, ops, kept }) {
  ops.forEach((op, index) => {
    bits.number(op - (ops[index - 1] ?? 0));
    let before = "";
    for (const { state, request } of replicas.map(({ cells }) => cells[index])) {
      const letters = [...(request && isHandover(request) ? entryName(request) : (request?.text ?? ""))].slice(0, MESSAGE_MAX);
      const key = JSON.stringify([state, request?.client, request?.request, letters]);
      bits.flag(key !== before);
      if (key === before) continue;
      before = key;
      bits.put(CELL_STATES.indexOf(state), 3);
      bits.flag(request !== undefined);
      if (!request) continue;
      bits.number(request.client);
      bits.number(request.request);
      bits.string(letters.join(""));
    }
  });
  bits.number(kept.length);
  for (const op of kept) bits.put(ops.indexOf(op), 3);
}

/** Adds what `writeLogs` wrote to the cells. @param {BitReader} bits @param {Still} still */
function readLogs(bits, still) {
  const readRequest = () => {
    const [client, request] = [bits.number(), bits.number()];
    const text = bits.string();
    return { client, request, ...(text && { text }) };
  };
  for (let index = 0; index < CELLS; index += 1) {
    still.ops.push((still.ops.at(-1) ?? 0) + bits.number());
    let more = {};
    for (const { cells } of still.replicas) {
      if (bits.flag()) more = { state: bits.one(CELL_STATES, 3), ...(bits.flag() && { request: readRequest() }) };
      Object.assign(cells[index], more);
    }
  }
  still.kept = repeat(bits.number(), () => bits.one(still.ops, 3));
}

/** Writes the kinds of message that each filter drops. @param {BitWriter} bits @param {StillLane[]} lanes */
function writeFilters(bits, lanes) {
  for (const { kinds = [] } of lanes.filter(({ sign }) => sign)) {
    const numbers = KINDS.flatMap((kind, number) => (kinds.includes(kind) ? [number] : []));
    bits.number(numbers.length);
    for (const number of numbers) bits.put(number, 5);
  }
}

/** @param {BitReader} bits @param {StillLane[]} lanes */
function readFilters(bits, lanes) {
  for (const lane of lanes) if (lane.sign) lane.kinds = repeat(bits.number(), () => bits.one(KINDS, 5));
}

/** @param {BitReader} bits @returns {import("./still.js").StillClient} */
function readClient(bits) {
  const state = bits.take(2);
  if (state === OWN_CLIENT) return { own: [bits.string(), bits.string()], ...readClient(bits) };
  return { state: CLIENT_STATES[state], target: bits.take(4), request: bits.number(), queued: bits.number() };
}

/** @param {string} code @returns {Still | null} null if the code is invalid or truncated */
export function readStill(code) {
  if (!code.startsWith(FORMAT_VERSION) || code.length > READ_MAX) return null;
  const bits = new BitReader(code.slice(1));
  try {
    const replicaCount = bits.within(1, 9, 4);
    const clientCount = bits.within(0, 8, 4);
    const ends = bitsFor(replicaCount + clientCount);
    const end = () => {
      const index = bits.within(0, replicaCount + clientCount - 1, ends);
      return index < replicaCount ? String(index) : `c${index - replicaCount}`;
    };
    /** @type {Still} */
    const still = {
      quorums: standardQuorums(replicaCount),
      outlooks: null,
      ops: [],
      kept: [],
      replicas: repeat(replicaCount, () => {
        const [role, view, wait] = [bits.one(ROLES, 4), bits.number(), bits.take(4) / 15];
        const [hasDiskTrouble, isClockOff, isBroken] = [bits.flag(), bits.flag(), bits.flag()];
        let cell = 0;
        const cells = repeat(CELLS, () => {
          if (bits.flag()) cell = bits.take(6);
          return { state: CELL_STATES[cell >> 4] ?? "", hue: hueIndex((cell >> 1) & 7), isDamaged: (cell & 1) === 1 };
        });
        return { role, view, wait, cells, hasDiskTrouble, isClockOff, isBroken };
      }),
      clients: repeat(clientCount, () => readClient(bits)),
      lanes: repeat(bits.number(), () => {
        const [from, to, block, hasMore] = [end(), end(), bits.one(BLOCKS, 2), bits.flag()];
        /** @type {Pick<StillLane, "isClogged" | "waiting" | "sign" | "delay">} */
        const more = hasMore
          ? { isClogged: bits.flag(), waiting: bits.number(), sign: bits.one(SIGNS, 2), delay: bits.number() }
          : { isClogged: false, waiting: 0, sign: "", delay: 0 };
        return { from, to, block, ticksLeft: 0, ...more };
      }),
      packets: repeat(bits.number(), () => {
        const [from, to, kind, hue, part, isQueued] = [end(), end(), bits.take(5), hueIndex(bits.take(3)), bits.take(5) / 31, bits.flag()];
        return { from, to, kind, hue, part, isQueued, op: isAboutOp(kind) ? bits.number() - 1 : -1 };
      }),
    };
    if (bits.hasMore() && bits.flag()) {
      still.quorums = [bits.take(4), bits.take(4)];
      for (const lane of still.lanes) if (lane.isClogged) lane.ticksLeft = bits.number();
      const hasSection = () => bits.hasMore() && bits.flag();
      if (hasSection()) still.outlooks = repeat(replicaCount, () => ({ verdict: bits.one(OLDER_VERDICTS, 3), running: 0 }));
      if (hasSection()) still.outlooks = repeat(replicaCount, () => ({ verdict: bits.one(VERDICTS, 4), running: bits.take(4) }));
      if (hasSection()) readLogs(bits, still);
      if (hasSection()) readSubject(bits, still);
      if (hasSection()) readFilters(bits, still.lanes);
    }
    return still;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** @param {number} count */
function bitsFor(count) {
  return Math.ceil(Math.log2(Math.max(2, count)));
}
