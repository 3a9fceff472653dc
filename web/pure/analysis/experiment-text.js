/** Text for the Compare view: suggested values, and the rows of its table. */

import { countText, durationText } from "../format.js";
import { controlOf, numberOf } from "../settings.js";

/** @typedef {import("../types.js").VariantSummary} Summary */
/** @typedef {import("../types.js").Metric} Metric */

/** The options that can be varied besides the engine's settings: key, label and suggested values. */
export const CLUSTER_CHOICES = [
  ["replicas", "Replicas", "3, 5, 7"],
  ["clients", "Clients", "1, 4, 8"],
  ["partitions", "Topic partitions", "1, 2, 4"],
  ["faults", "Fault profile", "none, light, heavy"],
  ["mutations", "Disabled rules", "none, M01"],
  ["replication-quorum/view-change-quorum", "Both quorums", "2/2, 3/1, 1/3"],
];

/** @type {Record<string, string>} */
const SUGGESTED = {
  "replication-quorum": "1, 2, 3",
  "view-change-quorum": "1, 2, 3",
  regions: "1, 2, 3",
  "client-regions": "a, b",
  "region-latency": "10 ms, 40 ms, 100 ms",
  "retry-to": "next, all",
  durability: "persisted, replicated",
  "min-survivors": "quorum, 1",
  loss: "0, 1%, 5%",
  load: "1%, 10%, 50%",
};

/**
 * @param {import("../settings.js").Setting} setting
 * @returns {string} a comma-separated list of values around the current one
 */
export function suggestedValues(setting) {
  const { key, value, is_probability } = setting;
  const { unit, options } = controlOf(setting);
  if (SUGGESTED[key]) return SUGGESTED[key];
  if (options) return Object.keys(options).join(", ");
  if (value === "yes" || value === "no") return "no, yes";
  const current = numberOf(setting);
  if (is_probability) return current === 0 ? "0, 0.1%, 1%" : [...new Set([0, Math.ceil(current / 2), current])].map((ppm) => `${ppm / 10_000}%`).join(", ");
  if (Number.isNaN(current)) return value;
  const values = current === 0 ? [0, 10, 100] : [...new Set([Math.ceil(current / 2), current, current * 2])];
  return values.map((each) => (unit === "ticks" ? durationText(each) : each)).join(", ");
}

/** @param {number | null} ticks null if it never ended */
export const timeText = (ticks) => (ticks === null ? "never" : durationText(ticks));

/** Rounds down, so that any outage shows. @param {number} ppm */
export const availabilityText = (ppm) => `${Math.floor(ppm / 100) / 100} %`;

/** @param {number} count */
export const runsText = (count) => `${countText(count)} ${count === 1 ? "run" : "runs"}`;

/** The metrics that have one value per run. @type {Record<Metric, { label: string, text: (value: number) => string }>} */
export const METRICS = {
  failover: { label: "Failover time", text: durationText },
  latency_p50: { label: "Latency p50", text: durationText },
  latency_p99: { label: "Latency p99", text: durationText },
  availability: { label: "Availability", text: availabilityText },
  view_changes: { label: "View changes", text: String },
  lost_ops: { label: "Lost ops", text: String },
  violations: { label: "Violated invariants", text: String },
};

/** @type {Record<import("../types.js").Difference, string>} */
export const DIFFERENCES = { lower: "usually lower", higher: "usually higher", "within-noise": "within noise", same: "" };

/**
 * @typedef {object} TableRow
 * @property {string} label
 * @property {(summary: Summary) => string | null} cell null if the variant has no samples
 * @property {Metric} [metric] the metric whose difference from the first variant is shown under the value
 * @property {(summary: Summary) => boolean} [isBad]
 */

/** @type {TableRow[]} */
export const TABLE_ROWS = [
  { label: "Failover p50", metric: "failover", cell: ({ failover_ticks: it }) => it && timeText(it.p50) },
  { label: "Failover p99", cell: ({ failover_ticks: it }) => it && timeText(it.p99) },
  { label: "Never recovered", cell: ({ failover_ticks: it, never_recovered }) => it && `${countText(never_recovered)} of ${countText(it.count)}` },
  { label: "Latency p50", metric: "latency_p50", cell: ({ latency_ticks: it }) => it && timeText(it.p50) },
  { label: "Latency p99", metric: "latency_p99", cell: ({ latency_ticks: it }) => it && timeText(it.p99) },
  { label: "Availability", metric: "availability", cell: (it) => availabilityText(it.availability_ppm) },
  { label: "View changes per run", metric: "view_changes", cell: (it) => String(Number((it.view_changes / it.seeds).toFixed(2))) },
  {
    label: "Lost ops",
    isBad: (it) => it.lost_ops > 0,
    cell: (it) => (it.lost_ops === 0 ? "0" : `${countText(it.lost_ops)} in ${runsText(it.runs_with_lost_ops)}`),
  },
  {
    label: "Violations",
    isBad: (it) => it.violations > 0,
    cell: (it) => (it.violations === 0 ? "0" : `${it.invariants.join(", ")} in ${runsText(it.violations)}`),
  },
];

/**
 * @param {Summary} summary
 * @returns {string[]} caveats to show with the variant's results
 */
export function notesOf({ label, unsafe_quorums, runs_with_missed_actions, retimed_runs }) {
  return [
    unsafe_quorums &&
      "unsafe. A replication quorum and a view change quorum can miss each other, so a view change can lose acknowledged ops, even if none of these runs did",
    runs_with_missed_actions > 0 && `in ${runsText(runs_with_missed_actions)}, an action could not be applied`,
    retimed_runs > 0 && `in ${runsText(retimed_runs)}, the story's actions ran at their original ticks instead of on their triggers`,
  ].flatMap((note) => (note ? [`${label}: ${note}.`] : []));
}
