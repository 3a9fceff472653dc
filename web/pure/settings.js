/** How the engine's settings are presented. The engine supplies their labels, units, ranges, descriptions and values. */

import { percentText, TICK_MS } from "./format.js";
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

/** Words for the keywords that are not clear by themselves, by URL key. @type {Record<string, Record<string, string>>} */
const OPTION_TEXTS = {
  "partition-mode": {
    none: "no partitions",
    "uniform-size": "random size",
    "uniform-partition": "random side per replica",
    "isolate-single": "isolate one replica",
  },
  "partition-symmetry": { symmetric: "both ways", asymmetric: "one-way (asymmetric)" },
  plane: PLANES,
  shell: { 0: "no", 1: "yes" },
  "retry-to": { next: "the next replica", all: "all replicas" },
};

/** @param {string} text */
const capitalize = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * @param {Setting} setting
 * @returns {Control}
 */
export function controlOf({ key, label, unit, min, max, options }) {
  if (unit) return { label, unit, min, max };
  // A switch is a checkbox, and a keyword that is a number is quicker to type than to pick.
  if (options.length === 0 || options[0] === "no" || (options.includes("2") && !OPTION_TEXTS[key])) return { label };
  return { label, options: OPTION_TEXTS[key] ?? Object.fromEntries(options.map((option) => [option, option])) };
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
  return unit === "ticks" ? `${value * TICK_MS} ms` : String(value);
}

/**
 * @param {string} ticks region latencies as in a URL, such as `4-7-10`
 * @returns {string} the same in milliseconds: `40ms-70ms-100ms`
 */
export function latencyText(ticks) {
  return ticks
    .split("-")
    .map((part) => (/^\d+$/.test(part) ? `${Number(part) * TICK_MS}ms` : part))
    .join("-");
}

/** @param {Setting} setting */
export function valueText(setting) {
  if (setting.key === "region-latency") return latencyText(setting.value);
  const { unit, options } = controlOf(setting);
  return unit ? quantityText(unit, numberOf(setting)) : (options?.[setting.value] ?? setting.value);
}
