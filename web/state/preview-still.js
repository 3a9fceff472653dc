/** Replays a run that is not on screen, to get its poster at a given tick. */

import { captionedStill } from "../pure/share/picture.js";
import { codeOf } from "../pure/share/still-code.js";
import { replayTo, startRun } from "../sim/replay.js";

/**
 * @param {string} link
 * @param {number} tick
 * @param {() => boolean} isWanted
 * @returns {Promise<string>} the cluster's poster code; rejects with the engine's message if the link is invalid
 */
export async function stillAt(link, tick, isWanted) {
  const sim = await startRun(link);
  await replayTo(sim, tick, isWanted);
  const frame = sim.frame();
  return codeOf(captionedStill(frame, sim.packets(frame.groups), tick, { marks: null }));
}
