/** Converts between the values that people type, with units, and the engine's. Only the engine knows their limits. */

import { durationText, durationUnit, TICK_MS } from "../format.js";

/** @import { SettingLimit, SettingRefusal } from "../engine-types.js" */
/** @import { Row } from "./rows.js" */
/** @typedef {{ value: string } | { error: string }} Parsed */

const PPM = 1_000_000;
const PPM_PER_PERCENT = 10_000;
/** @type {[RegExp, number][]} */
const MS_PER_UNIT = [
  [/^(ms|msecs?|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(mins?|minutes?)$/, 60_000],
  [/^ticks?$/, TICK_MS],
];

/** @param {number} ppm */
const ppmText = (ppm) => `${ppm / PPM_PER_PERCENT}%`;

/** @param {Row} row @returns {string} its value as `parseValue` would return it */
export const engineValue = ({ kind, value }) => (kind === "percent" ? String(Math.round(Number(value) * PPM)) : value);

/** @param {Row} row @param {string} value as `parseValue` returns it @returns {string} the exact value, with its unit */
export function valueText(row, value = engineValue(row)) {
  const { kind, options } = row;
  if (kind === "percent") return ppmText(Number(value));
  if (kind === "ticks") return durationText(Number(value));
  if (kind === "latencies") return `${value.replace(/\d+/g, (ticks) => String(Number(ticks) * TICK_MS))} ms`;
  if (kind === "ms" || kind === "ppm") return `${value} ${kind}`;
  return options[value] ?? value;
}

/**
 * A number without a unit has the unit that the row shows.
 * @param {Row} row
 * @param {string} typed
 * @returns {Parsed} a probability is in ppm, as the `set` action takes it
 */
export function parseValue(row, typed) {
  const text = typed.toLowerCase().replace(/\s/g, "");
  switch (row.kind) {
    case "percent":
      return parseRate(text, "%");
    case "ppm":
      return parseRate(text, "ppm");
    case "ticks":
      return parseDuration(text, durationUnit(Number(row.value)), TICK_MS);
    case "ms":
      return parseDuration(text, "ms", 1);
    case "latencies": {
      const parts = text.split(/[-–]/).map((part) => parseDuration(part, "ms", TICK_MS));
      const ticks = parts.flatMap((part) => ("value" in part ? part.value : []));
      return parts.find((part) => "error" in part) ?? { value: ticks.join("-") };
    }
    default:
      // Other characters are separators in a URL or an action.
      return /^[a-z\d-]+$/.test(text) ? { value: text } : { error: `Expected a value such as ${row.value}.` };
  }
}

/** @param {string} typed a time or a duration, in seconds unless it has a unit @returns {Parsed} in ticks */
export const parseTime = (typed) => parseDuration(typed.toLowerCase().replace(/\s/g, ""), "s", TICK_MS);

/** @param {string} text @param {string} defaultUnit @returns {{ amount: number, unit: string }} no unit if it is no number */
function splitUnit(text, defaultUnit) {
  const [, digits, typedUnit] = /^(\d{1,12}(?:[.,]\d*)?|[.,]\d+)([a-z%]*)$/.exec(text) ?? [];
  if (digits === undefined) return { amount: 0, unit: "" };
  const unit = typedUnit || defaultUnit;
  // These units have no fractions, so the comma in "2,500 ms" groups digits.
  const isGrouped = /^(ms|ppm|tick)/.test(unit) && /^[1-9]\d*,\d{3}$/.test(digits);
  return { amount: Number(digits.replace(",", isGrouped ? "" : ".")), unit };
}

/** @param {string} text @param {string} defaultUnit @returns {Parsed} */
function parseRate(text, defaultUnit) {
  const { amount, unit } = splitUnit(text, defaultUnit);
  if (unit !== "%" && unit !== "ppm") return { error: "Expected a percentage, such as 20% or 0.5%." };
  return wholeNumber(unit === "%" ? amount * PPM_PER_PERCENT : amount, ppmText(1));
}

/** @param {string} text @param {string} defaultUnit @param {number} stepMs @returns {Parsed} in steps */
function parseDuration(text, defaultUnit, stepMs) {
  const { amount, unit } = splitUnit(text, defaultUnit);
  const unitMs = MS_PER_UNIT.find(([pattern]) => pattern.test(unit))?.[1];
  if (!unitMs) return { error: "Expected a duration, such as 150 ms or 2.5 s." };
  return wholeNumber((amount * unitMs) / stepMs, `${stepMs} ms`);
}

/** @param {number} steps @param {string} stepText @returns {Parsed} */
function wholeNumber(steps, stepText) {
  const whole = Math.round(steps);
  return Math.abs(steps - whole) < 1e-6 ? { value: String(whole) } : { error: `Expected a multiple of ${stepText}.` };
}

/**
 * Words the engine's refusal with the labels and units of the rows.
 * @param {SettingRefusal} refusal
 * @param {Row[]} rows
 * @returns {string | null} null if it is not about one of them
 */
export function refusalText({ key, expected, limit }, rows) {
  const row = rows.find((each) => each.key === key);
  if (!row) return null;
  const valid = limit ? limitText(limit, row, rows) : expected;
  // The error of a live setting stands under the value that was just typed, unless two settings conflict.
  return row.isLive && !(limit && "other" in limit) ? `Expected ${valid}.` : `${row.label} must be ${valid}.`;
}

/** @param {SettingLimit} limit @param {Row} row @param {Row[]} rows */
function limitText(limit, row, rows) {
  if (limit.is === "range") {
    const { min, max, unit } = limit;
    return unit === "ppm" ? `at most ${ppmText(max)}` : `${durationText(min)} to ${durationText(max)}`;
  }
  const other = rows.find(({ key }) => key === limit.other)?.label ?? limit.other;
  if (limit.is === "needed-by") {
    const [, ...choices] = Object.values(row.options);
    return `${choices.slice(0, -1).join(", ")} or ${choices.at(-1)}, or set ${other} to 0`;
  }
  const bound = valueText(row, String(limit.bound));
  if (limit.is === "above") return `more than ${other}, ${bound}`;
  return `at least ${limit.factor > 1 ? `${limit.factor} times ` : ""}${other}, ${bound}`;
}
