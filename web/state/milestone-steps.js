/** Finds the milestones and actions before and after the shown position, by replaying the run in a second engine. */

import { comparePositions } from "../pure/link.js";
import { CHUNK_TICKS, ignoreTrap, inSlices, startRun } from "../sim/replay.js";
import { linkOf } from "./branches.js";
import { branchOf } from "./store.js";

/** @typedef {{ at: import("../pure/link.js").Position, milestone: import("../pure/types.js").Milestone | null }} Step without a milestone, an action */

/** One simulated minute. */
const SEARCH_TICKS = 6000;
const MARKS_MAX = 1000;

export class MilestoneSteps {
  #store;
  /** The replay is kept, so that a step replays only what is new. @type {{ key: string, sim: import("../sim/engine.js").Sim, steps: Step[], nextEvent: number } | null} */
  #replay = null;

  /** @param {import("./store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * @param {1 | -1} direction
   * @returns {Promise<Step | "none" | "cancelled">} going back, the start of the run is a step; cancelled if the run moved meanwhile
   */
  async find(direction) {
    const { shown, frame } = this.#store.state.run;
    const branch = branchOf(this.#store.state);
    if (!branch || !frame) return "cancelled";
    const link = linkOf(branch, null);
    const key = `${frame.group} ${link}`;
    const replay = this.#replay?.key === key ? this.#replay : { key, sim: await startRun(link), steps: [], nextEvent: 0 };
    const { sim, steps } = replay;
    const search = () => {
      if (sim.tick() > shown.tick) {
        const isBeyond = (/** @type {Step} */ { at, milestone }) => direction * (milestone ? comparePositions(at, shown) : at.tick - shown.tick) > 0;
        const step = direction > 0 ? steps.find(isBeyond) : (steps.findLast(isBeyond) ?? { at: { tick: 0, step: 0 }, milestone: null });
        if (step || sim.tick() > shown.tick + SEARCH_TICKS) return step ?? "none";
      }
      const from = sim.tick();
      sim.advanceTicks(CHUNK_TICKS);
      sim.selectGroup(frame.group);
      const actions = sim.marks(replay.nextEvent, MARKS_MAX, frame.groups).filter(({ act, by }) => act !== null && by === "person");
      // The actions of one tick are one step.
      for (const { tick } of actions) steps.push({ at: { tick, step: 0 }, milestone: null });
      for (const milestone of sim.milestones(replay.nextEvent)) steps.push({ at: { tick: milestone.row.tick, step: milestone.row.step }, milestone });
      steps.sort((a, b) => comparePositions(a.at, b.at));
      replay.nextEvent = sim.frame().next_event;
      // Time stops in a simulator that has failed.
      return sim.tick() === from && "none";
    };
    // An instance that trapped must not be called again.
    this.#replay = null;
    const isWanted = () => this.#store.state.run.branch === branch.id && comparePositions(this.#store.state.run.shown, shown) === 0;
    const found = await inSlices(search, isWanted).catch(ignoreTrap);
    if (found) this.#replay = replay;
    return found ?? "cancelled";
  }
}
