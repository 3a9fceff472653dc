/** Finds the target that a pointer or a key means. */

import { comparePositions } from "../link.js";

/** @import { Point, Target } from "./types.js" */

/** An arrow counts as this far from a point on it, so that the mark at its end wins. */
const LINE_PENALTY = 1;
/** A target that is narrower than this wins over a wide one around it, even if the pointer just misses it. */
const SMALL_WIDTH = 24;
/** Up and Down skip these, which are many. */
const MINOR_KINDS = ["packet", "wait"];

/** @param {Target} target @param {Point} point */
function distanceTo({ left, right, top, bottom, line }, { x, y }) {
  if (!line) return Math.hypot(Math.max(0, left - x, x - right), Math.max(0, top - y, y - bottom));
  const { a, b } = line;
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const share = Math.min(1, Math.max(0, ((x - a.x) * dx + (y - a.y) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(a.x + share * dx - x, a.y + share * dy - y) + LINE_PENALTY;
}

/** @param {Target[]} targets @param {Point} point @param {number} reach in pixels @returns {Target | undefined} */
export function targetAt(targets, point, reach) {
  let [nearest, least] = [/** @type {Target | undefined} */ (undefined), reach];
  for (const target of targets) {
    const isWide = !target.line && target.right - target.left > SMALL_WIDTH;
    const distance = distanceTo(target, point) + (isWide ? LINE_PENALTY : 0);
    if (distance <= least) [nearest, least] = [target, distance];
  }
  return nearest;
}

/** A mark and its label can be two targets with one key. @param {Target[]} targets @returns {Target[]} each once */
export function inTimeOrder(targets) {
  const distinct = new Map(targets.map((target) => [target.key, target]));
  return [...distinct.values()].sort((a, b) => comparePositions(a.position, b.position) || a.left - b.left);
}

/** @param {Target} target */
export const isMajor = ({ selection }) => !MINOR_KINDS.includes(selection.kind);

/**
 * @param {Target[]} ordered
 * @param {number} index of the current target
 * @param {string} key
 * @returns {Target | undefined} nothing if the key does not move between targets
 */
export function targetForKey(ordered, index, key) {
  /** @type {Record<string, Target | undefined>} */
  const moves = {
    ArrowLeft: ordered[index - 1],
    ArrowRight: ordered[index + 1],
    ArrowUp: ordered.slice(0, index).findLast(isMajor),
    ArrowDown: ordered.slice(index + 1).find(isMajor),
    Home: ordered[0],
    End: ordered.at(-1),
  };
  return key in moves ? (moves[key] ?? ordered[index]) : undefined;
}
