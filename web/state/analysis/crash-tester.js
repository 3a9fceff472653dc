/** Crashes copies of the shown run at every write and fsync in a range of ticks, for the page and for an embed. */

import { crashJob, hasPassed, NO_CRASHES, withReport } from "../../pure/figure/crash-grid.js";
import { poolSize, trapText, WorkerPool } from "../../sim/jobs.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

/** @import { Case, Crashes } from "../../pure/figure/crash-grid.js" */
/** @import { Range } from "../../pure/figure/forms.js" */
/** @import { Store } from "../store.js" */

/**
 * @typedef {object} CrashTest
 * @property {number} branch the id of the branch that is crashed
 * @property {Range} range
 * @property {Crashes} results `NO_CRASHES` until the crash points are listed
 * @property {boolean} failsAnyway the run fails without a crash too
 * @property {boolean} isRunning
 * @property {string} error
 */

export class CrashTester {
  #store;
  #pool = new WorkerPool();

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * @param {Range} range
   * @param {{ together?: boolean, workers?: number, onFirstFailure?: (result: Case) => void }} options
   *   together: crash all replicas, not only the one that writes
   */
  start(range, { together = false, workers = poolSize(), onFirstFailure }) {
    const { jobs, state } = this.#store;
    const branch = branchOf(state);
    if (!branch) return;
    this.#pool.cancel();
    let results = NO_CRASHES;
    jobs.set({ crashes: { branch: branch.id, range, results, failsAnyway: false, isRunning: true, error: "" } });
    for (let first = 0; first < workers; first += 1) {
      this.#pool.start({ ...crashJob(linkOf(branch, null), range), together, first, step: workers }, (report) => {
        if (report.kind === "refused") return this.stop(report.text);
        if (report.kind === "trapped") return this.stop(trapText(report));
        // Every worker lists the same points.
        if (report.kind === "crash-points-listed" && results !== NO_CRASHES) return;
        const failures = report.kind === "crash-cases-finished" ? report.results.filter((result) => !hasPassed(result)) : [];
        const failure = failures.find((result) => result.case > 0);
        if (failure && results.cases.every(hasPassed)) onFirstFailure?.(failure);
        if (failures[0]?.case === 0) jobs.update("crashes", { failsAnyway: true });
        results = withReport(results, report);
        jobs.update("crashes", { results, isRunning: this.#pool.isBusy });
      });
    }
  }

  /** Keeps the results so far. */
  stop(error = "") {
    this.#pool.cancel();
    this.#store.jobs.update("crashes", { isRunning: false, error });
  }
}
