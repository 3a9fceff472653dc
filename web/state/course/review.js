/**
 * The finale's code review: opens the visitor's own, and records it when it is done. A URL can carry anyone's answer,
 * so each guess and edit is also stored, and a review counts only if it is a stored one.
 */

import { parseExercise, reviewOf } from "../../pure/rule/exercise.js";
import { drawSeed, exerciseQuery, reviewedRules } from "../../pure/rule/review.js";
import { FINALE_ID } from "../../pure/story/course.js";
import { savedProgress } from "./saved-progress.js";

/** @import { RuleName } from "../../pure/types.js" */
/** @import { RuleChecker } from "../analysis/rule-checker.js" */
/** @import { Store } from "../store.js" */

/** It has a line for each review, the latest first. */
const KEY = "vsr-review-1";
const KEPT_MAX = 20;
/** The session's copy lets two tabs work on two reviews. */
const STORAGES = [() => sessionStorage, () => localStorage];

/** The queries of the visitor's reviews, in case storage is blocked. @type {WeakMap<Store, string[]>} */
const inMemory = new WeakMap();

/** @template T @param {(storage: Storage) => T} use @returns {(T | null)[]} null where it is blocked or full */
function inEachStorage(use) {
  return STORAGES.map((storage) => {
    try {
      return use(storage());
    } catch {
      return null;
    }
  });
}

/** @param {Storage} storage */
const queriesIn = (storage) => storage.getItem(KEY)?.split("\n") ?? [];

/** @param {string} query */
const exerciseIn = (query) => parseExercise(new URLSearchParams(query));

/** @param {Store} store @returns the queries of the visitor's reviews, this tab's first */
const ownQueries = (store) => [inMemory.get(store), ...inEachStorage(queriesIn)].flatMap((queries) => queries ?? []);

/** @param {Store} store */
function shownQuery({ state: { jobs } }) {
  return exerciseQuery(jobs.exercise, jobs.ruleDrafts);
}

/** Replaces only the review with the same seed. @param {Store} store */
function keepAsOwn(store, query = shownQuery(store)) {
  const seed = exerciseIn(query)?.review;
  const addedTo = (/** @type {string[]} */ queries) => {
    return [query, ...queries.filter((other) => exerciseIn(other)?.review !== seed)].slice(0, KEPT_MAX);
  };
  inMemory.set(store, addedTo(inMemory.get(store) ?? []));
  inEachStorage((storage) => storage.setItem(KEY, addedTo(queriesIn(storage)).join("\n")));
}

/** After a reset, the finale must not open solved. @param {Store} store @returns {() => void} undoes it */
export function forgetReviews(store) {
  const queries = ownQueries(store);
  inMemory.delete(store);
  inEachStorage((storage) => storage.removeItem(KEY));
  return () => {
    for (const query of queries.toReversed()) keepAsOwn(store, query);
  };
}

/** Shows the visitor's review as they left it, or else a new one. @param {Store} store */
export function openReview(store) {
  const own = ownQueries(store).map(exerciseIn);
  const exercise = own.find((each) => each?.review) ?? reviewOf(drawSeed(Math.random, ""));
  store.batch(() => {
    if (exercise.start !== null) store.jobs.draftRule(exercise.id, exercise.start);
    store.jobs.openExercise(exercise);
    store.route.showView("rule");
  });
  keepAsOwn(store);
}

/** What a visitor does in the review that `jobs.exercise` names. */
export class Reviewer {
  #store;
  #checker;
  #isStored;

  /** @param {Store} store @param {RuleChecker} checker @param {boolean} isStored an embed stores nothing */
  constructor(store, checker, isStored) {
    this.#store = store;
    this.#checker = checker;
    this.#isStored = isStored;
  }

  get #exercise() {
    return this.#store.state.jobs.exercise;
  }

  /** Whether the guess and the edits came in someone's URL. */
  get isBorrowed() {
    if (!this.#isStored || !this.#exercise.guess) return false;
    return !ownQueries(this.#store).includes(shownQuery(this.#store));
  }

  /** For a URL without a seed. */
  chooseSeed() {
    if (this.#isStored) openReview(this.#store);
    else this.another();
  }

  another() {
    this.#checker.stop();
    this.#store.jobs.openExercise(reviewOf(drawSeed(Math.random, this.#exercise.review ?? "")));
    if (this.#isStored) keepAsOwn(this.#store);
  }

  /** Also checks the rules, unless that has begun. @param {RuleName} guess */
  name(guess) {
    const exercise = { ...this.#exercise, guess };
    const rules = reviewedRules(exercise.review ?? "");
    this.edit(() => {
      this.#checker.setDraft(exercise, rules);
      this.#store.jobs.openExercise(exercise);
    });
    const check = this.#checker.checkOf(exercise);
    const hasBegun = check?.text === rules && (check.isRunning || check.outcome);
    if (!hasBegun) this.#checker.start(exercise);
  }

  /** Editing a borrowed answer does not make it the visitor's. @param {() => void} change */
  edit(change) {
    const isOwn = this.#isStored && !this.isBorrowed;
    this.#store.batch(() => {
      change();
      if (isOwn) keepAsOwn(this.#store);
    });
  }

  recordIfDone() {
    const exercise = this.#exercise;
    const check = this.#checker.checkOf(exercise);
    const hasPassed = check?.outcome?.kind === "passed" && check.text === this.#checker.compile(exercise)?.text;
    if (this.#isStored && exercise.guess && hasPassed && !this.isBorrowed) savedProgress.merge([[FINALE_ID, 0]]);
  }
}
