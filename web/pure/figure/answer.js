/** A figure takes no answer to a quiz, so it states the right one. A decision is answered by the cards after it. */

import { decisionAt } from "../story/playback.js";

/** @param {import("../types.js").Telling} story @param {number} card from 1 @returns {string} empty unless it is a quiz */
export function answerAt(story, card) {
  const right = story.cards[card - 1]?.answers.filter(({ is_right }) => is_right) ?? [];
  return right.length > 0 && decisionAt(story, card) !== card ? `Answer – ${right.map(({ text }) => text).join("; ")}` : "";
}
