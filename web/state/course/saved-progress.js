/**
 * Keeps the course's progress in local storage, or in memory where that fails. Each result has its own key, so two tabs
 * never overwrite each other's lessons, damage costs one result, and the keys of other versions are left alone.
 */

import { COURSE_IDS, parseMoves } from "../../pure/story/progress.js";

/** @import { Progress } from "../../pure/story/progress.js" */

const KEY_PREFIX = "vsr-course-1:";

/** Dispatches `change` after every change made in this tab. */
export class SavedProgress extends EventTarget {
  #storage;
  /** @type {Progress} */
  #unsaved = new Map();

  /** @param {() => Storage} storage throws if it is blocked */
  constructor(storage) {
    super();
    this.#storage = storage;
  }

  get isSaved() {
    return this.#unsaved.size === 0;
  }

  /** @returns {Progress} */
  read() {
    const done = COURSE_IDS.filter((id) => Number.isFinite(this.#best(id)));
    return new Map(done.map((id) => [id, this.#best(id)]));
  }

  /** Keeps the better score of each, and retries what could not be saved. @param {Iterable<[string, number]>} results */
  merge(results) {
    for (const [id, moves] of results) if (moves < this.#best(id)) this.#unsaved.set(id, moves);
    this.#attempt((storage) => {
      for (const id of this.#unsaved.keys()) {
        storage.setItem(KEY_PREFIX + id, String(this.#best(id)));
        this.#unsaved.delete(id);
      }
    });
    this.dispatchEvent(new Event("change"));
  }

  /** @returns {Progress} what was removed */
  reset() {
    const removed = this.read();
    this.#unsaved.clear();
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
