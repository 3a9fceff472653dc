/** Draws a figure's poster in an engine instance of its own. */

import { Engine } from "../../sim/engine.js";
import { renderPoster } from "../../sim/poster.js";

/**
 * @param {string} link
 * @param {URLSearchParams} options
 * @param {string} faces
 * @param {import("../../pure/types.js").Telling | null} [story]
 * @returns {Promise<string>} SVG
 */
export async function drawPoster(link, options, faces, story = null) {
  return (await Engine.make()).use((glue) => renderPoster(glue, { link, at: null, story }, options, faces));
}
