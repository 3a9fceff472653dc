/** Prepares a challenge for the page: finds a built-in one, has the engine check it, and picks the tick to open at. */

import { mergeLink, pairsOf, valueIn } from "../../pure/link.js";
import { isListedChallenge } from "../../pure/story/topics.js";
import { builtInChallenges } from "../../sim/stories.js";
import { lessonError } from "./lesson-check.js";
import { findFix } from "./lesson-setup.js";
import { judge, Referee } from "./referee.js";

// For `loadAnswers`.
export * from "../story/answers.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */

/**
 * @param {string} id
 * @param {string} link a complete link if it has an epoch, as generated ones do; otherwise overrides of the challenge's settings
 * @returns {Promise<{ story: Telling, link: string }>}
 */
export async function findChallenge(id, link) {
  const all = await builtInChallenges();
  const story = all.find(({ name }) => name === id.toLowerCase());
  if (!story) throw new Error(`There is no challenge "${id}". Choose one of ${all.map(({ name }) => name).join(", ")}.`);
  return { story, link: valueIn(link, "epoch") ? link : mergeLink(story.link, Object.fromEntries(pairsOf(link))) };
}

/**
 * @param {Telling} story a story with challenge fields and no errors
 * @param {string} link the attempt's link
 * @returns {Promise<{ story: Telling, link: string }>}
 */
export async function prepareChallenge(story, link) {
  const judged = await judge(story, story.link, () => true);
  if (!judged) throw new Error("The challenge could not be checked.");
  // The engine's tests check the built-in lessons.
  const reason = story.name ? null : await lessonError(story);
  const idle = reason ? { ...judged.ruling, outcome: /** @type {const} */ ("invalid-challenge"), reason } : judged.ruling;
  const fix = await findFix(story, link);
  // A fix is checked against the attack as it was.
  const terms = fix ? { ...judged.terms, tools: [] } : judged.terms;
  const all = story.name ? await builtInChallenges() : [];
  const next = all.slice(all.findIndex(({ name }) => name === story.name) + 1).find(isListedChallenge) ?? null;
  return {
    story: { ...story, challenge: { ...terms, idle, fix, next, makeReferee: (store) => new Referee(store) } },
    link: Number(valueIn(link, "at")) > 0 ? link : mergeLink(link, { at: idle.start, hash: null }),
  };
}
