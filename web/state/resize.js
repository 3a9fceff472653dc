/** Changes to a cluster that need a new run, and what they keep of the shown one. */

import { actsUpTo, mergeLink, valueIn } from "../pure/link.js";
import { profileKey } from "../pure/new-run.js";
import { belongsToProfile } from "../pure/settings/random-faults.js";
import { branchOf, linkShown } from "./store.js";

/** @import { Controls } from "./run/commands.js" */

export const MACHINES_MAX = 9;

/**
 * Starts a new run that keeps the settings and rules which the user changed during this one.
 * @param {Controls} controls
 * @param {Record<string, string | number>} changes by URL key
 * @param {{ leavesStory?: boolean }} how
 */
export function restartWith({ store, now, runs }, changes, { leavesStory = false } = {}) {
  const { state } = store;
  const acts = actsUpTo(branchOf(state)?.acts ?? [], state.run.shown.tick).map((act) => act.split("."));
  const settings = now.catalog()?.settings ?? [];
  /** @type {Record<string, string | null>} */
  const kept = {};
  for (const [, verb, argument] of acts) {
    const key = verb === "set" ? argument : verb;
    const setting = settings.find((each) => each.key === key);
    if (setting && (verb === "set" || verb === "load")) kept[key] = setting.value;
    if (verb === "mutate") kept.mutations = state.run.frame?.mutations.flatMap(({ id, on }) => (on ? id : [])).join("-") || null;
    if (verb === "profile") {
      for (const replaced of settings.filter(belongsToProfile)) kept[replaced.key] = null;
      kept.faults = argument;
    }
  }
  const { frame } = state.run;
  const wasSwarm = profileKey(valueIn(branchOf(state)?.cluster ?? "", "faults") ?? "") === "swarm";
  if (frame && wasSwarm && kept.faults) {
    // Swarm chose the size, so the URL does not have it.
    Object.assign(kept, { replicas: frame.replica_count, clients: frame.client_count, partitions: frame.partition_count });
  }
  // The loss of actions is then announced even if they came from a URL.
  store.run.setActed(true);
  return runs.start({ ...kept, ...changes }, { isPaused: state.preferences.isCalm, leavesStory });
}

/**
 * The number of machines is fixed when a run starts, so this replays the same actions with spares, up to the shown tick.
 * @param {Controls} controls
 * @param {number} count
 * @returns {Promise<boolean>} whether that run is now shown
 */
export async function addSpares({ store, now, runs }, count) {
  const { frame, shown, group } = store.state.run;
  const { isPlaying } = store.state.playback;
  if (!frame) return false;
  const first = now.catalog()?.settings.find(({ key }) => key === "members")?.value ?? "all";
  const members = first === "all" ? frame.replicas.map(({ id }) => id).join("") : first;
  const link = mergeLink(linkShown(store.state), { replicas: frame.replica_count + count, members, at: shown.tick });
  if (!(await runs.open(link, { isCalm: true, isGiven: true }))) return false;
  if (group !== null) now.showGroup(group);
  if (isPlaying) store.playback.play();
  return true;
}
