/** What happened in a run that failed a rule's check, with the blamed decision marked or withheld. */

import { withoutDecisions } from "../what-happened/without-decisions.js";

/** @import { NarratedStep, RuleDecision, RuleName, WhatHappened } from "../types.js" */
/** @typedef {NarratedStep["sentences"][number]} Sentence */

/** The kinds of sentence that can tell a rule's decision. @type {Record<RuleName, Sentence["kind"][]>} */
const KINDS = { commit: ["commit"], "new-request": ["request", "commit"], log: ["merge", "decision"] };

/**
 * The engine's sentences know nothing of the check, so they may stress the choice of a log rule that is right.
 * @param {WhatHappened} result
 * @param {RuleDecision | null} blamed
 * @returns {WhatHappened} in which only the sentence that tells it, if any, has the kind `decision`
 */
export function withBlame(result, blamed) {
  const isBlamed = (/** @type {Sentence} */ { kind, tick, until }) =>
    blamed !== null && KINDS[blamed.rule].includes(kind) && tick <= blamed.tick && blamed.tick <= until;
  const told = result.steps.flatMap(({ sentences }) => sentences).findLast(isBlamed);
  /** @param {Sentence} sentence @returns {Sentence} */
  const marked = (sentence) => {
    if (sentence === told) return { ...sentence, kind: "decision" };
    return sentence.kind === "decision" ? { ...sentence, kind: "merge" } : sentence;
  };
  return { ...result, steps: result.steps.map((step) => ({ ...step, sentences: step.sentences.map(marked) })) };
}

/**
 * A choice of a log quotes the rule's values, so it is left out whichever rule is wrong.
 * @param {WhatHappened} result as the engine tells it
 */
export const withoutBlame = (result) => withoutDecisions(result, KINDS.log);
