/** Reads what the Messages level draws from a simulator. */

/** @import { Breakdown, Sequence, Strip } from "../engine-types.js" */
/** @import { Range } from "../timeline/types.js" */
/** @import { Recording } from "./types.js" */

/**
 * @typedef {object} Source
 * @property {(from: number, until: number, heartbeats: boolean) => Sequence} sequence
 * @property {(from: number, until: number, columns: number) => Strip} strip
 * @property {(event: number) => Breakdown | null} latencyBreakdown
 */

/** The strip merges spans that are shorter than a column. */
const COLUMNS_MAX = 4000;
/** No drawing has room for more requests. */
const BREAKDOWNS_MAX = 60;

/**
 * @param {Source} source
 * @param {Range} range
 * @param {boolean} showsAll with heartbeats, and messages to a crashed replica
 * @returns {Sequence}
 */
export function readSequence(source, { from, to }, showsAll) {
  const sequence = source.sequence(from, to, showsAll);
  return showsAll ? sequence : { ...sequence, arrows: sequence.arrows.filter(({ fate }) => fate !== "target-down") };
}

/** @param {Source} source at the end of the range, or a little later @param {Range} range @returns {Recording} */
export function readMessages(source, range, showsAll = false) {
  const sequence = readSequence(source, range, showsAll);
  const replies = sequence.waits.flatMap(({ kind, event }) => (kind === "reply" && event !== null ? event : []));
  const breakdowns = new Map();
  for (const event of replies.slice(0, BREAKDOWNS_MAX)) {
    const breakdown = source.latencyBreakdown(event);
    if (breakdown) breakdowns.set(event, breakdown);
  }
  const columns = Math.min(COLUMNS_MAX, 4 * (range.to - range.from + 1));
  return { ...sequence, breakdowns, strip: source.strip(range.from, range.to, columns) };
}

/** @param {Recording} run @param {Range} range @returns {Recording} the part that overlaps the range */
export function within(run, { from, to }) {
  return {
    ...run,
    arrows: run.arrows.filter(({ sent, ended }) => sent <= to && (ended ?? to) >= from),
    waits: run.waits.filter((wait) => wait.from <= to && (wait.until ?? to) >= from),
    decisions: run.decisions.filter(({ tick }) => tick >= from && tick <= to),
  };
}
