/** Finds the `Show:` line that puts another picture in the cluster's place: the tasks at a poll, or several runs. */

/** @import { Cue } from "../types.js" */

/** @param {Cue} cue */
export const isPictureCue = ({ query }) => query.startsWith("picture=");

/** The last `Show:` line up to a card. @param {Cue[] | undefined} cues @param {number} card */
export const showCueAt = (cues, card) => cues?.findLast((cue) => cue.card <= card && !cue.query.startsWith("follow="));

/**
 * @param {{ cues: Cue[] } | null | undefined} story
 * @param {number} card
 * @returns {Cue | null} null if the card shows the cluster
 */
export function pictureCueAt(story, card) {
  const cue = showCueAt(story?.cues, card);
  return cue && isPictureCue(cue) && cue.query !== "picture=cluster" ? cue : null;
}
