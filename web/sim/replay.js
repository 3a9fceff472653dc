/**
 * Replays runs on the main thread, in time slices so that the page stays responsive. Each replay has a wasm instance of its own, which
 * is freed by dropping the last reference to it. A trap rejects the replay's promise.
 */

import { Engine, EngineTrap } from "./engine.js";

/** @typedef {() => boolean} IsWanted checked before each slice; false cancels the replay */
/**
 * @typedef {(link: string, tick: number, isWanted: IsWanted) => Promise<import("./engine.js").Sim | null>} OpenRun
 *   gives a run at the end of a tick, in an instance of its own; null if cancelled
 */

/** How long simulation may block the main thread: under half of a 60 Hz frame. */
export const SLICE_MS = 7;
/** Ticks per call into the engine, where nothing is read in between. */
export const CHUNK_TICKS = 50;

/** @returns {Promise<void>} resolves after pending input and rendering, without the 4 ms minimum of nested timers */
export function nextSlice() {
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.onmessage = () => resolve(port1.close());
    port2.postMessage(null);
  });
}

/**
 * @template T
 * @param {() => T | false | null} step called until it returns a result
 * @param {IsWanted} isWanted
 * @returns {Promise<T | null>} null if cancelled
 */
export async function inSlices(step, isWanted = () => true) {
  for (; isWanted(); await nextSlice()) {
    const end = performance.now() + SLICE_MS;
    do {
      const result = step();
      if (result) return result;
    } while (performance.now() < end);
  }
  return null;
}

/** A `for` loop in slices. @param {number} first @param {number} last @param {(tick: number) => boolean} body false ends it @param {IsWanted} [isWanted] */
export function eachTick(first, last, body, isWanted) {
  let tick = first;
  return inSlices(() => tick > last || !body(tick++), isWanted);
}

/** Rejects with the engine's message if the link is invalid. @param {string} link */
export async function startRun(link) {
  return (await Engine.make()).start(link);
}

/** Resolves to null if cancelled. @param {import("./engine.js").Sim} sim @param {number} tick @param {IsWanted} isWanted @param {() => void} [onChunk] */
export function replayTo(sim, tick, isWanted, onChunk) {
  let left = tick - sim.tick();
  return inSlices(() => {
    if (left <= 0) return true;
    sim.advanceTicks(Math.min(left, CHUNK_TICKS));
    left -= CHUNK_TICKS;
    onChunk?.();
    return false;
  }, isWanted);
}

/** Replays a run from tick 0. For the shown run, `Copies` is quicker. @type {OpenRun} */
export async function replayRun(link, tick, isWanted) {
  const sim = await startRun(link);
  return (await replayTo(sim, tick, isWanted)) && sim;
}

/**
 * A replay that continues where its last call ended. It frees its instance when a call is cancelled or throws, since an instance that
 * trapped must not be called again. The next call then starts over.
 * @template R
 * @param {(engine: Engine) => R} create
 * @returns {<T>(step: (replay: R) => T | false | null, isWanted: IsWanted) => Promise<T | null>} like `inSlices`
 */
export function resumable(create) {
  let idle = /** @type {R | null} */ (null);
  return async (step, isWanted) => {
    const replay = idle ?? create(await Engine.make());
    idle = null;
    const result = await inSlices(() => step(replay), isWanted);
    if (result) idle = replay;
    return result;
  };
}

/** For a replay that runs ahead of the shown run, which reports the crash itself when it reaches that tick. @param {unknown} error */
export function ignoreTrap(error) {
  if (error instanceof EngineTrap) return null;
  throw error;
}
