/** Replays a few ticks at a time in a copy of the run, so the run on screen never records polls. One call at a time. */

import { traced } from "../../pure/executor/lanes.js";
import { branchWith, linkOf } from "../branches.js";

/** @typedef {import("../../pure/executor/lanes.js").Traced & { rows: import("../../pure/types.js").EventRow[] }} Replayed */

const TICKS_KEPT = 16;

export class ScheduleReplay {
  /** @type {import("../../sim/engine.js").Sim | null} */
  #sim = null;
  #app;
  #link = "";
  /** Consecutive ticks, up to the one at which the instance stands. @type {Replayed[]} */
  #last = [];
  isClosed = false;

  /** @param {import("../parts.js").App} app */
  constructor(app) {
    this.#app = app;
  }

  /** Abandons a replay in progress, and frees the instance. */
  close() {
    this.isClosed = true;
    this.#sim = null;
  }

  /**
   * @param {number} tick a tick of the shown branch, from 1
   * @returns {Promise<Replayed | null>}
   */
  async trace(tick) {
    return (await this.traceRange(tick, tick))[0] ?? null;
  }

  /**
   * @param {number} first
   * @param {number} last
   * @returns {Promise<Replayed[]>} fewer if the replay was abandoned, or the run ends
   */
  async traceRange(first, last) {
    const isKnown = this.#link === this.#shownLink && this.#last.some(({ tick }) => tick === first);
    const sim = isKnown ? this.#sim : await this.#seek(first - 1);
    while (sim && (this.#last.at(-1)?.tick ?? 0) < last) {
      const schedule = sim.traceTick();
      if (!schedule) break;
      const [frame, start] = [sim.frame(), schedule.moments[0]?.events.start ?? 0];
      this.#last = [...this.#last.slice(-TICKS_KEPT), { ...traced(schedule, frame), rows: sim.events(start, frame.next_event - start, frame.groups) }];
    }
    return this.#last.filter(({ tick }) => tick >= first && tick <= last);
  }

  /**
   * @param {number} from
   * @param {number} to
   * @returns {Promise<number[]>} the ticks of this range in which a task is polled
   */
  async busyTicks(from, to) {
    const ticks = [];
    const sim = from <= to ? await this.#seek(from - 1) : null;
    for (let tick = from; tick <= to; tick += 1) if (sim?.traceTick()?.polls) ticks.push(tick);
    return ticks;
  }

  get #shownLink() {
    const { branches, branch } = this.#app.store.state.run;
    return linkOf(branchWith(branches, branch), null);
  }

  /** @param {number} tick */
  async #seek(tick) {
    this.#last = [];
    if (this.isClosed) return null;
    this.#link = this.#shownLink;
    this.#sim = await this.#app.copies.at(tick, () => !this.isClosed, this.#sim);
    return this.#sim;
  }
}
