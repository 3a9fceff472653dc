/** Overview's time axis: which ticks it shows, and their labels. */

/** The distances between labels, in ticks. */
const STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 50_000];
const LABEL_WIDTH = 62;
/** Up to this horizon, even a phone shows all of a run that is being edited. */
const EDIT_TICKS = 4500;

/** @param {number} width in pixels @returns {number} how many ticks the strip shows while it follows the playhead */
export const windowTicks = (width) => (width < 600 ? 2000 : 6000);

/**
 * The window stays where it is while the playhead is in it, so that nothing moves under the pointer.
 * @param {{ end: number, live: number, shown: number }} run the last tick of the axis, of the run, and the playhead's
 * @param {number} length
 * @param {number} previous the last result
 * @returns {number} the first tick of the window
 */
export function windowStart({ end, live, shown }, length, previous) {
  const isInside = shown >= previous && shown <= previous + length;
  const from = shown >= live ? live - length : isInside ? previous : shown - length / 2;
  return Math.max(0, Math.min(end - length, from));
}

/**
 * @param {{ from: number, until: number | null }} fault that is being edited
 * @param {number} horizon
 * @param {number} length of a window
 * @param {{ from: number, to: number } | undefined} previous it stays if it has the fault, and room after it
 * @returns {{ from: number, to: number }}
 */
export function editWindow({ from, until }, horizon, length, previous) {
  if (horizon <= Math.max(length, EDIT_TICKS)) return { from: 0, to: horizon };
  const needed = Math.min(horizon, (until ?? from) + length / 4);
  if (previous && previous.to - previous.from >= length && previous.from <= from && previous.to >= needed) return previous;
  const to = Math.min(horizon, Math.max(length, needed, from + 0.75 * length));
  return { from: Math.max(0, Math.min(to - length, from - length / 4)), to };
}

/** @param {number} from @param {number} until @param {number} width @returns {{ tick: number, text: string }[]} */
export function axisTicks(from, until, width) {
  const least = Math.max((LABEL_WIDTH * (until - from)) / width, (until - from) / 12);
  const step = STEPS.find((each) => each >= least) ?? Math.ceil(least / 100_000) * 100_000;
  const ticks = [];
  for (let tick = Math.ceil(from / step) * step; tick <= until; tick += step) ticks.push({ tick, text: axisText(tick, step) });
  return ticks;
}

/** @param {number} tick @param {number} step */
function axisText(tick, step) {
  const digits = Number(step < 100) + Number(step < 10);
  return `${(tick / 100).toFixed(digits)} s`;
}
