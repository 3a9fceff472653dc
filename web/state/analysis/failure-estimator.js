/** Estimates failure probability over time by reseeding copies of the shown run at many ticks, with no further actions. */

import { oncePer } from "../../pure/memo.js";
import { WorkerPool } from "../../sim/jobs.js";
import { linkOf } from "../branches.js";
import { branchOf, liveOf } from "../store.js";

/** @typedef {"violation" | "new-view" | "never-reply"} Question */

/**
 * @typedef {object} Odds
 * @property {Question} of
 * @property {number} branch the id of the branch that is reseeded
 * @property {number} end the last tick to sample
 * @property {import("../../pure/types.js").Moment[]} moments
 * @property {import("../../pure/types.js").Jump[]} jumps
 * @property {boolean} isUnderWay
 * @property {string} trouble
 */

/** Reseeded runs per sampled tick. */
const RUNS_PER_TICK = 16;

/** Runs the estimate as a worker job, and publishes its progress in `state.odds`. */
class FailureEstimator {
  #store;
  #pool = new WorkerPool();

  /** @param {import("../store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @param {Question} of */
  ask(of) {
    const { frame } = this.#store.state;
    const branch = branchOf(this.#store.state);
    if (!frame || !branch) return;
    this.#pool.cancel();
    const broken = of === "violation" ? frame.violations[0]?.tick : undefined;
    const end = broken ?? liveOf(this.#store.state).tick;
    this.#store.change({ odds: { of, branch: branch.id, end, moments: [], jumps: [], isUnderWay: true, trouble: "" } });
    const change = (/** @type {Partial<Odds>} */ change) => this.#store.update("odds", change);
    this.#pool.start({ kind: "odds", run: linkOf(branch, null), of, end, futures: RUNS_PER_TICK }, (report) => {
      if (report.kind === "asked") change({ moments: report.moments });
      else if (report.kind === "jumped") change({ jumps: report.jumps });
      else if (report.kind === "over") change({ isUnderWay: false });
      else if (report.kind === "refused") change({ isUnderWay: false, trouble: report.text });
      else if (report.kind === "trapped") change({ isUnderWay: false, trouble: "The engine crashed in a reseeded run." });
    });
  }

  /** Stops the job, and keeps the results so far. */
  stop() {
    this.#pool.cancel();
    if (this.#store.state.odds?.isUnderWay) this.#store.update("odds", { isUnderWay: false, trouble: "Stopped. The estimate is incomplete." });
  }

  /** Stops the job, and discards its results. */
  close() {
    this.#pool.cancel();
    this.#store.change({ odds: null });
  }
}

export const estimatorOf = oncePer((/** @type {import("../store.js").Store} */ store) => new FailureEstimator(store));
