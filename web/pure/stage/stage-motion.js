/** Geometry that only the interactive drawing needs: transitions between layouts, and hit testing. */

import { clamp, clientSize } from "./areas.js";
import { columnsOf, trayOf } from "./draw-log.js";
import { between, curveOf, placeOf, pointOn } from "./geometry.js";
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

/** @param {Layout} layout @param {string} node @returns {Point} half its drawn size */
export const halfSize = (layout, node) => (isClient(node) ? clientSize(layout, node) : { x: layout.radius, y: layout.radius });

/** @param {Layout} layout @param {string} node @param {Point} point @returns {Layout} with the node there, still in view */
export function withNodeAt(layout, node, { x, y }) {
  const half = halfSize(layout, node);
  const centre = { x: clamp(x, half.x, layout.width - half.x), y: clamp(y, half.y, layout.height - half.y) };
  return { ...layout, nodes: { ...layout.nodes, [node]: centre }, target: layout.target ?? layout };
}

/** The least width and height of a target for a finger. */
export const TOUCH_SIZE = 44;

/** @param {Layout} layout @param {string} node @returns {Point} half the size of its target, which touches no other */
export function targetSize(layout, node) {
  const wanted = (/** @type {string} */ name) => {
    const { x, y } = halfSize(layout, name);
    return { x: Math.max(x + 3, TOUCH_SIZE / 2), y: Math.max(y + 3, TOUCH_SIZE / 2) };
  };
  const [centre, drawn, full] = [placeOf(layout, node), halfSize(layout, node), wanted(node)];
  // Two neighbours each get the same share of the padding that they want.
  let share = 1;
  for (const [name, point] of Object.entries(layout.nodes)) {
    if (name === node) continue;
    const [otherDrawn, otherFull] = [halfSize(layout, name), wanted(name)];
    const shareAlong = (/** @type {"x" | "y"} */ axis) => {
      const filled = drawn[axis] + otherDrawn[axis];
      return (Math.abs(point[axis] - centre[axis]) - filled - 1) / (full[axis] + otherFull[axis] - filled);
    };
    share = Math.min(share, Math.max(0, shareAlong("x"), shareAlong("y")));
  }
  return between(drawn, full, share);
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
      ? Math.max(Math.abs(centre.x - point.x) - clientSize(layout, name).x, Math.abs(centre.y - point.y) - clientSize(layout, name).y)
      : distance(centre, point) - layout.radius;
  };
  return cheapest(Object.keys(layout.nodes), gapTo, reach);
}

/** @param {import("../share/still.js").Still} still @param {Layout} layout @param {Point} point @returns {{ id: number, op: number, width: number, write: number | undefined } | null} the log entry at the point. write: its id, if this is the own write's tile */
export function entryAt(still, layout, point) {
  const { log } = layout;
  if (!log) return null;
  const columns = columnsOf(still, log);
  for (const name of Object.keys(layout.logs)) {
    if (still.replicas[Number(name)]?.standing !== undefined) continue;
    const { x, y, height } = trayOf(layout, log, name, columns);
    const column = columns.find((each) => Math.abs(point.x - x - each.x) <= (each.width + log.gap) / 2);
    const write = column?.op === still.subject?.op ? still.subject?.own?.id : undefined;
    if (column && Math.abs(point.y - y) <= Math.max(height, 24) / 2) return { id: Number(name), op: column.op, width: column.width, write };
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
