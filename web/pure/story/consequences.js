/** What an answer leads to: the rules that it disables, its harm, and the search that finds the same bug. */

import { BUGS } from "../bugs/ladder.js";
import { secondsText } from "../format.js";
import { alternativesAt } from "./chosen-answer.js";

/** @import { Frame, Moment, StoryAlternative, Telling } from "../types.js" */

/** By invariant or `read`, with what a client notices first. @type {Record<string, string>} */
const HARMS = {
  I4: "An acknowledged write was lost",
  I5: "One request took effect twice",
  read: "A read missed an acked write",
  I6: "A client got a wrong reply",
  I16: "A healthy majority did not reply",
  I1: "Two replicas disagreed on a committed op",
  I3: "A committed op was dropped",
  I13: "A replica still had not caught up",
  I14: "A wakeup was lost",
  I11: "A replica lost an op that it had acked",
  I0: "An assertion halted a replica",
};

/** Rules without a preset in “Plant a bug” that fail one in fifty of its seeds or more. */
export const QUICKLY_FOUND = ["M14", "M17", "M38", "M45", "M71"];

/** @param {StoryAlternative} alternative @returns {string[]} the rules that it disables */
export function rulesOf({ actions }) {
  return actions.flatMap(([, action]) => action.match(/^mutate\.(M\d+)(\.on)?$/)?.[1] ?? []);
}

/** @param {Telling} story @param {number} card @returns {string[]} the rules by which its answers differ */
export const rulesAt = (story, card) => alternativesAt(story, card).flatMap(rulesOf);

/** @param {StoryAlternative} alternative @returns {string | undefined} its bug, if a search finds that in seconds */
export function bugOf(alternative) {
  const rules = rulesOf(alternative);
  return BUGS.find(({ rule }) => rules.includes(rule))?.id ?? rules.find((rule) => QUICKLY_FOUND.includes(rule));
}

/**
 * @param {Pick<Frame, "violations" | "checks" | "data">} frame
 * @param {Pick<Moment, "tick">[]} losses of acknowledged writes, which some settings allow without a violation
 * @param {number} decidedAt a tick
 * @returns {string | null} the worst harm since the decision, as a sentence
 */
export function harmOf({ violations, checks, data }, losses, decidedAt) {
  const all = [...losses.map(({ tick }) => ({ property: "I4", tick })), ...violations];
  // A backup may lag in a correct run too, so its read is a harm only after a violation.
  if (violations.length > 0 && data.read?.missed.length) all.push({ property: "read", tick: data.read.tick });
  const harms = all.filter(({ tick }) => tick > decidedAt);
  const [worst = harms[0]] = Object.keys(HARMS).flatMap((id) => harms.filter(({ property }) => property === id));
  if (!worst) return null;
  const text = HARMS[worst.property] ?? `“${checks.find(({ id }) => id === worst.property)?.name}” was violated`;
  return `${text} (seen after ${secondsText(worst.tick - decidedAt).replace(" ", "\u00a0")}).`;
}
