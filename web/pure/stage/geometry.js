/** Geometry within a layout: link curves, packet positions, timer arcs and label placement. */

import { bestSpot, boxAround } from "../draw/place.js";
import { round } from "../draw/svg.js";
import { captionHeight, captionWidth, clientSize, OWN_NODE } from "./areas.js";
import { isClient, isWalled, sideOf } from "./sides.js";

export { round };

/**
 * @typedef {{ x: number, y: number }} Point
 * @typedef {import("./layout.js").Layout} Layout
 * @typedef {{ a: Point, control: Point, b: Point, length: number, angle: number }} Curve a quadratic Bézier; angle: of its chord, in degrees
 */

/** Packets keep this far to the right of a link, so that the two directions do not overlap. */
const LANE = 4;

/** @param {Layout} layout @param {string} name `0` or `c0` @returns {Point} */
export const placeOf = (layout, name) => layout.nodes[name] ?? { x: 0, y: 0 };

/** @param {Layout} layout @param {string} name of a replica @returns {Point} the centre of its log */
export function logPlace(layout, name) {
  const [replica, offset] = [placeOf(layout, name), layout.logs[name]];
  return { x: replica.x + (offset?.x ?? 0), y: replica.y + (offset?.y ?? 0) };
}

/** @param {Layout} layout */
export const packetSize = ({ radius }) => Math.max(4, Math.min(8, round(radius / 5.5)));

/** Whether there is room to label every packet: a wide stage with at most five replicas. @param {Layout} layout */
export const hasPacketNames = ({ width, nodes }) => width > 520 && !nodes[5];

/**
 * @param {number} index a process's dense number: replicas from 0, clients from 9
 * @returns {string} `0` or `c0`
 */
export function nameOf(index) {
  return index < 9 ? String(index) : `c${index - 9}`;
}

/**
 * A link from rim to rim. It is straight unless that would take it behind another node.
 * @param {Layout} layout
 * @param {string} from
 * @param {string} to
 * @returns {Curve}
 */
export function curveOf(layout, from, to) {
  const [low, high] = from < to ? [from, to] : [to, from];
  const bend = layout.bends.get(`${low}-${high}`) ?? bestBend(layout.target ?? layout, low, high);
  layout.bends.set(`${low}-${high}`, bend);
  return bentCurve(layout, from, to, from < to ? bend : -bend);
}

/** @param {Layout} layout @param {string} from @param {string} to @param {number} bend as a share of the distance @returns {Curve} */
function bentCurve(layout, from, to, bend) {
  const { radius } = layout;
  const [start, end] = [placeOf(layout, from), placeOf(layout, to)];
  const [dx, dy] = [end.x - start.x, end.y - start.y];
  const rim = (/** @type {string} */ name, /** @type {Point} */ centre, /** @type {number} */ sign) => {
    const [x, y] = [(sign * dx) / 2 - dy * bend, (sign * dy) / 2 + dx * bend];
    const distance = Math.hypot(x, y) || 1;
    const reach = radius + 3 + (y > distance * 0.85 ? captionHeight(radius) : 0);
    const client = clientSize(layout, name);
    const part = Math.min(1, isClient(name) ? 1 / Math.max(Math.abs(x) / client.x, Math.abs(y) / client.y) : reach / distance);
    return { x: centre.x + x * part, y: centre.y + y * part };
  };
  const [a, b] = [rim(from, start, 1), rim(to, end, -1)];
  const control = bend ? { x: start.x + dx / 2 - dy * bend, y: start.y + dy / 2 + dx * bend } : between(a, b, 0.5);
  return { a, control, b, length: Math.hypot(b.x - a.x, b.y - a.y) || 1, angle: round((Math.atan2(dy, dx) * 180) / Math.PI) };
}

/** @param {Layout} layout @param {string} from @param {string} to @returns {number} the slightest bend that clears other nodes and the logs best */
function bestBend(layout, from, to) {
  const others = Object.entries(layout.nodes).filter(([name]) => name !== from && name !== to);
  const logs = logBoxes(layout);
  const { own } = layout;
  if (own && to !== OWN_NODE) logs.push(boxAround(placeOf(layout, OWN_NODE), 2 * own.x + 8, 2 * own.y + 8));
  let [best, least] = [0, Number.POSITIVE_INFINITY];
  for (let step = 0; step < 17 && least > 0; step += 1) {
    const bend = Math.ceil(step / 2) * (step % 2 ? 0.07 : -0.07);
    const curve = bentCurve(layout, from, to, bend);
    let depth = 0;
    for (let part = 0.05; part < 1; part += 0.05) {
      const { x, y } = pointOn(curve, part);
      depth = Math.max(depth, -x, -y, x - layout.width, y - layout.height);
      for (const [name, node] of others) depth = Math.max(depth, (isClient(name) ? layout.client.x : layout.radius * 1.25) - Math.sqrt((node.x - x) ** 2 + (node.y - y) ** 2));
      // Passing behind a log is less confusing than passing behind a node.
      for (const { left, top, right, bottom } of logs) depth = Math.max(depth, Math.min(x - left, right - x, y - top, bottom - y, 12) / 4);
    }
    if (depth < least) [best, least] = [bend, depth];
  }
  return best;
}

/** @param {Curve} curve @param {number} part 0 to 1 */
export const pointOn = ({ a, control, b }, part) => between(between(a, control, part), between(control, b, part), part);

/** @param {Curve} curve */
export const curvePath = ({ a, control, b }) => `M${round(a.x)} ${round(a.y)}Q${round(control.x)} ${round(control.y)} ${round(b.x)} ${round(b.y)}`;

/**
 * @param {Layout} layout
 * @param {string} from
 * @param {string} to
 * @param {number} part of the way; on a link that a wall blocks, `OBSTACLE` is at the wall
 * @returns {Point}
 */
export function packetPoint(layout, from, to, part) {
  const { split, walls } = layout;
  const curve = curveOf(layout, from, to);
  const { a, b, length } = curve;
  if (isWalled(split, from, to)) {
    const wall = walls[sideOf(split, from) - Number(b.x < a.x)] ?? b.x;
    return between(a, b, Math.max(0, Math.min(1, ((wall - a.x) / (b.x - a.x || 1)) * Math.min(1, part / OBSTACLE))));
  }
  const { x, y } = pointOn(curve, part);
  return { x: x - ((b.y - a.y) / length) * LANE, y: y + ((b.x - a.x) / length) * LANE };
}

/**
 * @param {Point} a
 * @param {Point} b
 * @param {number} part 0 to 1
 * @returns {Point}
 */
export function between(a, b, part) {
  return { x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part };
}

/** Where a clog, a wall or a filter sits on a lane. */
export const OBSTACLE = 0.5;

/**
 * How far a packet has come. Virtual time alone decides: it leaves at `sent` and arrives at `due`.
 * @param {number} sent
 * @param {number} due
 * @param {number} now in ticks, with a fraction
 * @returns {number} 0 to 1
 */
export function progressOf(sent, due, now) {
  if (due <= sent) return 1;
  return Math.min(1, Math.max(0, (now - sent) / (due - sent)));
}

/**
 * A packet that may not pass stands before the obstacle, in a queue.
 * @param {number} progress
 * @param {boolean} isStopped
 * @param {number} place in the queue, 0 is the first
 * @returns {number}
 */
export function behindObstacle(progress, isStopped, place) {
  return isStopped ? Math.min(progress, Math.max(0.06, OBSTACLE - 0.07 - place * 0.045)) : progress;
}

/**
 * @param {Point} center
 * @param {number} radius
 * @param {number} part of the full circle, 0 to 1
 * @returns {string} an SVG path, clockwise from the top
 */
export function arcPath(center, radius, part) {
  // An arc that ends where it began is none: it stops a third of a pixel short, which rounding leaves.
  const full = Math.min(1 - 0.05 / radius, Math.max(0, part));
  const angle = full * 2 * Math.PI;
  const x = center.x + radius * Math.sin(angle);
  const y = center.y - radius * Math.cos(angle);
  return `M${round(center.x)} ${round(center.y - radius)}A${round(radius)} ${round(radius)} 0 ${full > 0.5 ? 1 : 0} 1 ${round(x)} ${round(y)}`;
}

/**
 * @param {Layout} layout
 * @param {Point} a
 * @param {Point} b
 * @returns {string[]} the replicas to the left of the line from a to b
 */
export function leftOf({ nodes }, a, b) {
  return Object.entries(nodes).flatMap(([name, { x, y }]) => (!isClient(name) && (b.x - a.x) * (y - a.y) < (b.y - a.y) * (x - a.x) ? [name] : []));
}

/** Room that a name keeps from what it must not cover. */
const CLEAR = 3;

/** @typedef {import("../draw/place.js").Box} Box */

/** @param {Layout} layout @returns {Box[]} */
function logBoxes(layout) {
  const { log, logs } = layout;
  return log ? Object.keys(logs).map((name) => boxAround(logPlace(layout, name), log.width + CLEAR, log.height + CLEAR)) : [];
}

/**
 * What no label may lie on: a replica with its role and its log, a client, and the label of a side or region.
 * @param {Layout} layout
 * @returns {Box[]}
 */
export function takenBoxes(layout) {
  const { nodes, radius, regions, footer } = layout;
  const boxes = Object.entries(nodes).flatMap(([name, { x, y }]) => {
    const client = clientSize(layout, name);
    if (isClient(name)) return [boxAround({ x, y }, 2 * (client.x + CLEAR), 2 * (client.y + CLEAR)), boxAround({ x: x + Math.max(client.x, 24), y: y + 4 - client.y }, 30, 16)];
    const caption = captionHeight(radius);
    const side = 2 * (radius + CLEAR);
    return [boxAround({ x, y }, side, side), ...(caption ? [boxAround({ x, y: y + radius + caption / 2 }, captionWidth(radius), caption)] : [])];
  });
  const footers = regions.map(({ x, y, width, height }) => boxAround({ x: x + width / 2, y: y + height - footer / 2 - 1 }, Math.min(width, 180), footer + 2));
  return [...boxes, ...logBoxes(layout), ...footers];
}

/**
 * Finds a name its place beside a mark: on the side where it was, if that is still free, else on another one.
 * @param {Layout} layout
 * @param {Box[]} taken
 * @param {Point & { reach: number, rise?: number }} mark reach: from its middle to where a name may begin; rise: the same upwards and downwards
 * @param {{ width: number, height: number }} size of the name
 * @param {number} [before] the side where it was
 * @returns {{ box: Box, side: number } | undefined} nothing where it would cover something
 */
export function placeName(layout, taken, { x, y, reach, rise = reach }, { width, height }, before = 0) {
  const [dx, dy] = [reach + width / 2, rise + height / 2];
  const centres = [[x + dx, y], [x - dx, y], [x, y - dy], [x, y + dy]];
  const spots = centres.map(([x, y], side) => ({ x, y, width, height, side, cost: Number(side !== before) }));
  return bestSpot(layout, taken, spots);
}
