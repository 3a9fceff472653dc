/**
 * Small drawings with one meaning each, as SVG: badges of a replica's status, shapes of packet classes, marks on links.
 * The stage, the legend and the lists share them. Must never know the store.
 */

import { svg } from "lit";
import { round } from "../../pure/geometry.js";
import { alarmPaths, badgePath, clockHands, crackPath, diskPaths } from "../../pure/shapes.js";

/**
 * @param {string} role as `roleOf` says
 * @param {number} x
 * @param {number} y
 * @param {number} size
 * @returns {unknown}
 */
export function badge(role, x, y, size) {
  const path = badgePath(role, size);
  return path ? svg`<path class="badge ${path.isOpen ? "open" : ""}" transform="translate(${x} ${y})" d=${path.d}/>` : svg``;
}

/**
 * A disk that lies, tears, is slow or holds something damaged.
 * @param {number} x
 * @param {number} y
 * @param {number} size
 * @returns {unknown}
 */
export function diskSign(x, y, size) {
  const [body, lid] = diskPaths(size);
  return svg`<g class="disk-sign" transform="translate(${x} ${y})"><circle r=${round(size * 1.5)}/><path d=${body}/><path d=${lid}/></g>`;
}

/**
 * A clock that is not right.
 * @param {number} x
 * @param {number} y
 * @param {number} size
 * @returns {unknown}
 */
export function clockSign(x, y, size) {
  return svg`<g class="clock-sign" transform="translate(${x} ${y})"><circle class="under" r=${round(size * 1.5)}/><circle r=${round(size)}/><path d=${clockHands(size)}/></g>`;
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

/**
 * How many wait here.
 * @param {number} x
 * @param {number} y
 * @param {number} count
 * @returns {unknown}
 */
export function countSign(x, y, count) {
  return svg`<circle class="count" cx=${x} cy=${y} r="9"/><text class="count-text" x=${x} y=${round(y + 4)}>${count}</text>`;
}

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
 * @param {import("../../pure/words.js").PacketClass} kind
 * @returns {unknown} the shape of a packet class, in a box of 16 × 14
 */
export function packetShape(kind) {
  switch (kind) {
    case "replication":
      return svg`<circle cx="8" cy="7" r="4.6" fill="currentColor"/>`;
    case "client":
      return svg`<rect x="3.8" y="2.8" width="8.4" height="8.4" fill="none" stroke="currentColor" stroke-width="1.7"/>`;
    case "view-change":
      return svg`<path d="M8 1.6l5.2 9.4H2.8z" fill="currentColor"/>`;
    case "repair":
      return svg`<path d="M8 1.6l5.2 5.4L8 12.4 2.8 7z" fill="none" stroke="currentColor" stroke-width="1.7"/>`;
    default:
      return svg`<circle cx="8" cy="7" r="2.4" fill="currentColor" opacity=".55"/>`;
  }
}
