/** Turns input (a URL, pasted text or a story's Markdown) into the link of a run and the story that goes with it. */

import { mergeLink, runOf, valueIn } from "../pure/link.js";
import { packStory, splitStory, unpackStory } from "../pure/story/url.js";
import { isTitled } from "../pure/story/playback.js";
import { EngineTrap } from "../sim/engine.js";
import { messageOf } from "./errors.js";

/** @typedef {import("../sim/engine.js").Engine} Engine */
/** @typedef {import("../pure/types.js").Telling} Telling */
/** @typedef {{ link: string, notes: string[], story: Telling | null }} Found story: the one that came with the input */

/**
 * Throws the engine's message if the input describes no run. Unreadable story text in a URL is only a warning, because the
 * run does not depend on it.
 * @param {Engine} engine
 * @param {string} text
 * @param {{ isGiven: boolean, words: string | null, changes: Record<string, string | null> }} how changes: link keys to override
 * @param {Telling[]} stories the built-in ones
 * @returns {Promise<Found & { warning: string | null }>}
 */
export async function findRun(engine, text, { isGiven, words, changes }, stories) {
  const { rest, packed } = isTitled(text) ? { rest: text, packed: null } : splitStory(text);
  const found = readInput(engine, rest, isGiven, words, stories);
  let { link, story } = found;
  let warning = null;
  if (Object.keys(changes).length > 0) link = engine.read(mergeLink(link, { hash: null, ...changes })).link;
  try {
    if (packed !== null) story ??= engine.readStory(await unpackStory(packed));
    if (story?.words) story = { ...story, packed: await packStory(story.words) };
  } catch (error) {
    if (error instanceof EngineTrap) throw error;
    warning = `The story's cards could not be loaded. ${messageOf(error)}`;
  }
  return { ...found, link, story, warning };
}

/**
 * A custom story's cards follow its script, so they still apply when the link changes the seed or a setting.
 * @param {Telling} story
 * @param {string} link in canonical form
 * @returns {Telling}
 */
export function fitStory(story, link) {
  if (!story.words || valueIn(story.link, "do") !== valueIn(link, "do")) return story;
  return { ...story, link: mergeLink(runOf(link), { act: null, mutations: valueIn(story.link, "mutations") }) };
}

/**
 * @param {Engine} engine
 * @param {string} text
 * @param {boolean} isGiven
 * @param {string | null} words
 * @param {Telling[]} stories the built-in ones, which links name
 * @returns {Found}
 */
function readInput(engine, text, isGiven, words, stories) {
  const [opening] = stories;
  if (text === "" && opening) return { link: opening.link, notes: [], story: opening };
  if (isGiven && words === null) return findGiven(engine, text);
  const { link, notes } = readRun(engine, text);
  return { link, notes, story: words === null ? null : engine.readStory(words) };
}

/**
 * A text that a person gives may be a story, whose own links do not lead to it: links come second. One in which nothing is
 * done is rather a letter with headings.
 * @param {Engine} engine
 * @param {string} text
 * @returns {Found}
 */
function findGiven(engine, text) {
  /** @type {Telling | null} */
  let story = null;
  /** @type {unknown} */
  let wrong = null;
  try {
    story = engine.readStory(text);
    if (story.cards.some((card) => card.after_actions > 0)) return { link: story.link, notes: [], story };
  } catch (error) {
    if (error instanceof EngineTrap) throw error;
    wrong = error;
  }
  try {
    const { link, notes } = readRun(engine, text);
    return { link, notes, story: null };
  } catch (error) {
    if (story) return { link: story.link, notes: [], story };
    throw isTitled(text) ? wrong : error;
  }
}

/**
 * @param {Engine} engine
 * @param {string} text a URL or a command line
 * @returns {{ link: string, notes: string[] }} notes: the keys and flags that were ignored
 */
function readRun(engine, text) {
  const { link, notes, passed_over: ignored } = engine.read(text);
  return { link, notes: ignored === null ? notes : [`${ignored} in the URL`, ...notes] };
}
