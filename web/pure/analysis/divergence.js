/** Finds the op at which the logs of two runs diverge. */

/** @typedef {import("../types.js").Frame} Frame */
/** @typedef {import("../types.js").LogEntry} LogEntry */

/**
 * @param {Frame} one
 * @param {Frame} other
 * @returns {number | null} the first op that is committed in one run, and missing or different in the other; 0 if that may be older than the frames show
 */
export function firstDivergentOp(one, other) {
  const [here, there] = [entriesOf(one), entriesOf(other)];
  if (!here || !there) return null;
  const differs = (/** @type {Map<number, LogEntry>} */ log, /** @type {Map<number, LogEntry>} */ beside) =>
    [...log.values()].filter(({ op, state, checksum }) => state === "committed" && beside.get(op)?.checksum !== checksum).map(({ op }) => op);
  // A frame has only the tail of each log, so compare only the ops that both tails cover.
  const first = Math.max(firstOf(here), firstOf(there));
  const ops = [...differs(here, there), ...differs(there, here)].filter((op) => op >= first);
  if (ops.length === 0) return null;
  return first > 1 && ops.includes(first) ? 0 : Math.min(...ops);
}

/**
 * @param {Frame} frame
 * @returns {Map<number, LogEntry> | null} the most up-to-date log among the running replicas, by op
 */
function entriesOf({ replicas }) {
  const [newest] = replicas.filter(({ up }) => up).toSorted((a, b) => b.log_view - a.log_view || b.commit_min - a.commit_min || b.head - a.head);
  // A checkpoint can leave a log empty, and then there is nothing to compare.
  if (newest?.log.length === 0 && newest.checkpoint > 0) return null;
  return new Map(newest?.log.map((entry) => [entry.op, entry]));
}

/** @param {Map<number, LogEntry>} log */
function firstOf(log) {
  return log.size === 0 ? 0 : Math.min(...log.keys());
}
