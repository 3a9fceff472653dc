/** Runs an experiment in workers, without changing the shown run. An engine in the page summarises what they measure. */

import { valuesForForm } from "../../pure/analysis/experiment.js";
import { durationText } from "../../pure/format.js";
import { runOf } from "../../pure/link.js";
import { Engine } from "../../sim/engine.js";
import { poolSize, trapText, WorkerPool } from "../../sim/jobs.js";
import { RunEdits } from "../../sim/run-edits.js";
import { linkOf } from "../branches.js";
import { messageOf } from "../errors.js";
import { branchOf } from "../store.js";

/** @typedef {import("../../pure/analysis/experiment.js").ExperimentRequest} ExperimentRequest */
/** @typedef {import("../../pure/types.js").Metric} Metric */

/**
 * @typedef {object} ExperimentState
 * @property {ExperimentRequest} request
 * @property {import("../../pure/types.js").ExperimentPlan} plan
 * @property {import("../../pure/types.js").VariantSummary[]} summaries
 * @property {import("../../pure/types.js").ExperimentTable} table
 * @property {number} done runs measured
 * @property {boolean} isRunning
 * @property {string} error why it ended early
 */

/** The minimum time between two summaries. Slow summaries are spaced further apart, to leave the CPU to the workers. */
const REFRESH_MS = 200;

/** A bare number is ticks in a URL, but seconds in the form. @param {string} time */
const asInForm = (time) => (/^\s*\d+\s*$/.test(time) ? durationText(Number(time)) : time);

/** @param {ExperimentRequest} request @returns {Record<string, string>} the form's fields. A third setting stays in the second's values */
function fieldsOf({ vary, seeds, ticks, threshold = "" }) {
  const [, key = "", values = "", secondKey = "", secondValues = ""] = /^([^=]*)=?([^;]*);?([^=]*)=?(.*)$/s.exec(vary) ?? [];
  return {
    key,
    values: valuesForForm(key, values),
    secondKey,
    secondValues: valuesForForm(secondKey, secondValues),
    seeds,
    length: asInForm(ticks),
    threshold: asInForm(threshold),
  };
}

export class Experimenter {
  /** The last request that was started or rejected. @type {ExperimentRequest | null} */
  #requested = null;
  /** The request in the store that was last acted on. @type {ExperimentRequest | null} */
  #seen = null;
  #store;
  /** @type {(() => void) | undefined} */
  #unsubscribe;
  /** @type {import("../../pure/types.js").ExperimentResults | null} */
  #results = null;
  /** @type {() => void} */
  #cancel = () => {};
  /** The link of the run that was last opened from the results. */
  #opened = "";
  /** @type {RunEdits | null} */
  #edits = null;

  /** @param {import("../store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** Acts on requests from now on. */
  follow() {
    const check = () => queueMicrotask(() => this.#check());
    this.#unsubscribe ??= this.#store.subscribe(check);
    check();
  }

  /** A URL, an embed or the library asks for an experiment through the store. */
  #check() {
    const { experiment } = this.#store.state.jobs;
    if (!experiment || experiment === this.#seen) return;
    this.#seen = experiment;
    this.#store.jobs.fillForm("experiment", fieldsOf(experiment));
    void this.start(experiment);
  }

  /** @returns {string} the run that a new experiment repeats: the shown one, unless that is a run of the last experiment */
  get base() {
    const { state } = this.#store;
    const branch = branchOf(state);
    const shown = branch ? runOf(linkOf(branch, null)) : "";
    return shown === this.#opened && state.jobs.experiment ? state.jobs.experiment.base : shown;
  }

  /**
   * Asks the engine about the faults of a run.
   * @template T
   * @param {string} link
   * @param {(editor: import("../../pure/types.js").RunEditor) => T} ask
   */
  async askAboutFaults(link, ask) {
    if (!this.#edits || this.#edits.isDead) this.#edits = await RunEdits.make();
    return this.#edits.edit(link, ask);
  }

  /**
   * A rejected request leaves the last experiment as it is.
   * @param {ExperimentRequest} request
   */
  async start(request) {
    this.#requested = request;
    let results;
    try {
      results = (await Engine.make()).experiment(request);
      results.set_threshold(request.threshold ?? "");
    } catch (error) {
      if (this.#requested === request) this.#store.jobs.set({ experimentError: messageOf(error) });
      return;
    }
    if (this.#requested === request) this.#run(request, results);
  }

  /** Stops the workers, and keeps the results so far. */
  cancel() {
    this.#cancel();
  }

  /** @param {Metric} metric */
  points(metric) {
    return this.#results?.points(metric) ?? [];
  }

  /** @returns the results once the experiment has ended. It throws if that was stopped early */
  async completeResults() {
    const current = () => this.#store.state.jobs.experimentState;
    const request = current()?.request;
    await new Promise((resolve) => {
      const stop = current()?.isRunning ? this.#store.subscribe(() => current()?.isRunning || resolve(stop?.())) : resolve(null);
    });
    const [state, results] = [current(), this.#results];
    if (!state || !results || state.request !== request || state.done < state.plan.runs) {
      throw new Error("the comparison did not finish. Run it to its end, with fewer seeds if it takes too long");
    }
    return { ...state, points: (/** @type {Metric} */ metric) => results.points(metric) };
  }

  csv() {
    return this.#results?.csv() ?? "";
  }

  /** @param {number} variant @param {number} seedOffset */
  takeLink(variant, seedOffset) {
    const link = this.#results?.link_before_fault(variant, seedOffset) ?? "";
    this.#opened = runOf(link);
    return link;
  }

  /** @param {ExperimentRequest} request @param {import("../../pure/types.js").ExperimentResults} results */
  #run(request, results) {
    this.#cancel();
    this.#results = results;
    const plan = results.plan();
    const [pool, workers] = [new WorkerPool(), poolSize(plan.runs, 0)];
    let [done, refreshAt, error] = [0, 0, ""];
    const publish = () => {
      const began = performance.now();
      this.#store.jobs.set({ experimentState: { request, plan, summaries: results.summaries(), table: results.table(), done, isRunning: pool.isBusy, error } });
      refreshAt = done === 0 ? 0 : began + Math.max(REFRESH_MS, 20 * (performance.now() - began));
    };
    const finish = () => {
      this.#cancel = () => {};
      pool.cancel();
      publish();
    };
    const { base: run, vary, seeds, ticks, threshold = "" } = request;
    for (let first = 0; first < workers; first += 1)
      pool.start({ kind: "compare", run, vary, seeds, ticks, threshold, first, step: workers }, (report) => {
        if (report.kind === "measured") {
          for (const text of report.runs) results.add(text);
          done += report.runs.length;
          if (performance.now() >= refreshAt) publish();
        } else if (report.kind === "over") {
          if (pool.isBusy) return;
          finish();
          this.#store.notices.say("The experiment has finished.");
        } else if (report.kind === "refused" || report.kind === "trapped") {
          error = report.kind === "refused" ? report.text : trapText(report);
          finish();
        }
      });
    this.#cancel = finish;
    this.#seen = request;
    this.#store.jobs.set({ experiment: request, experimentError: "" });
    publish();
  }
}
