/** Derives the link of a new run from the current run and the user's changes. */

import { clusterOf, mergeLink, pairsOf, valueIn } from "./link.js";
import { DEPLOYMENT_KEYS } from "./stage/deployment.js";

/**
 * What each fault profile does. A narrow menu cuts the end off, so each starts with whether it crashes replicas.
 * @type {Record<string, string>}
 */
export const PROFILES = {
  chaos: "crashes replicas; partitions, clogs; best to watch",
  none: "only what you or a story inject",
  light: "no crashes; 2% packet loss, brief partitions",
  heavy: "no crashes; 10% packet loss, partitions, clogs",
  swarm: "usually crashes replicas; the seed picks the faults",
};

/** The settings in which `workload-fuzz` differs from a URL's defaults, unless the profile sets the workload. */
const CLI_DEFAULTS = { load: "1", retry: "50", "offset-quorum": "0.5", serial: "yes" };

/** Free play has a busy client, and links like TCP. `chaos` implies the same. */
const FREE_PLAY = { load: "0.1", retry: "50", ordered: "yes" };

/** Free play also has an idle client for the visitor. Only swarm drops it, because there the seed picks the clients. */
const OWN_CLIENT = { clients: "2", "own-client": "yes" };

/** On the command line, `swarm` is the newest swarm profile. In a URL it is the first. @param {string | number} profile */
const asOnCommandLine = (profile) => (profile === "swarm" ? "swarm-4" : profile);

/** @param {unknown} profile */
const isSwarm = (profile) => String(profile).startsWith("swarm");

/** @param {string} profile @returns {string} its key in `PROFILES`, which all versions of swarm share */
export const profileKey = (profile) => (isSwarm(profile) ? "swarm" : profile);

/** @param {string | number} seed */
export const freePlayLink = (seed) => mergeLink("v=1", { seed, ...FREE_PLAY, ...OWN_CLIENT });

/** @param {unknown} profile */
const setsWorkload = (profile) => isSwarm(profile) || profile === "chaos";

/**
 * @param {string | number} seed
 * @param {string | number} faults
 * @returns {string} the link of `workload-fuzz --seed SEED --faults PROFILE`
 */
export function commandLink(seed, faults) {
  return mergeLink("v=1", { seed, faults: asOnCommandLine(faults), ...(setsWorkload(faults) ? {} : CLI_DEFAULTS) });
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
  const drawn = isSwarm(profile) ? pairsOf(link).filter(([key]) => !kept.includes(key)) : [];
  const size = isSwarm(profile) && hasQuorums ? { replicas: valueIn(link, "replicas") ?? 3 } : {};
  const base = mergeLink(clusterOf(link), Object.fromEntries(drawn.map(([key]) => [key, null])));
  // What a profile implies has no value in the link. After swarm, another profile starts as it does on the command line.
  const old = valueIn(link, "faults");
  const implied = profile === undefined || setsWorkload(profile) ? {} : isSwarm(old) ? CLI_DEFAULTS : old === "chaos" ? FREE_PLAY : {};
  const workload = Object.fromEntries(Object.entries(implied).filter(([key]) => valueIn(link, key) === null));
  // A smaller cluster keeps those of its members that still exist.
  const given = valueIn(base, "members");
  const members = given && changes.replicas ? { members: [...given].filter((id) => Number(id) < Number(changes.replicas)).join("") || null } : {};
  return mergeLink(base, { ...size, ...members, ...workload, ...changes, ...(profile ? { faults: asOnCommandLine(profile) } : {}) });
}
