/** Per-second statistics of a run, as columns aligned with the timeline. */

/** @typedef {import("../types.js").Second} Second */

export const SECOND_TICKS = 100;
/** With more columns than this, the bars would overlap. */
const COLUMNS_MAX = 240;

/**
 * @typedef {object} Column statistics of one or more consecutive seconds
 * @property {number} from its first tick
 * @property {number} to the tick after its last
 * @property {number} replies per second
 * @property {number} median p50 latency in ticks; the maximum if the column spans several seconds
 * @property {number} slowest
 */

/**
 * @param {Second[]} seconds
 * @param {number} end the last tick of the timeline
 * @returns {Column[]}
 */
export function columnsOf(seconds, end) {
  const each = Math.max(1, Math.ceil(end / SECOND_TICKS / COLUMNS_MAX));
  /** @type {Column[]} */
  const columns = [];
  for (let first = 0; first < seconds.length; first += each) {
    const part = seconds.slice(first, first + each);
    const sum = (/** @type {(second: Second) => number} */ of) => part.reduce((all, second) => all + of(second), 0) / part.length;
    const most = (/** @type {(second: Second) => number} */ of) => Math.max(...part.map(of));
    columns.push({
      from: first * SECOND_TICKS,
      to: (first + part.length) * SECOND_TICKS,
      replies: sum(({ replies }) => replies),
      median: most(({ median_ticks }) => median_ticks),
      slowest: most(({ slowest_ticks }) => slowest_ticks),
    });
  }
  return columns;
}
