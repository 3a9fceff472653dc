/** The rows of Settings: the engine's catalog, and the cluster's size, which the catalog omits. */

import { PLANES } from "../labels.js";

/** @import { Frame, SettingEntry } from "../types.js" */

/**
 * @typedef {object} Row
 * @property {string} key in a URL
 * @property {string} value as in a URL
 * @property {string} label
 * @property {string} topic
 * @property {string} hint
 * @property {string} keywords other names that a search finds it by
 * @property {"percent" | "ppm" | "ticks" | "ms" | "latencies" | "size" | "text" | "switch" | "menu"} kind
 * @property {Record<string, string>} options the texts of a menu, by value
 * @property {boolean} isLive it can change during a run
 */

/** The settings that the panel opens on, each with a hint that fits on one line. @type {Record<string, string>} */
export const COMMON = {
  replicas: "Needs a new run",
  clients: "Needs a new run",
  load: "Chance of a request per 10 ms",
  "heartbeat-wait": "Raft’s election timeout",
  "delay-mean": "One way, on every link",
  loss: "On every link, at random",
};

/** Where the catalog's presentation is not enough, by URL key. @type {Record<string, Partial<Row>>} */
const OVERRIDES = {
  load: { label: "Load", keywords: "request rate throughput traffic" },
  loss: { keywords: "drop messages" },
  "delay-mean": { keywords: "RTT ping lag" },
  "heartbeat-wait": {
    hint: "How long a backup waits for the primary before it votes for a view change. Raft’s election timeout.",
    keywords: "election timeout timer",
  },
  "view-change-wait": { keywords: "candidate election timeout" },
  slots: { keywords: "log compaction checkpoint snapshot" },
  abdicate: { keywords: "CheckQuorum step down" },
  slow: { keywords: "stall hang hung fsync latency" },
  "disk-full": { keywords: "ENOSPC" },
  regions: { keywords: "availability zone" },
  restart: { keywords: "reboot" },
  "partition-mode": {
    options: {
      none: "no partitions",
      "uniform-size": "random size",
      "uniform-partition": "random side per replica",
      "isolate-single": "isolate one replica",
    },
  },
  "partition-symmetry": { options: { symmetric: "both ways", asymmetric: "one-way (asymmetric)" } },
  durability: { hint: "Whether the first topic acks after fsync, or from memory. With “replicated”, a crash of a quorum can lose acknowledged writes." },
  plane: { options: PLANES },
  shell: { options: { 0: "no", 1: "yes" } },
  "retry-to": { options: { next: "the next replica", all: "all replicas" } },
  "clock-offset-max": { label: "Clock offset", kind: "ms", keywords: "skew" },
  "clock-drift-max": { label: "Clock drift", kind: "ppm", keywords: "skew" },
  "region-latency": {
    kind: "latencies",
    hint: "One-way latency added between regions: one value, or three for A–B, A–C and B–C, such as 40-70-100 ms.",
  },
};

/** @param {SettingEntry} setting @returns {Row["kind"]} */
function kindOf({ unit, options }) {
  if (unit === "percent" || unit === "ticks") return unit;
  if (options.length === 0) return "text";
  return options[0] === "no" ? "switch" : "menu";
}

/** @param {SettingEntry} setting @returns {Row} */
export function rowOf(setting) {
  const { key, value, label, topic, live: isLive } = setting;
  const kind = kindOf(setting);
  // The summary omits the unit and the options, which these controls show.
  const text = kind === "ticks" || kind === "menu" ? setting.summary : setting.meaning.replaceAll("`", "");
  const hint = `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
  const options = Object.fromEntries(setting.options.map((option) => [option, option]));
  return { key, value, label, topic, hint, keywords: "", kind, options, isLive, ...OVERRIDES[key] };
}

/** @param {{ frame: Frame, settings: SettingEntry[] }} run @returns {Row[]} */
export function rowsOf({ frame, settings }) {
  /** @type {(key: string, label: string, value: number | string, hint: string) => Row} */
  const clusterRow = (key, label, value, hint) => {
    const kind = key === "seed" ? "text" : "size";
    return { key, label, value: String(value), hint, kind, topic: "Cluster", keywords: kind === "size" ? "size count" : "", options: {}, isLive: false };
  };
  const hasSpares = frame.membership.members.length < frame.replica_count;
  return [
    clusterRow("replicas", hasSpares ? "Replicas and spares" : "Replicas", frame.replica_count, "The number of machines."),
    clusterRow("clients", "Clients", frame.client_count, "The number of clients."),
    clusterRow("partitions", "Topic partitions", frame.partition_count, "Each is a replication group with its own log."),
    clusterRow("seed", "Seed", frame.seed, "Determines every random choice."),
    ...settings.map(rowOf),
  ];
}
