/** Runs an experiment to its end in the calling thread. */

import { engine } from "../../e2e/person.mjs";

export const glue = await engine("experiments");

/** @param {{ base: string, vary: string, seeds: string, ticks?: string }} request */
export function resultsOf({ base, vary, seeds, ticks = "" }) {
  const results = new glue.ExperimentResults(base, vary, seeds, ticks);
  new glue.Errand({ kind: "compare", run: base, vary, seeds, ticks, first: 0, step: 1 }).go_on(Infinity, (report) => {
    for (const text of report.runs ?? []) results.add(text);
  });
  return results;
}
