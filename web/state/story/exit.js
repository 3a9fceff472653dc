/** Decides when a user action cancels the rest of a story's script. */

import { actsUpTo, tickOf } from "../../pure/link.js";
import { branchOf } from "../store.js";

export const END_STORY = "end-story";

/** These actions vary the conditions under which the script runs, so they do not cancel it. */
const VARIATIONS = /^(mutate|luck|pick|reseed|set|profile|load)\./;

/** @param {string[]} acts actions, each prefixed with its tick */
export function hasEndedStory(acts) {
  return acts.some((act) => act.split(".")[1] === END_STORY);
}

/**
 * @param {string[]} all the run's actions
 * @param {string[]} [given] those of a chosen answer, which may end the script and still have cards
 * @returns {boolean} whether the user closed the story, as opposed to ending its script with a fault in the same tick
 */
export function hasClosedStory(all, given) {
  const acts = all.filter((act) => !given?.includes(act));
  const index = acts.findIndex((act) => hasEndedStory([act]));
  return index >= 0 && (index + 1 === acts.length || tickOf(acts[index + 1]) > tickOf(acts[index]));
}

/**
 * @param {Readonly<import("../store.js").State>} state
 * @returns {boolean} whether a story has scripted actions left at the shown tick
 */
export function isStoryRunning(state) {
  const branch = branchOf(state);
  const { frame } = state.run;
  if (!branch?.telling || !frame) return false;
  return frame.story.done < frame.story.steps && !hasEndedStory(actsUpTo(branch.acts, frame.tick));
}

/**
 * @param {Readonly<import("../store.js").State>} state
 * @param {string[]} acts about to be applied
 * @returns {boolean} whether `end-story` must be added to them
 */
export function leavesStory(state, acts) {
  return isStoryRunning(state) && !acts.includes(END_STORY) && !acts.every((act) => VARIATIONS.test(act));
}
