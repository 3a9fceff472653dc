/** Labels for log entries, settings and event rows. */

import { isDamaged } from "./replica-state.js";
import { viewText } from "./views.js";

/** @type {Record<string, string>} */
const STATES = {
  committed: "committed",
  prepared: "prepared",
  writing: "being written",
  header: "header only",
  missing: "missing",
  unproven: "stored, not yet verified",
};

/**
 * @param {import("./types.js").LogEntry} entry
 * @returns {string} `op 5 of view 1, committed, damaged on disk`
 */
export function entryText(entry) {
  const view = entry.view === null ? "" : ` of view ${viewText(entry.view)}`;
  const state = STATES[entry.state] ?? entry.state;
  return `op ${entry.op}${view}, ${state}${isDamaged(entry) ? ", damaged on disk" : ""}`;
}

/** Labels for the request mixes, by the engine's name for each. @type {Record<string, string>} */
export const PLANES = {
  partition: "messages",
  metadata: "metadata",
  mixed: "messages and metadata",
  uniform: "all operations, uniformly",
  lifecycle: "messages, with topic creation and deletion",
  consumer: "mostly reads",
  producer: "writes only",
};

/**
 * Prefixes an event's text with its replica or client, for use outside the event log.
 * @param {Pick<import("./types.js").EventRow, "replica" | "client" | "text">} row
 * @returns {string}
 */
export function rowText(row) {
  if (row.replica !== null) return `Replica ${row.replica} ${row.text}`;
  if (row.client !== null) return `Client ${row.client} ${row.text}`;
  return row.text.charAt(0).toUpperCase() + row.text.slice(1);
}
