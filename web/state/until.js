/** "Run until": searches ahead in a copy of the run and seeks to what it finds, so a failed or cancelled search changes nothing. */

import { secondsText } from "../pure/format.js";
import { rowText } from "../pure/labels.js";
import { comparePositions } from "../pure/link.js";
import { CHUNK_TICKS, inSlices } from "../sim/replay.js";
import { branchOf } from "./store.js";

/** Ten simulated minutes. */
export const UNTIL_TICKS_MAX = 60_000;

/**
 * Throws the engine's message if the goal is invalid. Playing, seeking or acting meanwhile cancels the search.
 * @param {Pick<import("./parts.js").App, "store" | "commands" | "copies">} app
 * @param {string} goal see docs/page.md
 * @param {AbortSignal} signal
 * @param {(ticks: number) => void} onProgress
 * @returns {Promise<{ is: "reached", text: string } | { is: "already" | "never" | "cancelled" }>}
 */
export async function runUntil({ store, commands, copies }, goal, signal, onProgress) {
  await commands.send("edit", () => store.takeOver());
  const { shown, frame } = store.state.run;
  const branch = branchOf(store.state);
  if (!branch || !frame) return { is: "cancelled" };
  const isWanted = () =>
    !signal.aborted && !store.state.playback.isPlaying && store.state.run.branch === branch.id && comparePositions(store.state.run.shown, shown) === 0;
  const sim = await copies.at(shown, isWanted);
  if (!sim) return { is: "cancelled" };
  sim.setUntil(goal);
  let ticks = 0;
  const reached = await inSlices(() => {
    onProgress(ticks);
    ticks += CHUNK_TICKS;
    return sim.advanceTowards(CHUNK_TICKS) ?? ticks >= UNTIL_TICKS_MAX;
  }, isWanted);
  if (!reached || reached === true) return { is: reached ? "never" : "cancelled" };
  const at = sim.place();
  if (comparePositions(at, shown) === 0) return { is: "already" };
  await commands.send("step", ({ moves }) => isWanted() && moves.seek(at));
  if (comparePositions(store.state.run.shown, at) !== 0) return { is: "cancelled" };
  return { is: "reached", text: `${secondsText(at.tick)}: ${reached.row ? rowText(reached.row) : `${goal} is true`}.` };
}
