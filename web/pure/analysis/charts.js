/** Per-second statistics of a run, as columns aligned with the timeline. */

import { classOf } from "../message-kinds.js";

/** @typedef {import("../types.js").Second} Second */

export const SECOND_TICKS = 100;
/** More columns than this would lie on each other. */
const COLUMNS_MAX = 240;

/** Classes of messages, with what they are for. */
export const CLASSES = /** @type {const} */ ([
  ["client", "Requests and replies"],
  ["replication", "Prepares and acks"],
  ["heartbeat", "Heartbeats"],
  ["view-change", "View change messages"],
  ["repair", "Repair and state transfer"],
]);

/**
 * @typedef {object} Column some seconds
 * @property {number} from its first tick
 * @property {number} to the tick after its last
 * @property {number} replies a second
 * @property {number} median ticks that half of the clients waited at most; of several seconds that of the slowest
 * @property {number} slowest
 * @property {Record<string, number>} messages a second, by class
 */

/**
 * @param {Second[]} seconds
 * @param {number} end the last tick of the scale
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
    const inClass = (/** @type {string} */ name) => sum(({ delivered }) => delivered.reduce((all, count, kind) => (classOf(kind) === name ? all + count : all), 0));
    columns.push({
      from: first * SECOND_TICKS,
      to: (first + part.length) * SECOND_TICKS,
      replies: sum(({ replies }) => replies),
      median: most(({ median_ticks }) => median_ticks),
      slowest: most(({ slowest_ticks }) => slowest_ticks),
      messages: Object.fromEntries(CLASSES.map(([name]) => [name, inClass(name)])),
    });
  }
  return columns;
}
