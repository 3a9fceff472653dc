/**
 * Loads stories on demand. The bundle holds only an index and the opening story. The other built-in stories are one JSON file, and
 * custom stories need the parser, which is a second wasm module.
 */

import { isTitled } from "../pure/story/playback.js";
import { STORY_BYTES_MAX, splitStory, unpackStory } from "../pure/story/url.js";
import { loadModule } from "./compile.js";

/** @typedef {import("../pure/types.js").Telling} Telling */

const TIMEOUT_MS = 60_000;

/** A download failed. The next call tries again. */
export class StoryLoadError extends Error {}

/** Downloads that are pending or have succeeded. @type {Map<string, Promise<any>>} */
const downloads = new Map();
/** The built-in stories that have been downloaded in full. @type {Map<string | null, Telling>} */
const loaded = new Map([[STORIES.opening.name, STORIES.opening]]);
/** Custom stories that the build has parsed, by their Markdown. @type {Map<string, Telling>} */
export const preparsed = new Map();
let parserAttempts = 0;

export const OPENING = STORIES.opening;

/** The URLs of built-in stories differ only in the story's name. */
const INDEX = STORIES.index.map(([name, title, shelf, level, rules]) => {
  const link = OPENING.link.replace(/story=[^&]+/, `story=${name}`);
  return { name, title, shelf, level, rules, tags: [], link };
});

/** @returns {import("../pure/types.js").StoryEntry[]} every built-in story, in full where it has been loaded */
export function storyIndex() {
  return INDEX.map((entry) => loaded.get(entry.name) ?? entry);
}

/**
 * @param {string | null} name
 * @returns {Promise<Telling | null>} null if no built-in story has that name
 */
export async function builtInStory(name) {
  if (!loaded.has(name) && INDEX.some((entry) => entry.name === name)) await storyLibrary();
  return loaded.get(name) ?? null;
}

/** @returns {Promise<Telling[]>} every built-in story */
export async function storyLibrary() {
  /** @type {Telling[]} */
  const stories = await download("the stories", STORIES.files.library);
  for (const story of stories) if (!loaded.has(story.name)) loaded.set(story.name, story);
  return stories;
}

/** @returns {Promise<Telling[]>} every built-in challenge, easiest first */
export function builtInChallenges() {
  return download("the challenges", STORIES.files.challenges);
}

/**
 * @param {string} name a built-in story's id
 * @returns {Promise<string>}
 */
export async function builtInMarkdown(name) {
  return (await download("the story's Markdown", STORIES.files.sources))[name];
}

/**
 * @param {string} markdown
 * @returns {Promise<Telling>} rejects with a message for the user if the text is not a story
 */
export async function parseStory(markdown) {
  const known = preparsed.get(markdown);
  if (known) return structuredClone(known);
  // Truncate first, since wasm memory never shrinks. One character over the limit is still rejected.
  return { ...(await callParser("read_story", markdown.slice(0, STORY_BYTES_MAX + 1))), name: null, words: markdown };
}

/**
 * @param {string} markdown text that `parseStory` rejected
 * @returns {Promise<number | null>} the line of its error
 */
export function storyErrorLine(markdown) {
  return callParser("story_error_line", markdown.slice(0, STORY_BYTES_MAX + 1));
}

/**
 * @param {string} name an export of the `story-wasm` crate
 * @param {string[]} args
 * @returns {Promise<any>} its parsed JSON result
 */
export async function callParser(name, ...args) {
  const glue = await loadParser();
  try {
    return JSON.parse(glue[name](...args));
  } catch (cause) {
    if (!(cause instanceof WebAssembly.RuntimeError || cause instanceof RangeError)) throw cause;
    // An instance must not be called again after a trap.
    downloads.delete(PARSER.file);
    throw new Error("The story parser crashed on this text. This is a bug in the playground.", { cause });
  }
}

/**
 * Prefetches the story or parser that a URL or Markdown needs while the engine is still downloading. Errors are reported when it is opened.
 * @param {string} text
 */
export function prefetchStory(text) {
  const prefetch = async () => {
    const { packed } = splitStory(text);
    const markdown = packed ? await unpackStory(packed) : isTitled(text) && text;
    if (!markdown) await builtInStory(/\bstory=([\w-]+)/.exec(text)?.[1] ?? null);
    else if (!preparsed.has(markdown)) await loadParser();
  };
  prefetch().catch(() => {});
}

function loadParser() {
  const importGlue = () => {
    // Browsers keep a failed import, and the glue keeps its instance, so each attempt needs its own URL.
    const url = `${urlOf(PARSER.glue)}?${parserAttempts++}`;
    return import(url);
  };
  return loadOnce("the story parser", PARSER.file, async () => {
    const [module, glue] = await Promise.all([loadModule(PARSER), importGlue().catch(importGlue)]);
    await glue.default({ module_or_path: module });
    return glue;
  });
}

/** @param {string} file */
function urlOf(file) {
  return new URL(file, import.meta.url).href;
}

/** @param {string} name for the error message @param {string} file of JSON */
function download(name, file) {
  const attempt = async (/** @type {RequestCache} */ cache) => {
    const response = await fetch(urlOf(file), { cache, signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return response.json();
  };
  // The browser may have cached a wrong response.
  return loadOnce(name, file, () => attempt("default").catch(() => attempt("reload")));
}

/** @param {string} name for the error message @param {string} file @param {() => Promise<any>} load */
function loadOnce(name, file, load) {
  const pending =
    downloads.get(file) ??
    new Promise((resolve, reject) => {
      AbortSignal.timeout(TIMEOUT_MS).addEventListener("abort", reject);
      load().then(resolve, reject);
    }).catch(async (cause) => {
      await globalThis.recoverFromRedeploy?.();
      downloads.delete(file);
      throw new StoryLoadError(`Could not load ${name}. Check your connection and try again, or reload the page.`, { cause });
    });
  downloads.set(file, pending);
  return pending;
}
