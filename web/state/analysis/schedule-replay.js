/** Traces a few ticks at a time in a copy of the run, so the run on screen never records polls. One call at a time. */

import { readTick } from "../../pure/executor/trace.js";
import { inSlices, replayTo } from "../../sim/replay.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

/**
 * @import { Traced } from "../../pure/executor/trace.js"
 * @import { Sim } from "../../sim/engine.js"
 * @import { App } from "../parts.js"
 */

const TICKS_KEPT = 160;
/** Up to here, playing the copy on is cheaper than making a new one. */
const CATCH_UP_TICKS = 500;

export class ScheduleReplay {
  /** @type {Sim | null} */
  #sim = null;
  #run = "";
  /** @type {Map<number, Traced>} */
  #ticks = new Map();
  isClosed = false;

  /** @param {Pick<App, "store" | "copies">} app */
  constructor(app) {
    this.app = app;
  }

  /** Abandons a replay in progress, and frees the instance. */
  close() {
    this.isClosed = true;
    this.#sim = null;
  }

  /**
   * @param {number} from a tick of the shown branch
   * @param {number} to
   * @returns {Promise<Traced[]>} fewer if the run ends, and none if the replay was abandoned
   */
  async trace(from, to) {
    const run = this.#shownRun;
    if (run !== this.#run) [this.#run, this.#sim, this.#ticks] = [run, null, new Map()];
    for (const tick of this.#ticks.keys()) {
      if (this.#ticks.size > TICKS_KEPT && (tick < from || tick > to)) this.#ticks.delete(tick);
    }
    const first = Math.max(1, from);
    const wanted = Array.from({ length: to - first + 1 }, (_, index) => first + index);
    const missing = wanted.filter((tick) => !this.#ticks.has(tick));
    const isWanted = () => !this.isClosed && run === this.#shownRun;
    if (missing.length > 0 && isWanted()) await this.#read(missing[0], missing[missing.length - 1], isWanted);
    return isWanted() ? wanted.flatMap((tick) => this.#ticks.get(tick) ?? []) : [];
  }

  get #shownRun() {
    const { state } = this.app.store;
    const branch = branchOf(state);
    return branch ? `${state.run.frame?.group} ${linkOf(branch, null)}` : "";
  }

  /** @param {number} first @param {number} last @param {() => boolean} isWanted */
  async #read(first, last, isWanted) {
    const spare = this.#sim;
    // An instance that traps must not be called again.
    this.#sim = null;
    const isBehind = spare !== null && spare.tick() < first && first - spare.tick() < CATCH_UP_TICKS;
    const sim = isBehind ? spare : await this.app.copies.at(first - 1, isWanted, spare);
    if (!sim || !(await replayTo(sim, first - 1, isWanted))) return;
    const readNext = () => {
      const traced = readTick(sim, this.#ticks.get(sim.tick()));
      if (traced && !this.#ticks.has(traced.tick)) this.#ticks.set(traced.tick, traced);
      return !traced || traced.tick >= last;
    };
    if (await inSlices(readNext, isWanted)) this.#sim = sim;
  }
}
