/** How the engine's settings are presented: a label and a control for each. The engine supplies topics, descriptions and values. */

import { durationText, percentText } from "./format.js";
import { PLANES } from "./labels.js";

/** @typedef {import("./types.js").Catalog["settings"][number]} Setting */

/**
 * @typedef {object} Control
 * @property {string} label
 * @property {"percent" | "ticks" | "count"} [unit] makes it a slider; percentages are in ppm
 * @property {number} [min]
 * @property {number} [max] the useful range, which can be narrower than what the engine accepts
 * @property {Record<string, string>} [options] makes it a menu
 */

const PPM = 1_000_000;

/** @type {(label: string, max?: number) => Control} */
const rate = (label, max = PPM) => ({ label, unit: "percent", max });
/** @type {(label: string, min: number, max: number) => Control} */
const ticks = (label, min, max) => ({ label, unit: "ticks", min, max });
/** @type {(label: string, min: number, max: number) => Control} */
const count = (label, min, max) => ({ label, unit: "count", min, max });

export const RETRY_TARGETS = { next: "the next replica", all: "all replicas" };

/** The control of each setting, by URL key. @type {Record<string, Control>} */
const CONTROLS = {
  crash: rate("Crash rate", 50_000),
  restart: rate("Restart rate", 200_000),
  "cluster-crash": rate("Cluster crash rate", 50_000),
  "cluster-restart": rate("Cluster restart rate", 200_000),
  "view-change-crash": rate("Crash bursts", 200_000),
  "crash-primary": { label: "Crash the primary too" },
  "min-survivors": { label: "Minimum survivors" },
  "crash-stability": ticks("Minimum downtime", 0, 1000),
  "restart-stability": ticks("Minimum uptime", 0, 1000),
  loss: rate("Packet loss", 500_000),
  replay: rate("Duplication", 500_000),
  "delay-min": ticks("Minimum latency", 1, 50),
  "delay-mean": ticks("Mean latency", 1, 100),
  capacity: count("Link capacity", 2, 128),
  ordered: { label: "Ordered links" },
  clog: rate("Clog rate", 50_000),
  "clog-mean": ticks("Clog duration", 0, 1000),
  hold: rate("Hold on one link", 50_000),
  "hold-all": rate("Hold on all links", 50_000),
  partition: rate("Partition rate", 50_000),
  unpartition: rate("Heal rate", 200_000),
  "partition-stability": ticks("Minimum duration", 0, 500),
  "unpartition-stability": ticks("Minimum interval", 0, 500),
  "partition-mode": {
    label: "Partition mode",
    options: { none: "no partitions", "uniform-size": "random size", "uniform-partition": "random side per replica", "isolate-single": "isolate one replica" },
  },
  "partition-symmetry": { label: "Direction", options: { symmetric: "both ways", asymmetric: "one-way (asymmetric)" } },
  tear: rate("Torn writes"),
  rot: rate("Corruption", 200_000),
  misdirect: rate("Misdirected writes", 200_000),
  lie: rate("Ignored fsync", 20_000),
  slow: rate("Slow disk", 20_000),
  wipe: rate("Wiped disk", 20_000),
  "sync-fail": rate("Failed fsync", 20_000),
  "read-fail": rate("Failed read", 200_000),
  "disk-full": rate("Full disk", 20_000),
  "snapshot-rot": rate("Corrupt snapshot", 20_000),
  "superblock-rot": rate("Corrupt superblock", 20_000),
  atlas: { label: "Fault atlas" },
  "clock-offset-max": { label: "Clock offset (ms)" },
  "clock-drift-max": { label: "Clock drift (ppm)" },
  load: rate("Request rate", 300_000),
  plane: { label: "Request mix", options: PLANES },
  batch: { label: "Batch size" },
  serial: { label: "Serial clients" },
  shell: { label: "Clients log in", options: { 0: "no", 1: "yes" } },
  "ack-quorum-ratio": rate("Persisted topics"),
  "offset-quorum": rate("Replicated offsets"),
  heartbeat: ticks("Heartbeat interval", 1, 200),
  "heartbeat-wait": ticks("Heartbeat timeout", 2, 2000),
  "view-change-wait": ticks("View change timeout", 1, 2000),
  "vote-resend": ticks("Vote resend", 1, 500),
  "vote-expiry": ticks("Vote expiry", 2, 2000),
  "prepare-resend": ticks("Prepare resend", 1, 500),
  abdicate: ticks("Abdication timeout", 1, 4000),
  probe: ticks("Probe interval", 1, 500),
  "probe-attempts": count("Probe attempts", 1, 50),
  "repair-retry": ticks("Repair timeout", 1, 500),
  retry: ticks("Client timeout", 1, 1000),
  "retry-to": { label: "Clients retry on", options: RETRY_TARGETS },
  slots: { label: "WAL slots" },
  "repair-chunk": count("Repair batch", 1, 128),
  "state-chunk": count("Snapshot chunk", 16, 4096),
  mesh: { label: "Shard queue" },
};

/** @param {string} text */
const capitalize = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * A setting that is missing from `CONTROLS` gets a label derived from its key.
 * @param {Setting} setting
 * @returns {Control}
 */
export function controlOf({ key, is_probability }) {
  const label = capitalize(key.replaceAll("-", " "));
  return CONTROLS[key] ?? (is_probability ? rate(label) : { label });
}

/**
 * @param {Setting} setting
 * @returns {boolean} whether it tunes the protocol, rather than faults or the workload
 */
export function isProtocolSetting({ is_protocol }) {
  return is_protocol;
}

/**
 * @param {Setting} setting
 * @returns {string} its description, without the unit or options that its control shows
 */
export function hintOf(setting) {
  const { unit, options } = controlOf(setting);
  return `${capitalize(unit || options ? setting.summary : setting.meaning.replaceAll("`", ""))}.`;
}

/**
 * @param {Setting} setting
 * @returns {number} its value as the `set` action takes it
 */
export function numberOf(setting) {
  return Math.round(Number(setting.value) * (controlOf(setting).unit === "percent" ? PPM : 1));
}

/**
 * @param {Control["unit"]} unit
 * @param {number} value
 */
export function quantityText(unit, value) {
  if (unit === "percent") return percentText(value);
  return unit === "ticks" ? durationText(value) : String(value);
}

/** @param {Setting} setting */
export function valueText(setting) {
  const { unit, options } = controlOf(setting);
  return unit ? quantityText(unit, numberOf(setting)) : (options?.[setting.value] ?? setting.value);
}
