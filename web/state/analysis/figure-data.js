/** What a figure shows beyond the frame on screen: the messages of its whole range. The shown run does not change. */

import { sequenceOf } from "../../pure/figure/sequence.js";
import { replayTo, startRun } from "../../sim/replay.js";

/** @typedef {import("../../pure/figure/forms.js").Range} Range */

/**
 * @param {string} link
 * @param {string} group
 * @param {Range} range
 * @param {() => boolean} isWanted
 * @returns {Promise<import("../../pure/figure/sequence.js").Sequence>}
 */
export async function replaySequence(link, group, { from, to }, isWanted) {
  const sim = await startRun(link);
  await replayTo(sim, from - 1, isWanted);
  const first = sim.frame().next_event;
  await replayTo(sim, to, isWanted);
  sim.selectGroup(group);
  const frame = sim.frame();
  return sequenceOf(sim.events(first, frame.next_event - first, frame.groups), frame);
}
