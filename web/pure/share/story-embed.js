/** What an embed of a story shows unless its author says otherwise. The player and the story's poster both ask here. */

import { isWalkthrough } from "../story/outcomes.js";
import { tableCues } from "../table/choice.js";

/** @import { Telling } from "../types.js" */

/**
 * A story with `Show:` directives needs the logs picture. With a decision, that takes the cluster's place instead.
 * @param {Telling | null | undefined} story
 */
export function defaultShow(story) {
  return tableCues(story?.cues).length > 0 && !story?.alternatives?.length ? "cluster logs" : null;
}

/** A walkthrough's text tells the reader to use the tools. @param {Telling | null | undefined} story */
export function defaultControls(story) {
  return story?.questions.some(isWalkthrough) ? "crash partition clog heal" : null;
}
