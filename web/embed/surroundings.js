/**
 * The room that a poster leaves for the player's card, tools and status lines, in pixels.
 * `e2e/embed/loading.test.mjs` compares it with the player.
 */

import { embedControls } from "../pure/share/story-embed.js";

/** @typedef {import("../pure/share/story-embed.js").StoryOutline & { cardHeights?: number[] }} StoryLayout */

/** A built-in story's poster has the height of its card at each of these widths of the frame. */
export const CARD_WIDTHS = { min: 300, step: 10, max: 900 };

/** A shorter poster needs all of its height for the views. */
const FRAME_HEIGHT_MIN = 400;

/**
 * @param {string[]} views
 * @param {URLSearchParams} options
 * @param {StoryLayout | null} story
 * @returns {number[]} the room above the views, and the room for the status lines
 */
export function surroundingsOf(views, options, story) {
  if (innerHeight < FRAME_HEIGHT_MIN || /^(experiment|bug|rule|crashes|what-happened)$/.test(`${views}`)) return [0, 0];
  // These are typical, since only the engine knows a challenge's tools and terms.
  if (story?.isChallenge) return innerWidth < 640 ? [218, 68] : [164, 14];
  const isFree = !story && !views.includes("compare");
  const hasCluster = views.includes("cluster");
  const { faults, hasSend } = embedControls(options, story, isFree);
  const hasFaults = faults.length > 0;
  const faultTools = hasFaults ? 36 : 0;
  const sendField = hasSend ? 33 : 0;
  const tools = innerWidth < 640 ? faultTools + sendField : faultTools || sendField;
  const activeFaults = hasFaults ? 32 : 0;
  if (story) return [cardHeight(story.cardHeights) + tools, activeFaults];
  const narration = innerWidth < 580 ? 60 : 40;
  const toolbarPadding = 9;
  return [tools && tools + toolbarPadding, activeFaults + (isFree && hasCluster ? narration : 0)];
}

/** @param {number[]} heights */
function cardHeight(heights = []) {
  const index = Math.round((Math.min(innerWidth, CARD_WIDTHS.max) - CARD_WIDTHS.min) / CARD_WIDTHS.step);
  const typical = innerWidth < 640 ? 148 : 102;
  return heights[index] ?? typical;
}
