/** Fuzzes seeds and shrinks failures in the background, without changing the shown run. Results stay until fuzzing starts again. */

import { oncePer } from "../../pure/memo.js";
import { fuzzedRun, sweepCommand } from "../../pure/analysis/fuzzing.js";
import { violatedProperties } from "../../pure/violations.js";
import { poolSize, WorkerPool } from "../../sim/jobs.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

/** @typedef {import("../../pure/types.js").Finding} Finding */
/** @typedef {import("../../pure/analysis/fuzzing.js").FaultMode} FaultMode */

/**
 * @typedef {object} Hunt
 * @property {number} seeds the number of seeds to run
 * @property {string[]} mutations the disabled rules
 * @property {string} command the same sweep on the command line, or "" unless it uses every strategy
 * @property {number} played
 * @property {number[]} next for each worker, the next seed that it will run. They take turns
 * @property {number} perSecond
 * @property {boolean} isUnderWay
 * @property {Finding[]} found
 * @property {string} trouble the error that ended it early
 */

/**
 * @typedef {object} Small the progress and result of shrinking a failed run
 * @property {number | string} seed
 * @property {string} stage the current phase; empty once finished
 * @property {number} left the number of actions that remain
 * @property {import("../../pure/types.js").Shrunk | null} result
 * @property {string} trouble
 */

/** After this long, shrinking returns the smallest run found so far. */
const SHRINK_SECONDS = 60;

/** Runs fuzzing and shrinking as worker jobs, and publishes their progress in the store. */
class Fuzzer {
  #store;
  #sweepPool = new WorkerPool();
  #shrinkPool = new WorkerPool();

  /** @param {import("../store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * @param {FaultMode} faultMode
   * @param {{ first: number, seeds: number, ticks: number }} range
   * @param {string} [rule] a rule to disable, instead of those disabled in the shown run
   */
  start(faultMode, range, rule) {
    const { frame } = this.#store.state;
    const branch = branchOf(this.#store.state);
    if (!frame || !branch) return;
    const mutations = rule ? [rule] : frame.mutations.filter(({ on }) => on).map(({ id }) => id);
    const run = fuzzedRun(branch.cluster, { replicas: frame.replica_count, clients: frame.client_count, mutations }, faultMode);
    this.#store.change({ planted: null, small: null });
    this.sweep(run, mutations, range, faultMode === "all");
  }

  /**
   * @param {string} run a link without a seed
   * @param {string[]} mutations the rules that it disables
   * @param {{ first: number, seeds: number, ticks: number }} range
   * @param {boolean} isAll whether to use every strategy, and keep only the run's disabled rules
   */
  sweep(run, mutations, { first, seeds, ticks }, isAll) {
    this.stop();
    this.stopShrinking();
    const began = performance.now();
    const [step, last] = [poolSize(seeds), first + seeds - 1];
    const next = Array.from({ length: step }, (_, worker) => first + worker);
    const command = isAll ? sweepCommand(mutations, first, seeds) : "";
    this.#store.change({ hunt: { seeds, mutations, command, played: 0, next, perSecond: 0, isUnderWay: true, found: [], trouble: "" } });
    const add = (/** @type {number} */ played, /** @type {Finding[]} */ found) => {
      const { hunt } = this.#store.state;
      if (!hunt) return;
      const all = hunt.played + played;
      this.#store.update("hunt", { played: all, perSecond: all / Math.max(0.001, (performance.now() - began) / 1000), found: [...hunt.found, ...found] });
      for (const { words } of found.slice(0, 1)) if (hunt.found.length === 0) this.#store.say(`A seed failed. ${words}`);
    };
    /**
     * Runs every `step`-th seed in one worker. If the engine crashes, it retries one seed at a time, reports the culprit and continues
     * after it.
     */
    const runSeeds = (/** @type {number} */ from, isSingle = false) => {
      let seed = from;
      this.#sweepPool.start({ kind: "sweep", run, first: from, last, step, ticks, isAll, isSingle }, (report) => {
        if (report.kind === "played") {
          seed = report.next;
          next[(from - first) % step] = seed;
          add(report.seeds, report.found);
        } else if (report.kind === "trapped" && seed <= last) {
          // The actions that a fuzzing strategy generated are lost when the engine crashes, so there is no link. The CLI command reproduces it.
          const link = isAll ? "" : `${run}&seed=${seed}`;
          if (isSingle)
            add(1, [{ seed, verdict: "engine-fault", property: null, words: "The engine crashed. This is a bug in the playground.", tick: 0, link }]);
          runSeeds(isSingle ? seed + step : seed, !isSingle);
        } else {
          const trouble = this.#store.state.hunt?.trouble || (report.kind === "refused" ? report.text : "");
          this.#store.update("hunt", { isUnderWay: this.#sweepPool.isBusy, trouble });
        }
      });
    };
    for (let worker = 0; worker < step; worker += 1) runSeeds(first + worker);
  }

  /** Stops fuzzing, and keeps the failures found so far. */
  stop() {
    this.#sweepPool.cancel();
    if (this.#store.state.hunt?.isUnderWay) this.#store.update("hunt", { isUnderWay: false });
  }

  /** Shrinks the shown run, up to its first violation. */
  shrinkShown() {
    const { frame } = this.#store.state;
    const branch = branchOf(this.#store.state);
    const violation = violatedProperties(frame?.violations ?? [])[0]?.first;
    this.#store.change({ planted: null });
    if (frame && branch && violation) this.shrink({ seed: frame.seed, link: linkOf(branch, { tick: violation.tick, step: 0 }) }, violation.property);
  }

  /**
   * Shrinks a failed run to the few actions that cause the failure.
   * @param {{ seed: number | string, link: string }} run
   * @param {string} [invariant] the id of the violated invariant that the user was shown
   */
  shrink({ seed, link }, invariant = "") {
    this.#shrinkPool.cancel();
    this.#store.change({ small: { seed, stage: "replaying", left: 0, result: null, trouble: "" } });
    const change = (/** @type {Partial<Small>} */ change) => this.#store.update("small", change);
    this.#shrinkPool.start({ kind: "shrink", run: link, invariant, seconds: SHRINK_SECONDS }, (report) => {
      if (report.kind === "shrinking") change({ stage: report.stage, left: report.left });
      else if (report.kind === "shrunk") change({ stage: "", result: report });
      else if (report.kind === "refused") change({ stage: "", trouble: report.text });
      else if (report.kind === "trapped") change({ stage: "", trouble: "The engine crashed while shrinking." });
    });
  }

  /** Cancels shrinking. A finished result is kept. */
  stopShrinking() {
    this.#shrinkPool.cancel();
    if (this.#store.state.small?.stage) this.#store.change({ small: null });
  }
}

export const fuzzerOf = oncePer((/** @type {import("../store.js").Store} */ store) => new Fuzzer(store));
