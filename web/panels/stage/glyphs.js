/** The mark for a damaged log entry, as a Lit template. */

import { svg } from "lit";
import { crackPath } from "../../pure/shapes.js";

/**
 * A crack through a cell, from its upper to its lower edge: what is damaged.
 * @param {number} x of the cell's left edge
 * @param {number} y of its upper edge
 * @param {number} width
 * @param {number} height
 * @returns {unknown} a gap in the colour of the ground, and the crack in ink
 */
export function crack(x, y, width, height) {
  const path = crackPath(x, y, width, height);
  return svg`<path class="gap" d=${path}/><path class="crack" d=${path}/>`;
}
