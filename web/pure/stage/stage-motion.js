/** Geometry that only the interactive drawing needs: transitions between layouts, hit testing, and placing a node's action menu. */

import { columnsOf, trayOf } from "./draw-log.js";
import { between, curveOf, placeOf, pointOn, takenBoxes } from "./geometry.js";
import { isClient } from "./sides.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./layout.js").Layout} Layout */

/**
 * @param {Layout} from
 * @param {Layout} to
 * @param {number} part the elapsed fraction of the transition
 * @returns {Layout}
 */
export function blend(from, to, part) {
  if (part >= 1) return to;
  const eased = 1 - (1 - part) ** 3;
  const nodes = Object.entries(to.nodes).map(([name, point]) => [name, between(from.nodes[name] ?? point, point, eased)]);
  const logs = Object.entries(to.logs).map(([name, offset]) => [name, between(from.logs[name] ?? offset, offset, eased)]);
  return { ...to, nodes: Object.fromEntries(nodes), logs: Object.fromEntries(logs), radius: from.radius + (to.radius - from.radius) * eased, target: to };
}

/** @template T @param {T[]} items @param {(item: T) => number} costOf @param {number} [limit] @returns {T | undefined} */
function cheapest(items, costOf, limit = Number.POSITIVE_INFINITY) {
  return items
    .map((item) => ({ item, cost: costOf(item) }))
    .filter(({ cost }) => cost <= limit)
    .sort((a, b) => a.cost - b.cost)[0]?.item;
}

/** @param {Point} a @param {Point} b */
export const distance = (a, b) => Math.hypot(a.x - b.x, a.y - b.y);

/** @param {Layout} layout @param {Point} point @param {number} reach beyond a node's rim */
export function nodeNear(layout, point, reach) {
  const gapTo = (/** @type {string} */ name) => {
    const centre = placeOf(layout, name);
    return isClient(name)
      ? Math.max(Math.abs(centre.x - point.x) - layout.client.x, Math.abs(centre.y - point.y) - layout.client.y)
      : distance(centre, point) - layout.radius;
  };
  return cheapest(Object.keys(layout.nodes), gapTo, reach);
}

/** @param {import("../share/still.js").Still} still @param {Layout} layout @param {Point} point @returns {{ id: number, op: number, width: number } | null} the log entry at the point */
export function entryAt(still, layout, point) {
  const { log } = layout;
  if (!log) return null;
  const columns = columnsOf(still, log);
  for (const name of Object.keys(layout.logs)) {
    if (still.replicas[Number(name)]?.standing !== undefined) continue;
    const { x, y, height } = trayOf(layout, log, name, columns);
    const column = columns.find((each) => Math.abs(point.x - x - each.x) <= (each.width + log.gap) / 2);
    if (column && Math.abs(point.y - y) <= Math.max(height, 24) / 2) return { id: Number(name), op: column.op, width: column.width };
  }
  return null;
}

/** @param {Layout} layout @param {{ a: string, b: string }[]} links @param {Point} point @param {number} reach */
export function linkNear(layout, links, point, reach) {
  const gapTo = (/** @type {{ a: string, b: string }} */ { a, b }) => {
    const curve = curveOf(layout, a, b);
    return Math.min(...Array.from({ length: 101 }, (_, step) => distance(pointOn(curve, step / 100), point)));
  };
  return cheapest(links, gapTo, reach);
}

/**
 * @param {Layout} layout
 * @param {Point} anchor
 * @param {number} width
 * @param {number} height
 * @param {Point[]} targets further points to leave uncovered
 * @returns {Point} the top left corner of a card that is near the anchor and covers as little of the nodes as possible
 */
export function placeCard(layout, anchor, width, height, targets = []) {
  const around = (/** @type {Point} */ { x, y }, /** @type {number} */ half) => ({ left: x - half, right: x + half, top: y - half, bottom: y + half });
  // Covering a node's label costs little; covering its centre or the selection costs a lot.
  const boxes = [
    ...takenBoxes(layout).map((box) => ({ ...box, weight: 0.2 })),
    ...Object.values(layout.nodes).map((node) => ({ ...around(node, 14), weight: 8 })),
    ...targets.map((point) => ({ ...around(point, 20), weight: 16 })),
    { ...around(anchor, layout.radius + 6), weight: 4 },
    // Avoid covering the Legend button.
    { left: layout.width - 64, right: layout.width, top: 0, bottom: 26, weight: 2 },
  ];
  const spots = [];
  for (let x = 2; x + width <= layout.width; x += 10) for (let y = 2; y + height <= layout.height; y += 10) spots.push({ x, y });
  const costOf = (/** @type {Point} */ { x, y }) =>
    boxes.reduce(
      (cost, { left, right, top, bottom, weight }) =>
        cost + weight * Math.max(0, Math.min(right, x + width) - Math.max(left, x)) * Math.max(0, Math.min(bottom, y + height) - Math.max(top, y)),
      8 * Math.hypot(Math.max(0, x - anchor.x, anchor.x - x - width), Math.max(0, y - anchor.y, anchor.y - y - height)) +
        distance({ x: x + width / 2, y: y + height / 2 }, anchor) / 4,
    );
  return cheapest(spots, costOf) ?? { x: 2, y: 0 };
}
