/** Overview's time axis: which ticks it shows, and their labels. */

/** The distances between labels, in ticks. */
const STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 3000, 6000, 12_000, 30_000, 60_000, 180_000, 360_000];
const LABEL_WIDTH = 62;
/** An axis that ends later is labelled in minutes. */
const SECONDS_UNTIL = 12_000;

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

/** @param {number} tick @param {boolean} hasTenths @returns {string} `0:28` or `0:28.5` */
export function minutesText(tick, hasTenths) {
  const seconds = String(Math.floor(tick / 100) % 60).padStart(2, "0");
  return `${Math.floor(tick / 6000)}:${seconds}${hasTenths ? `.${Math.floor(tick / 10) % 10}` : ""}`;
}

/** @param {number} from @param {number} until @param {number} width @returns {{ tick: number, text: string }[]} */
export function axisTicks(from, until, width) {
  const least = Math.max(((until > SECONDS_UNTIL ? 1.3 : 1) * LABEL_WIDTH * (until - from)) / width, (until - from) / 12);
  const step = STEPS.find((each) => each >= least) ?? Math.ceil(least / 360_000) * 360_000;
  const ticks = [];
  for (let tick = Math.ceil(from / step) * step; tick <= until; tick += step) ticks.push({ tick, text: axisText(tick, step, until) });
  return ticks;
}

/** @param {number} tick @param {number} step @param {number} until the end of the axis */
function axisText(tick, step, until) {
  const digits = Number(step < 100) + Number(step < 10);
  if (until <= SECONDS_UNTIL) return `${(tick / 100).toFixed(digits)} s`;
  if (step >= 6000) return `${tick / 6000} min`;
  return minutesText(tick, digits > 0) + (digits > 1 ? tick % 10 : "");
}
