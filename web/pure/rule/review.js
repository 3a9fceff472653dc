/**
 * The course's finale, a code review: three rules, of which one is wrong. A seed chooses them.
 * Shared URLs hold only the seed, so the order and the length of these lists must not change.
 */

import { RULE_NAMES, showsFinale, writeExercise } from "./exercise.js";

/** @import { RuleName } from "../types.js" */
/** @import { Exercise } from "./exercise.js" */

/** None is a lesson's answer, so that the wrong rule is not the only unfamiliar one. */
export const RIGHT_FORMS = {
  commit: ["acks > replicas - acks", "acks >= (replicas + 2) / 2", "acks >= replicas - (replicas - 1) / 2"],
  "new-request": ["request - last >= 1", "max(request, last) != last", "last - request < 0"],
  log: ["(log.view, log.last_op_view, log.length)", "(max(log.view, log.last_op_view), log.length)", "(log.view, log.length, log.commit)"],
};

/** Each survives a failover of three replicas. @type {{ rule: RuleName, text: string, flaw: string }[]} */
export const WRONG_FORMS = [
  { rule: "commit", text: "acks > (replicas + 2) / 4", flaw: "It took two acks of five replicas, which are no majority." },
  { rule: "new-request", text: "request - last == 1", flaw: "It refused a client that had skipped a number." },
  {
    rule: "log",
    text: "(log.last_op_view, log.view, log.length)",
    flaw: "It was Raft’s rule. Here, a view can commit an old op without adding one of its own.",
  },
  { rule: "commit", text: "acks >= replicas - replicas / 3", flaw: "It needed four acks of five replicas, so two crashes stopped it." },
  { rule: "new-request", text: "last - request != 0", flaw: "It executed a late copy of an older request." },
  { rule: "log", text: "(log.view, log.commit, log.length)", flaw: "It trusted the commit number, which a restart can lower." },
];

const SEEDS = 1_000_000;

/** @param {string} seed */
export const wrongForm = (seed) => WRONG_FORMS[Number(seed) % WRONG_FORMS.length];

/** @param {string} seed @returns {string} a line for each rule */
export function reviewedRules(seed) {
  const wrong = wrongForm(seed);
  let rest = Math.floor(Number(seed) / WRONG_FORMS.length);
  const lines = RULE_NAMES.map((rule) => {
    if (rule === wrong.rule) return wrong.text;
    const forms = RIGHT_FORMS[rule];
    const form = forms[rest % forms.length];
    rest = Math.floor(rest / forms.length);
    return form;
  });
  return lines.join("\n");
}

/** @param {() => number} random @param {string} previous a seed whose bug must not come again; may be empty */
export function drawSeed(random, previous) {
  const seed = Math.floor(random() * SEEDS);
  const isSameBug = previous !== "" && (seed - Number(previous)) % WRONG_FORMS.length === 0;
  return String(isSameBug ? seed + 1 : seed);
}

/** @param {Exercise} exercise @returns {Exercise} a review without its guess and edits; any other as it is */
export function puzzleOf(exercise) {
  return exercise.review === undefined ? exercise : { ...exercise, start: null, guess: null };
}

/** @param {Exercise} exercise @param {Map<string, string>} drafts by id */
export function exerciseQuery(exercise, drafts = new Map()) {
  const query = new URLSearchParams();
  writeExercise(exercise, drafts, query);
  return query.toString();
}

/**
 * @param {{ route: { screen: string, task: string }, jobs: { exercise: Exercise } }} state
 * @returns {string | null} the query of the review on screen, without its answer
 */
export function reviewPuzzleQuery(state) {
  const { exercise } = state.jobs;
  const isShown = showsFinale(state) && exercise.review !== undefined;
  return isShown ? exerciseQuery(puzzleOf(exercise)) : null;
}
