/** The undo and redo stacks of one run. */

import { secondsText } from "../pure/format.js";
import { actsUpTo, tickOf } from "../pure/link.js";

/** @import { Position } from "../pure/link.js" */
/** @import { Branch } from "./branches.js" */

/**
 * @typedef {object} Step
 * @property {string} words what was done
 * @property {number} from the branch on which it was done
 * @property {Position} at
 * @property {number} branch the branch that has the result
 * @property {string[]} [acts] the actions before it, which may share its tick
 * @property {string[]} result all actions after it
 */

/** @typedef {{ words: string, branch: number, at: Position, result: string[] }} Undone where Undo was pressed, and the actions that it left */

/** @typedef {{ done: Step[], undone: Undone[] }} Stacks */

/** @typedef {(action: string) => string} Describe gives the engine's words for an action without its tick */

/** A step applies to a branch that has exactly its result, so that switching branches never offers another branch's action. */
export class History {
  #done;
  #undone;

  /** @param {Stacks} stacks */
  constructor({ done, undone } = { done: [], undone: [] }) {
    this.#done = done;
    this.#undone = undone;
  }

  /** @returns {Stacks} */
  get stacks() {
    return { done: this.#done, undone: this.#undone };
  }

  /** @param {Step} step */
  add(step) {
    this.#done.push(step);
    this.#undone = [];
  }

  /**
   * An edit can lead to the actions of another branch, so only the steps on the way to this one count.
   * @param {Branch[]} path from the root to the shown branch
   * @param {Position} shown
   * @param {Describe} describe
   * @returns {Step | undefined}
   */
  toUndo(path, shown, describe) {
    const branch = path[path.length - 1];
    const result = branch.acts.join();
    const step = this.#done.findLast((it) => it.result.join() === result && path.some(({ id }) => id === it.branch));
    return step ?? lastOfUrl(branch, shown, describe);
  }

  /** @param {Branch} branch @returns {Undone | undefined} */
  toRedo(branch) {
    const undone = this.#undone.at(-1);
    return undone?.result.join() === branch.acts.join() ? undone : undefined;
  }

  /** @param {Undone} undone */
  undo(undone) {
    this.#undone.push(undone);
  }

  redo() {
    this.#undone.pop();
  }
}

/**
 * Actions that came in a URL are undone a tick at a time.
 * @param {Branch} branch
 * @param {Position} shown
 * @param {Describe} describe
 * @returns {Step | undefined}
 */
function lastOfUrl({ id, acts }, shown, describe) {
  const last = actsUpTo(acts, shown.tick).at(-1);
  if (last === undefined || tickOf(last) === 0) return undefined;
  const tick = tickOf(last);
  const { length } = acts.filter((act) => tickOf(act) === tick);
  const what = length === 1 ? describe(last.slice(last.indexOf(".") + 1)) : `${length} actions`;
  const words = `${what} at ${secondsText(tick)}`;
  return { words, from: id, at: { tick: tick - 1, step: 0 }, branch: id, result: acts };
}
