/** Estimates failure probability over time by reseeding copies of a run at many ticks, with no further actions. */

import { pairsOf, runOf } from "../../pure/link.js";
import { trapText, WorkerPool } from "../../sim/jobs.js";

/** @import { Jump, Sample } from "../../pure/types.js" */
/** @import { State, Store } from "../store.js" */

/**
 * @typedef {object} Estimate
 * @property {string} of the outcome, a key of `QUESTIONS`
 * @property {string} run the link of the run that is reseeded
 * @property {number} end the last tick to sample
 * @property {Sample[]} moments
 * @property {Jump[]} jumps
 * @property {boolean} isRunning
 * @property {string} error
 */

/** Reseeded runs per sampled tick. */
const RUNS_PER_TICK = 16;

/** The engine and the page write a link's keys in different orders. @param {string} link */
const runKey = (link) => pairsOf(runOf(link)).sort().join();

/** @param {State} state @param {string} link @returns {Estimate | null} the estimate, if it is about this run */
export function estimateFor({ jobs: { estimate } }, link) {
  return estimate && runKey(estimate.run) === runKey(link) ? estimate : null;
}

export class FailureEstimator {
  #store;
  #pool = new WorkerPool();

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @param {string} link @param {Estimate["of"]} of @param {number} end */
  start(link, of, end) {
    const run = runOf(link);
    this.#pool.cancel();
    this.#store.jobs.set({ estimate: { of, run, end, moments: [], jumps: [], isRunning: true, error: "" } });
    const update = (/** @type {Partial<Estimate>} */ change) => this.#store.jobs.update("estimate", change);
    this.#pool.start({ kind: "odds", run, of, end, futures: RUNS_PER_TICK }, (report) => {
      if (report.kind === "asked") update({ moments: report.moments });
      else if (report.kind === "jumped") update({ jumps: report.jumps });
      else if (report.kind === "over") update({ isRunning: false });
      else if (report.kind === "refused") update({ isRunning: false, error: report.text });
      else if (report.kind === "trapped") update({ isRunning: false, error: trapText(report, "after a reseed") });
    });
  }

  /** Stops the job, and keeps the results so far. */
  stop() {
    if (!this.#pool.isBusy) return;
    this.#pool.cancel();
    this.#store.jobs.update("estimate", { isRunning: false, error: "Stopped. The estimate is incomplete." });
  }

  /** Stops the job, and discards its results. */
  close() {
    this.#pool.cancel();
    this.#store.jobs.set({ estimate: null });
  }
}
