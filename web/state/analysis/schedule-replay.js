/** Replays a few ticks at a time in a second engine instance, so the run on screen never records polls. One call at a time. */

import { traced } from "../../pure/executor/lanes.js";
import { actsAfter } from "../../pure/link.js";
import { replayTo, startRun } from "../../sim/replay.js";
import { branchWith, lineageOf, linkOf, pathTo } from "../branches.js";

/** @typedef {import("../../pure/executor/lanes.js").Traced & { rows: import("../../pure/types.js").EventRow[] }} Replayed */

const TICKS_KEPT = 16;

export class ScheduleReplay {
  /** @type {import("../../sim/engine.js").Sim | null} */
  #sim = null;
  #run = -1;
  #link = "";
  /** Consecutive ticks, up to the one at which the instance stands. @type {Replayed[]} */
  #last = [];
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
    return (await this.traceRange(state, tick, tick))[0] ?? null;
  }

  /**
   * @param {Readonly<import("../store.js").State>} state
   * @param {number} first
   * @param {number} last
   * @returns {Promise<Replayed[]>} fewer if the replay was abandoned, or the run ends
   */
  async traceRange(state, first, last) {
    const isKnown = this.#link === linkOf(branchWith(state.run.branches, state.run.branch), null) && this.#last.some(({ tick }) => tick === first);
    const sim = isKnown ? this.#sim : await this.#seek(state, first - 1);
    while (sim && (this.#last.at(-1)?.tick ?? 0) < last) {
      const schedule = sim.traceTick();
      if (!schedule) break;
      const [frame, start] = [sim.frame(), schedule.moments[0]?.events.start ?? 0];
      this.#last = [...this.#last.slice(-TICKS_KEPT), { ...traced(schedule, frame), rows: sim.events(start, frame.next_event - start, frame.groups) }];
    }
    return this.#last.filter(({ tick }) => tick >= first && tick <= last);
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
  async #seek({ run: { branches, branch: id } }, tick) {
    const branch = branchWith(branches, id);
    const link = linkOf(branch, null);
    this.#last = [];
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
