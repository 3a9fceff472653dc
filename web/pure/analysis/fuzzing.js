/** Chooses the runs to fuzz and sorts the failures found. */

import { countText } from "../format.js";
import { clusterOf, mergeLink, valueIn } from "../link.js";

/** @typedef {import("../types.js").Finding} Finding */
/** @typedef {"all" | "here" | "storm" | "swarm"} Weather the faults to inject. `all` is `workload-fuzz sweep --all` */

/** @type {Record<Weather, string>} */
export const WEATHERS = {
  all: "Every strategy, any cluster",
  storm: "Crashes and network faults",
  here: "This run’s random faults",
  swarm: "Swarm: random faults, any cluster",
};

/** Most of what a profile does not bring: crashes, and clients that ask. */
const STORM = { faults: "heavy", ordered: null, "cluster-crash": "0.005", "cluster-restart": "0.02", "crash-primary": "yes", load: "0.1" };

/**
 * @param {string} link of the run that is shown
 * @param {{ replicas: number, clients: number, mutations: string[] }} cluster as it is now: the rules that are out count, however they went
 * @param {Weather} weather
 * @returns {string} the run that is played with each seed
 */
export function huntedRun(link, { replicas, clients, mutations }, weather) {
  const rules = { mutations: mutations.join("-") || null };
  if (weather === "all") return mergeLink("v=1", rules);
  if (weather === "swarm") return mergeLink("v=1", { faults: "swarm-4", ...rules });
  // The settings of a story stand behind its name.
  const isTold = valueIn(link, "story") !== null;
  const run = isTold ? mergeLink("v=1", { replicas, clients }) : mergeLink(clusterOf(link), { seed: null });
  return mergeLink(run, { ...(weather === "storm" ? STORM : {}), ...rules });
}

/**
 * @param {string[]} mutations the disabled rules
 * @param {number} first
 * @param {number} seeds
 * @returns {string} the command that runs the same seeds with every strategy
 */
export function sweepCommand(mutations, first, seeds) {
  const rules = mutations.length > 0 ? ` --mutations ${mutations.join("-")}` : "";
  return `workload-fuzz sweep --all --seeds ${first}..=${first + seeds - 1}${rules}`;
}

/**
 * @typedef {object} Kind
 * @property {string} name what failed
 * @property {Finding[]} found
 */

/** @type {Record<string, string>} */
const VERDICTS = { stuck: "Unexpected stall", "engine-fault": "Engine crashed", "story-stuck": "Script did not finish" };

/**
 * @param {Finding[]} findings
 * @returns {Kind[]} grouped by failure, in order of discovery, so that new findings move no row
 */
export function kindsOf(findings) {
  /** @type {Map<string, Kind>} */
  const kinds = new Map();
  for (const finding of findings) {
    const name = failureName(finding);
    const kind = kinds.get(name) ?? { name, found: [] };
    kinds.set(name, kind);
    kind.found.push(finding);
  }
  return [...kinds.values()];
}

/** @param {Finding} finding */
function failureName({ property, verdict }) {
  if (!property) return VERDICTS[verdict] ?? verdict;
  const [id, name] = property;
  return id === "I0" ? "Assertion failed (I0)" : `${name} violated (${id})`;
}

/**
 * @param {number} failed
 * @param {number} total
 * @returns {string} `5 of 62 seeds failed`
 */
export function sweepText(failed, total) {
  const seeds = `${countText(total)} ${total === 1 ? "seed" : "seeds"}`;
  return failed === 0 ? `${seeds} passed` : `${countText(failed)} of ${seeds} failed`;
}
