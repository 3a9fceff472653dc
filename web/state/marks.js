/**
 * Derives the message diagram's markers from events.
 */

/** @typedef {import("../pure/types.js").EventRow} EventRow */
/** @typedef {import("./branches.js").Mark} Mark */

/**
 * @param {EventRow} row
 * @returns {Mark | null}
 */
export function markOf(row) {
  const kind = kindOf(row);
  if (kind === null) return null;
  const { tick, step, text, view, replica, number, group } = row;
  return { tick, step, kind, text, view, replica, number, group, latency: row.waited_ticks };
}

/**
 * @param {EventRow} row
 * @returns {string | null}
 */
function kindOf(row) {
  if (row.class === "violation") return "violation";
  if (row.class === "client" && row.replica === null) return row.op === null ? null : "reply";
  if (!row.big) return null;
  if (isHandover(row)) return "handover";
  if (row.class === "view-change") return row.is_entry ? null : "view";
  if (row.class !== "fault") return null;
  if (row.replica === null) return "wire";
  return row.up ? "restart" : "crash";
}

/** @param {EventRow} row a major event @returns {boolean} whether a primary prepared a handover, which pauses its group */
const isHandover = (row) => row.class === "view-change" && row.view === null && row.op !== null;
