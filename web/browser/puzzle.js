/** What Share offers by default in a lesson, a challenge or the finale: the task without the visitor's answer. */

import { reviewPuzzleQuery } from "../pure/rule/review.js";
import { findPreview } from "../pure/share/preview-page.js";
import { isInCourse } from "../pure/story/course.js";
import { withSource } from "../pure/story/url.js";
import { branchOf } from "../state/store.js";
import { publicUrl } from "./public-address.js";
import { pageUrl } from "./view-query.js";

/**
 * @typedef {object} Puzzle
 * @property {"challenge" | "story" | "review"} kind
 * @property {string} link its run; empty if it has none
 * @property {string} query
 * @property {string | null} preview the path of its preview page
 */

/** @param {Readonly<import("../state/store.js").State>} state @returns {Puzzle | null} the one on screen */
export function shownPuzzle(state) {
  const query = reviewPuzzleQuery(state);
  if (query !== null) return { kind: "review", link: "", query, preview: null };
  const story = branchOf(state)?.telling;
  const { screen } = state.route;
  if (!story || (screen !== "guided" && screen !== "editor")) return null;
  if (!story.challenge && !isInCourse(story)) return null;
  const link = withSource(story.link, story);
  const preview = findPreview(link, { ...story, isBrokenRun: false }, null);
  return { kind: story.challenge ? "challenge" : "story", link, query: "", preview };
}

/** @param {Puzzle} puzzle */
export function puzzleUrl({ link, query, preview }) {
  const url = new URL(pageUrl(link, query));
  return publicUrl(preview ? new URL(preview + url.search + url.hash, url).href : url.href);
}
