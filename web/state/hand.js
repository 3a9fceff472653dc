/**
 * What a person does to the run that is shown: acts, taken back and done again. In the past an act begins a branch, and the
 * old future stays. Must never judge whether an act is possible; the engine does.
 */

import { secondsText } from "../pure/format.js";
import { actsAfter, actsUpTo, comparePositions, tickOf } from "../pure/link.js";
import { isWalkthrough, questionAt } from "../pure/story/outcomes.js";
import { EngineTrap } from "../sim/engine.js";
import { branchWith, changeBranch, forkBranch, nameAfterActions } from "./branches.js";
import { guarded, messageOf } from "./errors.js";
import { History } from "./history.js";
import { branchOf, lessonOf } from "./store.js";
import { END_STORY, leavesStory } from "./story/exit.js";

/** @typedef {import("./branches.js").Branch} Branch */

/** One for the page. */
export class Hand {
  #store;
  #opener;
  #travel;
  #player;
  /** By run. @type {Map<number | undefined, History>} */
  #histories = new Map();
  /** Set while something may be about to replace the run; an action waits for it. @type {(() => Promise<void>) | null} */
  awaitRun = null;
  /** Returns true if a story takes these actions as a press of its button. @type {((acts: string[]) => boolean) | null} */
  offerToStory = null;

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./opener.js").Opener} opener
   * @param {import("./travel.js").Travel} travel
   * @param {import("./player.js").Player} player
   */
  constructor(store, opener, travel, player) {
    this.#store = store;
    this.#opener = opener;
    this.#travel = travel;
    this.#player = player;
  }

  /**
   * Applies actions at the next tick, as one undo step. If one is invalid, none is applied. While paused, the run stops right
   * after them, and further actions join that tick.
   * @param {string[]} acts `crash.2`
   */
  act(...acts) {
    return this.actNamed(undefined, acts);
  }

  /** Like `act`. @param {string | undefined} name for Undo and the branch @param {string[]} acts */
  async actNamed(name, acts) {
    if (this.offerToStory?.(acts)) return;
    const refusal = await this.#apply(acts, true, name);
    if (refusal) this.#store.notices.notify(refusal, "warn");
  }

  /** Like `act`, but always finishes the tick, and returns the reason for a refusal instead of showing it. @param {string[]} acts */
  actAndFinishTick(...acts) {
    return this.#apply(acts, false);
  }

  /** Like `act`, but returns the reason for a refusal. @param {string} name for Undo and the branch @param {string[]} acts */
  actAs(name, ...acts) {
    return this.#apply(acts, true, name);
  }

  /** @param {string[]} acts @param {boolean} mayShareTick @param {string} [name] in place of the engine's words */
  async #apply(acts, mayShareTick, name) {
    if (this.awaitRun) await this.awaitRun();
    if (this.#opener.isBusy || acts.length === 0) return "";
    this.#store.run.set({ hasActed: true });
    this.#travel.reserve();
    await this.#travel.settled();
    if (this.#opener.isBusy) return "";
    // A move during a lesson's setup would not count.
    const { run, story } = this.#store.state;
    const start = lessonOf(this.#store.state) ? (story.ruling?.start ?? 0) : 0;
    if (run.shown.tick < start && !(await this.#travel.go(run.branch, { tick: start, step: 0 }))) return "";
    const branch = branchOf(this.#store.state);
    const { sim } = this.#travel;
    if (!branch || !sim || this.#store.state.run.trap) return "";
    const { shown } = this.#store.state.run;
    const isPast = comparePositions(shown, branch.live) < 0;
    const all = leavesStory(this.#store.state, acts) ? [END_STORY, ...acts] : acts;
    // The story paused the run, not the user, who now wants to see the reaction.
    const { caption } = this.#store.state.story;
    const { isCalm } = this.#store.state.preferences;
    const { isPlaying } = this.#store.state.playback;
    const startsAttempt = caption?.step === "challenge" && actsUpTo(branch.acts, isPast ? shown.tick : Number.POSITIVE_INFINITY).length === 0;
    const isHeld = caption?.step === "card" || caption?.step === "end" || caption?.told.isHeld;
    const resumes = !isCalm && (startsAttempt || isHeld || lessonOf(this.#store.state) !== null);
    const question = branch.telling && caption ? questionAt(branch.telling, caption.told.number) : undefined;
    // A challenge judges and undoes whole ticks, and each step of a walkthrough needs a tick to go back to.
    const needsWholeTick = caption?.step === "challenge" || isWalkthrough(question);
    const staysOpen = mayShareTick && !isPlaying && !resumes && !needsWholeTick;
    let refusal = "";
    guarded(this.#store, () => {
      /** @type {import("../pure/types.js").Acted[]} */
      let done;
      try {
        if (isPast) sim.plan([]);
        done = staysOpen ? sim.actNow(all) : all.map((act) => sim.act(act));
      } catch (error) {
        if (error instanceof EngineTrap) throw error;
        if (isPast || all.length > 1) sim.plan(actsAfter(branch.acts, shown.tick));
        refusal = messageOf(error);
        return;
      }
      this.#store.notices.dismissWarnings();
      const words = name ?? done.slice(-acts.length).map((each) => each.words).join(", ");
      const on = isPast ? this.#fork(branch, shown, words) : branch;
      this.#travel.continueAs(on.id);
      // A URL may have brought actions that are still to come.
      const merged = [...on.acts, ...done.map(({ act }) => act)].sort((a, b) => tickOf(a) - tickOf(b));
      const applied = actsUpTo(merged, tickOf(done[0].act));
      const title = nameAfterActions(applied, (action) => sim.describeAction(action), { words, count: done.length });
      const branches = changeBranch(this.#store.state.run.branches, on.id, { acts: merged, name: title });
      this.#history.add({ branch: on.id, at: shown, from: branch.id, words, acts: actsUpTo(on.acts, shown.tick), result: merged });
      this.#store.run.set({ branches });
      // The act is done in the next tick; going there at once is the answer to the click.
      if (!staysOpen) sim.advanceTicks(shown.step > 0 ? 2 : 1);
      this.#player.acted(staysOpen);
      if (resumes) this.#store.playback.play();
      this.#travel.show(true);
    });
    return refusal;
  }

  /**
   * Forks the run with one more action, and goes to the end of its tick. Unlike `act`, this keeps later actions.
   * @param {string} act with its tick; it must be valid in any state
   * @param {string} words
   * @param {(act: string) => boolean} isOutdated selects actions to leave out
   * @returns {Promise<boolean>} whether the fork is now shown
   */
  async insert(act, words, isOutdated = () => false) {
    if (this.#opener.isBusy) return false;
    this.#store.takeOver();
    await this.#travel.settled();
    const parent = branchOf(this.#store.state);
    if (!parent || this.#store.state.run.trap) return false;
    const tick = tickOf(act);
    const acts = [...parent.acts.filter((other) => !isOutdated(other)), act].sort((a, b) => tickOf(a) - tickOf(b));
    const fork = { ...forkBranch(parent, this.#store.run.nextBranch(), { tick: tick - 1, step: 0 }, `${words} at ${secondsText(tick)}`), acts };
    this.#history.add({ branch: fork.id, at: this.#store.state.run.shown, from: parent.id, words, result: acts });
    this.#store.run.set({ branches: [...this.#store.state.run.branches, fork] });
    return this.#travel.go(fork.id, { tick, step: 0 });
  }

  /**
   * Opens a continuation of a branch as a branch of its own, and as one undo step.
   * @param {{ parent: number, at: import("../pure/link.js").Position, acts: string[], name: string }} continuation acts: from the start of the run
   * @param {import("../pure/link.js").Position} to
   * @returns {Promise<boolean>} whether it is now shown
   */
  async continueWith({ parent, at, acts, name }, to) {
    if (this.#opener.isBusy) return false;
    this.#store.takeOver();
    await this.#travel.settled();
    const { branches, branch, shown } = this.#store.state.run;
    const known = branches.find((other) => other.parent === parent && other.acts.join() === acts.join());
    const fork = known ?? { ...forkBranch(branchWith(branches, parent), this.#store.run.nextBranch(), at, name), acts };
    if (fork.id !== branch) this.#history.add({ branch: fork.id, at: shown, from: branch, words: name, result: acts });
    this.#store.run.set({ branches: known ? branches : [...branches, fork] });
    return this.#travel.go(fork.id, to);
  }

  get #history() {
    const run = branchOf(this.#store.state)?.run;
    const history = this.#histories.get(run) ?? new History();
    this.#histories.set(run, history);
    return history;
  }

  /** What Undo would take back. */
  get undoable() {
    const branch = branchOf(this.#store.state);
    const { sim } = this.#travel;
    const describe = (/** @type {string} */ action) => (sim && !sim.isDead ? sim.describeAction(action) : action);
    return branch ? this.#history.toUndo(branch, this.#store.state.run.shown, describe) : undefined;
  }

  /** What Redo would restore. */
  get redoable() {
    const branch = branchOf(this.#store.state);
    return branch ? this.#history.toRedo(branch) : undefined;
  }

  /** Goes back to before the last action. What came of it stays as a branch. */
  async undo() {
    await this.#travel.settled();
    const step = this.undoable;
    if (this.#opener.isBusy || !step) return;
    this.#store.takeOver();
    const { branches, branch, shown } = this.#store.state.run;
    const isOnOwnBranch = step.from === step.branch;
    const before = isOnOwnBranch ? this.#fork(branchWith(branches, branch), step.at, `undo ${step.words}`, step.acts) : branchWith(branches, step.from);
    this.#history.undo({ words: step.words, branch, at: shown, result: before.acts });
    await this.#travel.go(before.id, step.at);
  }

  /** Returns to where Undo was pressed. */
  async redo() {
    await this.#travel.settled();
    const undone = this.redoable;
    if (this.#opener.isBusy || !undone) return;
    this.#history.redo();
    this.#store.takeOver();
    await this.#travel.go(undone.branch, undone.at);
  }

  /**
   * @param {Branch} parent
   * @param {import("../pure/link.js").Position} at
   * @param {string} name
   * @param {string[]} acts
   * @returns {Branch}
   */
  #fork(parent, at, name, acts = actsUpTo(parent.acts, at.tick)) {
    const branch = { ...forkBranch(parent, this.#store.run.nextBranch(), at, name), acts };
    this.#store.run.set({ branches: [...this.#store.state.run.branches, branch], branch: branch.id });
    return branch;
  }
}
