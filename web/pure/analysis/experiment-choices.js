/** What Compare settings offers to vary, in groups, and the values that it suggests. */

import { byTopic } from "../filter.js";
import { durationText } from "../format.js";
import { rowOf } from "../settings/rows.js";
import { engineValue } from "../settings/values.js";

/** @import { FaultChoice, SettingEntry } from "../types.js" */

/** What can be varied besides the engine's settings, by key. @type {Record<string, { label: string, values: string }>} */
const OF_CLUSTER = {
  replicas: { label: "Replicas", values: "3, 5, 7" },
  clients: { label: "Clients", values: "1, 4, 8" },
  partitions: { label: "Topic partitions", values: "1, 2, 4" },
  faults: { label: "Fault profile", values: "none, chaos, light, heavy" },
  mutations: { label: "Disabled rules", values: "none, M01" },
  "replication-quorum/view-change-quorum": { label: "Both quorums", values: "2/2, 3/1, 1/3" },
  omit: { label: "Omitted verb", values: "none, crash" },
};

const COMMON = ["replicas", "clients", "load", "heartbeat-wait", "retry", "faults", "delay-mean", "loss"];

/**
 * The run's faults come first, in the order of time. Every other group is in alphabetical order.
 * @param {FaultChoice[]} faults
 * @param {SettingEntry[]} settings
 * @returns {[topic: string, choices: FaultChoice[]][]}
 */
export function varyGroups(faults, settings) {
  const ofCluster = Object.entries(OF_CLUSTER).map(([key, { label }]) => ({ key, label, topic: "Cluster, rules and actions" }));
  const all = [...ofCluster, ...settings.map(rowOf)];
  const sorted = all.toSorted((a, b) => a.label.localeCompare(b.label, "en"));
  const others = sorted.filter(({ key }) => !COMMON.includes(key));
  /** @type {[string, FaultChoice[]][]} */
  const groups = [
    ["This run’s faults", faults],
    ["Common", sorted.filter(({ key }) => COMMON.includes(key))],
    ...byTopic(others).sort(([a], [b]) => a.localeCompare(b, "en")),
  ];
  return groups.filter(([, choices]) => choices.length > 0);
}

/** @param {string} key @param {SettingEntry[]} settings @returns {string} a comma-separated list, which is empty for an unknown key */
export function suggestedValues(key, settings) {
  const setting = settings.find((each) => each.key === key);
  return setting ? valuesAround(setting) : (OF_CLUSTER[key]?.values ?? "");
}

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
 * @param {SettingEntry} setting
 * @returns {string} a comma-separated list of values around the current one
 */
function valuesAround(setting) {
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
