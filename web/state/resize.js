/** Changes to a cluster that need a new run, and what they keep of the shown one. */

import { actsUpTo, mergeLink } from "../pure/link.js";
import { branchOf, linkShown } from "./store.js";

/** @typedef {import("./parts.js").App} App */

export const MACHINES_MAX = 9;

/**
 * Starts a new run that keeps the settings which the user changed during this one.
 * @param {App} app
 * @param {Record<string, string | number>} changes by URL key
 * @param {boolean} isPaused
 */
export function restartWith({ store: { state }, now, opener }, changes, isPaused) {
  const acts = actsUpTo(branchOf(state)?.acts ?? [], state.shown.tick).map((act) => act.split("."));
  const keys = acts.map(([, verb, key]) => (verb === "set" ? key : verb === "load" ? verb : null));
  const kept = now.catalog()?.settings.filter(({ key }) => keys.includes(key)) ?? [];
  const faults = acts.findLast(([, verb]) => verb === "profile")?.[2];
  return opener.start({ ...(faults && { faults }), ...Object.fromEntries(kept.map(({ key, value }) => [key, value])), ...changes }, { isPaused });
}

/**
 * The number of machines is fixed when a run starts, so this replays the same actions with spares, up to the shown tick.
 * @param {App} app
 * @param {number} count
 * @returns {Promise<boolean>} whether that run is now shown
 */
export async function addSpares({ store, now, opener }, count) {
  const { frame, shown, isPlaying, group } = store.state;
  if (!frame) return false;
  const first = now.catalog()?.settings.find(({ key }) => key === "members")?.value ?? "all";
  const members = first === "all" ? frame.replicas.map(({ id }) => id).join("") : first;
  const link = mergeLink(linkShown(store.state), { replicas: frame.replica_count + count, members, at: shown.tick });
  if (!(await opener.open(link, { isCalm: true, isGiven: true }))) return false;
  if (group !== null) now.showGroup(group);
  if (isPlaying) store.play();
  return true;
}
