/**
 * Checks every built-in story, with and without its rules, by comparing the native binary's results with wasm under Node.
 * `cargo xtask stories` calls it. Usage: node web/tools/story.mjs NATIVE.jsonl
 */

import { readFile } from "node:fs/promises";
import { nodeRunner } from "./node.mjs";
import { judgeStories, readLines } from "./table.mjs";

const [nativePath, ...more] = process.argv.slice(2);
if (nativePath === undefined || more.length > 0) {
  console.error("usage: node web/tools/story.mjs NATIVE.jsonl");
  process.exit(2);
}
/** @type {import("./table.mjs").Story[]} */
const stories = readLines(await readFile(nativePath, "utf8"));
const run = await nodeRunner();
/** @type {Map<string, string>} each link's hash and verdict in wasm, or its error message, which matches no hash */
const wasm = new Map();
for (const form of stories.flatMap((story) => [story, story.without ?? story])) {
  if (wasm.has(form.link)) continue;
  const played = run(form.link, form.ticks).then(({ hash, verdict }) => `${hash} ${verdict}`);
  wasm.set(form.link, await played.catch((error) => String(error).split("\n")[0] ?? ""));
}

const { lines, good, failed } = judgeStories(stories, wasm);
console.log(lines.join("\n"));
console.log(`stories: ${good} as they should be, ${failed} not`);
process.exitCode = failed === 0 ? 0 : 1;
