/** The alternatives of a story's decisions, and which of them a run plays. */

/** @import { StoryAlternative, Telling } from "../types.js" */

/** @param {Telling} story @param {number} card @returns {StoryAlternative[]} */
export const alternativesAt = (story, card) => story.alternatives?.filter((each) => each.card === card) ?? [];

/** @param {Telling} story @param {number} card a decision @returns {number} the index of the answer that this run plays */
export function chosenAnswer(story, card) {
  const alternatives = alternativesAt(story, card);
  const taken = alternatives.find((each) => each === story.answered?.alternative);
  const { answers } = story.cards[card - 1];
  return taken?.answer ?? answers.findIndex((_, index) => alternatives.every(({ answer }) => answer !== index));
}
