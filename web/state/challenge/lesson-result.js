/** What the course needs to know of a “Break it, fix it, check it” lesson and of the finale. Their code loads on demand. */

import { ALL_RULES, exerciseOf, RULE_NAMES } from "../../pure/rule/exercise.js";
import { FINALE_ID } from "../../pure/story/course.js";
import { branchOf, challengeOf } from "../store.js";
import { cardExercise } from "../story/exercise.js";

/** @import { Rules } from "../../pure/story/progress.js" */
/** @import { State, Store } from "../store.js" */

/**
 * @param {Readonly<State>} state
 * @returns {{ id: string, isDone: boolean, rules: Rules } | null} for the one on screen, with the rules that passed
 */
export function lessonResult(state) {
  const { route, jobs } = state;
  if (route.screen === "bugs" && route.task === "rule" && jobs.exercise.rule === ALL_RULES) {
    const check = jobs.ruleChecks.get(ALL_RULES);
    const isDone = check?.outcome?.kind === "passed";
    const lines = isDone ? check.text.split("\n") : [];
    return { id: FINALE_ID, isDone, rules: Object.fromEntries(lines.map((text, line) => [RULE_NAMES[line], text])) };
  }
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

/** @param {Store} store @param {Record<string, string | undefined>} rules the visitor's, by name */
export function openFinale(store, rules) {
  const text = RULE_NAMES.map((name) => rules[name] ?? "").join("\n");
  store.batch(() => {
    // Edits in the finale stay, until a lesson gives another rule.
    if (store.state.jobs.exercise.start !== text) store.jobs.draftRule(ALL_RULES, text);
    store.jobs.openExercise(exerciseOf(ALL_RULES, text));
    store.route.showView("rule");
  });
}
