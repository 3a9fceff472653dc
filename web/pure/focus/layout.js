/** Lays out a cluster with room for a row of equal tiles at each replica, and for three lines in each client's box. */

import { replicasIn } from "../partition/order.js";
import { captionHeight, clamp, emptyLayout } from "../stage/areas.js";
import { logOffset, packetSizeFor, placeRing, placeSides } from "../stage/layout.js";
import { frameLayout } from "../stage/regions.js";
import { isClient, nodeNames } from "../stage/sides.js";

/** @import { Layout, LogSize, Rect } from "../stage/layout.js" */
/** @import { Split } from "../stage/sides.js" */
/** @import { Frame } from "../types.js" */

/** A replica's radius, and a tile's width and height. The first that fits is used. */
const SCALES = [
  [48, 84, 60],
  [42, 74, 56],
  [35, 66, 50],
  [31, 58, 46],
  [28, 52, 42],
  [27, 43, 42],
  [22, 50, 40],
  [17, 48, 40],
  [22, 54, 30],
  [22, 40, 30],
  [17, 48, 28],
  [15, 34, 28],
];
/** The same for tiles of one line, in the plain drawing. */
const SMALL_SCALES = [
  [15, 44, 18],
  [7, 40, 15],
];
const TILE_GAP = 3;
/** Leaves room for the label under a client that is cut off. */
const CLIENT_GAP = 15;
const EXTENT_MAX = { width: 980, height: 500 };
/** A narrower drawing that is high enough has its clients above the replicas. */
const PORTRAIT = { width: 560, height: 380 };

/** A clip asks for the same layout in every frame. @type {{ key: string, layout: Layout | undefined }} */
let last = { key: "", layout: undefined };

/**
 * @param {Parameters<typeof frameLayout>[0]} size
 * @param {Frame} frame
 * @param {Split | null} split
 * @param {number | undefined} slots tiles for each replica
 * @param {boolean} needsTiles even at the cost of the own client's box
 * @returns {Layout} that of `frameLayout` if there are no slots, or if they do not fit
 */
export function focusedLayout(size, frame, split, slots, needsTiles = false) {
  const isPlain = frame.regions.length > 0 || (frame.own_client !== null && !needsTiles);
  if (!slots || isPlain) return frameLayout(size, frame, split);
  const key = JSON.stringify([size.width, size.height, frame.replica_count, frame.client_count, split, slots, needsTiles]);
  if (key !== last.key) {
    // The plain layout has room for one tile.
    const searchAgain = () => (needsTiles && slots > 1 ? searchSmall(size, frame, split, slots) : undefined);
    last = { key, layout: search(size, frame, split, slots) ?? searchAgain() };
  }
  return last.layout ?? frameLayout(size, frame, split);
}

/** @param {number[]} scale @param {number} slots @returns {LogSize} */
function logSize([radius, width, height], slots) {
  const row = { width: slots * (width + TILE_GAP) + TILE_GAP, height: height + TILE_GAP };
  return { ...row, cell: { width, height }, tile: { width, height }, gap: TILE_GAP, radius };
}

/** @param {Rect} area @param {number} count of clients @returns {Layout["client"]} */
function clientBox({ width, height }, count) {
  if (width > 640 && height > Math.max(300, count * 85)) return { x: 82, y: 31 };
  return { x: width > 520 ? 68 : 59, y: height > Math.max(190, count * 62) ? 23 : 16 };
}

/** @param {{ width: number, height: number }} size @param {Frame} frame @param {Split | null} split @param {number} slots */
function search({ width, height }, { replica_count: replicaCount, client_count: clientCount }, split, slots) {
  const { layout, area } = emptyLayout({ width, height }, replicaCount, clientCount, split);
  const [replicas, clients] = [nodeNames(replicaCount), nodeNames(clientCount, "c")];
  const sizes = SCALES.map((scale) => logSize(scale, slots));
  Object.assign(layout, { isFocused: true, client: clientBox(area, clientCount), footer: height > 360 ? 44 : 22 });
  if (!split && replicaCount === 3 && sizes.some((log) => placeTriangle(layout, area, clients, log))) return layout;
  // The search keeps replicas as far apart as a `tile` needs in flight, which is less than in the log.
  const inFlight = (/** @type {LogSize} */ { cell }) => ({ width: cell.width * 0.7, height: cell.height * 0.7 });
  const searched = sizes.map((log) => ({ ...log, tile: inFlight(log) }));
  // A side without a client gives up the room for one.
  const smallest = split?.sides.toSorted((a, b) => replicasIn(a).length - replicasIn(b).length)[0];
  if (smallest && !smallest.some(isClient)) layout.sideBase = slots - 1;
  if (split) placeSides(layout, area, clients, split, searched);
  else placeRing(layout, area, replicas, clients, searched);
  const hasRoomForClients = layout.regions.every((region) => region.width > 2 * layout.client.x - 8);
  return layout.log && hasRoomForClients ? { ...layout, log: { ...layout.log, tile: layout.log.cell } } : undefined;
}

/** Shrinks the clients and the tiles, so that no op is left out. @type {typeof search} */
function searchSmall({ width, height }, { replica_count: replicaCount, client_count: clientCount }, split, slots) {
  const { layout, area } = emptyLayout({ width, height, isGuided: true }, replicaCount, clientCount, split);
  const clients = nodeNames(clientCount, "c");
  const sizes = SMALL_SCALES.map((scale) => logSize(scale, slots));
  // A side with one replica needs nearly as much width as one with two.
  layout.sideBase = 4 * slots;
  if (split) placeSides(layout, area, clients, split, sizes);
  else placeRing(layout, area, nodeNames(replicaCount), clients, sizes);
  return layout.log ? { ...layout, log: layout.log } : undefined;
}

/**
 * R0 is at the top with its tiles to the right, which leaves the top left corner to the clients.
 * @param {Layout} layout
 * @param {Rect} area
 * @param {string[]} clients
 * @param {LogSize} log
 * @returns {boolean} whether it fits
 */
function placeTriangle(layout, area, clients, log) {
  const { client } = layout;
  const { radius } = log;
  const [width, height] = [Math.min(area.width, EXTENT_MAX.width), Math.min(area.height, EXTENT_MAX.height)];
  const isNarrow = width < PORTRAIT.width;
  const hasRow = isNarrow && height >= PORTRAIT.height && clients.length * (2 * client.x + 4) <= width;
  const pitch = Math.min(2 * client.y + CLIENT_GAP * (isNarrow ? 1 : 2), height / clients.length);
  const struckRoom = height > 290 ? log.height * 0.6 : 0;
  const top = radius + 4 + (hasRow ? 2 * client.y + height / 7 : 0);
  const bottom = height - struckRoom - log.height - captionHeight(radius) - radius;
  const half = Math.max(log.width / 2, radius + 14);
  const besideClients = hasRow ? 0 : 2 * client.x + radius + clamp(width / 6 - 30, 24, 130);
  const isUnderClients = hasRow || (isNarrow && clients.length * pitch + 12 < bottom - radius);
  const clearsTiles = clients.length * pitch < bottom + radius + captionHeight(radius);
  const beside = Math.max(besideClients, half + (clearsTiles ? 0 : 2 * client.x + 4));
  const left = isUnderClients ? Math.max(half, radius + 44) : beside;
  const baseMin = Math.max(log.width + 14, 3.6 * radius);
  const base = Math.min(width - half - left, Math.max(baseMin + 20, 1.7 * (bottom - top), 260));
  const reach = logOffset("right", radius, log).x + log.width / 2;
  const apex = Math.min(Math.max(left + base / 2, besideClients + radius), width - reach);
  const isRoomy = bottom - top >= Math.max(2 * radius + 20, 6 * radius - 80) && radius <= width / 10.5;
  const apexMin = Math.max(besideClients, left + base / 5);
  if (!isRoomy || base < baseMin || apex < apexMin || pitch < 2 * client.y + CLIENT_GAP - 3) return false;

  const used = hasRow ? width : Math.max(left + base + half, apex + reach);
  const origin = { x: area.x + (area.width - used) / 2, y: area.y + (area.height - height) / 2 };
  const point = (/** @type {number} */ x, /** @type {number} */ y) => ({ x: origin.x + x, y: origin.y + y });
  const columnTop = isNarrow ? 0 : Math.max(0, (top + bottom - clients.length * pitch) / 2 - radius);
  const rowPitch = (width - 2 * client.x) / Math.max(1, clients.length - 1);
  layout.nodes = { 0: point(apex, top), 1: point(left + base, bottom), 2: point(left, bottom) };
  for (const [id, name] of clients.entries()) {
    const [across, down] = hasRow ? [id * rowPitch, 0] : [0, columnTop + id * pitch];
    layout.nodes[name] = point(client.x + across, client.y + down);
  }
  const below = logOffset("below", radius, log);
  layout.logs = { 0: logOffset("right", radius, log), 1: below, 2: below };
  layout.radius = radius;
  layout.log = { ...log, packet: packetSizeFor(log, layout) };
  return true;
}
