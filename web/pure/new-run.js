/** Derives the link of a new run from the current run and the user's changes. */

import { clusterOf, mergeLink, pairsOf, valueIn } from "./link.js";

const PROFILES = ["none", "light", "heavy", "swarm"];
/** The keys that the header shows. */
const BASIC_KEYS = ["v", "seed", "faults", "replicas", "clients"];

/**
 * @param {string} current
 * @returns {string[]} the fault profiles to offer
 */
export function profilesWith(current) {
  return [...new Set([...PROFILES, current])];
}

/** @returns {string} a seed short enough to read aloud */
export function randomSeed() {
  return String(Math.floor(Math.random() * 1_000_000));
}

/**
 * @param {string} link of the current run
 * @param {Record<string, string | number | null>} changes
 * @param {boolean} isBasic keep only seed, fault profile and cluster size
 * @returns {string}
 */
export function newRunLink(link, changes, isBasic) {
  // Swarm draws only the values that a link leaves out.
  const kept = String(changes.faults).startsWith("swarm") ? ["v", "seed"] : isBasic ? BASIC_KEYS : null;
  const dropped = pairsOf(link).filter(([key]) => kept !== null && !kept.includes(key));
  const base = mergeLink(clusterOf(link), Object.fromEntries(dropped.map(([key]) => [key, null])));
  // Without faults, links deliver in order as TCP does. A fault profile brings reordering back.
  const isFaultFree = (changes.faults ?? valueIn(base, "faults") ?? "none") === "none";
  const isRestart = Object.keys(changes).length === 0;
  const order = isRestart ? {} : isFaultFree ? { ordered: "yes" } : "faults" in changes ? { ordered: null } : {};
  return mergeLink(base, { ...order, ...changes });
}
