/** Parses the built-in stories at build time, so that the page can show them without the parser. */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { mergeLink, valueIn } from "../pure/link.js";
import { OPENING_ID } from "../pure/story/library.js";
import { writeAsset } from "./site/assets.mjs";

/** @typedef {import("../pure/types.js").Telling} Telling */

const SOURCES = new URL("../../engine/stories/", import.meta.url);

/**
 * @param {string} folder a built site
 * @returns {Promise<{ read: (markdown: string) => Telling, tables: import("../pure/types.js").BuildTables, glue: any }>}
 */
export async function storyParser(folder) {
  // A data URL is a module, whichever package.json is above the site.
  const glue = await import(`data:text/javascript;base64,${await readFile(join(folder, "story-wasm.js"), "base64")}`);
  glue.initSync({ module: await readFile(join(folder, "story-wasm_bg.wasm")) });
  return { glue, tables: JSON.parse(glue.build_tables()), read: (markdown) => ({ ...JSON.parse(glue.read_story(markdown)), name: null, words: markdown }) };
}

/**
 * @param {string} folder a built site
 * @returns {Promise<(Telling & { name: string })[]>}
 */
export async function builtInStories(folder) {
  return JSON.parse(await readFile(join(folder, "stories.json"), "utf8"));
}

/**
 * @param {string} folder a built site
 * @returns {Promise<(Telling & { name: string })[]>}
 */
export async function builtInChallenges(folder) {
  return JSON.parse(await readFile(join(folder, "challenges.json"), "utf8"));
}

/**
 * Writes the parsed stories and challenges and their Markdown to `assets/`. Tools read `stories.json` and `challenges.json`.
 * @param {string} folder the built site, which has the parser
 * @returns {Promise<typeof STORIES>}
 */
export async function writeStoryFiles(folder) {
  const { read, tables } = await storyParser(folder);
  /** @type {Record<string, string>} */
  const sources = {};
  const stories = [];
  for (const name of (await readFile(new URL("scripts.txt", SOURCES), "utf8")).match(/^\S+/gm) ?? []) {
    sources[name] = await readFile(new URL(`${name}.md`, SOURCES), "utf8");
    const parsed = read(sources[name]);
    const [problem] = parsed.problems;
    if (problem) throw new Error(`engine/stories/${name}.md:${problem.line}: ${problem.found}; expected ${problem.expected}`);
    const link = `v=1&seed=${valueIn(parsed.link, "seed")}&story=${name}&epoch=${valueIn(parsed.link, "epoch")}`;
    const showsSeeds = parsed.cues.some(({ query }) => query.startsWith("picture=runs"));
    const settings = mergeLink(parsed.link, { do: null, text: null });
    stories.push({ ...parsed, name, link, words: "", ...(showsSeeds && { settings }) });
  }
  const challengeIds = [...tables.challenges, ...tables.lessons];
  for (const name of challengeIds) sources[`challenge-${name}`] = await readFile(new URL(`../challenges/${name}.md`, SOURCES), "utf8");
  const challenges = challengeIds.map((name) => ({ ...read(sources[`challenge-${name}`]), name, shelf: "Challenges", words: "" }));
  const publish = async (/** @type {string} */ name, /** @type {unknown} */ value) => {
    await writeFile(join(folder, name), JSON.stringify(value));
    return writeAsset(folder, name, JSON.stringify(value));
  };
  const files = {
    library: await publish("stories.json", stories),
    challenges: await publish("challenges.json", challenges),
    sources: await writeAsset(folder, "sources.json", JSON.stringify(sources)),
  };
  const opening = /** @type {Telling} */ (stories.find(({ name }) => name === OPENING_ID));
  /** @type {(typeof STORIES)["index"]} */
  const index = stories.map(({ name, title, shelf, level, rules }) => [name, title, shelf, level, rules]);
  return { files, opening, index };
}
