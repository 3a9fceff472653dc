/** Draws a figure's poster in an engine instance of its own. */

import { readAdjustOptions } from "../../pure/fault-edit/adjust.js";
import { Engine } from "../../sim/engine.js";
import { renderPoster } from "../../sim/poster.js";
import { AdjustedRun } from "../fault-edit/adjusted-run.js";

/**
 * @param {string} link
 * @param {URLSearchParams} options
 * @param {string} faces
 * @param {import("../../pure/types.js").Telling | null} [story]
 * @param {import("../../sim/poster.js").Compared | null} [compared] the complete results of its experiment
 * @returns {Promise<string>} SVG
 */
export async function drawPoster(link, options, faces, story = null, compared = null) {
  const adjusting = options.has("adjust") ? await replayInWorkers(link, options) : null;
  return (await Engine.make()).use((glue) => renderPoster(glue, { link, at: null, story, adjusting, compared }, options, faces));
}

/** A curve's replays would freeze the page. @param {string} link @param {URLSearchParams} options */
function replayInWorkers(link, options) {
  return new Promise((resolve, reject) => {
    const run = new AdjustedRun(link, readAdjustOptions(options), () => {
      if (run.isBusy) return;
      if (run.error) reject(new Error(run.error));
      else resolve(run.shown);
      run.close();
    });
  });
}
