/**
 * What the timeline paints, read off events and frames. Pure: must never know the store.
 */

import { configurationOf, primaryOfView } from "../pure/views.js";

/** @typedef {import("../pure/types.js").EventRow} EventRow */
/** @typedef {import("./branches.js").Mark} Mark */
/** @typedef {import("./branches.js").Span} Span */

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

/**
 * The spans that something big begins, one for each group that it is about.
 * @param {Span[]} spans those before
 * @param {EventRow} row
 * @param {number} replicaCount
 * @param {string[]} names of all groups
 * @param {number} firstView view 0 with the run's first members
 * @returns {Span[]}
 */
export function spansAfter(spans, row, replicaCount, names, firstView = 0) {
  const groups = row.group === null ? names : [row.group];
  return groups.flatMap((group) => {
    const last = spans.findLast((span) => span.group === null || span.group === group) ?? null;
    const led = ledAfter(last?.view === 0 ? firstView : (last?.view ?? null), row, replicaCount);
    return led === undefined ? [] : [{ from: row.tick, step: row.step, view: led, group }];
  });
}

/**
 * Who leads after something big: a view that starts has its head as the row's op; from when its primary crashes, or a
 * newer view is entered, nobody leads.
 * @param {number | null} led the view that led before
 * @param {EventRow} row
 * @param {number} replicaCount
 * @returns {number | null | undefined} null: nobody leads; undefined: it stays as it was
 */
export function ledAfter(led, row, replicaCount) {
  if (isHandover(row)) return led === null ? undefined : null;
  if (row.is_entry) return led !== null && configurationOf(row.view ?? 0) > configurationOf(led) ? null : undefined;
  const isView = row.class === "view-change" && row.view !== null;
  if (isView && row.op !== null && row.view !== led) return row.view;
  const isLeft = isView && row.op === null && led !== null && (row.view ?? 0) > led;
  const isLost = kindOf(row) === "crash" && led !== null && row.replica === primaryOfView(led, replicaCount);
  return isLeft || isLost ? null : undefined;
}
