/** What went wrong, in words and in the store. Must never know what was being done. */

import { secondsText } from "../pure/format.js";
import { EngineTrap } from "../sim/engine.js";
import { linkShown } from "./store.js";

/**
 * @param {unknown} error
 * @returns {string}
 */
export function messageOf(error) {
  return error instanceof Error ? error.message : String(error);
}

/**
 * @param {import("./store.js").Store} store
 * @param {EngineTrap} error
 * @param {string} link whose run it was
 * @param {number} tick the last that was good
 */
export function tellTrap(store, error, link, tick = store.state.run.shown.tick) {
  store.playback.pause();
  store.run.set({ phase: "ready", trap: { link, tick, text: error.message } });
  store.notices.say(`The engine crashed at ${secondsText(tick)}.`);
}

/**
 * Does something with the run that is shown.
 * @template T
 * @param {import("./store.js").Store} store
 * @param {() => T} work
 * @returns {T | null} nothing where the engine trapped; the store then says so
 */
export function guarded(store, work) {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof EngineTrap)) throw error;
    tellTrap(store, error, linkShown(store.state));
    return null;
  }
}
