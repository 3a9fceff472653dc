/** What the course needs to know of a “Break it, fix it, check it” lesson, whose code loads on demand. */

import { branchOf, challengeOf } from "../store.js";
import { cardExercise } from "../story/exercise.js";

/** @import { Rules } from "../../pure/story/progress.js" */
/** @import { State } from "../store.js" */

/**
 * @param {Readonly<State>} state
 * @returns {{ id: string, isDone: boolean, rules: Rules } | null} for the one on screen, with the rules that passed
 */
export function lessonResult(state) {
  const { route, jobs } = state;
  const story = branchOf(state)?.telling;
  if (route.screen !== "guided" || !story?.lesson) return null;
  // A rule that passed has survived the attack, so leaving before the replay ends loses nothing.
  const exercise = cardExercise(state);
  const check = exercise && jobs.ruleChecks.get(exercise.id);
  if (exercise && check?.outcome?.kind === "passed") {
    return { id: story.name ?? "", isDone: true, rules: { [exercise.rule]: check.text } };
  }
  // A written rule counts only through its check: a URL can carry any rule into the replay.
  const fix = story.challenge?.fix;
  return { id: story.name ?? "", isDone: hasSurvived(state) && Boolean(fix?.choice && fix.isRight), rules: {} };
}

/** @param {Readonly<State>} state @returns {boolean} whether the attack has been replayed on a fix, and has failed */
export function hasSurvived(state) {
  const { ruling, isJudging } = state.story;
  const fix = challengeOf(state)?.fix;
  const hasFailed = ruling?.outcome === "not-reached" || ruling?.outcome === "out-of-time";
  return Boolean(fix && !isJudging && hasFailed && state.run.shown.tick >= fix.until);
}

/** @param {Readonly<State>} state @returns {boolean} whether the lesson on screen is at its conclusion */
export const isFinished = (state) => hasSurvived(state) && Boolean(challengeOf(state)?.fix?.isRight);
