/** Converts an experiment request to URL parameters and a CLI command. The engine parses the fields' text. */

import { durationText } from "../format.js";
import { runOf } from "../link.js";

/**
 * @typedef {object} ExperimentRequest
 * @property {string} base the link of the run to repeat
 * @property {string} vary such as `replicas=3,5,7`
 * @property {string} seeds a count or a range
 * @property {string} ticks the length of a run; empty lets the engine choose
 * @property {string} [threshold] the longest wait that is no outage; without it, the engine chooses
 */

export const EXPERIMENT_KEYS = ["vary", "seeds", "ticks", "threshold", "base", "measure"];
export const SEEDS_DEFAULT = "200";

/** A number, and its unit if it has one. */
const TIME = /(\d*\.?\d+)(\s*(?!forever)[a-z]+)?/gi;

/**
 * Gives a unit to the bare numbers among a fault's values, unless the engine gives them that of the last value.
 * @param {string} key
 * @param {string} values which may go on with `;` and another setting
 * @param {(number: string) => string} withUnit
 */
function withUnits(key, values, withUnit) {
  if (!/^\s*\d[^/]*$/.test(key)) return values;
  return values.replace(/^[^;&]*/, (list) =>
    [...list.matchAll(TIME)].at(-1)?.[2] ? list : list.replace(TIME, (time, number, unit) => (unit ? time : withUnit(number))),
  );
}

/** A bare number for a fault is seconds in the form. @param {string} key @param {string} values */
export const valuesFromForm = (key, values) => withUnits(key, values, (seconds) => `${seconds}s`);

/** A bare number for a fault is ticks in a URL. @param {string} key @param {string} values */
export const valuesForForm = (key, values) => withUnits(key, values, (ticks) => (ticks.includes(".") ? ticks : durationText(Number(ticks))));

/**
 * @param {ExperimentRequest} request
 * @param {string} shown the link that the URL's fragment will hold
 * @param {URLSearchParams} query
 * @param {string} [measure] whose distribution is shown, unless that is left to the results
 */
export function writeExperiment({ base, vary, seeds, ticks, threshold }, shown, query, measure) {
  query.set("vary", vary);
  query.set("seeds", seeds);
  if (ticks !== "") query.set("ticks", ticks);
  if (threshold) query.set("threshold", threshold);
  if (measure) query.set("measure", measure);
  // Base64 keeps the parser of pasted URLs from finding two runs in one URL.
  if (runOf(base) !== runOf(shown)) query.set("base", btoa(base).replaceAll("=", ""));
}

/**
 * @param {URLSearchParams} query
 * @param {string} shown the link of the run in the URL's fragment
 * @returns {ExperimentRequest | null}
 */
export function parseExperiment(query, shown) {
  const vary = query.get("vary");
  if (vary === null) return null;
  let base = query.get("base") ?? shown;
  try {
    base = atob(base);
  } catch {
    // Not base64, so treat it as a plain link, which the engine validates.
  }
  const threshold = query.get("threshold");
  return { base: runOf(base), vary, seeds: query.get("seeds") || SEEDS_DEFAULT, ticks: query.get("ticks") ?? "", ...(threshold && { threshold }) };
}

/** @param {URLSearchParams} query @returns {string} the name of a metric, which may be misspelled; empty if none is chosen */
export const measureIn = (query) => (query.get("measure") ?? "").trim().toLowerCase().replaceAll("-", "_");

/**
 * @param {ExperimentRequest} request one that the engine has accepted
 * @returns {string} the shell command that runs it
 */
export function compareCommand({ base, vary, seeds, ticks, threshold = "" }) {
  const flags = Object.entries({ link: base, vary, seeds, ticks, threshold }).filter(([, value]) => value !== "");
  return `workload-fuzz compare ${flags.map(([flag, value]) => `--${flag} '${value.replaceAll("'", "'\\''")}'`).join(" ")}`;
}
