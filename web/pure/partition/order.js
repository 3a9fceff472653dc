/** Keeps the sides of a network partition from swapping. The engine's cut links do not say which is on the left. */

import { isClient, sideOf } from "../stage/sides.js";

/** @import { Split } from "../stage/sides.js" */

const MIRRORED = /** @type {const} */ ({ both: "both", left: "right", right: "left" });

/** @param {string[]} nodes */
export const replicasIn = (nodes) => nodes.filter((node) => !isClient(node));

/** @param {number[]} values */
export const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;

/** @param {Split} split @returns {string} the same for partitions that divide the replicas alike */
function keyOf({ sides }) {
  const names = sides.map((side) => replicasIn(side).sort().join(""));
  return names.filter(Boolean).sort().join();
}

/**
 * @param {Split | null} split
 * @param {Split | null | undefined} model
 * @returns {Split | null} with its sides ordered by where the model has their replicas
 */
export function arrangeLike(split, model) {
  if (!split || !model) return split;
  const placeOf = (/** @type {string[]} */ side) => mean(replicasIn(side).map((node) => sideOf(model, node)));
  const sides = split.sides.toSorted((a, b) => placeOf(a) - placeOf(b));
  return { ...split, sides, flow: sides[0] === split.sides[0] ? split.flow : MIRRORED[split.flow] };
}

/** The order of the sides in one run. */
export class SideOrder {
  /** @type {Split | null} */
  #shown = null;
  /** So that rewinding to a partition shows it as it was. @type {Map<string, Split>} */
  #known = new Map();

  /** @param {Split} split one that the visitor is applying, in the order that they gave it */
  prefer(split) {
    this.#known.set(keyOf(split), split);
  }

  /** @param {Split | null} split the one to show next @returns {Split | null} */
  arrange(split) {
    const remembered = split && arrangeLike(split, this.#known.get(keyOf(split)));
    // The sort is stable, so memory decides only what the partition on screen leaves open.
    this.#shown = arrangeLike(remembered, this.#shown);
    if (this.#shown && !this.#known.has(keyOf(this.#shown))) this.prefer(this.#shown);
    return this.#shown;
  }
}
