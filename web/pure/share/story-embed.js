/** The views and controls of an embed, from its author's options and its story. The player and the poster both ask here. */

import { controlsIn, isOn } from "../embed-options.js";
import { isWalkthrough } from "../story/outcomes.js";
import { cuedTable, tableCues } from "../table/choice.js";
import { figureViews, viewsIn } from "./embed-views.js";

/** @import { Telling } from "../types.js" */

/**
 * @typedef {object} StoryOutline what the layout of an embed depends on
 * @property {string} title
 * @property {Telling["language"]} language
 * @property {boolean} hasLogs whether a `Show:` line asks for the logs picture
 * @property {boolean} opensWithLogs whether one does on the poster's card
 * @property {boolean} hasDecision
 * @property {boolean} isWalkthrough
 * @property {boolean} isChallenge
 */

/**
 * @param {Telling | null | undefined} story
 * @param {number} card the one on the poster
 * @returns {StoryOutline | null}
 */
export function outlineOf(story, card = 0) {
  if (!story) return null;
  return {
    title: story.title,
    language: story.language,
    hasLogs: tableCues(story.cues).length > 0,
    opensWithLogs: cuedTable(story.cues, { step: "card", told: { number: card } }) !== null,
    hasDecision: Boolean(story.alternatives?.length),
    isWalkthrough: story.questions.some(isWalkthrough),
    isChallenge: Boolean(story.challenge_fields),
  };
}

/** @param {URLSearchParams} options @param {StoryOutline | null} story */
export function embedViews(options, story) {
  if (isOn(options, "figure")) return figureViews(options);
  // In a story with a decision, the logs picture takes the cluster's place instead.
  const usual = story?.hasLogs && !story.hasDecision ? "cluster logs" : null;
  return viewsIn(options.get("show") ?? usual, options.has("compare"));
}

/**
 * @param {URLSearchParams} options
 * @param {StoryOutline | null} story
 * @param {boolean} isFree whether no story or comparison is in progress
 */
export function embedControls(options, story, isFree) {
  // A walkthrough's text tells the reader to use the tools.
  const usual = story?.isWalkthrough ? "crash partition clog heal" : null;
  const controls = controlsIn(options.get("controls") ?? usual, isFree);
  // The targets of faults are picked in the cluster view.
  const hasCluster = embedViews(options, story).includes("cluster");
  return {
    controls,
    faults: controls.filter((name) => hasCluster && !["send", "read", "reset"].includes(name)),
    hasSend: controls.includes("send") || controls.includes("read"),
  };
}
