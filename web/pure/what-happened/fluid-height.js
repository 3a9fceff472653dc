/**
 * The height that a figure of What happened reserves at each width. Its steps need more lines in a narrow column, and CSS must know
 * that before anything has loaded, or the post would move.
 */

import { whatHappenedHeight } from "./picture.js";

/** @typedef {{ min: number, max: number, slope: number }} FluidHeight in pixels. From `min`, it gains `slope` for each pixel below `WIDE` */

/** From about this width on, few lines are saved. */
const WIDE = 720;
const STEP = 10;
const NARROW_WIDTHS = Array.from({ length: 40 }, (_, index) => 290 + index * STEP);
const WIDE_WIDTHS = [690, 700, 710, WIDE, 740, 780];

/** Each width takes a layout, and Share asks on every render. @type {WeakMap<object, Map<number, number>>} */
const measured = new WeakMap();

/** @param {import("../types.js").WhatHappened} result @param {number} given the author's minimum @returns {FluidHeight} */
export function fluidHeightOf(result, given) {
  const heights = measured.get(result) ?? new Map([...NARROW_WIDTHS, ...WIDE_WIDTHS].map((width) => [width, whatHappenedHeight(result, width)]));
  measured.set(result, heights);
  const at = (/** @type {number} */ width) => heights.get(width) ?? 0;
  const min = Math.max(given, ...WIDE_WIDTHS.map(at));
  // A height may last until the next measured width.
  const slope = Math.max(0, ...NARROW_WIDTHS.map((width) => (at(width) - min) / (WIDE - width - STEP)));
  return { min, max: Math.max(min, ...heights.values()), slope: Math.ceil(slope * 100) / 100 };
}

/** @param {FluidHeight} height @param {number} width */
export const heightAt = ({ min, max, slope }, width) => Math.ceil(Math.min(max, min + slope * Math.max(0, WIDE - width)));

/** @param {FluidHeight} height @returns {string} a CSS length, for an element as wide as its container */
export const heightCss = ({ min, max, slope }) => `clamp(${min}px, ${Math.ceil(min + slope * WIDE)}px - ${Math.round(slope * 100)}cqw, ${max}px)`;
