/** Makes wasm-bindgen's JavaScript importable in Node. */

import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

// Test processes run in parallel, so each needs its own folder.
const folder = mkdtempSync(join(tmpdir(), "vsr-glue-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
let copies = 0;

/**
 * Older versions of Node treat the glue as a module only if its name ends in `.mjs`.
 * @param {string} site the folder of a built site
 * @returns {string} a new module URL. Each URL holds one wasm instance.
 */
export function glueUrl(site) {
  copies += 1;
  const copy = join(folder, `${copies}.mjs`);
  copyFileSync(join(site, "sim-wasm.js"), copy);
  return pathToFileURL(copy).href;
}
