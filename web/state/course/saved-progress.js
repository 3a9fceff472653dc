/**
 * Keeps the course's progress in local storage, or in memory where that fails. Each result has its own key, so two tabs
 * never overwrite each other's lessons, damage costs one result, and the keys of other versions are left alone.
 */

import { RULE_NAMES } from "../../pure/rule/exercise.js";
import { COURSE_IDS, LESSONS } from "../../pure/story/course.js";
import { lessonToContinue, parseMoves, upgradeProgress } from "../../pure/story/progress.js";
import { requestPersistence } from "./persist.js";
import { KEY_PREFIX } from "./progress-keys.js";

/** @import { Progress, Rules } from "../../pure/story/progress.js" */

const RULE_PREFIX = `${KEY_PREFIX}rule:`;

/** Dispatches `change` after every change made in this tab. */
export class SavedProgress extends EventTarget {
  #storage;
  /** @type {Progress} */
  #unsaved = new Map();
  /** @type {Map<string, string>} */
  #unsavedRules = new Map();

  /** @param {() => Storage} storage throws if it is blocked */
  constructor(storage) {
    super();
    this.#storage = storage;
  }

  get isSaved() {
    return this.#unsaved.size + this.#unsavedRules.size === 0;
  }

  /** @returns {Progress} what counts as finished in today's course */
  read() {
    return upgradeProgress(this.stored());
  }

  /** @returns {Progress} only the visitor's own results, to copy or restore */
  stored() {
    const done = COURSE_IDS.filter((id) => Number.isFinite(this.#best(id)));
    return new Map(done.map((id) => [id, this.#best(id)]));
  }

  /** @returns {string | undefined} the first unfinished lesson after the slower start */
  lessonToRejoin() {
    return lessonToContinue(this.read(), LESSONS[1]);
  }

  /** @returns {Rules} */
  rules() {
    const entries = RULE_NAMES.map((name) => {
      return [name, this.#unsavedRules.get(name) ?? this.#attempt((storage) => storage.getItem(RULE_PREFIX + name))];
    });
    return Object.fromEntries(entries.filter(([, text]) => text));
  }

  /**
   * Keeps the better score of each, and retries what could not be saved.
   * @param {Iterable<[string, number]>} results
   * @param {Rules} rules these replace the stored ones
   */
  merge(results, rules = {}) {
    for (const [name, text] of Object.entries(rules)) this.#unsavedRules.set(name, text);
    for (const [id, moves] of results) if (moves < this.#best(id)) this.#unsaved.set(id, moves);
    this.#attempt((storage) => {
      for (const id of this.#unsaved.keys()) {
        storage.setItem(KEY_PREFIX + id, String(this.#best(id)));
        this.#unsaved.delete(id);
        requestPersistence();
      }
      for (const [name, text] of this.#unsavedRules) {
        storage.setItem(RULE_PREFIX + name, text);
        this.#unsavedRules.delete(name);
      }
    });
    this.dispatchEvent(new Event("change"));
  }

  /** Also removes the rules. @returns {Progress} the results that were removed */
  reset() {
    const removed = this.stored();
    this.#unsaved.clear();
    this.#unsavedRules.clear();
    for (const name of RULE_NAMES) this.#attempt((storage) => storage.removeItem(RULE_PREFIX + name));
    for (const id of COURSE_IDS) this.#attempt((storage) => storage.removeItem(KEY_PREFIX + id));
    this.dispatchEvent(new Event("change"));
    return removed;
  }

  /** @param {string} id @returns {number} infinite if it is not done */
  #best(id) {
    const stored = parseMoves(this.#attempt((storage) => storage.getItem(KEY_PREFIX + id)));
    return Math.min(stored ?? Infinity, this.#unsaved.get(id) ?? Infinity);
  }

  /** @template T @param {(storage: Storage) => T} use @returns {T | null} null if storage is blocked or full */
  #attempt(use) {
    try {
      return use(this.#storage());
    } catch {
      return null;
    }
  }
}

export const savedProgress = new SavedProgress(() => localStorage);
