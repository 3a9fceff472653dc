/** Keeps the pictures that the build draws with the engine, which take most of its time and which few edits change. */

import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { bundleOne, integrityOf, readSource } from "./assets.mjs";

const CACHE = fileURLToPath(new URL("../../build/picture-cache/", import.meta.url));
const ENGINE_FILES = ["sim-wasm_bg.wasm", "story-wasm_bg.wasm", "stories.json", "challenges.json"];

/**
 * Returns the last result of `draw`, unless the engine, a story, the code or an input has changed since.
 * @template T a value that JSON can hold
 * @param {object} step
 * @param {string} step.name
 * @param {string} step.folder the built site, with its stories
 * @param {string} step.module the URL of the module that defines `draw`. All that it imports counts as its code
 * @param {string[]} [step.inputs] whatever else `draw` reads
 * @param {() => Promise<T>} draw
 * @returns {Promise<T>}
 */
export async function cached({ name, folder, module, inputs = [] }, draw) {
  const sources = await Promise.all([
    bundleOne(fileURLToPath(module), { platform: "node", format: "esm", packages: "external" }),
    readSource("package-lock.json"),
    ...ENGINE_FILES.map((file) => readFile(join(folder, file))),
  ]);
  const key = integrityOf([...sources, ...inputs].map(integrityOf).join());
  const path = join(CACHE, name);
  const last = await readFile(path, "utf8").catch(() => "");
  if (last.startsWith(key)) return JSON.parse(last.slice(key.length));
  const value = await draw();
  await mkdir(CACHE, { recursive: true });
  // Builds may run in parallel or be interrupted.
  await writeFile(`${path}.${process.pid}`, key + JSON.stringify(value));
  await rename(`${path}.${process.pid}`, path);
  return value;
}
