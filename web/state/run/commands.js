/**
 * The entry point for everything that changes the shown run. Each method sends one command to the run's queue.
 * Only a running command gets the `Controls`, which change the run directly.
 */

import { toldUntilIn } from "../../pure/share/told-range.js";
import { act, actOrAdvance } from "../story/moves.js";
import { Arrivals } from "../what-happened/arrivals.js";
import { Watch } from "../what-happened/watch.js";
import { Actions } from "./actions.js";
import { loadRun } from "./load.js";
import { Moves } from "./moves.js";
import { Revisions } from "./revisions.js";
import { Runs } from "./runs.js";

/** @import { Position } from "../../pure/link.js" */
/** @import { CommandQueue, Kind } from "./queue.js" */
/** @import { OpenOptions } from "./runs.js" */

/**
 * @typedef {object} Controls
 * @property {import("../store.js").Store} store
 * @property {import("../now.js").Now} now
 * @property {import("./seeker.js").Seeker} seeker
 * @property {import("../story/playback.js").StoryPlayback} story
 * @property {CommandQueue["wait"]} wait
 * @property {Moves} moves
 * @property {Actions} actions
 * @property {Revisions} revisions
 * @property {Runs} runs
 */

/**
 * @typedef {{ send: () => void, holdsEdits: boolean }} Postponed holdsEdits: an edit or an open sends it early, and
 *   goes after it. Otherwise an open drops it
 */

export class Commands {
  #queue;
  #player;
  /** @type {Controls} */
  #controls;
  /** @type {Postponed | null} */
  #postponed = null;
  #arrivals;
  #watch;

  /**
   * @param {CommandQueue} queue
   * @param {import("../player.js").Player} player
   * @param {Pick<Controls, "store" | "now" | "seeker" | "story">} parts
   */
  constructor(queue, player, parts) {
    const { store, seeker, story } = parts;
    const { wait } = queue;
    this.#queue = queue;
    this.#player = player;
    this.#arrivals = new Arrivals(store);
    this.#watch = new Watch(store, this);
    const actions = new Actions(store, seeker, player);
    this.#controls = {
      ...parts,
      wait,
      moves: new Moves(store, seeker, player, story),
      actions,
      revisions: new Revisions(store, seeker, actions),
      runs: new Runs(store, seeker, wait, (text, how) => this.open(text, how)),
    };
  }

  /**
   * Sends a command of several steps, between which no other command runs.
   * @template T
   * @param {Kind} kind
   * @param {(controls: Controls) => T | Promise<T>} work must use its argument, since it cannot wait for another command
   * @param {string} [key] of several commands in a row with this key, only the running one and the last are kept
   * @returns {Promise<T | undefined>} undefined if a later command superseded it
   */
  send(kind, work, key) {
    if ((kind === "edit" || kind === "rerun") && this.#postponed?.holdsEdits) this.sendPostponed();
    const { store, seeker, story, wait } = this.#controls;
    const command = async () => {
      const { playback, run } = store.state;
      try {
        return await work(this.#controls);
      } catch (error) {
        // A seek that is aborted leaves no trace, not even its pause.
        if (seeker.isAway) store.run.setActed(run.hasActed);
        if (seeker.isAway && playback.isPlaying) store.playback.play();
        throw error;
      } finally {
        // The next command must find the same state, however long this one took. `wait` throws if it was superseded.
        await wait(Promise.resolve());
        // It may have aborted a seek, and then had nowhere to go.
        if (seeker.isAway) await seeker.go(store.state.run.branch, store.state.run.shown);
        await wait(story.caughtUp());
      }
    };
    return this.#queue.send(kind, command, key);
  }

  /**
   * Announces a command that is not ready, such as the preview of text that is being typed.
   * @param {Postponed | null} postponed
   */
  postpone(postponed) {
    this.#postponed = postponed;
  }

  sendPostponed() {
    const postponed = this.#postponed;
    this.#postponed = null;
    postponed?.send();
  }

  get isRunning() {
    return !this.#queue.isEmpty;
  }

  get isIdle() {
    return this.#queue.isIdle;
  }

  /** Whether an open is downloading, waiting or running. */
  get hasPendingOpen() {
    return this.#queue.hasPendingOpen;
  }

  /** Resolves once every command has run, including the opens that are downloading. */
  idle() {
    return this.#queue.idle();
  }

  /**
   * Opens a link, pasted text or a story. It takes its place in the queue when its download ends, unless a later open
   * or rerun has cancelled it.
   * @param {string | Promise<string>} input if empty, the opening story
   * @param {OpenOptions} how
   * @param {(controls: Controls) => unknown} [afterwards] continues the same command, once the run is shown
   * @returns {Promise<boolean>} whether it was shown
   */
  async open(input, how, afterwards) {
    const { screen } = this.#controls.store.state.route;
    if (this.#postponed?.holdsEdits) this.sendPostponed();
    this.#postponed = null;
    const isShown = await this.#queue.runOpen(async (download) => {
      const text = typeof input === "string" ? input : await download(input);
      for (let isGiven = how.isGiven ?? false; ; isGiven = false) {
        const loaded = await download(loadRun(text, how));
        const retryMs = loaded.kind === "earlier" ? loaded.retryMs : 0;
        const isValid = loaded.kind !== "rejected" && loaded.kind !== "failed";
        const shown = await this.send(isValid ? "open" : "edit", async (controls) => {
          const { branches, frame } = controls.store.state.run;
          if (!(await controls.runs.show(text, loaded, { ...how, isGiven }, screen))) return false;
          // The page's first run may be a shared one, also if a reload has kept its branch.
          const isNew = frame === null || branches.every(({ id }) => id !== controls.store.state.run.branch);
          this.#arrivals.opened(!how.isOwn && isNew, loaded.kind === "run" ? (how.toldUntil ?? toldUntilIn(text)) : 0);
          if (retryMs === 0) await afterwards?.(controls);
          return true;
        });
        if (retryMs === 0) return shown;
        // The site is still making the build of the run's epoch.
        await download(new Promise((resolve) => setTimeout(resolve, retryMs)));
      }
    });
    return isShown ?? false;
  }

  /** Plays one animation frame. @param {number} time in ms @param {boolean} hasSlept the time since the last one does not count */
  animate(time, hasSlept = false) {
    const elapsedMs = this.#player.passed(time);
    if (!this.#queue.isEmpty) return;
    this.#controls.moves.play(hasSlept ? 0 : elapsedMs);
    this.#watch.pass(hasSlept ? 0 : elapsedMs);
  }

  /** Plays the steps of What happened. @type {Watch["start"]} */
  watch(steps, link, index) {
    return this.#watch.start(steps, link, index);
  }

  stopWatching() {
    this.#watch.stop();
  }

  /** From now on, an action leaves a URL's later actions in place, as the host page of an embed expects. */
  keepLaterActions() {
    this.#controls.actions.keepsLaterActions = true;
  }

  /** The number of later actions that acting now would drop. */
  get droppedByActing() {
    return this.#controls.actions.droppedByActing;
  }

  togglePlay() {
    return this.send("step", ({ moves }) => moves.togglePlay());
  }

  /** @param {Position} at */
  seek(at) {
    return this.send("move", ({ moves }) => moves.seek(at));
  }

  /** Ends the running seek at the tick that it has reached. */
  endSeek() {
    this.#controls.seeker.stop();
  }

  returnToLive() {
    return this.send("move", ({ moves }) => moves.returnToLive());
  }

  /** @param {number} id */
  switchBranch(id) {
    return this.send("switch", async ({ runs, moves }) => {
      if (await runs.loadStoredStory(id)) await moves.switchBranch(id);
    });
  }

  stepEvent() {
    return this.send("step", ({ moves }) => moves.stepEvent());
  }

  stepEventBack() {
    return this.send("step", ({ moves }) => moves.stepEventBack());
  }

  /** @param {number} ticks negative to go back */
  stepTicks(ticks) {
    return this.send("step", ({ moves }) => moves.stepTicks(ticks));
  }

  /** Applies actions at the next tick, as one undo step, and shows a refusal. @param {string[]} acts such as `crash.2` */
  act(...acts) {
    return this.send("edit", (controls) => actOrAdvance(controls, acts));
  }

  /** Like `act`, but returns the reason for a refusal. @param {string} name for Undo and the branch @param {string[]} acts */
  actAs(name, ...acts) {
    return this.send("edit", (controls) => act(controls, acts, { name }));
  }

  /** Like `actAs`, but always finishes the tick. @param {string[]} acts */
  actAndFinishTick(...acts) {
    return this.send("edit", (controls) => act(controls, acts, { finishesTick: true }));
  }

  undo() {
    return this.send("edit", ({ actions }) => actions.undo());
  }

  redo() {
    return this.send("edit", ({ actions }) => actions.redo());
  }

  get undoable() {
    return this.#controls.actions.undoable;
  }

  get redoable() {
    return this.#controls.actions.redoable;
  }

  /** @param {number} run @returns its undo and redo stacks */
  stacksOf(run) {
    return this.#controls.actions.historyOf(run).stacks;
  }
}
