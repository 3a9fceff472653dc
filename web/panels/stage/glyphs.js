/** The marks for a damaged log entry and a violation, as Lit templates. */

import { svg } from "lit";
import { alarmPaths, crackPath } from "../../pure/stage/shapes.js";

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

/**
 * A property is violated here.
 * @param {number} x
 * @param {number} y
 * @param {number} size
 * @returns {unknown}
 */
export function alarmSign(x, y, size) {
  const [triangle, mark] = alarmPaths(size);
  return svg`<g class="alarm" transform="translate(${x} ${y})"><path d=${triangle}/><path class="mark" d=${mark}/></g>`;
}
