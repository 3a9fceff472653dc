/** Turns a frame's logs and packet payloads into the cells that the drawing shows. */

import { HANDOVER, logColumns } from "../data.js";
import { KINDS } from "../message-kinds.js";
import { isDamaged } from "../replica-state.js";
import { brokenOps } from "../violations.js";
import { hueIndex } from "./palette.js";

/** @typedef {import("../types.js").Frame} Frame */
/** @typedef {import("../data.js").NamedEntry} Request */

/**
 * @typedef {object} Cell one op in a log or a packet
 * @property {"" | "known" | "done" | "memory" | "header" | "snapshot" | "truncated" | "plain"} state empty for a gap; known: on disk;
 *   done: committed; plain: nothing is claimed about where it is stored
 * @property {number} hue the colour index of its view, or -1 for none
 * @property {boolean} isDamaged
 * @property {Request} [request]
 * @property {number} [view]
 * @property {string} [place] where it is, if its state does not say: outside the log, or only in the page cache
 * @property {boolean} [isOnlyCached] whether that place is the page cache
 * @property {boolean} [isBroken] whether it violates an invariant
 */

/** @typedef {Cell & { op: number }} CarriedCell op: 0 for a request, which has none yet */

/** The number of ops from which a drawing picks as many as fit. */
export const CELLS = 8;
/** How many ops a frame lists at the end of each log. */
export const OPS_LISTED = 64;

/** @type {Record<import("../types.js").LogEntry["state"], Cell["state"]>} */
const STATES = { committed: "done", prepared: "known", writing: "memory", header: "header", missing: "", unproven: "plain" };

/**
 * Every log shows the same ops, so that they can be compared.
 * @param {Frame} frame
 * @param {number[]} named ops that the reader is told about, most important first
 * @param {number} followed an op to show even if no log has it; 0 for none
 * @returns {{ ops: number[], kept: number[], cells: Cell[][] }} ops: ascending; kept: those to show even if they are old, most important
 *   first; cells: by replica, one for each op
 */
export function logsOf(frame, named, followed) {
  const { replicas, truncated, data, membership } = frame;
  const isChanging = membership.roles.some((role) => role === "joining" || role === "leaving");
  const broken = replicas.map(({ id }) => brokenOps(frame, id));
  const dropped = truncated.map(({ entry }) => entry.op).sort((a, b) => a - b);
  const newest = Math.max(Math.min(Math.max(...replicas.map(lastOp)), commonCommit(frame) + 1), ...dropped);
  // A frame lists only the end of each log.
  const isListed = (/** @type {number} */ op) =>
    op > 0 && (op === followed || dropped.includes(op) || replicas.some((replica) => op <= replica.checkpoint || entryAt(replica, op)));
  const firstBroken = Math.min(...broken.flatMap((ops) => [...ops]));
  const kept = [...new Set([followed, ...named, firstBroken, ...data.pinned_ops, ...dropped, ...(isChanging ? membership.handovers.slice(-1) : [])])]
    .filter(isListed)
    .slice(0, CELLS - 2);
  const ops = logColumns(newest, CELLS, kept, CELLS);
  const cells = replicas.map((replica, id) =>
    ops.map((op) => {
      const cell = cellOf(replica, op, truncated);
      // A replica that has entered the new configuration has the handover only in its snapshot.
      if (cell.state === "snapshot" && !cell.request && membership.handovers.includes(op)) cell.request = HANDOVER;
      return broken[id].has(op) ? { ...cell, isBroken: true } : cell;
    }),
  );
  return { ops, kept, cells };
}

/** @param {Frame} frame @returns {boolean} whether more ops can be in flight than a log has room for */
export const isBusy = ({ client_count: clients, own_client: own, workload }) => clients > (own === 0 ? 2 : 1) && workload.load_per_million > 0;

/**
 * The newest ops of a busy cluster are always in flight, so its logs are drawn at the commit point instead.
 * @param {Frame} frame
 * @returns {number} the last op that every up-to-date member has committed; Infinity if the newest ops are the ones to show
 */
function commonCommit(frame) {
  const { replicas, diagnosis, lags, membership, violations } = frame;
  const isServing = diagnosis.quorum.length > 0 && !diagnosis.is_stalled && violations.length === 0;
  const current = replicas.filter(
    ({ id, status, view }) => status === "normal" && view === diagnosis.view && lags[id] === 0 && membership.members.includes(id),
  );
  return Math.min(...(isBusy(frame) && isServing ? current : []).map((replica) => replica.commit_min));
}

/** @param {import("../types.js").Replica} replica @returns {number} its head, or a later op that is in its WAL */
export const lastOp = ({ head, pinned }) => Math.max(head, ...pinned.map(({ op }) => op));

/** `pinned` comes first, because it may have a body that the log lacks. @param {import("../types.js").Replica} replica @param {number} op */
function entryAt({ log, pinned }, op) {
  return pinned.find((each) => each.op === op) ?? log.findLast((each) => each.op === op);
}

/** @param {import("../types.js").Replica} replica @param {number} op @param {Frame["truncated"]} truncated @returns {Cell} */
export function cellOf(replica, op, truncated) {
  const entry = entryAt(replica, op);
  const damaged = entry !== undefined && isDamaged(entry);
  const old = truncated.findLast((each) => each.replica === replica.id && each.entry.op === op)?.entry;
  const isJustTruncated = old !== undefined && op > replica.head;
  // Below a shorter log are the ops that it skipped to await a snapshot, and `held` counts those too.
  const isUnlisted = replica.log.length === OPS_LISTED && op < replica.log[0].op;
  if (entry && entry.view !== null && !isJustTruncated) {
    const isOnlyInWal = entry.state === "unproven" && !isUnlisted && replica.pinned.includes(entry);
    const isOnlyCached = replica.up ? entry.state === "prepared" && replica.disk.cached_ops.includes(op) : entry.state === "writing";
    return {
      state: isOnlyCached ? "memory" : STATES[entry.state],
      hue: hueIndex(entry.view),
      view: entry.view,
      isDamaged: damaged,
      ...(entry.label && { request: entry.label }),
      ...(isOnlyInWal && { place: "only in WAL" }),
      ...(isOnlyCached && { place: "not fsynced", isOnlyCached }),
    };
  }
  const blank = { hue: hueIndex(replica.view), isDamaged: damaged };
  // A snapshot that has just arrived is not yet the replica's checkpoint.
  const isExecuted = op <= replica.commit_min && (entry !== undefined || replica.log.length === 0);
  if ((op <= replica.checkpoint || isExecuted) && !damaged) return { state: "snapshot", ...blank, ...(entry?.label && { request: entry.label }) };
  if (!entry && op <= replica.commit_min) return { state: "done", ...blank, hue: -1 };
  if (!entry && isUnlisted && (op <= replica.held || !replica.up)) return { state: "plain", ...blank, hue: -1 };
  return old ? { ...truncatedCell(old), isDamaged: damaged } : { state: "", ...blank };
}

/** @param {Frame["truncated"][number]["entry"]} entry @returns {Cell} */
export const truncatedCell = (entry) => ({ state: "truncated", hue: hueIndex(entry.view), view: entry.view, isDamaged: false, request: entry });

/** The messages that have a write's body. A reply has its result, and a view change's messages have only headers. */
const CARRIERS = ["Request", "Prepare", "RepairPrepare"];

/** @type {WeakMap<Frame, Map<string, Frame["payloads"][number]["entries"]>>} */
const payloadIndexes = /* @__PURE__ */ new WeakMap();

/**
 * @param {Frame} frame
 * @param {import("../types.js").Packet} packet
 * @returns {CarriedCell[] | undefined} the entries in the packet, if its kind carries any
 */
export function carriedCells(frame, { key, kind }) {
  if (!CARRIERS.includes(KINDS[kind])) return undefined;
  const index = payloadIndexes.get(frame) ?? new Map(frame.payloads.flatMap(({ packets, entries }) => packets.map((each) => [each, entries])));
  payloadIndexes.set(frame, index);
  return index.get(key)?.map(({ op, view, client, request, text, hands_over_to }) => ({
    op: op ?? 0,
    state: "plain",
    hue: view === null ? -1 : hueIndex(view),
    isDamaged: false,
    request: { client, request, text, hands_over_to },
  }));
}
