/** Chooses the runs to fuzz and groups the failures found. */

import { countText } from "../format.js";
import { clusterOf, mergeLink, valueIn } from "../link.js";

/** @typedef {import("../types.js").Finding} Finding */
/** @typedef {"all" | "here" | "storm" | "swarm"} FaultMode the faults to inject. `all` is `workload-fuzz sweep --all` */

/** @type {Record<FaultMode, string>} */
export const FAULT_MODES = {
  storm: "Crashes and network faults",
  here: "This run’s random faults",
  all: "Every strategy, any cluster",
  swarm: "Swarm: random faults, any cluster",
};

/** The heavy fault profile, plus what it lacks: crashes and client load. */
const HEAVY_FAULTS = { faults: "heavy", ordered: null, "cluster-crash": "0.005", "cluster-restart": "0.02", "crash-primary": "yes", load: "0.1" };

/**
 * @param {string} link the link of the shown run
 * @param {{ replicas: number, clients: number, mutations: string[] }} cluster as of the current tick, so `mutations` includes rules that
 *   were disabled mid-run
 * @param {FaultMode} faultMode
 * @returns {string} the link of the run to repeat with each seed
 */
export function fuzzedRun(link, { replicas, clients, mutations }, faultMode) {
  const rules = { mutations: mutations.join("-") || null };
  if (faultMode === "all") return mergeLink("v=1", rules);
  if (faultMode === "swarm") return mergeLink("v=1", { faults: "swarm-4", ...rules });
  // A story's link implies its settings through the story id, so start from the defaults instead.
  const isStory = valueIn(link, "story") !== null;
  const run = isStory ? mergeLink("v=1", { replicas, clients }) : mergeLink(clusterOf(link), { seed: null });
  return mergeLink(run, { ...(faultMode === "storm" ? HEAVY_FAULTS : {}), ...rules });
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
 * @property {string} name the failure's display name
 * @property {Finding[]} found
 */

/** @type {Record<string, string>} */
const VERDICTS = { stuck: "Unexpected stall", "engine-fault": "Engine error", "story-stuck": "Script did not finish" };

/**
 * @param {Finding[]} findings
 * @returns {Kind[]} grouped by failure, in order of discovery, so that new findings move no row
 */
export function groupFailures(findings) {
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
