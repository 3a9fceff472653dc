/** Zooming and panning the timeline. Zooming past the limits of a level leads to the next one. */

import { shifted, WHOLE_RUN } from "./range.js";

/** @import { Level } from "../routes.js" */
/** @import { Range } from "./types.js" */

/** The lengths of a level's range. @type {Record<Level, { min: number, max: number, finer?: Level, coarser?: Level }>} */
export const LIMITS = {
  overview: { min: 100, max: Number.POSITIVE_INFINITY, finer: "messages" },
  messages: { min: 6, max: 3000, finer: "executor", coarser: "overview" },
  executor: { min: 0, max: 8, coarser: "messages" },
};

/** A level that draws this many times less than it was asked for is full, and not just one step behind. */
const OVERFULL = 3;

/**
 * @param {Level} level
 * @param {Range} range
 * @param {{ factor: number, anchor: number, end: number, drawn?: Range }} zoom a factor below 1 zooms in, the tick
 *   `anchor` stays in place, `end` is the run's last tick, and `drawn` is the part of the range that had room
 * @returns {{ level: Level, range: Range }}
 */
export function zoomed(level, range, { factor, anchor, end, drawn = range }) {
  const { min, max, finer, coarser } = LIMITS[level];
  const before = range.to - range.from;
  const isFull = coarser && before > OVERFULL * (drawn.to - drawn.from + 1);
  if (isFull) return factor > 1 ? { level: coarser, range } : zoomed(level, drawn, { factor, anchor, end });
  const longest = Math.max(min, Math.min(max, end));
  if (factor < 1 && before <= min) return { level: finer ?? level, range };
  if (factor > 1 && before >= longest && coarser) return { level: coarser, range };
  const wanted = factor < 1 ? Math.floor(before * factor) : Math.max(before + 1, Math.ceil(before * factor));
  if (wanted >= end && !coarser) return { level, range: WHOLE_RUN };
  const length = Math.max(min, Math.min(longest, wanted));
  const isInside = before > 0 && anchor >= range.from && anchor <= range.to;
  const share = isInside ? (anchor - range.from) / before : 0.5;
  return { level, range: shifted({ from: 0, to: length }, range.from + share * (before - length), end) };
}

/**
 * A URL can ask for any range.
 * @param {Level} level
 * @param {Range | null} range
 * @param {number} end the run's last tick
 * @returns {Range | null} what the level can draw of it; null if the run does not reach it
 */
export function fitted(level, range, end) {
  // Tasks also shows the tick that is about to run.
  if (range === null || range.from > end + 1) return null;
  const { min, max } = LIMITS[level];
  const last = level === "overview" || range === WHOLE_RUN ? Math.min(end, range.to) : range.to;
  const to = range.from + Math.max(min, Math.min(max, last - range.from));
  return to === range.to ? range : { from: range.from, to };
}

/**
 * A step out of the range turns the page. After a longer jump, the level chooses its own range again.
 * @param {Range} range
 * @param {{ tick: number, end: number, isPlaying: boolean }} playhead after it has moved
 * @returns {Range | null}
 */
export function following(range, { tick, end, isPlaying }) {
  const distance = Math.max(range.from - 1 - tick, tick - range.to);
  if (distance <= 0) return range;
  if (isPlaying || distance > range.to - range.from) return null;
  return shifted(range, tick - (range.from + range.to) / 2, end);
}
