/** What a story does about the reader's actions. */

import { isWalkthrough, questionAt } from "../../pure/story/outcomes.js";
import { markedAt } from "../../pure/story/playback.js";
import { branchOf } from "../store.js";
import { END_STORY, leavesStory } from "./exit.js";

/** @import { State } from "../store.js" */

/**
 * @typedef {object} ActionRules
 * @property {string[]} lead actions that must go first
 * @property {boolean} resumes play after the actions
 * @property {boolean} needsWholeTick no later action may join their tick
 */

/** @param {State} state @param {string[]} acts about to be applied @returns {ActionRules} */
export function storyRules(state, acts) {
  const { caption } = state.story;
  const story = branchOf(state)?.telling;
  return {
    lead: leavesStory(state, acts) ? [END_STORY] : [],
    // The story paused the run, not the reader, who now wants to see the reaction.
    resumes: caption !== null && (caption.step === "card" || caption.step === "end" || caption.told.isHeld),
    // Each step of a walkthrough needs a tick to go back to.
    needsWholeTick: Boolean(story && caption && isWalkthrough(questionAt(story, caption.told.number))),
  };
}

/** A reader who does by hand what the card's `Button:` offers has not left the story. @param {State} state @param {string[]} acts */
export function isCardButton(state, acts) {
  const { caption } = state.story;
  if (caption?.step !== "card" || caption.told.isWaiting) return false;
  return markedAt(branchOf(state)?.telling, caption.told.number).button_action === acts.join();
}
