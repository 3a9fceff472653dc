/**
 * Replaces the shown run's actions after an edit of a fault. Each edit is a branch and an undo step. A later edit of the
 * same gesture takes the place of both.
 */

import { changeBranch, forkBranch, lineageOf, playedOf } from "../branches.js";
import { branchOf } from "../store.js";

/** @import { Branch } from "../branches.js" */
/** @import { Stacks } from "../history.js" */

/**
 * @typedef {object} Revision
 * @property {string[]} acts all of them
 * @property {number | null} start the first tick in which they differ from the base's; null if they do not
 * @property {string} words for Undo
 * @property {number} horizon up to which the visitor has seen the result
 */

export class Revisions {
  #store;
  #seeker;
  #actions;
  /** The latest edit, and its base and the undo stacks as they were. @type {{ gesture: object, branch: Branch, base: Branch, stacks: Stacks } | null} */
  #last = null;

  /**
   * @param {import("../store.js").Store} store
   * @param {import("./seeker.js").Seeker} seeker
   * @param {import("./actions.js").Actions} actions
   */
  constructor(store, seeker, actions) {
    this.#store = store;
    this.#seeker = seeker;
    this.#actions = actions;
  }

  /** @param {object} gesture @returns its earlier edit, unless anything has been done to the run since */
  #replaced(gesture) {
    const { state } = this.#store;
    const [last, shown] = [this.#last, branchOf(state)];
    const isShown = last?.gesture === gesture && last.branch.id === shown?.id && last.branch.acts === shown.acts;
    return isShown && state.run.branches.every(({ parent }) => parent !== shown.id) ? last : null;
  }

  /** @param {object} gesture @returns {Branch | null} the branch to which its next edit applies */
  baseOf(gesture) {
    const { state } = this.#store;
    const id = this.#replaced(gesture)?.branch.parent ?? state.run.branch;
    return state.run.branches.find((branch) => branch.id === id) ?? null;
  }

  /** The playhead keeps its tick. @param {object} gesture @param {Revision} revision of its base */
  async apply(gesture, { acts, start, words, horizon }) {
    const { run } = this.#store;
    const [base, replaced, { shown }] = [this.baseOf(gesture), this.#replaced(gesture), run.value];
    const isUnchanged = start === null ? !replaced : replaced?.branch.acts.join() === acts.join();
    if (!base || isUnchanged) return;
    this.#last = null;
    if (replaced) {
      this.#actions.restoreHistory(base.run, replaced.stacks);
      run.set({ branches: changeBranch(run.value.branches, base.id, { hasNewActs: replaced.base.hasNewActs ?? false }) });
    }
    const { id } = start === null ? base : this.#add(gesture, replaced?.base ?? base, { acts, start, words, horizon });
    // Earlier versions are seldom shown again, and their checkpoints would add up.
    const lineage = lineageOf(run.value.branches, id);
    this.#seeker.sim?.dropCheckpoints(replaced ? [...lineage, { branch: replaced.branch.id, until: 0 }] : lineage);
    const isShown = await this.#seeker.go(id, { tick: shown.tick, step: 0 });
    if (replaced && isShown) run.set({ branches: run.value.branches.filter((branch) => branch.id !== replaced.branch.id) });
  }

  /** Adds the branch and its undo step. @param {object} gesture @param {Branch} base @param {Revision & { start: number }} revision */
  #add(gesture, base, { acts, start, words, horizon }) {
    const { run } = this.#store;
    const { shown } = run.value;
    // After what it has played, the base has no marks and may yet get other actions. An edit has not played to its end.
    const reached = base.edit ? shown : base.live;
    const shared = reached.tick - Number(reached.step > 0);
    const fork = forkBranch(base, run.nextBranch(), { tick: Math.min(start - 1, shared), step: 0 }, words);
    const played = Math.max(playedOf(base), shown.tick);
    const live = { tick: Math.max(horizon, played), step: 0 };
    const branch = { ...fork, acts, live, edit: { played, horizon: live.tick } };
    const history = this.#actions.historyOf(base.run);
    this.#last = { gesture, branch, base, stacks: { done: [...history.stacks.done], undone: [...history.stacks.undone] } };
    run.set({ branches: [...changeBranch(run.value.branches, base.id, { hasNewActs: false }), branch] });
    history.add({ branch: branch.id, at: shown, from: base.id, words, result: acts });
    return branch;
  }
}
