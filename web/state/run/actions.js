/** Adds actions to the shown run, and undoes them. An action in the past forks a branch, so that the old future stays. */

import { counted, secondsText } from "../../pure/format.js";
import { actsAfter, actsUpTo, comparePositions, tickOf } from "../../pure/link.js";
import { sizeRefusal } from "../../pure/share/link-size.js";
import { EngineTrap } from "../../sim/engine.js";
import { branchWith, changeBranch, forkBranch, linkOf, nameAfterActions, pathTo } from "../branches.js";
import { guarded, messageOf } from "../errors.js";
import { History } from "../history.js";
import { branchOf } from "../store.js";

/** @import { Position } from "../../pure/link.js" */
/** @import { Branch } from "../branches.js" */

/**
 * @typedef {object} Edit
 * @property {string[]} acts without ticks, such as `crash.2`
 * @property {string[]} lead actions that go before them, and that do not name the undo step
 * @property {string | undefined} name for Undo and the branch, in place of the engine's words
 * @property {boolean} keepsTickOpen stop right after the actions, so that more can join their tick
 * @property {boolean} resumes play afterwards
 */

/** @param {string[]} acts */
const sortedByTick = (acts) => acts.toSorted((a, b) => tickOf(a) - tickOf(b));

export class Actions {
  /** Whether actions that have yet to be played stay, when the visitor acts before them. */
  keepsLaterActions = false;

  #store;
  #seeker;
  #player;
  /** By run. @type {Map<number | undefined, History>} */
  #histories = new Map();

  /**
   * @param {import("../store.js").Store} store
   * @param {import("./seeker.js").Seeker} seeker
   * @param {import("../player.js").Player} player
   */
  constructor(store, seeker, player) {
    this.#store = store;
    this.#seeker = seeker;
    this.#player = player;
  }

  /**
   * Applies actions at the next tick, as one undo step. If the engine refuses one, none is applied.
   * @param {Edit} edit
   * @returns {string} the reason for a refusal, or else an empty string
   */
  apply({ acts, lead, name, keepsTickOpen, resumes }) {
    const store = this.#store;
    const { shown, trap } = store.state.run;
    const branch = branchOf(store.state);
    const { sim } = this.#seeker;
    if (trap) return "The engine has crashed. Reload the run first.";
    if (!branch || !sim) return "No run is open.";
    const dropped = this.droppedByActing;
    const forks = dropped > 0 || comparePositions(shown, branch.live) < 0;
    const all = [...lead, ...acts];
    const refusal = guarded(store, () => {
      /** @type {import("../../pure/types.js").Acted[]} */
      let done;
      try {
        if (forks) sim.plan([]);
        done = keepsTickOpen ? sim.actNow(all) : all.map((act) => sim.act(act));
      } catch (error) {
        if (error instanceof EngineTrap) throw error;
        if (forks || all.length > 1) sim.plan(actsAfter(branch.acts, shown.tick));
        return messageOf(error);
      }
      store.notices.dismissWarnings();
      const described = done.slice(lead.length).map((each) => each.words);
      const words = name ?? described.join(", ");
      const on = forks ? forkBranch(branch, store.run.nextBranch(), shown, words) : branch;
      // A story or an embed may have actions that are still to come.
      const merged = sortedByTick([...on.acts, ...done.map(({ act }) => act)]);
      const applied = actsUpTo(merged, tickOf(done[0].act));
      const title = nameAfterActions(applied, (action) => sim.describeAction(action), { words, count: done.length });
      const before = actsUpTo(on.acts, shown.tick);
      this.#history.add({ branch: on.id, at: shown, from: branch.id, words, acts: before, result: merged });
      this.#seeker.branch = on.id;
      const branches = forks ? [...store.state.run.branches, on] : store.state.run.branches;
      store.run.set({ branches: changeBranch(branches, on.id, { acts: merged, name: title, hasNewActs: true }), branch: on.id });
      // The actions belong to the next tick, so going there at once shows the effect of the click.
      if (!keepsTickOpen) sim.advanceTicks(shown.step > 0 ? 2 : 1);
      this.#player.acted(keepsTickOpen);
      if (resumes) store.playback.play();
      this.#seeker.show(true);
      if (dropped > 0) store.notices.notify(`Dropped ${counted(dropped, "later action")}. Undo returns to that run.`);
      return "";
    });
    return refusal ?? "";
  }

  /**
   * Forks the run with one more action, and goes to the end of its tick. Unlike `apply`, this keeps later actions.
   * @param {string} act with its tick; it must be valid in any state
   * @param {string} words
   * @param {(act: string) => boolean} isOutdated selects actions to leave out
   * @returns {Promise<boolean>} whether the fork is shown
   */
  async insert(act, words, isOutdated = () => false) {
    const { shown, trap } = this.#store.state.run;
    const parent = branchOf(this.#store.state);
    if (!parent || trap) return false;
    const tick = tickOf(act);
    const acts = sortedByTick([...parent.acts.filter((other) => !isOutdated(other)), act]);
    if (!this.#checkFits(parent, acts)) return false;
    this.#store.takeOver();
    const fork = this.#fork(parent, { tick: tick - 1, step: 0 }, `${words} at ${secondsText(tick)}`, acts);
    this.#history.add({ branch: fork.id, at: shown, from: parent.id, words, result: acts });
    return this.#seeker.go(fork.id, { tick, step: 0 });
  }

  /**
   * Opens a continuation of a branch as a branch of its own, and as one undo step.
   * @param {{ parent: number, at: Position, acts: string[], name: string }} continuation acts: from the start of the run
   * @param {Position} to
   * @returns {Promise<boolean>} whether it is shown
   */
  async continueWith({ parent, at, acts, name }, to) {
    const { branches, branch, shown } = this.#store.state.run;
    if (!this.#checkFits(branchWith(branches, parent), acts)) return false;
    this.#store.takeOver();
    const known = branches.find((other) => other.parent === parent && other.acts.join() === acts.join());
    const { id } = known ?? this.#fork(branchWith(branches, parent), at, name, acts);
    if (id !== branch) this.#history.add({ branch: id, at: shown, from: branch, words: name, result: acts });
    return this.#seeker.go(id, to);
  }

  /** The visitor has done by hand what a story's script is about to do, and may go on to act. */
  expectMore() {
    this.#player.expectActions();
  }

  /** The number of later actions that acting now would drop. A story has rules of its own. */
  get droppedByActing() {
    const { state } = this.#store;
    const branch = branchOf(state);
    if (!branch || branch.telling || this.keepsLaterActions) return 0;
    return actsAfter(branch.acts, state.run.shown.tick).length;
  }

  /** What Undo would take back. */
  get undoable() {
    const branch = branchOf(this.#store.state);
    const { sim } = this.#seeker;
    const describe = (/** @type {string} */ action) => (sim && !sim.isDead ? sim.describeAction(action) : action);
    return branch ? this.#history.toUndo(pathTo(this.#store.state.run.branches, branch.id), this.#store.state.run.shown, describe) : undefined;
  }

  /** What Redo would restore. */
  get redoable() {
    const branch = branchOf(this.#store.state);
    return branch ? this.#history.toRedo(branch) : undefined;
  }

  /** Goes back to before the last action, unless the playhead is earlier already. What came of it stays as a branch. */
  async undo() {
    const step = this.undoable;
    if (!step) return;
    this.#store.takeOver();
    const { branches, branch, shown } = this.#store.state.run;
    const before =
      step.from === step.branch ? this.#fork(branchWith(branches, branch), step.at, `undo ${step.words}`, step.acts) : branchWith(branches, step.from);
    this.#history.undo({ words: step.words, branch, at: shown, result: before.acts });
    await this.#seeker.go(before.id, comparePositions(shown, step.at) < 0 ? shown : step.at);
  }

  /** Returns to where Undo was pressed. */
  async redo() {
    const undone = this.redoable;
    if (!undone) return;
    this.#history.redo();
    this.#store.takeOver();
    await this.#seeker.go(undone.branch, undone.at);
  }

  /** @param {number | undefined} run */
  historyOf(run) {
    const history = this.#histories.get(run) ?? new History();
    this.#histories.set(run, history);
    return history;
  }

  /** @param {number} run @param {import("../history.js").Stacks} stacks from before a reload */
  restoreHistory(run, stacks) {
    this.#histories.set(run, new History(stacks));
  }

  get #history() {
    return this.historyOf(branchOf(this.#store.state)?.run);
  }

  /** Shows a refusal unless a URL can hold the fork. @param {Branch} parent @param {string[]} acts of the fork */
  #checkFits(parent, acts) {
    // A stored URL may be over the limit already, and can still lose actions.
    const isLonger = acts.join().length > parent.acts.join().length;
    const refusal = isLonger ? sizeRefusal(linkOf({ ...parent, acts }, null)) : "";
    if (refusal) this.#store.notices.notify(refusal, "warn");
    return refusal === "";
  }

  /** @param {Branch} parent @param {Position} at @param {string} name @returns {Branch} */
  #fork(parent, at, name, acts = actsUpTo(parent.acts, at.tick)) {
    const branch = { ...forkBranch(parent, this.#store.run.nextBranch(), at, name), acts };
    this.#store.run.addBranch(branch);
    return branch;
  }
}
