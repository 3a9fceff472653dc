/** Finds out what will become of a message in flight, by running a copy of the shown run ahead. */

import { ignoreTrap } from "../../sim/replay.js";

/** @param {import("../parts.js").App} app @param {string} key of a packet @param {() => boolean} isWanted */
export function forecastArrival({ copies, store }, key, isWanted) {
  const copying = copies.at(store.state.run.shown, isWanted);
  return copying.then((copy) => copy?.arrival(key)).catch(ignoreTrap);
}
