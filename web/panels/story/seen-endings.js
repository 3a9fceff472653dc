/** Remembers which endings of a decision the reader has seen, so that the main button leads to the other one. */

import { chosenAnswer } from "../../pure/story/chosen-answer.js";
import { decisionAt } from "../../pure/story/playback.js";

/** @import { Telling } from "../../pure/types.js" */

/** @type {Set<string>} */
const seen = new Set();

/** @param {Telling} story @param {boolean} isRight */
const keyOf = ({ link }, isRight) => `${link} ${isRight}`;

/** @param {Telling} story @param {boolean} isRight whether it is the ending of a right answer */
export function noteEnding(story, isRight) {
  seen.add(keyOf(story, isRight));
}

/** @param {Telling} story @returns {boolean} whether the reader has yet to see it fail, or to see it succeed */
export function hasUnseenEnding(story) {
  const card = decisionAt(story, story.cards.length);
  if (card < 0) return false;
  const { answers } = story.cards[card - 1];
  const other = !answers[chosenAnswer(story, card)].is_right;
  return answers.some((answer) => answer.is_right === other) && !seen.has(keyOf(story, other));
}
