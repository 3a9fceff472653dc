/** What a figure shows beyond the frame on screen: the messages of its whole range, and its crash points. Neither changes the shown run. */

import { crashJob, NO_CRASHES, withReport } from "../../pure/figure/crash-grid.js";
import { sequenceOf } from "../../pure/figure/sequence.js";
import { WorkerPool } from "../../sim/jobs.js";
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

/**
 * @param {string} link
 * @param {Range} range
 * @param {(crashes: import("../../pure/figure/crash-grid.js").Crashes, error: string) => void} onChange
 * @returns {() => void} cancels it
 */
export function crashEverywhere(link, range, onChange) {
  const pool = new WorkerPool();
  let crashes = NO_CRASHES;
  pool.start(crashJob(link, range), (report) => {
    crashes = withReport(crashes, report);
    onChange(crashes, report.kind === "refused" ? report.text : report.kind === "trapped" ? "The engine crashed. This is a bug in the playground." : "");
  });
  return () => pool.cancel();
}
