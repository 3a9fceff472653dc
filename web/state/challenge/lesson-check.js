/** Checks a lesson's file by playing its own attack on the bug and on each fix, as the CLI does. */

import { mergeLink } from "../../pure/link.js";
import { judge } from "./referee.js";

/** @import { Telling } from "../../pure/types.js" */
/** @typedef {{ line: number, message: string }} LessonProblem */

/** @param {Telling} story @param {string} setup @param {() => boolean} isWanted */
function playAttack(story, setup, isWanted) {
  return judge({ ...story, link: setup }, mergeLink(setup, { act: story.lesson?.attack ?? null }), isWanted);
}

/** @param {{ line: number, found: string, expected: string }} problem @param {string} [reason] the judge's */
function errorText({ line, found, expected }, reason) {
  const detail = reason ? ` (${reason.replace(/\.$/, "")})` : "";
  return `Line ${line}: ${found}${detail}; expected ${expected}.`;
}

/** @param {Telling} story @returns {Promise<string | null>} the first error */
export async function lessonError(story) {
  if (!story.lesson) return null;
  const limits = new Map(Object.entries(story.lesson.limits));
  for (const [index, { setup, reaches_goal: reachesGoal, problem }] of story.lesson.trials.entries()) {
    const { outcome = "", reason } = (await playAttack(story, setup, () => true))?.ruling ?? {};
    if (outcome === "changed-setup" || outcome === "invalid-challenge") return `Line ${problem.line}: ${reason}`;
    const limit = index === 0 && limits.get(outcome);
    if (limit) return errorText(limit, reason);
    if ((outcome === "solved") !== reachesGoal) return errorText(problem);
  }
  return null;
}

/** @param {Telling} story @param {() => boolean} isWanted @returns {Promise<LessonProblem[]>} for parts that never hold */
export async function unmetGoalParts(story, isWanted) {
  if (!story.lesson) return [];
  const judged = await playAttack(story, story.lesson.trials[0].setup, isWanted);
  // An attack that fails is an error of its own.
  if (judged?.ruling.outcome !== "solved") return [];
  const held = new Set(judged.spans.map(({ part }) => part));
  const unmet = story.lesson.part_warnings.filter((_, part) => !held.has(part));
  return unmet.map(({ line, found, expected }) => ({ line, message: `${found}: expected ${expected}` }));
}
