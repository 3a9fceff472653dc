/** What a visitor is asked to write, and its keys in a URL's query or an embed's options. */

import { decodeCompared } from "../link.js";

/**
 * @typedef {object} Exercise
 * @property {string} id under which its draft and its result are kept
 * @property {string} rule its name, which a URL may have misspelled
 * @property {string | null} start the first expression in the editor; null for the rule's usual bug
 * @property {{ link: string, name: string } | null} attack a run that the rule must survive first
 * @property {string} [replay] a link that the visitor opens next, with the rule that passed
 * @property {number} [line] its line of the draft, if several rules share that
 * @property {string} [review] the seed of a code review, whose rules are in `review.js`; empty until one is drawn
 * @property {import("../types.js").RuleName | null} [guess] the rule that its reviewer has named
 */

/** @param {string} rule @param {string | null} start @param {string | null} attack a link @returns {Exercise} */
export function exerciseOf(rule, start = null, attack = null) {
  return { id: rule, rule, start, attack: attack ? { link: attack, name: "The run that exposed the bug" } : null };
}

export const FIRST_EXERCISE = exerciseOf("commit");

/** In place of a name, all rules together. The draft then has a line for each of `RULE_NAMES`. */
export const ALL_RULES = "all";
export const RULE_NAMES = /** @type {const} */ (["commit", "new-request", "log"]);

/**
 * The finale and the plain check of all rules have the route of “Write a rule”, but belong to the course.
 * @param {{ route: { screen: string, task: string }, jobs: { exercise: Exercise } }} state
 */
export function showsFinale({ route, jobs }) {
  return route.screen === "bugs" && route.task === "rule" && jobs.exercise.rule === ALL_RULES;
}

/** @param {Exercise} exercise @returns {Exercise[]} one for each of its rules */
export function singleRules(exercise) {
  if (exercise.rule !== ALL_RULES) return [exercise];
  return RULE_NAMES.map((rule, line) => ({ ...exercise, start: exercise.start ?? "", rule, line }));
}

/** @param {string} review @param {Exercise["guess"]} guess @param {string | null} start @returns {Exercise} */
export function reviewOf(review, guess = null, start = null) {
  return { ...exerciseOf(ALL_RULES, guess && start), id: `review-${review}`, review, guess };
}

/** @param {URLSearchParams} query @returns {Exercise | null} */
export function parseExercise(query) {
  const rule = query.get("rule")?.trim().toLowerCase();
  const seed = query.get("review")?.match(/\d{0,9}/)?.[0];
  const guess = RULE_NAMES.find((name) => name === query.get("guess"));
  if (rule === ALL_RULES && seed !== undefined) return reviewOf(seed, guess, query.get("expr"));
  return rule ? exerciseOf(rule, query.get("expr"), decodeCompared(query.get("attack") ?? "")) : null;
}

/** @param {Exercise} exercise @param {Map<string, string>} drafts by id @param {URLSearchParams} query */
export function writeExercise({ id, rule, start, attack, review, guess }, drafts, query) {
  const text = drafts.get(id) ?? start;
  query.set("rule", rule);
  if (review !== undefined) query.set("review", review);
  if (guess) query.set("guess", guess);
  if (text !== null && guess !== null) query.set("expr", text);
  if (!attack) return;
  // Base64 keeps the parser of pasted URLs from finding two runs in one URL.
  const ascii = attack.link.replace(/[^ -~]/gu, encodeURIComponent);
  query.set("attack", btoa(ascii).replaceAll("=", ""));
}
