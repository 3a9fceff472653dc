/**
 * Holds the shown run's simulator, and replays it to a position from the nearest checkpoint, in time slices.
 * The last frame stays on screen until the seek arrives.
 */

import { actsAfter } from "../../pure/link.js";
import { EngineTrap } from "../../sim/engine.js";
import { nextSlice, SLICE_MS, startRun } from "../../sim/replay.js";
import { branchWith, lineageOf, linkOf, pathTo } from "../branches.js";
import { tellTrap } from "../errors.js";

/** @import { Position } from "../../pure/link.js" */
/** @import { Sim } from "../../sim/engine.js" */
/** @import { Branch } from "../branches.js" */

/** Most seeks end within the first slice, and one late frame goes unnoticed. */
const FIRST_SLICE_MS = 30;
/** After this many new ticks, reading their events takes a frame of its own. */
const FAR_TICKS = 5000;
/** A longer seek reports its progress, at this interval. Drawing it more often would slow the replay. */
const PROGRESS_MS = 100;
/** A longer seek offers "Stop here". */
const LONG_SEEK_MS = 350;
/** Wasm memory never shrinks, and a rewound run grows it again. So a larger instance is replaced instead. */
const MEMORY_MAX = 256 * 1024 * 1024;

/** @param {Position} at @returns {number} the ticks that are complete there */
const wholeTicks = ({ tick, step }) => (step > 0 ? tick - 1 : tick);

export class Seeker {
  /** @type {Sim | null} */
  sim = null;
  /** The run that `sim` plays, which is not yet the shown one while it opens. */
  run = -1;
  /** The branch whose state `sim` holds. */
  branch = -1;
  /** Whether `sim` has left the shown position. It stays so after an aborted seek, so that the next can go on from there. */
  isAway = false;

  #store;
  #recorder;
  #reader;
  #wait;
  #isUnread = false;
  #isStopping = false;
  /** The last tick that the seek completed without a trap. */
  #reached = 0;

  /**
   * @param {import("../store.js").Store} store
   * @param {import("../recorder.js").Recorder} recorder
   * @param {import("../reader.js").Reader} reader
   * @param {import("./queue.js").CommandQueue["wait"]} wait
   */
  constructor(store, recorder, reader, wait) {
    this.#store = store;
    this.#recorder = recorder;
    this.#reader = reader;
    this.#wait = wait;
  }

  /** @returns {Sim | null} the simulator, if it is at the shown position and can be read */
  get standing() {
    return this.sim && !this.sim.isDead && !this.isAway ? this.sim : null;
  }

  /** Shows the simulator's position. @param {boolean} isMoving whether it got there by playing or stepping */
  show(isMoving) {
    if (this.sim) this.#reader.read(this.sim, this.branch, isMoving);
  }

  /**
   * Takes the simulator of a run that is being opened. Its arrival resets the story, the selection and the banners.
   * @param {Sim} sim at tick 0
   * @param {Branch} branch
   */
  open(sim, branch) {
    this.#hold(sim, branch);
    this.#reader.forgetRun();
  }

  /** Drops the simulator, when the build of an earlier epoch plays the run. */
  close() {
    this.sim = null;
    this.run = -1;
    this.branch = -1;
    this.#end();
  }

  /**
   * Throws if the running command is superseded.
   * @param {number} id of a branch
   * @param {Position} at
   * @returns {Promise<boolean>} false if the engine trapped
   */
  async go(id, at) {
    const branch = branchWith(this.#store.state.run.branches, id);
    this.isAway = true;
    this.#isStopping = false;
    try {
      const sim = await this.#replay(branch, at);
      if (at.tick > branch.live.tick + FAR_TICKS) await this.#wait(nextSlice());
      const isUnread = this.#isUnread;
      this.#isUnread = false;
      this.isAway = false;
      this.#reader.arrive(sim, id, isUnread);
    } catch (error) {
      if (!(error instanceof EngineTrap)) throw error;
      tellTrap(this.#store, error, linkOf(branch, { tick: this.#reached, step: 0 }), this.#reached);
      this.#end();
      return false;
    }
    this.#end();
    return true;
  }

  /** Like `go`, and lists a new branch unless the seek is aborted. @param {Branch} branch @param {Position} at */
  async goToNew(branch, at) {
    const { run } = this.#store;
    run.addBranch(branch);
    try {
      return await this.go(branch.id, at);
    } catch (error) {
      run.set({ branches: run.value.branches.filter(({ id }) => id !== branch.id) });
      throw error;
    }
  }

  /** Ends the current seek at the tick that it has reached. */
  stop() {
    this.#isStopping = true;
  }

  #end() {
    this.isAway = false;
    this.#store.run.set({ seeking: null });
  }

  /** @param {Sim} sim at tick 0 @param {Branch} branch */
  #hold(sim, branch) {
    this.sim = sim;
    this.run = branch.run;
    this.branch = branch.id;
    this.isAway = true;
    this.#isUnread = true;
    // Tick 0 belongs to the root, so that every branch of the run can start from it.
    const [root = branch] = pathTo(this.#store.state.run.branches, branch.id);
    sim.maybeCheckpoint(0, root.id, true);
  }

  /** @param {Sim} sim @param {Branch} branch @param {number} to @returns {boolean} whether it needs no rewind */
  #isOnTheWay(sim, branch, to) {
    const here = sim.place();
    return this.branch === branch.id && here.step === 0 && here.tick <= to;
  }

  /** @param {Sim} sim @param {Branch} branch @param {number} to @returns {boolean} */
  #isReusable(sim, branch, to) {
    if (sim.isDead || this.run !== branch.run) return false;
    if (this.#isOnTheWay(sim, branch, to)) return true;
    // Where the run was still small, a new instance can be copied again.
    return sim.footprint.memory < MEMORY_MAX && to >= (sim.tooLarge?.tick ?? 0);
  }

  /** @param {Branch} branch @param {number} to @returns {Promise<Sim>} a simulator of its run */
  async #simOf(branch, to) {
    if (this.sim && this.#isReusable(this.sim, branch, to)) return this.sim;
    const sim = await this.#wait(startRun(linkOf(branch, null)));
    this.#hold(sim, branch);
    // Starting an engine and taking its first checkpoint cost a frame each.
    await this.#wait(nextSlice());
    return sim;
  }

  /** @param {Branch} branch @param {Position} at @returns {Promise<Sim>} at that position, or where it was stopped */
  async #replay(branch, at) {
    const startedAt = performance.now();
    const to = wholeTicks(at);
    const sim = await this.#simOf(branch, to);
    const from = this.#rewind(sim, branch, to);
    this.#reached = from;
    let readAt = performance.now();
    let reportedAt = readAt;
    let sliceEnd = readAt + FIRST_SLICE_MS;
    let chunk = 1;
    /** @type {import("../../pure/types.js").Frame | null} */
    let frame = null;
    while (this.#reached < to) {
      const chunkStart = performance.now();
      sim.advanceTicks(Math.min(chunk, to - this.#reached));
      // Ticks differ a thousandfold in cost, so the size of a chunk follows the time of the last.
      chunk = performance.now() - chunkStart < SLICE_MS / 4 ? chunk * 2 : Math.max(1, chunk >> 1);
      this.#reached = sim.tick();
      if (sim.memoryStop() !== null) return sim;
      sim.maybeCheckpoint(this.#reached, branch.id);
      const now = performance.now();
      if (now - readAt < SLICE_MS) continue;
      readAt = now;
      const isReportDue = now - reportedAt >= PROGRESS_MS;
      // The engine keeps only its latest events.
      frame ??= sim.frame();
      this.#recorder.collectMarks(sim, branch.id, frame, isReportDue);
      if (isReportDue) {
        this.#report(branch, { from, to, at: this.#reached, isLong: now - startedAt > LONG_SEEK_MS });
        reportedAt = now;
      }
      if (now < sliceEnd) continue;
      await this.#wait(nextSlice());
      if (this.#isStopping) return sim;
      readAt = performance.now();
      sliceEnd = readAt + SLICE_MS;
    }
    if (at.step > 0) sim.advanceTo(at.tick, at.step);
    return sim;
  }

  /** @param {Branch} branch @param {NonNullable<import("../slices/run.js").RunState["seeking"]>} seeking */
  #report(branch, seeking) {
    const { run, route } = this.#store.state;
    const isOtherRun = run.branches.find(({ id }) => id === run.branch)?.run !== branch.run;
    // The loading screen would replace the editor while the author types.
    const hidesRun = seeking.isLong && isOtherRun && !route.editor;
    this.#store.run.set(hidesRun ? { seeking, phase: "loading" } : { seeking });
  }

  /**
   * Restores a checkpoint, unless going on from the simulator's position is shorter.
   * @param {Sim} sim
   * @param {Branch} branch
   * @param {number} to
   * @returns {number} the tick at which the replay starts
   */
  #rewind(sim, branch, to) {
    const lineage = lineageOf(this.#store.state.run.branches, branch.id);
    const nearest = sim.nearest(to, lineage);
    if (this.#isOnTheWay(sim, branch, to) && (nearest ?? 0) <= sim.tick()) return sim.tick();
    const tick = sim.restore(to, lineage);
    if (tick === null) throw new Error("no checkpoint to start from");
    sim.plan(actsAfter(branch.acts, tick));
    this.branch = branch.id;
    this.#recorder.forgetAfter({ tick, step: 0 });
    return tick;
  }
}
