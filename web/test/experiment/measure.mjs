/** Runs an experiment to its end in the calling thread. */

import { engine } from "../../e2e/person.mjs";

export const glue = await engine("experiments");

/** @param {{ base: string, vary: string, seeds: string, ticks?: string, threshold?: string }} request */
export function resultsOf({ base, vary, seeds, ticks = "", threshold = "" }) {
  const results = new glue.ExperimentResults(base, vary, seeds, ticks);
  results.set_threshold(threshold);
  new glue.Errand({ kind: "compare", run: base, vary, seeds, ticks, threshold, first: 0, step: 1 }).go_on(Infinity, (report) => {
    for (const text of report.runs ?? []) results.add(text);
  });
  return results;
}
