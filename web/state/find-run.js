/** Turns input (a URL, pasted text or a story's Markdown) into the link of a run and the story that goes with it. */

import { hasRun, mergeLink, runOf, valueIn } from "../pure/link.js";
import { onDemand } from "../pure/on-demand.js";
import { cleanNote } from "../pure/share/note.js";
import { packStory, STORY_BYTES_MAX, splitChallenge, splitStory, unpackStory } from "../pure/story/url.js";
import { isTitled } from "../pure/story/playback.js";
import { EngineTrap } from "../sim/engine.js";
import { OPENING, parseStory, StoryLoadError } from "../sim/stories.js";
import { messageOf } from "./errors.js";

/** @typedef {import("../sim/engine.js").Engine} Engine */
/** @typedef {import("../pure/types.js").Telling} Telling */
/**
 * @typedef {{ link: string, notes: string[], story: Telling | null, packed?: string | null, note?: string | null }
 *   & Partial<Origin>} Found story: the one that came with the input; packed: the `text` key of a URL; note: its sender's
 * @typedef {{ isFromFlags: boolean, isHashComputed: boolean }} Origin the latter if a command was run to get the hash
 */

const loadChallenges = () => onDemand("the challenge", () => import("./challenge/open.js"));
/** They share that chunk, since a site for embeds may have only so many files. */
export const loadAnswers = () =>
  onDemand("the story", () => import("./challenge/open.js")).catch((error) => {
    throw new StoryLoadError(messageOf(error));
  });

/**
 * Throws the engine's message if the input describes no run. Unreadable story text in a URL is only a warning, because the
 * run does not depend on it.
 * @param {Engine} engine
 * @param {string} text
 * @param {{ isGiven: boolean, words: string | null, changes: Record<string, string | null> }} how changes: link keys to override
 * @returns {Promise<Found & { warning: string | null }>}
 */
export async function findRun(engine, text, { isGiven, words, changes }) {
  const { packed = null, ...found } = await readInput(engine, text, isGiven, words);
  let { link, story } = found;
  let warning = null;
  if (Object.keys(changes).length > 0) link = engine.read(mergeLink(link, { hash: null, ...changes })).link;
  try {
    if (packed !== null) story ??= await parseStory(await unpackStory(packed));
    if (story?.words) story = { ...story, packed: await packStory(story.words) };
  } catch (error) {
    if (error instanceof StoryLoadError) throw error;
    warning = `The story's cards could not be loaded. ${messageOf(error)}`;
  }
  if (story?.challenge_fields && story.problems.every(({ warning }) => warning))
    ({ story, link } = await (await loadChallenges()).prepareChallenge(story, link));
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
 * @returns {Promise<Found>}
 */
async function readInput(engine, text, isGiven, words) {
  if (text === "") return { link: OPENING.link, notes: [], story: OPENING };
  if (isGiven && words === null && isTitled(text)) return readMarkdown(engine, text);
  const { rest, id } = splitChallenge(text);
  const found = readRun(engine, rest);
  if (id !== null) return { ...found, ...(await (await loadChallenges()).findChallenge(id, found.link)) };
  return { ...found, story: words === null ? null : await parseStory(words) };
}

/**
 * A story takes precedence over the URLs in it. Markdown without actions is more likely a bug report that quotes a URL.
 * @param {Engine} engine
 * @param {string} text
 * @returns {Promise<Found>}
 */
async function readMarkdown(engine, text) {
  /** @type {Telling | null} */
  let story = null;
  /** @type {unknown} */
  let storyError = null;
  try {
    story = await parseStory(text);
    if (story.challenge_fields || story.cards.some((card) => card.after_actions > 0)) return { link: story.link, notes: [], story };
  } catch (error) {
    // Do not fall back to a URL found in an invalid story's settings: it is not the run that the author meant.
    const hasSettings = /^\W{0,4}settings\W{0,4}:/im.test(text.slice(0, STORY_BYTES_MAX));
    if (error instanceof StoryLoadError || hasSettings || !/v(?:=|%3D|&#)|workload-fuzz/i.test(text)) throw error;
    storyError = error;
  }
  try {
    return readRun(engine, text);
  } catch (error) {
    if (error instanceof EngineTrap) throw error;
    if (story) return { link: story.link, notes: [], story };
    throw hasRun(text) ? error : storyError;
  }
}

/**
 * @param {Engine} engine
 * @param {string} text a URL or a command line
 * @returns {Found} notes: the keys and flags that were ignored
 */
function readRun(engine, text) {
  const { rest, packed } = splitStory(text);
  const read = engine.read(rest);
  const { link, notes, passed_over: ignored } = read;
  const origin = { isFromFlags: read.is_from_flags, isHashComputed: !read.is_hash_given };
  const allNotes = ignored === null ? notes : [`${ignored} in the URL`, ...notes];
  return { link, notes: allNotes, story: null, packed, note: read.note && cleanNote(read.note), ...origin };
}
