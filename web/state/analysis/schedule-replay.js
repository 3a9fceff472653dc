/** Replays single ticks in a second engine instance, so the run on screen never records polls. One call at a time. */

import { actsAfter } from "../../pure/link.js";
import { replayTo, startRun } from "../../sim/replay.js";
import { branchWith, lineageOf, linkOf, pathTo } from "../branches.js";

/** @typedef {import("../../pure/analysis/schedule.js").Schedule & { rows: import("../../pure/types.js").EventRow[] }} Replayed */

export class ScheduleReplay {
  /** @type {import("../../sim/engine.js").Sim | null} */
  #sim = null;
  #run = -1;
  #link = "";
  /** @type {Replayed | null} */
  #last = null;
  isClosed = false;

  /** Abandons a replay in progress, and frees the instance. */
  close() {
    this.isClosed = true;
    this.#sim = null;
  }

  /**
   * @param {Readonly<import("../store.js").State>} state
   * @param {number} tick a tick of the shown branch, from 1
   * @returns {Promise<Replayed | null>}
   */
  async trace(state, tick) {
    if (this.#last?.tick === tick && this.#link === linkOf(branchWith(state.branches, state.branch), null)) return this.#last;
    const sim = await this.#seek(state, tick - 1);
    const schedule = sim?.traceTick();
    if (!sim || !schedule) return null;
    const first = schedule.moments[0]?.events.start ?? 0;
    const { next_event, groups } = sim.frame();
    this.#last = { ...schedule, rows: sim.events(first, next_event - first, groups) };
    return this.#last;
  }

  /**
   * @param {Readonly<import("../store.js").State>} state
   * @param {number} from
   * @param {number} to
   * @returns {Promise<number[]>} the ticks of this range in which a task is polled
   */
  async busyTicks(state, from, to) {
    const ticks = [];
    const sim = from <= to ? await this.#seek(state, from - 1) : null;
    for (let tick = from; tick <= to; tick += 1) if (sim?.traceTick()?.polls) ticks.push(tick);
    return ticks;
  }

  /**
   * @param {Readonly<import("../store.js").State>} state
   * @param {number} tick
   */
  async #seek({ branches, branch: id }, tick) {
    const branch = branchWith(branches, id);
    const link = linkOf(branch, null);
    this.#last = null;
    if (this.isClosed) return null;
    if (!this.#sim || this.#sim.isDead || this.#run !== branch.run) {
      this.#sim = await startRun(link);
      this.#sim.maybeCheckpoint(0, pathTo(branches, id)[0]?.id ?? id, true);
      this.#run = branch.run;
    }
    const sim = this.#sim;
    const lineage = lineageOf(branches, id);
    if (link !== this.#link || sim.tick() > tick || sim.tick() < (sim.nearest(tick, lineage) ?? 0)) {
      sim.plan(actsAfter(branch.acts, sim.restore(tick, lineage) ?? 0));
    }
    this.#link = link;
    // Do not checkpoint past the branch's end, where actions can still be added.
    const checkpoint = () => sim.tick() <= branch.live.tick && sim.maybeCheckpoint(sim.tick(), id);
    return (await replayTo(sim, tick, () => !this.isClosed, checkpoint)) && sim;
  }
}
