/** Changes the fault profile of the shown run, and tells when its settings may have changed. */

import { actsUpTo, valueIn } from "../../pure/link.js";
import { belongsToProfile, profileActs, profileLink } from "../../pure/settings/random-faults.js";
import { branchOf } from "../store.js";
import { act } from "../story/moves.js";
import { previewRun } from "./preview.js";

/** @import { Controls } from "../run/commands.js" */
/** @import { State } from "../store.js" */

/**
 * A frame has only some settings, and the catalog is too large to read for every frame. But only actions change them.
 * @param {Readonly<State>} state
 * @returns {unknown[]} values of which one changes whenever a setting does
 */
export function settingsVersion(state) {
  const { frame, branch, shown } = state.run;
  const applied = actsUpTo(branchOf(state)?.acts ?? [], shown.tick).length;
  const position = [applied, shown.step, shown.tick === 0];
  return [branch, ...position, frame?.story.done, frame?.workload.running, frame?.membership.members.length];
}

/** Continues the run with only this profile's random faults, as one undo step. @param {Controls} controls @param {string} profile */
async function continueWithProfile(controls, profile) {
  const { store, now } = controls;
  const { frame } = store.state.run;
  const settings = now.catalog()?.settings;
  if (!frame || !settings) return;
  const preset = await previewRun(profileLink(frame));
  const words = profile === "none" ? "stop random faults" : `switch to fault profile ${profile}`;
  const refusal = await act(controls, profileActs({ frame, settings }, preset?.settings ?? settings, profile), { name: words });
  if (refusal) store.notices.notify(refusal, "warn");
}

/** A run with actions continues. Swarm always starts a new run, since it picks the cluster. @param {Controls} controls @param {string} profile */
export async function chooseProfile(controls, profile) {
  const { store, now, runs } = controls;
  const branch = branchOf(store.state);
  if (!branch) return;
  const hasOwnScript = !branch.telling && valueIn(branch.cluster, "do") !== null;
  if (profile !== "swarm" && (branch.acts.length > 0 || hasOwnScript)) return continueWithProfile(controls, profile);
  const replaced = now.catalog()?.settings.filter(belongsToProfile) ?? [];
  const changes = { ...Object.fromEntries(replaced.map(({ key }) => [key, null])), faults: profile };
  // The loss of actions is then announced even if they came from a URL.
  store.run.setActed(true);
  await runs.start(changes, { isPaused: store.state.preferences.isCalm, leavesStory: true });
}
