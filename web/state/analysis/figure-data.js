/** What a figure shows beyond the frame on screen: the messages of its whole range. The shown run does not change. */

import { sequenceOf } from "../../pure/figure/sequence.js";
import { replayTo } from "../../sim/replay.js";

/** @typedef {import("../../pure/figure/forms.js").Range} Range */

/**
 * @param {import("../copies.js").Copies} copies
 * @param {string} link
 * @param {string} group
 * @param {Range} range
 * @param {() => boolean} isWanted
 * @returns {Promise<import("../../pure/figure/sequence.js").Sequence | null>} null if cancelled
 */
export async function replaySequence(copies, link, group, { from, to }, isWanted) {
  const sim = await copies.open(link, from - 1, isWanted);
  if (!sim) return null;
  const first = sim.eventCount();
  await replayTo(sim, to, isWanted);
  sim.selectGroup(group);
  const frame = sim.frame();
  return sequenceOf(sim.events(first, frame.next_event - first, frame.groups), frame);
}
