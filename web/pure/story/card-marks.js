/** Finds the marks of a card, an outcome or a caption: those that it names, or else those of its words. */

import { mergeMarks, NO_MARKS } from "./marks.js";
import { cardsOf, markedAt, narratingCard } from "./playback.js";
import { marksInProse } from "./prose-marks.js";

/** @import { StoryOutcome, Telling } from "../types.js" */
/** @import { Marks } from "./marks.js" */
/** @import { Prose } from "./prose-marks.js" */

/**
 * @typedef {object} ShownCaption
 * @property {string} step
 * @property {string} title
 * @property {{ number: number, outcome: StoryOutcome | null }} told
 * @property {import("../stage/mentions.js").Mentions} [mentions] what it is about, if the page generated it
 */

/** The caption steps that show a card's own words. */
const AT_CARD = ["card", "way", "end"];

/** @param {{ step: string }} caption @returns {boolean} whether its words do not describe the shown moment */
export const isSilent = ({ step }) => ["challenge", "over", "aside"].includes(step);

/**
 * @param {Telling} story
 * @param {number} card 0 is the cover, which needs no `Marks:` line if the first card has one
 * @param {Prose} shown the words that stand for the card
 * @returns {Marks}
 */
export function marksAt(story, card, shown = cardsOf(story)[card]) {
  const { marks } = markedAt(story, card);
  if (marks) return mergeMarks(marks);
  return card === 0 && markedAt(story, 1).marks ? NO_MARKS : marksInProse(shown, story.writes);
}

/** @param {Telling} story @param {StoryOutcome} outcome with its placeholders filled in @returns {Marks} */
export function outcomeMarks(story, outcome) {
  const { marks } = outcome.marked;
  return marks ? mergeMarks(marks) : marksInProse(outcome, story.writes);
}

/** @param {ShownCaption} caption @returns {boolean} whether its words are the story's, and not the page's */
export const isStoryText = ({ step, told }) => AT_CARD.includes(step) || told.outcome !== null;

/**
 * @param {ShownCaption | null} caption
 * @param {Telling | null | undefined} story
 * @returns {Marks | null} null if no caption describes the shown moment
 */
export function captionMarks(caption, story) {
  if (!caption || !story || isSilent(caption)) return null;
  const { number, outcome } = caption.told;
  if (outcome) return outcomeMarks(story, outcome);
  if (!isStoryText(caption)) return mergeMarks(caption.mentions);
  // While another story opens, the caption is still that of the last one.
  return number <= story.cards.length ? marksAt(story, narratingCard(caption, story)) : null;
}
