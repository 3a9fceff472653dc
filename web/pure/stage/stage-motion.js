/** Geometry that only the interactive drawing needs: transitions between layouts, and hit testing. */

import { clientSize } from "./areas.js";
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
