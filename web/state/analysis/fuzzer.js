/** Sweeps a range of seeds in workers, for “Fuzz this run” and for a planted bug. The shown run does not change. */

import { addSurvival, faultPhaseTicks, fuzzedRun, sweepCommand } from "../../pure/analysis/fuzzing.js";
import { poolSize, trapText, WorkerPool } from "../../sim/jobs.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";
import { Examiner } from "./examiner.js";

/** @import { FaultMode, Survival } from "../../pure/analysis/fuzzing.js" */
/** @typedef {import("../../pure/types.js").Finding & { isHang?: boolean }} Finding */
/** @import { Store } from "../store.js" */
/** @import { Result } from "./examiner.js" */
/** @import { Jobs } from "./jobs.js" */

/**
 * @typedef {object} SweepPlan
 * @property {string} run a link without a seed
 * @property {string[]} mutations the rules that it disables
 * @property {boolean} isAll whether to use every strategy, and keep only the run's disabled and written rules
 * @property {number} first
 * @property {number} seeds
 * @property {number} ticks of the fault phase
 * @property {number} [branch] the id of the branch that it was derived from
 * @property {number[]} [failedBefore] the seeds that failed before the bug was fixed
 */

/**
 * @typedef {object} SweepProgress
 * @property {number} done seeds
 * @property {number[]} next for each worker, the next seed that it will run. They take turns
 * @property {number} elapsed seconds
 * @property {Finding[]} found
 * @property {Survival} [survival] of the seeds that passed
 * @property {boolean} isRunning
 * @property {boolean} [isChoosing] a planted bug's failure is being examined as its example
 * @property {string} error why it ended early
 */

/** @typedef {SweepPlan & SweepProgress} Sweep */
/** @typedef {"sweep" | "plantedSweep"} SweepKey */

/** @param {Sweep} sweep @param {number} seed */
export const hasRunSeed = ({ first, next }, seed) => seed < next[(seed - first) % next.length];

/** @param {Sweep} sweep @param {number} seed @returns {Result} */
export function seedResult(sweep, seed) {
  const { run, found, isAll, mutations, ticks } = sweep;
  const finding = found.find((each) => each.seed === seed);
  const result = { name: `seed ${seed}`, number: seed, hasFailed: Boolean(finding), isUnchecked: !hasRunSeed(sweep, seed) };
  if (finding?.isHang) {
    // The page runs ahead of the tick that it shows, so it must not get this link.
    const command = `workload-fuzz replay --link '${finding.link}'`;
    return { ...result, link: "", text: `${finding.words} Its run would freeze this page. To reproduce it: ${command}` };
  }
  if (finding) return { ...result, link: finding.link, invariant: finding.property?.[0], text: finding.words };
  if (!isAll) return { ...result, link: `${run}&seed=${seed}&at=${ticks}` };
  const verdict = result.isUnchecked ? "The search has not reached it." : "It passed.";
  return {
    ...result,
    link: "",
    text: `${verdict} With every strategy, only a failing seed has a URL. To run this one: ${sweepCommand(mutations, seed, 1, run)}`,
  };
}

export class Fuzzer {
  #store;
  #examiner;
  #pool = new WorkerPool();
  /** Where the latest sweep is published. @type {SweepKey} */
  #key = "sweep";

  /** @param {Store} store @param {Jobs} jobs */
  constructor(store, jobs) {
    this.#store = store;
    this.#examiner = jobs.get(Examiner);
  }

  /**
   * Fuzzes the shown run, and selects its first failure.
   * @param {FaultMode} faultMode
   * @param {Pick<SweepPlan, "first" | "seeds" | "ticks">} range
   * @param {string} rule a rule to disable instead of the run's own, or empty
   * @param {boolean} keepsActions
   */
  fuzzShown(faultMode, range, rule, keepsActions) {
    const { frame } = this.#store.state.run;
    const branch = branchOf(this.#store.state);
    if (!frame || !branch) return;
    const mutations = rule ? [rule] : frame.mutations.filter(({ on }) => on).map(({ id }) => id);
    const link = keepsActions ? linkOf(branch, null) : branch.cluster;
    const run = fuzzedRun(link, { replicas: frame.replica_count, clients: frame.client_count, mutations }, faultMode);
    const ticks = faultPhaseTicks(run, range.ticks);
    void this.#examiner.select("fuzz", null);
    this.start("sweep", { ...range, ticks, run, mutations, isAll: faultMode === "all", branch: branch.id }, (seed) => {
      if (!this.#store.state.jobs.selected.fuzz) this.choose(seed);
    });
  }

  /** Selects a seed of “Fuzz this run”. @param {number} seed */
  choose(seed) {
    const { sweep } = this.#store.state.jobs;
    if (sweep) void this.#examiner.select("fuzz", seedResult(sweep, seed));
  }

  /**
   * A sweep uses every core, so it stops the one before it.
   * @param {SweepKey} key
   * @param {SweepPlan} plan
   * @param {(seed: number) => void} [onFirstFailure]
   */
  start(key, plan, onFirstFailure) {
    this.stop();
    this.#key = key;
    const { jobs, notices } = this.#store;
    const { run, first, seeds, ticks, isAll } = plan;
    const reportsSurvival = key === "sweep";
    const began = performance.now();
    const [step, last] = [poolSize(seeds), first + seeds - 1];
    const next = Array.from({ length: step }, (_, worker) => first + worker);
    jobs.set({ [key]: { ...plan, done: 0, next, elapsed: 0, found: [], isRunning: true, error: "" } });
    const add = (/** @type {number} */ count, /** @type {Finding[]} */ findings) => {
      const { done = 0, found = [] } = jobs.value[key] ?? {};
      jobs.update(key, { done: done + count, elapsed: (performance.now() - began) / 1000, found: [...found, ...findings] });
      this.#updateVerdict();
      if (found.length > 0 || findings.length === 0) return;
      notices.say(`A seed failed. ${findings[0].words}`);
      onFirstFailure?.(findings[0].seed);
    };
    /** After a crash or hang, the worker retries one seed at a time, reports the culprit and continues after it. */
    const runSeeds = (/** @type {number} */ worker, isSingle = false) => {
      this.#pool.start({ kind: "sweep", run, first: next[worker], last, step, ticks, isAll, isSingle, reportsSurvival }, (report) => {
        const seed = next[worker];
        if (report.kind === "played") {
          next[worker] = report.next;
          add(report.seeds, report.found);
        } else if (report.kind === "survived") {
          jobs.update(key, { survival: addSurvival(report.survival, jobs.value[key]?.survival) });
        } else if (report.kind === "trapped" && seed <= last) {
          if (isSingle) {
            next[worker] += step;
            add(1, [engineFault(plan, seed, report)]);
          }
          runSeeds(worker, !isSingle);
        } else {
          if (report.kind === "refused") jobs.update(key, { error: report.text });
          jobs.update(key, { isRunning: this.#pool.isBusy });
        }
      });
    };
    for (const worker of next.keys()) runSeeds(worker);
  }

  /** A seed can be selected before the sweep reaches it. */
  #updateVerdict() {
    const { jobs } = this.#store.state;
    const sweep = jobs[this.#key];
    const task = this.#key === "sweep" ? "fuzz" : "bug";
    const { number: seed = 0, isUnchecked } = jobs.selected[task] ?? {};
    if (sweep && isUnchecked && hasRunSeed(sweep, seed)) void this.#examiner.select(task, seedResult(sweep, seed));
  }

  /** Keeps the failures found so far. */
  stop() {
    this.#pool.cancel();
    this.#store.jobs.update(this.#key, { isRunning: false });
  }
}

/** @param {SweepPlan} plan @param {number} seed @param {import("../../sim/jobs.js").Trap} trap @returns {Finding} */
function engineFault({ run, isAll }, seed, trap) {
  const finding = { seed, verdict: /** @type {const} */ ("engine-fault"), property: null };
  const { position } = trap;
  if (!position?.link || position.seed !== String(seed)) {
    // It failed before its first tick, or on the main thread. The actions of a strategy are then lost with the engine.
    const words = trapText({ ...trap, position: undefined });
    return { ...finding, words, tick: 0, link: isAll || trap.isHang ? "" : `${run}&seed=${seed}` };
  }
  const { tick, link } = position;
  if (trap.isHang) return { ...finding, words: trapText(trap), tick, link: `${link}&at=${tick}`, isHang: true };
  // The page itself replays the link, so that must end before the tick.
  return { ...finding, words: trapText(trap), tick, link: `${link}&at=${tick - 1}` };
}
