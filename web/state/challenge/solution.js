/** The link that a student hands in for a challenge, or for a “Break it, fix it, check it” lesson. */

import { actsUpTo, mergeLink } from "../../pure/link.js";
import { progressAt } from "../../pure/story/challenge.js";
import { withSource } from "../../pure/story/url.js";
import { branchOf } from "../store.js";
import { attackLink } from "../story/exercise.js";

/** @import { State } from "../store.js" */

/**
 * It has the run's settings, the actions that reached the goal, a lesson's fix if there is one, and a teacher's text.
 * @param {Readonly<State>} state
 * @returns {string | null} null until the goal is reached
 */
export function solutionLink(state) {
  const branch = branchOf(state);
  const story = branch?.telling;
  if (!branch || !story?.challenge) return null;
  const upTo = (/** @type {number} */ tick) => actsUpTo(branch.acts, tick).join("_") || null;
  const { fix } = story.challenge;
  if (fix) return withSource(mergeLink(branch.cluster, { act: upTo(fix.harmTick), at: fix.until }), story);
  const { ruling, isJudging, isFixing } = state.story;
  const verdict = isFixing ? ruling : progressAt(ruling, state.run.shown).verdict;
  if (isJudging || verdict?.outcome !== "solved") return null;
  const attack = { act: upTo(verdict.tick), at: verdict.tick };
  return withSource(mergeLink(branch.cluster, { ...passedRule(state), ...attack }), story);
}

/** @param {Readonly<State>} state @returns {boolean} whether a lesson's solution has only the attack */
export function lacksFix(state) {
  const story = branchOf(state)?.telling;
  return Boolean(story?.lesson) && !story?.challenge?.fix && Object.keys(passedRule(state)).length === 0;
}

/** @param {Readonly<State>} state @returns {boolean} whether a rule has passed, and is not yet in the run */
export function hasPendingRule(state) {
  const isOnBug = state.route.screen === "guided" && !branchOf(state)?.telling?.challenge?.fix;
  return isOnBug && Object.keys(passedRule(state)).length > 0;
}

/**
 * Students also hand in the address bar, so it has their rule before they replay their attack on it.
 * @param {Readonly<State>} state
 * @param {string} link of the run on screen
 * @returns {string}
 */
export function withPendingRule(state, link) {
  return hasPendingRule(state) ? mergeLink(link, { ...passedRule(state), hash: null }) : link;
}

/** A rule is the fix once its check has passed, also before the replay. @param {Readonly<State>} state */
function passedRule(state) {
  if (!branchOf(state)?.telling?.lesson) return {};
  const ownAttack = attackLink(state);
  const checks = [...state.jobs.ruleChecks.values()];
  const passed = checks.find(({ attack, outcome }) => attack === ownAttack && outcome?.kind === "passed");
  return passed ? { mutations: null, ...passed.keys } : {};
}
