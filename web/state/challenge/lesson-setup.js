/** What the judge must find out before a lesson opens: whether its file is valid, and whether its run has a fix. */

import { mergeLink, pairsOf, runOf, valueIn } from "../../pure/link.js";
import { writtenKeys } from "../../pure/rule/written.js";
import { judge } from "./referee.js";

/** @import { Fix } from "../../pure/story/attack.js" */
/** @import { Telling } from "../../pure/types.js" */

/** The replay goes on for this long after the tick at which the bug did its harm. */
const AFTERMATH_TICKS = 100;

/** @param {Telling} story @param {string} setup @param {string | null} act */
async function rulingOn(story, setup, act) {
  return (await judge({ ...story, link: setup }, mergeLink(setup, { act }), () => true))?.ruling;
}

/** @param {string} link @returns {string} equal for equal setups */
const setupKey = (link) =>
  pairsOf(mergeLink(runOf(link), { act: null }))
    .sort()
    .join("&");

/** @param {Telling} story @param {string} link @returns {Promise<Fix | null>} null too if its attack never worked */
export async function findFix(story, link) {
  if (!story.lesson || setupKey(link) === setupKey(story.link)) return null;
  const { choices } = story.lesson;
  const written = { setup: mergeLink(story.link, { mutations: null, ...writtenKeys(link) }), text: null, is_right: true };
  const found = (choices.length > 0 ? choices : [written]).find(({ setup }) => setupKey(setup) === setupKey(link));
  const ruling = found && (await rulingOn(story, story.link, valueIn(link, "act")));
  if (!found || ruling?.outcome !== "solved") return null;
  const { setup, text: choice, is_right: isRight } = found;
  return { setup, choice, isRight, harmTick: ruling.tick, until: ruling.tick + AFTERMATH_TICKS };
}

/** Runs the same trials as the CLI. @param {Telling} story @returns {Promise<string | null>} the first error */
export async function lessonError(story) {
  for (const { setup, reaches_goal: reachesGoal, problem } of story.lesson?.trials ?? []) {
    const { outcome, reason } = (await rulingOn(story, setup, story.lesson?.attack ?? null)) ?? {};
    const { line, found, expected } = problem;
    if (outcome === "changed-setup" || outcome === "invalid-challenge") return `Line ${line}: ${reason}`;
    if ((outcome === "solved") !== reachesGoal) return `Line ${line}: ${found}; expected ${expected}.`;
  }
  return null;
}
