/** Places the labels that stand beside marks. Each takes the first free spot, so the most important must ask first. */

import { bestSpot, boxAround, isFree, overlap, spotsAround } from "../draw/place.js";
import { at, BOLD, halo, line as stroke, textWidth } from "../draw/svg.js";
import { clamp } from "../stage/areas.js";
import { round } from "../stage/geometry.js";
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
/** Where a name may stand along its arrow, as shares of the room that it leaves, best first. */
const ALONG_SHARES = [0.5, 0.25, 0.75, 0, 1];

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
  /** Those of `taken` that are only a thin line, which a name along an arrow may cross. @type {Set<Box>} */
  thin = new Set();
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
   * @param {(line: Line) => boolean} mayCross whether it may lie on an arrow, if there is no better spot
   * @returns {Label | null}
   */
  place(texts, style, spots, mayCross = () => false) {
    const { left, top, right: width, bottom: height } = this.#bounds;
    const penaltyOf = (/** @type {Box} */ box) => {
      if (box.left < left || box.top < top) return Number.POSITIVE_INFINITY;
      const crossed = this.lines.filter((line) => crosses(line, box));
      return crossed.every(mayCross) ? Math.sign(crossed.length) : Number.POSITIVE_INFINITY;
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

  /**
   * Writes a name along its arrow, for arrows that are too close together for a level one.
   * @param {string[]} texts longest first
   * @param {Style} style
   * @param {Line} line which does not point left
   * @returns {Label | null}
   */
  placeAlong(texts, style, line) {
    const { a, b } = line;
    const length = Math.hypot(b.x - a.x, b.y - a.y);
    const unit = { x: (b.x - a.x) / length, y: (b.y - a.y) / length };
    /** @type {(along: number, across: number) => Box} */
    const squareAt = (along, across) => {
      const centre = { x: a.x + unit.x * along - unit.y * across, y: a.y + unit.y * along + unit.x * across };
      return boxAround(centre, style.size, style.size);
    };
    const picture = { width: this.#bounds.right, height: this.#bounds.bottom };
    const solid = this.taken.filter((box) => !this.thin.has(box));
    const isClear = (/** @type {Box} */ box) => {
      return isFree(picture, solid, box) && !this.lines.some((other) => other !== line && crosses(other, box));
    };
    const offset = style.size / 2 + LEADING;
    for (const text of texts) {
      const width = textWidth(text, style.size);
      if (width > length) continue;
      const count = Math.ceil(width / style.size) + 1;
      const step = (width - style.size) / (count - 1);
      const spots = ALONG_SHARES.flatMap((share) => [-offset, offset].map((across) => ({ share, across })));
      for (const { share, across } of spots) {
        const start = share * (length - width);
        const squares = Array.from({ length: count }, (_, i) => squareAt(start + style.size / 2 + i * step, across));
        if (!squares.every(isClear)) continue;
        this.taken.push(...squares);
        const box = squareAt(start + width / 2, across);
        const centre = { x: (box.left + box.right) / 2, y: (box.top + box.bottom) / 2 };
        const degrees = Math.round((Math.atan2(unit.y, unit.x) * 180) / Math.PI);
        const level = this.write(text, style, boxAround({ x: 0, y: 0 }, 0, 0));
        return { box, text, markup: at(centre, level, ` rotate(${degrees})`) };
      }
    }
    return null;
  }

  /**
   * Writes a name wherever there is room, with a dotted line to what it names.
   * @param {string} text
   * @param {Style} style
   * @param {Point} anchor
   * @returns {Label | null}
   */
  placeAway(text, style, anchor) {
    const picture = { width: this.#bounds.right, height: this.#bounds.bottom };
    const spots = (/** @type {Point} */ half) => {
      const size = { width: 2 * half.x, height: 2 * half.y };
      return [...spotsAround(picture, { ...anchor, width: 0, height: 0 }, size, 4)];
    };
    const placed = this.place([text], style, spots);
    if (!placed) return null;
    const { left, right, top, bottom } = placed.box;
    const [x, y] = [clamp(anchor.x, left, right), clamp(anchor.y, top, bottom)];
    const path = `M${round(anchor.x)} ${round(anchor.y)}L${round(x)} ${round(y)}`;
    return { ...placed, markup: stroke(path, style.fill, 1.2, { "stroke-dasharray": "1 3" }) + placed.markup };
  }

  /** Text in the middle of a box. @param {string} text @param {Style} style @param {Box} box */
  write(text, { size, fill, isBold }, box) {
    const [x, y] = [(box.left + box.right) / 2, (box.top + box.bottom) / 2];
    const attributes = { "text-anchor": "middle", ...(isBold && BOLD), ...halo(this.#paper, 3) };
    return label(x, y, text, size, fill, attributes);
  }
}
