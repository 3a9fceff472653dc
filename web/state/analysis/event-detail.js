/** Finds an event's cause, rule and source line: in the shown run if it holds the event, or else in a copy. */

import { CHUNK_TICKS, ignoreTrap, inSlices } from "../../sim/replay.js";

/** @import { EventDetail } from "../../pure/types.js" */
/** @import { App } from "../parts.js" */

/** As far as a message's arrival is predicted. */
const LOOKAHEAD_TICKS = 1000;

/**
 * @param {App} app
 * @param {number} number the event's
 * @param {number | null} tick the event's, if known. Otherwise it must be recent, or in the near future
 * @param {() => boolean} isWanted
 * @returns {Promise<EventDetail | null>} null if cancelled, or if the event was not found
 */
export async function findEventDetail({ store, now, copies }, number, tick, isWanted) {
  const held = now.eventDetail(number);
  if (held) return held;
  const start = tick ?? store.state.run.shown.tick;
  try {
    const copy = await copies.at(start, isWanted);
    if (!copy) return null;
    let left = LOOKAHEAD_TICKS;
    await inSlices(() => {
      if (left <= 0 || copy.eventCount() > number) return true;
      copy.advanceTicks(CHUNK_TICKS);
      left -= CHUNK_TICKS;
      return false;
    }, isWanted);
    return copy.eventDetail(number);
  } catch (error) {
    return ignoreTrap(error);
  }
}
