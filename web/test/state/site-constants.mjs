/** Defines what the bundler defines for the page. It has no top-level `await`, so it runs before any later import. */

import { readdirSync, readFileSync } from "node:fs";
import { dist } from "../../tools/server.mjs";

export const stories = JSON.parse(readFileSync(`${dist}stories.json`, "utf8"));
/** A built-in story, by its id. */
export const named = (id) => stories.find(({ name }) => name === id);

const sources = readdirSync(`${dist}assets`).find((name) => name.startsWith("sources-"));
globalThis.STORIES = {
  opening: named("rescue"),
  index: stories.map(({ name, title, shelf, level, rules }) => [name, title, shelf, level, rules]),
  files: { library: "site:stories.json", challenges: "site:challenges.json", sources: `site:assets/${sources}` },
};
// The page appends a query to the glue's URL, which the fragment absorbs.
const glue = `data:text/javascript;base64,${readFileSync(`${dist}story-wasm.js`, "base64")}#`;
globalThis.PARSER = { file: "parser", glue };
