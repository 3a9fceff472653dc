/** Draws the poster of a figure that has no story, in an engine instance of its own. */

import { Engine } from "../../sim/engine.js";
import { renderPoster } from "../../sim/poster.js";

/** @param {string} link @param {URLSearchParams} options @param {string} faces @returns {Promise<string>} SVG */
export async function posterOfRun(link, options, faces) {
  return (await Engine.make()).use((glue) => renderPoster(glue, { link, at: null, story: null }, options, faces));
}
