/** “Write a rule”: keeps the drafts, has the engine parse them, and checks one in a worker. */

import { mergeLink } from "../../pure/link.js";
import { withBlame, withoutBlame } from "../../pure/rule/blame.js";
import { RULE_NAMES, singleRules } from "../../pure/rule/exercise.js";
import { reviewedRules } from "../../pure/rule/review.js";
import { Engine } from "../../sim/engine.js";
import { trapText, WorkerPool } from "../../sim/jobs.js";
import { whatHappenedIn } from "../../sim/what-happened.js";

/** @import { Exercise } from "../../pure/rule/exercise.js" */
/** @import { RuleInfo, RuleOutcome, RuleProgress, WhatHappened } from "../../pure/types.js" */
/** @import { Store } from "../store.js" */

/**
 * @typedef {object} RuleCheck
 * @property {string} text the expression, as the engine prints it
 * @property {Record<string, string>} keys its keys in a link
 * @property {string | undefined} attack the link of its first stage
 * @property {RuleProgress | null} progress null until the worker has started
 * @property {RuleOutcome | null} outcome
 * @property {WhatHappened} [whatHappened] in the run that failed; absent if its replay failed
 * @property {WhatHappened} [withheld] the same, for a review in which no rule has been named
 * @property {boolean} isRunning
 * @property {string} error
 */

const STORAGE_PREFIX = "vsr-rule-1 ";

export class RuleChecker {
  /** Empty until `load` has finished. @type {RuleInfo[]} */
  catalog = [];

  #store;
  #pool = new WorkerPool();
  /** @type {Engine | null} */
  #engine = null;
  /** The exercise that was checked last. */
  #id = "";
  #storesDrafts = false;
  /** Rises whenever a check is stopped or replaced. */
  #stops = 0;

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @param {boolean} storesDrafts so that they survive a reload. An embed stores nothing */
  async load(storesDrafts) {
    this.#storesDrafts = storesDrafts;
    this.#engine ??= await Engine.make();
    this.catalog = this.#engine.use((glue) => glue.rule_catalog());
  }

  /** @param {Exercise} exercise */
  infoOf({ rule }) {
    return this.catalog.find(({ name }) => name === rule);
  }

  /** @param {Exercise} exercise @returns {string} what its editor holds */
  draftOf(exercise) {
    const { id, start, line, review, guess } = exercise;
    const kept = this.#store.state.jobs.ruleDrafts.get(id) ?? this.#stored((all) => all.getItem(STORAGE_PREFIX + id));
    let draft = kept ?? start ?? this.infoOf(exercise)?.start ?? "";
    // A review can be edited only once a rule has been named.
    if (review !== undefined && !(guess && draft)) draft = reviewedRules(review);
    return line === undefined ? draft : (draft.split("\n")[line] ?? "");
  }

  /** @param {Exercise} exercise @param {string} typed */
  setDraft(exercise, typed) {
    const { id, line: edited } = exercise;
    const lineOf = (/** @type {number} */ line) => (line === edited ? typed : this.draftOf({ ...exercise, line }));
    const text = edited === undefined ? typed : [...RULE_NAMES.keys()].map(lineOf).join("\n");
    this.#stored((all) => all.setItem(STORAGE_PREFIX + id, text));
    this.#store.jobs.draftRule(id, text);
  }

  /** @template T @param {(storage: Storage) => T} use @returns {T | null} null if storage is blocked or full */
  #stored(use) {
    try {
      return this.#storesDrafts ? use(sessionStorage) : null;
    } catch {
      return null;
    }
  }

  /** @param {Exercise} exercise @returns its draft as the engine reads it; undefined if the rule is unknown */
  parse(exercise) {
    const info = this.infoOf(exercise);
    return info && this.#engine?.use((glue) => glue.parse_rule(info.name, this.draftOf(exercise)));
  }

  /** @param {Exercise} exercise @returns its rules as lines of text and as link keys; null if one does not parse */
  compile(exercise) {
    const lines = [];
    /** @type {Record<string, string>} */
    const keys = {};
    for (const single of singleRules(exercise)) {
      const [info, parsed] = [this.infoOf(single), this.parse(single)];
      if (!info || parsed?.kind !== "rule") return null;
      lines.push(parsed.text);
      keys[info.key] = parsed.value;
    }
    return { text: lines.join("\n"), keys };
  }

  /** @param {Exercise} exercise @returns its latest check, which may be of an earlier draft */
  checkOf({ id, attack }) {
    const check = this.#store.state.jobs.ruleChecks.get(id);
    return check?.attack === attack?.link ? check : undefined;
  }

  /** @param {Exercise} exercise @returns {boolean} false if its draft is not a rule */
  start(exercise) {
    const compiled = this.compile(exercise);
    if (!compiled) return false;
    this.stop();
    this.#id = exercise.id;
    const attack = exercise.attack?.link;
    this.#set({ ...compiled, attack, progress: null, outcome: null, isRunning: true, error: "" });
    const rules = mergeLink("v=1", compiled.keys);
    this.#pool.start({ kind: "check-rule", rules, ...(attack && { attack }) }, (report) => {
      if (report.kind === "refused") this.stop(report.text);
      if (report.kind === "trapped") this.stop(trapText(report));
      if (report.kind === "rule-progress") this.#update({ progress: report.progress });
      if (report.kind === "rule-checked") void this.#finish(report.progress, report.outcome);
    });
    return true;
  }

  /** A failure is published with what happened, so that it appears at once. @param {RuleProgress} progress @param {RuleOutcome} outcome */
  async #finish(progress, outcome) {
    const stops = this.#stops;
    const isWanted = () => stops === this.#stops;
    let told = {};
    if (outcome.kind !== "passed") {
      const { link, tick, invariant, decision } = outcome.failure;
      // Without it, the verdict and the decision are still worth showing.
      const result = await whatHappenedIn(link, tick, { question: invariant ?? "run" }, isWanted).catch(() => null);
      if (result) told = { whatHappened: withBlame(result, decision), withheld: withoutBlame(result) };
    }
    if (isWanted()) this.#update({ progress, outcome, ...told, isRunning: false });
  }

  /** Keeps the progress so far. */
  stop(error = "") {
    this.#stops += 1;
    this.#pool.cancel();
    this.#update({ isRunning: false, error });
  }

  /** @param {Partial<RuleCheck>} change to the running check, if any */
  #update(change) {
    const check = this.#store.state.jobs.ruleChecks.get(this.#id);
    if (check?.isRunning) this.#set({ ...check, ...change });
  }

  /** @param {RuleCheck} check */
  #set(check) {
    const { jobs } = this.#store;
    jobs.set({ ruleChecks: new Map(jobs.value.ruleChecks).set(this.#id, check) });
  }
}
