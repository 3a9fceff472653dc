/**
 * The way to a place: from the nearest checkpoint, in slices between which the page lives, with an end to it that keeps
 * the tick reached. What was shown stays until the place is there; on a long way to another run nothing is shown. Must
 * never choose where to go.
 */

import { actsAfter } from "../pure/link.js";
import { EngineTrap } from "../sim/engine.js";
import { nextSlice, SLICE_MS, startRun } from "../sim/replay.js";
import { branchWith, lineageOf, linkOf, pathTo } from "./branches.js";
import { tellTrap } from "./errors.js";

/** @typedef {import("../pure/link.js").Position} Position */
/** @typedef {import("../sim/engine.js").Sim} Sim */
/** @typedef {import("./branches.js").Branch} Branch */
/** @typedef {{ branch: number, at: Position, since: number, isThere: boolean }} Goal */

/** The first slice may be longer: most ways are done by then, and nobody sees a frame that comes late once. */
const FIRST_SLICE_MS = 30;
/** So much is read of what is new that the way there leaves it a frame of its own. */
const FAR_TICKS = 5000;
/** A way that takes longer is told of. */
const QUICK_MS = 100;
/** One that takes longer still can be ended. */
const PATIENCE_MS = 350;
/** How often a page draws how far it is: that takes as long as to play. */
const TELL_MS = 100;
/** An instance that grew beyond this is left for a new one. */
const MEMORY_MAX = 256 * 1024 * 1024;

/** Holds the one simulator, and takes it from place to place. */
export class Travel {
  #store;
  #recorder;
  #reader;
  /** @type {Sim | null} */
  #sim = null;
  /** The branch whose memory the simulator holds. */
  #branch = -1;
  /** The run that the simulator plays. */
  #run = -1;
  /** Nothing was read yet from the simulator. */
  #isAnew = false;
  /** @type {Goal | null} */
  #goal = null;
  #isEnding = false;
  /** The last tick of the way that was good. */
  #reached = 0;
  /** @type {Promise<void> | null} */
  #driving = null;
  /** How many moves have been made or reserved. */
  #requests = 0;

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./recorder.js").Recorder} recorder
   * @param {import("./reader.js").Reader} reader
   */
  constructor(store, recorder, reader) {
    this.#store = store;
    this.#recorder = recorder;
    this.#reader = reader;
  }

  /** @returns {boolean} */
  get isUnderWay() {
    return this.#goal !== null;
  }

  /** @returns {Sim | null} */
  get sim() {
    return this.#sim;
  }

  /** @returns {number} the run that `sim` plays, which is not yet the shown one while it is being opened */
  get run() {
    return this.#run;
  }

  /** @returns {Sim | null} the simulator, where it stands at what is shown and can be asked */
  get standing() {
    return this.#sim && !this.#sim.isDead && !this.isUnderWay ? this.#sim : null;
  }

  /**
   * Shows where the simulator stands.
   * @param {boolean} isMoving whether it came there by going on
   */
  show(isMoving) {
    if (this.#sim) this.#reader.read(this.#sim, this.#branch, isMoving);
  }

  /** @param {number} branch to which belongs what the simulator does from now on */
  continueAs(branch) {
    this.#branch = branch;
  }

  /**
   * A new run's simulator takes the place of the one before, whose memory goes.
   * @param {Sim} sim at tick 0
   * @param {Branch} branch
   */
  hold(sim, branch) {
    this.#sim = sim;
    this.#branch = branch.id;
    this.#run = branch.run;
    this.#isAnew = true;
    // Tick 0 belongs to the root, so that every branch of the run can start from it.
    const [root = branch] = pathTo(this.#store.state.run.branches, branch.id);
    sim.maybeCheckpoint(0, root.id, true);
  }

  /**
   * Like `hold`, and resets story, selection and banners even if the branch belongs to the run on screen.
   * @param {Sim} sim
   * @param {Branch} branch
   */
  open(sim, branch) {
    this.hold(sim, branch);
    this.#reader.forgetRun();
  }

  /** No run is played here. */
  letGo() {
    this.#goal = null;
    this.#sim = null;
    this.#branch = -1;
    this.#run = -1;
  }

  /**
   * Call this before a move that has to wait, or that does not use `go`, so that the user's latest request wins.
   * @returns {() => boolean} whether no other move has been made or reserved since
   */
  reserve() {
    const request = ++this.#requests;
    return () => request === this.#requests;
  }

  /**
   * @param {number} branch
   * @param {Position} at
   * @returns {Promise<boolean>} whether it got there, or was ended; not if it went elsewhere meanwhile
   */
  async go(branch, at) {
    const goal = { branch, at, since: performance.now(), isThere: false };
    this.#requests += 1;
    this.#goal = goal;
    this.#isEnding = false;
    this.#driving ??= this.#drive().finally(() => {
      this.#driving = null;
    });
    await this.#driving;
    return goal.isThere;
  }

  /** Ends the way where it is. */
  end() {
    this.#isEnding = true;
  }

  /** Waits until no way is under way. */
  async settled() {
    while (this.#driving) await this.#driving;
  }

  async #drive() {
    while (this.#goal) {
      const goal = this.#goal;
      try {
        const isThere = await this.#driveTo(goal);
        if (this.#goal !== goal || !isThere) continue;
        const { live } = branchWith(this.#store.state.run.branches, goal.branch);
        if (goal.at.tick > live.tick + FAR_TICKS) await nextSlice();
        if (this.#goal !== goal) continue;
        goal.isThere = true;
        this.#goal = null;
        const isAnew = this.#isAnew;
        this.#isAnew = false;
        if (this.#sim) this.#reader.arrive(this.#sim, goal.branch, isAnew);
      } catch (error) {
        this.#goal = null;
        if (!(error instanceof EngineTrap)) throw error;
        const branch = branchWith(this.#store.state.run.branches, goal.branch);
        tellTrap(this.#store, error, linkOf(branch, { tick: this.#reached, step: 0 }), this.#reached);
      } finally {
        if (this.#goal === null) this.#store.run.set({ seeking: null });
      }
    }
  }

  /**
   * @param {Goal} goal
   * @returns {Promise<boolean>} whether it got there, or was ended; false if another goal came
   */
  async #driveTo(goal) {
    const { at } = goal;
    const branch = branchWith(this.#store.state.run.branches, goal.branch);
    const sim = await this.#simOf(branch);
    if (this.#goal !== goal) return false;
    if (sim !== this.#sim) {
      this.hold(sim, branch);
      // To start an engine and to keep its first image take a frame each.
      await nextSlice();
      if (this.#goal !== goal) return false;
    }
    const from = this.#startTowards(sim, branch, at);
    const whole = at.step > 0 ? at.tick - 1 : at.tick;
    let tick = sim.tick();
    this.#reached = tick;
    let sliceStart = performance.now();
    let readAt = sliceStart;
    let toldAt = sliceStart;
    let sliceMs = FIRST_SLICE_MS;
    let chunk = 1;
    /** @type {import("../pure/types.js").Frame | null} */
    let frame = null;
    while (tick < whole) {
      const chunkStart = performance.now();
      sim.advanceTicks(Math.min(chunk, whole - tick));
      // Ticks differ a thousandfold in what they cost; a chunk is to be felt and no more.
      chunk = performance.now() - chunkStart < SLICE_MS / 4 ? chunk * 2 : Math.max(1, chunk >> 1);
      tick = sim.tick();
      this.#reached = tick;
      sim.maybeCheckpoint(tick, branch.id);
      const now = performance.now();
      if (now - readAt < SLICE_MS) continue;
      // The engine forgets events that nobody reads for long.
      frame ??= sim.frame();
      const isTold = now - toldAt >= TELL_MS;
      this.#recorder.collectMarks(sim, branch.id, frame, isTold);
      readAt = now;
      if (isTold) {
        this.#tell(branch, goal.since, { from, to: whole, at: tick });
        toldAt = now;
      }
      if (now - sliceStart < sliceMs) continue;
      sliceMs = SLICE_MS;
      await nextSlice();
      if (this.#goal !== goal) return false;
      if (this.#isEnding) return true;
      sliceStart = performance.now();
      readAt = sliceStart;
    }
    if (at.step > 0) sim.advanceTo(at.tick, at.step);
    return true;
  }

  /**
   * @param {Branch} branch
   * @param {number} since
   * @param {{ from: number, to: number, at: number }} way
   */
  #tell(branch, since, way) {
    const soFarMs = performance.now() - since;
    if (soFarMs < QUICK_MS) return;
    const isLong = soFarMs > PATIENCE_MS;
    const { branches, branch: shown } = this.#store.state.run;
    const { editor } = this.#store.state.route;
    // The loading screen would replace the editor while the author types.
    const isElsewhere = !editor && branches.find(({ id }) => id === shown)?.run !== branch.run;
    this.#store.run.set({ seeking: { ...way, isLong }, ...(isLong && isElsewhere ? { phase: "loading" } : {}) });
  }

  /**
   * Puts the simulator at or before the goal, from memory where that is nearer than going on.
   * @param {Sim} sim
   * @param {Branch} branch
   * @param {Position} at
   * @returns {number} the tick it starts from
   */
  #startTowards(sim, branch, at) {
    const lineage = lineageOf(this.#store.state.run.branches, branch.id);
    const whole = at.step > 0 ? at.tick - 1 : at.tick;
    const near = sim.nearest(whole, lineage);
    const here = sim.place();
    const isOnWay = this.#branch === branch.id && here.step === 0 && here.tick <= whole;
    if (isOnWay && (near === null || near <= here.tick)) return here.tick;
    const tick = sim.restore(whole, lineage);
    if (tick === null) throw new Error("no checkpoint to start from");
    sim.plan(actsAfter(branch.acts, tick));
    this.#branch = branch.id;
    this.#recorder.forgetAfter({ tick, step: 0 });
    return tick;
  }

  /**
   * @param {Branch} branch
   * @returns {Promise<Sim>} its run's simulator, made anew if another run was played
   */
  async #simOf(branch) {
    const held = this.#sim;
    if (held && !held.isDead && this.#run === branch.run && held.footprint.memory < MEMORY_MAX) return held;
    return startRun(linkOf(branch, null));
  }
}
