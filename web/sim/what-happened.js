/** Asks the engine what happened in a run that is not the shown one. */

import { Engine } from "./engine.js";
import { inSlices } from "./replay.js";

/** @import { WhatHappened } from "../pure/types.js" */

/**
 * Replays the run in an instance of its own. Rejects with the engine's message if the run or the question is invalid.
 * @param {string} link
 * @param {number} until a tick
 * @param {{ question?: string, group?: number, looksAhead?: boolean }} [options]
 *   looksAhead: also covers later actions, and the outcome of the last one
 * @param {() => boolean} [isWanted]
 * @returns {Promise<WhatHappened | null>} null if cancelled
 */
export async function whatHappenedIn(link, until, { question = "run", group = 0, looksAhead = false } = {}, isWanted) {
  const replay = (await Engine.make()).whatHappened(link, { question, group }, looksAhead);
  return inSlices(() => replay.advance(until), isWanted);
}
