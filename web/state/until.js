/** "Run until": searches ahead in a second engine and seeks to what it finds, so a failed or cancelled search changes nothing. */

import { rowText } from "../pure/labels.js";
import { comparePositions } from "../pure/link.js";
import { Engine } from "../sim/engine.js";
import { linkOf } from "./branches.js";
import { nextSlice } from "./slices.js";
import { branchOf } from "./store.js";

/** Ten simulated minutes. */
export const UNTIL_TICKS_MAX = 60_000;
const CHUNK_TICKS = 50;
const SLICE_MS = 10;

/**
 * Throws the engine's message if the goal is invalid. Playing, seeking or acting meanwhile cancels the search.
 * @param {Pick<import("./parts.js").App, "store" | "time">} app
 * @param {string} goal see docs/playback.md
 * @param {AbortSignal} signal
 * @param {(ticks: number) => void} onProgress
 * @returns {Promise<{ is: "reached", text: string } | { is: "already" | "never" | "cancelled" }>}
 */
export async function runUntil({ store, time }, goal, signal, onProgress) {
  store.takeOver();
  const { shown, frame } = store.state;
  const branch = branchOf(store.state);
  if (!branch || !frame) return { is: "cancelled" };
  const isCancelled = () => {
    const { state } = store;
    return signal.aborted || state.isPlaying || state.branch !== branch.id || comparePositions(state.shown, shown) !== 0;
  };
  let sliceStart = performance.now();
  const yieldIfDue = async () => {
    if (performance.now() - sliceStart < SLICE_MS) return;
    await nextSlice();
    sliceStart = performance.now();
  };

  const sim = (await Engine.make()).start(linkOf(branch, null));
  // Reports a bad goal before the replay, which can be long.
  sim.setUntil(goal);
  for (let left = shown.tick - 1; left > 0 && !isCancelled(); left -= CHUNK_TICKS) {
    sim.advanceTicks(Math.min(left, CHUNK_TICKS));
    await yieldIfDue();
  }
  if (isCancelled()) return { is: "cancelled" };
  sim.advanceTo(shown.tick, shown.step);
  sim.selectGroup(frame.group);
  sim.setUntil(goal);
  for (let ticks = 0; ticks < UNTIL_TICKS_MAX; ticks += CHUNK_TICKS) {
    if (isCancelled()) return { is: "cancelled" };
    const reached = sim.advanceTowards(CHUNK_TICKS);
    if (reached) {
      const at = sim.place();
      if (comparePositions(at, shown) === 0) return { is: "already" };
      await time.seek(at);
      if (comparePositions(store.state.shown, at) !== 0) return { is: "cancelled" };
      return { is: "reached", text: `Tick ${at.tick}: ${reached.row ? rowText(reached.row) : `${goal} is true`}.` };
    }
    onProgress(ticks);
    await yieldIfDue();
  }
  return { is: "never" };
}
