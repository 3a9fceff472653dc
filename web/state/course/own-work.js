/** What the visitor did in this browser. A URL can carry anyone's solution, and a reload opens a URL too. */

import { actsUpTo } from "../../pure/link.js";
import { branchOf } from "../store.js";

/** @import { State } from "../store.js" */

/** It has a line for each step of a solution, the latest last. */
const KEY = "vsr-own-work-1";
const KEPT_MAX = 500;

export class OwnWork {
  /** The lines that storage refused. @type {string[]} */
  #unsaved = [];

  /** @param {string} id of a lesson or challenge @param {string[]} steps */
  has(id, steps) {
    const lines = this.#read();
    return steps.every((step) => lines.includes(`${id} ${step}`));
  }

  /** @param {string} id @param {string[]} steps */
  add(id, steps) {
    if (steps.length > 0) this.#write([...this.#read(), ...steps.map((step) => `${id} ${step}`)]);
  }

  /** @returns {() => void} restores it */
  forget() {
    const lines = this.#read();
    this.#write([]);
    return () => this.#write([...lines, ...this.#read()]);
  }

  #read() {
    try {
      return [...(localStorage.getItem(KEY)?.split("\n") ?? []), ...this.#unsaved];
    } catch {
      return this.#unsaved;
    }
  }

  /** @param {string[]} lines */
  #write(lines) {
    this.#unsaved = [...new Set(lines.toReversed())].slice(0, KEPT_MAX).reverse();
    try {
      if (lines.length > 0) localStorage.setItem(KEY, this.#unsaved.join("\n"));
      else localStorage.removeItem(KEY);
      this.#unsaved = [];
    } catch {
      // They then last until the next reload.
    }
  }
}

/**
 * @param {State} before
 * @param {State} after the next state
 * @returns {string[]} the actions that the visitor added. An opened URL adds none, because its branch has no parent
 */
export function addedActs(before, after) {
  const branch = branchOf(after);
  const earlier = (/** @type {number | null} */ id) => before.run.branches.find((other) => other.id === id);
  const [same, parent] = branch ? [earlier(branch.id), earlier(branch.parent)] : [];
  const base = same ?? parent;
  if (!branch || !base || base.acts === branch.acts) return [];
  // An action in the past drops its parent's later actions, and may equal one of them.
  const inherited = !same && branch.hasNewActs ? actsUpTo(base.acts, branch.fork.tick) : base.acts;
  return branch.acts.filter((act) => !inherited.includes(act));
}
