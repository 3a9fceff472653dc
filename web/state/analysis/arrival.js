/** Finds out what will become of a message in flight, by running a copy of the shown run ahead. */

import { ignoreTrap } from "../../sim/replay.js";

/**
 * @param {import("../parts.js").App} app
 * @param {string} key of a packet
 * @param {() => boolean} isWanted
 * @param {import("../../pure/link.js").Position} from by when it has been sent
 */
export function forecastArrival({ copies, store }, key, isWanted, from = store.state.run.shown) {
  const copying = copies.at(from, isWanted);
  return copying.then((copy) => copy?.arrival(key)).catch(ignoreTrap);
}
