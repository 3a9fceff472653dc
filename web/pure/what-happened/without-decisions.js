/** What happened, for a puzzle whose answer is the rule behind the wrong decision. */

/** @import { NarratedStep, WhatHappened } from "../types.js" */

/**
 * @param {WhatHappened} result
 * @param {NarratedStep["sentences"][number]["kind"][]} kinds of the sentences that tell what a rule decided
 * @returns {WhatHappened} without them
 */
export function withoutDecisions(result, kinds = ["decision"]) {
  /** @type {NarratedStep[]} */
  const steps = [];
  /** The step before, if it was left empty. Its waits pass to the next. @type {NarratedStep | null} */
  let emptied = null;
  for (const step of result.steps) {
    const sentences = step.sentences.filter(({ kind }) => !kinds.includes(kind));
    /** @type {NarratedStep} */
    const told = {
      ...step,
      sentences,
      text: sentences.map(({ text }) => text).join(" "),
      waits: [...(emptied?.waits ?? []), ...step.waits],
      wait_ends: [...(emptied?.wait_ends ?? []), ...step.wait_ends],
    };
    emptied = sentences.length === 0 ? told : null;
    if (!emptied) steps.push(told);
  }
  return { ...result, steps };
}
