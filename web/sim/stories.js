/**
 * Loads stories on demand. The bundle holds only an index and the opening story. The other built-in stories are one JSON file, and
 * custom stories need the parser, which is a second wasm module.
 */

import { STORY_BYTES_MAX } from "../pure/story/url.js";
import { canHash, checkHash } from "./download.js";

/** @typedef {import("../pure/types.js").Telling} Telling */

const TIMEOUT_MS = 60_000;

/** A download failed. The next call tries again. */
export class StoryLoadError extends Error {}

/** Downloads that are pending or have succeeded. @type {Map<string, Promise<any>>} */
const downloads = new Map();
/** The built-in stories that have been downloaded in full. @type {Map<string | null, Telling>} */
const loaded = new Map([[STORIES.opening.name, STORIES.opening]]);
let parserAttempts = 0;

export const OPENING = STORIES.opening;

/** The URLs of built-in stories differ only in the story's name. */
const INDEX = STORIES.index.map(([name, title, shelf, level, rules, tags]) => {
  const link = OPENING.link.replace(/story=[^&]+/, `story=${name}`);
  return { name, title, shelf, level, rules, tags, link };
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
  const stories = await download("the stories", STORIES.files.library, (response) => response.json());
  for (const story of stories) if (!loaded.has(story.name)) loaded.set(story.name, story);
  return stories;
}

/** @returns {Promise<Telling[]>} every built-in challenge, easiest first */
export function builtInChallenges() {
  return download("the challenges", STORIES.files.challenges, (response) => response.json());
}

/**
 * @param {string} name a built-in story's id
 * @returns {Promise<string>}
 */
export async function builtInMarkdown(name) {
  return (await download("the story's Markdown", STORIES.files.sources, (response) => response.json()))[name];
}

/**
 * @param {string} markdown
 * @returns {Promise<Telling>} rejects with a message for the user if the text is not a story
 */
export async function parseStory(markdown) {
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
    downloads.delete(STORIES.files.parser);
    throw new Error("The story parser crashed on this text. This is a bug in the playground.", { cause });
  }
}

/**
 * Prefetches the story or parser that a URL needs while the engine is still downloading. Errors are reported when the URL is opened.
 * @param {string} link
 */
export function prefetchStory(link) {
  const pending = link.includes("&text=") ? loadParser() : builtInStory(/\bstory=(\w+)/.exec(link)?.[1] ?? null);
  pending.catch(() => {});
}

function loadParser() {
  const instantiate = async (/** @type {Response} */ response) => {
    const bytes = await response.arrayBuffer();
    await checkHash(bytes, STORIES.integrity);
    // Browsers keep a failed import, and the glue keeps its instance, so each attempt needs its own URL.
    const url = `${urlOf(STORIES.files.parserGlue)}?${parserAttempts++}`;
    const glue = await import(url);
    await glue.default({ module_or_path: bytes });
    return glue;
  };
  return download("the story parser", STORIES.files.parser, instantiate, canHash ? "" : STORIES.integrity);
}

/** @param {string} file */
function urlOf(file) {
  return new URL(file, import.meta.url).href;
}

/**
 * @template T
 * @param {string} name for the error message
 * @param {string} file
 * @param {(response: Response) => Promise<T>} read
 * @param {string} integrity
 * @returns {Promise<T>}
 */
function download(name, file, read, integrity = "") {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const attempt = (/** @type {RequestCache} */ cache) =>
    fetch(urlOf(file), { cache, integrity, signal }).then((response) => (response.ok ? read(response) : Promise.reject(new Error(`HTTP ${response.status}`))));
  const pending =
    downloads.get(file) ??
    attempt("default")
      // The browser may have cached a wrong response.
      .catch(() => attempt("reload"))
      .catch(async (cause) => {
        await globalThis.recoverFromRedeploy?.();
        downloads.delete(file);
        throw new StoryLoadError(`Could not load ${name}. Check your connection and try again, or reload the page.`, { cause });
      });
  downloads.set(file, pending);
  return pending;
}
