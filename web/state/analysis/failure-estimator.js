/** Estimates failure probability over time by reseeding copies of the shown run at many ticks, with no further actions. */

import { startJob } from "../../sim/jobs.js";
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
export class FailureEstimator {
  #store;
  /** @type {() => void} */
  #cancel = () => {};

  /** @param {import("../store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @param {Question} of */
  ask(of) {
    const { frame } = this.#store.state;
    const branch = branchOf(this.#store.state);
    if (!frame || !branch) return;
    this.#cancel();
    const broken = of === "violation" ? frame.violations[0]?.tick : undefined;
    const end = broken ?? liveOf(this.#store.state).tick;
    /** @type {Odds} */
    const begun = { of, branch: branch.id, end, moments: [], jumps: [], isUnderWay: true, trouble: "" };
    this.#store.change({ odds: begun });
    const change = (/** @type {Partial<Odds>} */ change) => {
      const { odds } = this.#store.state;
      if (odds) this.#store.change({ odds: { ...odds, ...change } });
    };
    this.#cancel = startJob({ kind: "odds", run: linkOf(branch, null), of, end, futures: RUNS_PER_TICK }, (report) => {
      if (report.kind === "asked") change({ moments: report.moments });
      else if (report.kind === "jumped") change({ jumps: report.jumps });
      else if (report.kind === "over") change({ isUnderWay: false });
      else if (report.kind === "refused") change({ isUnderWay: false, trouble: report.text });
      else if (report.kind === "trapped") change({ isUnderWay: false, trouble: "The engine crashed in a reseeded run." });
    });
  }

  /** Stops the job, and keeps the results so far. */
  stop() {
    this.#cancel();
    const { odds } = this.#store.state;
    if (odds?.isUnderWay) this.#store.change({ odds: { ...odds, isUnderWay: false, trouble: "Stopped. The estimate is incomplete." } });
  }

  /** Stops the job, and discards its results. */
  close() {
    this.#cancel();
    this.#store.change({ odds: null });
  }
}
