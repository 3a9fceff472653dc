/** Runs the engine's worker jobs in Node, for the tests of “Plant a bug”. */

import { engine } from "../../e2e/person.mjs";
import { TICKS } from "../../pure/bugs/ladder.js";
import "../sim/node-engine.mjs";

const { Errand } = await engine("bugs");

/** Runs a job, and returns its reports. */
export function reportsOf(order) {
  const [job, reports] = [new Errand(order), []];
  while (!job.go_on(1000, (report) => reports.push(report)));
  job.free();
  return reports;
}

export const failuresOf = (run, first, seeds) =>
  reportsOf({ kind: "sweep", run, first, last: first + seeds - 1, step: 1, ticks: TICKS, isSingle: false }).flatMap(({ found }) => found ?? []);
