/** SVG paths of the icons for roles, packets, damage, disks and clocks, shared by the stage, the legend and exported images. */

import { round } from "./geometry.js";

/**
 * @param {string} role from `roleInTruth`
 * @param {number} s its size
 * @returns {{ d: string, isOpen: boolean } | null} a path centred on the origin; isOpen: stroke it instead of filling it
 */
export function badgePath(role, s) {
  const at = (/** @type {number} */ x, /** @type {number} */ y) => `${round(s * x)} ${round(s * y)}`;
  switch (role) {
    case "primary":
    case "stale primary":
      return { d: `M${at(-1, 0.55)}L${at(-0.86, -0.5)}L${at(-0.4, 0.05)}L${at(0, -0.8)}L${at(0.4, 0.05)}L${at(0.86, -0.5)}L${at(1, 0.55)}Z`, isOpen: false };
    case "view change":
      return { d: `M${at(0, -0.8)}L${at(0.8, 0.6)}L${at(-0.8, 0.6)}Z`, isOpen: false };
    case "starting":
    case "recovering":
    case "rebuilding":
      return { d: `M${at(0.66, -0.2)}A${at(0.7, 0.7)} 0 1 0 ${at(0.5, 0.5)}M${at(0.8, -0.85)}L${at(0.68, -0.15)}L${at(0.02, -0.36)}`, isOpen: true };
    case "paused":
      return { d: `M${at(-0.36, -0.6)}L${at(-0.36, 0.6)}M${at(0.36, -0.6)}L${at(0.36, 0.6)}`, isOpen: true };
    default:
      return null;
  }
}

/**
 * A crack through a cell, from its upper to its lower edge.
 * @param {number} x the cell's left edge
 * @param {number} y the cell's top edge
 * @param {number} width
 * @param {number} height
 * @returns {string}
 */
export function crackPath(x, y, width, height) {
  const at = (/** @type {number} */ across, /** @type {number} */ down) => `${round(x + width * across)} ${round(y + height * down)}`;
  return `M${at(0.88, -0.06)}L${at(0.64, 0.44)}L${at(0.84, 0.56)}L${at(0.62, 1.06)}`;
}

/**
 * @param {number} s
 * @returns {[string, string]} the paths of a disk icon centred on the origin: its body, and the rim of its top
 */
export function diskPaths(s) {
  const [w, top, low] = [round(s), round(s * 0.55), round(s * 0.4)];
  return [`M${-w} ${-top}A${w} ${low} 0 0 1 ${w} ${-top}V${top}A${w} ${low} 0 0 1 ${-w} ${top}Z`, `M${-w} ${-top}A${w} ${low} 0 0 0 ${w} ${-top}`];
}

/**
 * @param {number} s
 * @returns {string} the path of a clock's hands, centred on the origin
 */
export function clockHands(s) {
  return `M0 ${round(-s * 0.6)}V0L${round(s * 0.5)} ${round(s * 0.3)}`;
}

/**
 * @param {number} s
 * @returns {[string, string]} the paths of a warning icon centred on the origin: its triangle and exclamation mark
 */
export function alarmPaths(s) {
  const w = round(s);
  return [`M0 ${-w}L${w} ${round(s * 0.8)}H${-w}Z`, `M0 ${round(-s * 0.35)}V${round(s * 0.2)}M0 ${round(s * 0.45)}V${round(s * 0.5)}`];
}

/** @param {number} s @returns {string} the path of a packet, an arrowhead that is centred on the origin and points right */
export const packetPath = (s) => `M${round(1.3 * s)} 0L${round(-s)} ${round(s)}L${round(-0.45 * s)} 0L${round(-s)} ${round(-s)}Z`;

/** @param {number} size @returns {string} the path of an X, centred on the origin */
export function crossPath(size) {
  const s = round(size);
  return `M${-s} ${-s}L${s} ${s}M${s} ${-s}L${-s} ${s}`;
}
