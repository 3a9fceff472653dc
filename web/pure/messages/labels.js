/** Places the labels that stand beside marks. Each takes the first free spot, so the most important must ask first. */

import { bestSpot, overlap } from "../draw/place.js";
import { BOLD, halo, textWidth } from "../draw/svg.js";
import { label } from "../strip/marks.js";

/** @import { Point } from "../stage/geometry.js" */

/**
 * @typedef {import("../draw/place.js").Box} Box
 * @typedef {{ a: Point, b: Point }} Line
 * @typedef {{ size: number, fill: string, isBold?: boolean }} Style
 * @typedef {{ box: Box, text: string, markup: string }} Label
 */

/** Between two labels in a row. */
const SPACING = 6;
/** Between two labels above each other. */
const LEADING = 2.5;

/** @param {Line} line @returns {Box} */
export const boundsOf = ({ a, b }) => ({
  left: Math.min(a.x, b.x),
  right: Math.max(a.x, b.x),
  top: Math.min(a.y, b.y),
  bottom: Math.max(a.y, b.y),
});

/** @param {Line} line @param {Box} box */
function crosses(line, box) {
  if (!overlap(boundsOf(line), box)) return false;
  const { a, b } = line;
  const { left, right, top, bottom } = box;
  /** @type {(x: number, y: number) => number} */
  const side = (x, y) => Math.sign((b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x));
  return Math.abs(side(left, top) + side(right, top) + side(left, bottom) + side(right, bottom)) < 4;
}

export class Labels {
  /** @type {Box[]} */
  taken = [];
  /** The emphasised arrows, which labels avoid. @type {Line[]} */
  lines = [];
  #paper;
  #bounds;

  /** @param {string} paper the colour of their halo @param {Box} bounds */
  constructor(paper, bounds) {
    this.#paper = paper;
    this.#bounds = bounds;
  }

  /**
   * @param {string[]} texts longest first
   * @param {Style} style
   * @param {(half: Point) => Point[]} spots the possible centres of a label of that extent, best first
   * @param {boolean} mayCross whether it may lie on an arrow, if there is no better spot
   * @returns {Label | null}
   */
  place(texts, style, spots, mayCross = false) {
    const { left, top, right: width, bottom: height } = this.#bounds;
    const crossing = mayCross ? 1 : Number.POSITIVE_INFINITY;
    const penaltyOf = (/** @type {Box} */ box) => {
      if (box.left < left || box.top < top) return Number.POSITIVE_INFINITY;
      return this.lines.some((line) => crosses(line, box)) ? crossing : 0;
    };
    for (const text of texts) {
      const half = { x: (textWidth(text, style.size) * 0.97 + SPACING) / 2, y: style.size / 2 + 0.5 };
      const sized = spots(half).map((centre) => ({ ...centre, width: 2 * half.x, height: 2 * half.y }));
      const box = bestSpot({ width, height }, this.taken, sized, penaltyOf)?.box;
      if (!box) continue;
      this.taken.push({ ...box, top: box.top - LEADING, bottom: box.bottom + LEADING });
      return { box, text, markup: this.write(text, style, box) };
    }
    return null;
  }

  /** Text in the middle of a box. @param {string} text @param {Style} style @param {Box} box */
  write(text, { size, fill, isBold }, box) {
    const [x, y] = [(box.left + box.right) / 2, (box.top + box.bottom) / 2];
    const attributes = { "text-anchor": "middle", ...(isBold && BOLD), ...halo(this.#paper, 3) };
    return label(x, y, text, size, fill, attributes);
  }
}
