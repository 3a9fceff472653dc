/** The range of ticks that the timeline shows: its form in a URL, and how it moves. */

/** @import { Range } from "./types.js" */

/** Grows with the run. @type {Range} */
export const WHOLE_RUN = { from: 0, to: Number.POSITIVE_INFINITY };

/** @param {Range} range @returns {string} `696-722`, or `all` */
export const rangeText = (range) => (range === WHOLE_RUN ? "all" : `${Math.floor(range.from)}-${Math.ceil(range.to)}`);

/** @param {string | null} text @returns {Range | null} null unless it is a range */
export function parseRange(text) {
  if (text === "all") return WHOLE_RUN;
  const [, from, to] = /^(\d{1,9}) *(?:[-–,]|\.\.) *(\d{1,9})$/.exec(text?.trim() ?? "")?.map(Number) ?? [];
  return from <= to ? { from, to } : null;
}

/** The end of one tick is the start of the next. @param {Range} range @param {number} tick the playhead's */
export const hasPlayhead = ({ from, to }, tick) => tick >= from - 1 && tick <= to;

/**
 * Keeps the length, and stops at the ends of the run.
 * @param {Range} range
 * @param {number} ticks
 * @param {number} end the run's last tick
 * @returns {Range}
 */
export function shifted(range, ticks, end) {
  const length = Math.round(range.to - range.from);
  const from = Math.max(0, Math.min(end - length, Math.round(range.from + ticks)));
  return { from, to: from + length };
}
