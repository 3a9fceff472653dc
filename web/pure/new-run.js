/** Derives the link of a new run from the current run and the user's changes. */

import { clusterOf, mergeLink, pairsOf, valueIn } from "./link.js";
import { DEPLOYMENT_KEYS } from "./stage/deployment.js";

const PROFILES = ["none", "light", "heavy", "swarm"];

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
 * @param {string} link the current run's link, with its story's settings written out
 * @param {Record<string, string | number | null>} changes
 * @returns {string} the link with these changes, and with the settings that a new fault profile implies
 */
export function newRunLink(link, changes) {
  const profile = changes.faults;
  // A swarm run randomises only the settings that its link omits. Custom quorums pin the cluster size, since they may be unsafe for
  // another.
  const hasQuorums = pairsOf(link).some(([key]) => key === "replication-quorum" || key === "view-change-quorum");
  const kept = ["v", "seed", ...DEPLOYMENT_KEYS];
  const drawn = String(profile).startsWith("swarm") ? pairsOf(link).filter(([key]) => !kept.includes(key)) : [];
  const size = String(profile).startsWith("swarm") && hasQuorums ? { replicas: valueIn(link, "replicas") ?? 3 } : {};
  const base = mergeLink(clusterOf(link), Object.fromEntries(drawn.map(([key]) => [key, null])));
  // Without faults, links deliver in order as TCP does. A fault profile brings reordering back.
  const order = profile === undefined ? {} : { ordered: (profile ?? "none") === "none" ? "yes" : null };
  // The form asks for milliseconds, where a URL's bare number means ticks.
  const typed = changes["region-latency"];
  const latency = typeof typed === "string" ? { "region-latency": typed.replaceAll(" ", "").replace(/\d(?=$|-)/g, "$&ms") } : {};
  return mergeLink(base, { ...size, ...order, ...changes, ...latency });
}
