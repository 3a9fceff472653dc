/**
 * Makes copies of the shown run, for whatever looks ahead or back without moving it. A copy starts from the run's
 * memory or from its nearest checkpoint, so the cost does not depend on the length of the run.
 */

import { actsAfter, comparePositions } from "../pure/link.js";
import { Engine, RunTooLarge } from "../sim/engine.js";
import { replayRun, replayTo } from "../sim/replay.js";
import { lineageOf, linkOf } from "./branches.js";
import { branchOf } from "./store.js";

/**
 * @import { Position } from "../pure/link.js"
 * @import { Sim } from "../sim/engine.js"
 * @import { IsWanted, OpenRun } from "../sim/replay.js"
 * @import { Store } from "./store.js"
 * @import { Seeker } from "./run/seeker.js"
 */

export class Copies {
  #store;
  #seeker;

  /** @param {Store} store @param {Seeker} seeker */
  constructor(store, seeker) {
    this.#store = store;
    this.#seeker = seeker;
  }

  /** Throws `RunTooLarge` if the shown run must not be copied, nor replayed a second time. */
  checkSize() {
    const tooLarge = this.#seeker.sim?.tooLarge;
    if (tooLarge) throw new RunTooLarge(tooLarge.reason);
  }

  /**
   * A copy has the shown group selected, and the branch's later actions planned. Dropping it frees its wasm instance.
   * @param {Position | number} position of the shown branch, past or future; a number is the end of that tick
   * @param {IsWanted} isWanted
   * @param {Sim | null} spare an earlier copy to overwrite, which saves making an instance
   * @returns {Promise<Sim | null>} null if cancelled, or if another branch or run has been opened meanwhile.
   *   Rejects with `RunTooLarge` if the run is, or becomes so on the way
   */
  async at(position, isWanted = () => true, spare = null) {
    this.checkSize();
    const at = typeof position === "number" ? { tick: Math.max(0, position), step: 0 } : position;
    const { branch: id, frame } = this.#store.state.run;
    const isCurrent = () => this.#store.state.run.branch === id && isWanted();
    const copy = spare && this.#seeker.sim?.canCopyInto(spare) ? spare : (await Engine.make()).blank();
    const wholeTicks = at.step > 0 ? at.tick - 1 : at.tick;
    if (!frame || !isCurrent() || !this.#load(copy, at, wholeTicks)) return null;
    if (!(await replayTo(copy, wholeTicks, isCurrent))) return null;
    if (comparePositions(copy.place(), at) < 0) copy.advanceTo(at.tick, at.step);
    copy.selectGroup(frame.group);
    return copy;
  }

  /** For work that may be on any run: copies the shown one, and replays another from tick 0. @type {OpenRun} */
  open = async (link, tick, isWanted) => {
    const isShown = () => {
      const branch = branchOf(this.#store.state);
      return branch !== null && linkOf(branch, null) === link;
    };
    const copy = isShown() ? await this.at(tick, () => isWanted() && isShown()) : null;
    return copy ?? (isWanted() ? replayRun(link, tick, isWanted) : null);
  };

  /**
   * Loads the latest known state at or before a position.
   * @param {Sim} copy
   * @param {Position} at
   * @param {number} wholeTicks how many ticks are complete there
   * @returns {boolean} false if the shown run's simulator has been replaced
   */
  #load(copy, at, wholeTicks) {
    const branch = branchOf(this.#store.state);
    const { sim, standing, run } = this.#seeker;
    if (!sim || branch?.run !== run) return false;
    const lineage = lineageOf(this.#store.state.run.branches, branch.id);
    const checkpointTick = sim.nearest(wholeTicks, lineage) ?? 0;
    const place = standing?.place();
    if (place && place.tick >= checkpointTick && comparePositions(place, at) <= 0) {
      sim.copyInto(copy);
    } else {
      sim.restoreInto(copy, wholeTicks, lineage);
      copy.plan(actsAfter(branch.acts, copy.tick()));
    }
    return true;
  }
}
