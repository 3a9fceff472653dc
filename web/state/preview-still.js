/** Replays a run that is not on screen, to get its poster at a given tick. */

import { codeOf, stillOf } from "../pure/share/still.js";
import { Engine } from "../sim/engine.js";
import { nextSlice } from "./slices.js";

const SLICE_TICKS = 500;

/**
 * @param {string} link
 * @param {number} tick
 * @param {() => boolean} isWanted
 * @returns {Promise<string>} the cluster's poster code; rejects with the engine's message if the link is invalid
 */
export async function stillAt(link, tick, isWanted) {
  const sim = (await Engine.make()).start(link);
  for (let done = 0; done < tick && isWanted(); done += SLICE_TICKS) {
    sim.advanceTicks(Math.min(SLICE_TICKS, tick - done));
    await nextSlice();
  }
  const frame = sim.frame();
  return codeOf(stillOf(frame, sim.packets(frame.groups), tick));
}
