/** Does in Node what the page does in “Plant a bug”: searches a range of seeds until one failure has a replay. */

import { engine } from "../../e2e/person.mjs";
import { Course } from "../../pure/bugs/course.js";
import { bugRun, hasHarm, seedCount, TICKS } from "../../pure/bugs/ladder.js";
import { lessonOf, replayOf } from "../../pure/bugs/story.js";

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

async function courseOf(link, ticks) {
  const [run, course] = [new Playground(link), new Course()];
  for (let tick = 0; tick <= ticks; tick += 1) {
    if (tick > 0) run.advance_ticks(1);
    course.observe(run.frame(), (from) => run.events(from, 2000));
  }
  run.free();
  return course;
}

/** @returns the replay and its run; null if the range has none */
export async function findReplay(bug, first) {
  for (let seed = first; seed < first + seedCount(bug, false); seed += 1) {
    const [finding] = failuresOf(bugRun(bug, false), seed, 1);
    if (!finding || !hasHarm(bug, finding) || !(await lessonOf(bug, finding.link, courseOf))) continue;
    const reports = reportsOf({ kind: "shrink", run: finding.link, invariant: finding.property[0], isFaultsOnly: true, seconds: 60 });
    const { link } = reports.findLast(({ kind }) => kind === "shrunk");
    const replay = await replayOf(bug, link, courseOf);
    if (replay) return { ...replay, link, seed };
  }
  return null;
}
