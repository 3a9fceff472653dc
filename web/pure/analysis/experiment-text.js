/** Text for Compare settings: metric names, the scenario and notes. */

import { counted, countText, durationText } from "../format.js";

/** @typedef {import("../types.js").VariantSummary} Summary */
/** @typedef {import("../types.js").Metric} Metric */
/** @typedef {import("../types.js").ExperimentPlan} Plan */

/** Rounds down, so that any outage shows. @param {number} ppm */
const availabilityText = (ppm) => `${Math.floor(ppm / 100) / 100}%`;

/** @param {number} count */
export const runsText = (count) => `${countText(count)} ${count === 1 ? "run" : "runs"}`;

/** Hundredths, as in the table. @param {number} thousandths of a reply per second */
const rateText = (thousandths) => String(Math.round(thousandths / 10) / 100);

/**
 * @typedef {object} MetricText
 * @property {string} label
 * @property {string} meaning for a figure, whose reader has no manual
 * @property {(value: number) => string} text
 * @property {(value: number) => string} [axisText] if `text` is too long for an axis
 * @property {boolean} [isHigherBetter]
 * @property {boolean} [usesThreshold] whether it depends on which waits are outages
 */

/** The metrics that have one value per run. @type {Record<Metric, MetricText>} */
export const METRICS = {
  throughput: {
    label: "Throughput",
    meaning: "Replies to clients per second",
    text: (value) => `${rateText(value)} replies/s`,
    axisText: (value) => String(value / 1000),
    isHigherBetter: true,
  },
  longest_wait: { label: "Longest wait", meaning: "A client’s longest wait for a reply", text: durationText },
  availability: { label: "Availability", meaning: "Share of the run outside outages", text: availabilityText, isHigherBetter: true, usesThreshold: true },
  failover: { label: "Failover time", meaning: "From the primary’s fault to the next view’s first reply", text: durationText },
  new_view: { label: "Time to new view", meaning: "From the primary’s fault to a new primary", text: durationText },
  longest_outage: { label: "Longest outage", meaning: "A client’s longest outage", text: durationText, usesThreshold: true },
  normal_latency_p50: { label: "Normal latency p50", meaning: "Median latency outside outages", text: durationText, usesThreshold: true },
  normal_latency_p99: { label: "Normal latency p99", meaning: "p99 latency outside outages", text: durationText, usesThreshold: true },
  latency_p50: { label: "Latency p50 with outages", meaning: "Median latency, corrected for coordinated omission", text: durationText, usesThreshold: true },
  latency_p99: { label: "Latency p99 with outages", meaning: "p99 latency, corrected for coordinated omission", text: durationText, usesThreshold: true },
  view_changes: { label: "View changes", meaning: "New primaries in a run", text: String },
  lost_ops: { label: "Lost ops", meaning: "Acknowledged ops lost in a run", text: String },
  violations: { label: "Violated invariants", meaning: "Invariants violated in a run", text: String },
  outage_per_fault: { label: "Total wait per fault", meaning: "Outage time per fault on the primary", text: durationText, usesThreshold: true },
};

/** @param {Plan} plan */
export const settingsText = ({ settings }) => settings.join(", ") || "the defaults";

/** @param {Plan} plan */
export function sizeText({ seeds, first_seed, ticks }) {
  return `${counted(seeds, "seed")} per variant, from seed ${first_seed}, ${durationText(ticks)} per run`;
}

/** @param {Plan} plan */
export const outageText = (plan) => `An outage is a client’s wait of more than ${durationText(plan.outage_threshold_ticks)} for a reply.`;

/** @param {Plan} plan */
export const methodText = (plan) =>
  `${outageText(plan)} Verdicts such as “usually lower” compare each run with the first variant’s run of the same seed. ${plan.caveat}`;

/** @param {{ plan: Plan, done: number, isRunning: boolean }} state @returns {string} such as `Running: 12 of 600 runs` */
export function progressText({ plan, done, isRunning }) {
  if (done === plan.runs && !isRunning) return `Finished: ${runsText(done)}`;
  return `${isRunning ? "Running" : "Stopped"}: ${countText(done)} of ${runsText(plan.runs)}`;
}

/** A URL or a command always runs the whole experiment. @param {{ plan: { runs: number }, done: number }} results on screen */
export function rerunText({ plan, done }) {
  if (done === plan.runs) return "with the same results.";
  return `to its end. Your results cover only ${countText(done)} of ${runsText(plan.runs)}, so they may differ.`;
}

/** @param {import("../types.js").ExperimentTable} table @param {string | undefined} chosen the metric whose distribution was asked for */
export const shownRows = ({ rows, lead }, chosen) => rows.filter((row, index) => !row.is_detail || index === lead || row.metric === chosen);

/** Keeps each time on one line with its unit. @param {string} text */
export const keepUnits = (text) => text.replace(/(\d) (m?s)\b/g, "$1\u00a0$2");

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
