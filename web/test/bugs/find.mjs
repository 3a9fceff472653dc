/** Does in Node what the page does in “Plant a bug”: searches a range of seeds until one failure has a replay. */

import { engine } from "../../e2e/person.mjs";
import { bugRun, hasHarm, seedCount, TICKS } from "../../pure/bugs/ladder.js";
import { lessonOf, replayOf } from "../../pure/bugs/story.js";
import { playCourse } from "../../state/analysis/bug-course.js";
import "../sim/node-engine.mjs";

export const { Playground, Errand } = await engine("bugs");

/** Runs a job, and returns its reports. */
export function reportsOf(order) {
  const [job, reports] = [new Errand(order), []];
  while (!job.go_on(1000, (report) => reports.push(report)));
  job.free();
  return reports;
}

export const failuresOf = (run, first, seeds) =>
  reportsOf({ kind: "sweep", run, first, last: first + seeds - 1, step: 1, ticks: TICKS, isSingle: false }).flatMap(({ found }) => found ?? []);

/** @returns the replay and its run; null if the range has none */
export async function findReplay(bug, first) {
  for (let seed = first; seed < first + seedCount(bug, false); seed += 1) {
    const [finding] = failuresOf(bugRun(bug, false), seed, 1);
    if (!finding || !hasHarm(bug, finding) || !(await lessonOf(bug, finding.link, playCourse))) continue;
    const reports = reportsOf({ kind: "shrink", run: finding.link, invariant: finding.property[0], isFaultsOnly: true, seconds: 60 });
    const { link } = reports.findLast(({ kind }) => kind === "shrunk");
    const replay = await replayOf(bug, link, playCourse);
    if (replay) return { ...replay, link, seed };
  }
  return null;
}
