/** Edits a network partition in the drawing: splits its sides along a dragged line, and keeps their left-to-right order. */

import { leftOf } from "./geometry.js";
import { isClient, sideOf } from "./sides.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./sides.js").Split} Split */

/**
 * Splits the whole cluster, or each side that the line crosses. Clients stay with the larger part of their side.
 * @param {import("./layout.js").Layout} layout
 * @param {Point} from
 * @param {Point} to
 * @returns {Split | null} null if the line separates no replicas
 */
export function cutAlong(layout, from, to) {
  const left = leftOf(layout, from, to);
  const before = layout.split?.sides ?? [Object.keys(layout.nodes).filter((node) => !isClient(node))];
  const sides = before.flatMap((side, index) => {
    const region = layout.split && layout.regions[index];
    const isCrossed = !region || (Math.max(from.x, to.x) > region.x && Math.min(from.x, to.x) < region.x + region.width);
    const replicas = side.filter((node) => !isClient(node));
    const [smaller = []] = [true, false].map((isLeft) => replicas.filter((node) => left.includes(node) === isLeft)).sort((a, b) => a.length - b.length);
    return isCrossed && smaller.length > 0 ? [smaller, side.filter((node) => !smaller.includes(node))] : [side];
  });
  return sides.length > before.length ? { sides, flow: "both", isDraft: true } : null;
}

/**
 * Orders the sides as in the draft that the user applied, since the engine's cut links do not say which side is on the left.
 * @param {Split | null} split
 * @param {Split | null} draft
 * @returns {Split | null} unchanged unless it divides the replicas as the draft does
 */
export function arrangeLike(split, draft) {
  const placeOf = (/** @type {string[]} */ side) => sideOf(draft, side[0] ?? "");
  const isAlike = split?.sides.every((side) => side.every((node) => isClient(node) || sideOf(draft, node) === placeOf(side)));
  if (!split || !draft || !isAlike) return split;
  const sides = [...split.sides].sort((a, b) => placeOf(a) - placeOf(b));
  const isMirrored = split.flow !== "both" && sides[0] !== split.sides[0];
  return { ...split, sides, flow: isMirrored ? (split.flow === "left" ? "right" : "left") : split.flow };
}
