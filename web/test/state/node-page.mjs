/** The page's real state layer and wasm modules in Node. Import this before any module of `state/` or `sim/stories.js`. */

import { named, stories } from "./site-constants.mjs";
import "../sim/node-engine.mjs";
import { readFileSync } from "node:fs";
import { setModuleLoader } from "../../sim/compile.js";
import { makeParts } from "../../state/parts.js";
import { dist } from "../../tools/server.mjs";

export { makeParts, named, stories };

// Each page stands for its own tab, but Node has one sessionStorage for the process.
delete globalThis.sessionStorage;
setModuleLoader(async () => new WebAssembly.Module(readFileSync(`${dist}story-wasm_bg.wasm`)));
globalThis.fetch = async (url) => new Response(readFileSync(dist + new URL(url).pathname));

/**
 * Opens a run as the address bar would, paused.
 * @param {string} link or a story's Markdown
 * @param {{ isCalm?: boolean }} how isCalm: the visitor prefers reduced motion
 * @returns the page's `app`
 */
export async function openPage(link, { isCalm = true } = {}) {
  const { app } = makeParts();
  app.store.preferences.setCalm(isCalm);
  await app.commands.open(link, { isCalm: true, isGiven: true });
  return app;
}
