/** Text for Compare settings: suggested values, metric names and notes. */

import { countText, durationText } from "../format.js";
import { rowOf } from "../settings/rows.js";
import { engineValue } from "../settings/values.js";

/** @typedef {import("../types.js").VariantSummary} Summary */
/** @typedef {import("../types.js").Metric} Metric */

/** The options that can be varied besides the engine's settings: key, label and suggested values. */
export const CLUSTER_CHOICES = [
  ["replicas", "Replicas", "3, 5, 7"],
  ["clients", "Clients", "1, 4, 8"],
  ["partitions", "Topic partitions", "1, 2, 4"],
  ["faults", "Fault profile", "none, chaos, light, heavy"],
  ["mutations", "Disabled rules", "none, M01"],
  ["replication-quorum/view-change-quorum", "Both quorums", "2/2, 3/1, 1/3"],
  ["omit", "Omitted verb", "none, crash"],
];

/** @type {Record<string, string>} */
const SUGGESTED = {
  "replication-quorum": "1, 2, 3",
  "view-change-quorum": "1, 2, 3",
  members: "all, 01",
  regions: "1, 2, 3",
  "client-regions": "a, b",
  "region-latency": "10 ms, 40 ms, 100 ms",
  "region-jitter": "0, 20 ms, 100 ms",
  "region-spike": "0, 5%, 20%",
  "retry-to": "next, all",
  durability: "persisted, replicated",
  "min-survivors": "quorum, 1",
  loss: "0, 1%, 5%",
  load: "1%, 10%, 50%",
};

/**
 * @param {import("../types.js").SettingEntry} setting
 * @returns {string} a comma-separated list of values around the current one
 */
export function suggestedValues(setting) {
  const { key, value, unit, is_probability } = setting;
  const row = rowOf(setting);
  if (SUGGESTED[key]) return SUGGESTED[key];
  // Most counts of replicas would not fit the cluster.
  if (row.kind === "menu" && !("2" in row.options)) return Object.keys(row.options).join(", ");
  if (value === "yes" || value === "no") return "no, yes";
  const current = Number(engineValue(row));
  if (is_probability) return current === 0 ? "0, 0.1%, 1%" : [...new Set([0, Math.ceil(current / 2), current])].map((ppm) => `${ppm / 10_000}%`).join(", ");
  if (Number.isNaN(current)) return value;
  const values = current === 0 ? [0, 10, 100] : [...new Set([Math.ceil(current / 2), current, current * 2])];
  return values.map((each) => (unit === "ticks" ? durationText(each) : each)).join(", ");
}

/** Rounds down, so that any outage shows. @param {number} ppm */
const availabilityText = (ppm) => `${Math.floor(ppm / 100) / 100}%`;

/** @param {number} count */
export const runsText = (count) => `${countText(count)} ${count === 1 ? "run" : "runs"}`;

/** The metrics that have one value per run. @type {Record<Metric, { label: string, text: (value: number) => string }>} */
export const METRICS = {
  failover: { label: "Failover time", text: durationText },
  new_view: { label: "Time to new view", text: durationText },
  outage_per_fault: { label: "Total wait per fault", text: durationText },
  longest_outage: { label: "Longest outage", text: durationText },
  normal_latency_p50: { label: "Normal latency p50", text: durationText },
  normal_latency_p99: { label: "Normal latency p99", text: durationText },
  latency_p50: { label: "Latency p50 with outages", text: durationText },
  latency_p99: { label: "Latency p99 with outages", text: durationText },
  availability: { label: "Availability", text: availabilityText },
  view_changes: { label: "View changes", text: String },
  lost_ops: { label: "Lost ops", text: String },
  violations: { label: "Violated invariants", text: String },
};

/** @param {import("../types.js").ExperimentPlan} plan */
export function scenarioText({ scenario, settings, seeds, ticks }) {
  const size = `${countText(seeds)} ${seeds === 1 ? "seed" : "seeds"} per variant, ${durationText(ticks)} per run`;
  return `Scenario: ${scenario}. Settings: ${settings.join(", ") || "the defaults"}. ${size}.`;
}

/**
 * @param {Summary[]} summaries
 * @returns {string} the longest wait that is no outage, for each variant if they differ
 */
export function thresholdText(summaries) {
  const all = summaries.filter(({ seeds }) => seeds > 0).map(({ outage_threshold_ticks }) => durationText(outage_threshold_ticks));
  return new Set(all).size > 1 ? `${all.join(" / ")} (by variant)` : (all[0] ?? "");
}

/**
 * @param {Summary} summary
 * @returns {string[]} caveats to show with the variant's results
 */
export function notesOf({ label, unsafe_quorums, seeds, runs_with_lost_ops, runs_with_missed_actions, retimed_runs }) {
  const losses = runs_with_lost_ops > 0 ? `as ${countText(runs_with_lost_ops)} of ${runsText(seeds)} did` : "although none of these runs did";
  return [
    unsafe_quorums && `unsafe. A replication quorum and a view change quorum can miss each other, so a view change can lose acknowledged ops, ${losses}`,
    runs_with_missed_actions > 0 && `in ${runsText(runs_with_missed_actions)}, an action could not be applied`,
    retimed_runs > 0 && `in ${runsText(retimed_runs)}, the story's actions ran at their original times instead of on their triggers`,
  ].flatMap((note) => (note ? [`${label}: ${note}.`] : []));
}
