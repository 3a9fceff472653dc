/** Replays the result that is selected in a task of Find bugs, to draw it, and shrinks it on request. */

import { parsePosition, valueIn } from "../../pure/link.js";
import { violatedProperties } from "../../pure/violations.js";
import { trapText, WorkerPool } from "../../sim/jobs.js";
import { replayTo, startRun } from "../../sim/replay.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { linkOf } from "../branches.js";
import { messageOf } from "../errors.js";
import { branchOf, liveOf } from "../store.js";

/** @import { Summary } from "../../pure/bugs/strips.js" */
/** @import { BugTask } from "../../pure/routes.js" */
/** @import { Shrunk, WhatHappened } from "../../pure/types.js" */
/** @import { State, Store } from "../store.js" */

/**
 * @typedef {object} Result one run of a task
 * @property {string} name such as `seed 4`
 * @property {number} [number] the seed or case, if it is in the task's field
 * @property {string} link at its failure or its end; empty if the run has no URL
 * @property {boolean} hasFailed
 * @property {boolean} [isUnchecked] it was selected before its job had a verdict
 * @property {string | undefined} [invariant] the id of the violated one
 * @property {string} [text] what happened
 */

/**
 * @typedef {object} Analysis
 * @property {Summary | null} [whole]
 * @property {Summary | null} [shrunk] the smallest run so far
 * @property {{ stage: string, left: number } | null} [shrinking] the progress; only a full shrink has stages
 * @property {Shrunk | null} [reproduction] the result of a full shrink
 * @property {string} [shrunkLink] where shrinking ended
 * @property {WhatHappened | null} [whatHappened] in that run, or else in a failure that needs no shrinking
 * @property {string} [error]
 */

/** @typedef {Result & Analysis} Selected */

/** After this long, shrinking returns the smallest run found so far. */
const SHRINK_SECONDS = { faults: 30, full: 60 };
export const STRIP_COLUMNS = 700;

/** @param {State} state @returns {Result} the shown run, up to its first violation */
export function shownResult(state) {
  const branch = branchOf(state);
  const violation = violatedProperties(state.run.frame?.violations ?? [])[0]?.first;
  const link = branch ? linkOf(branch, { tick: (violation ?? liveOf(state)).tick, step: 0 }) : "";
  return { name: "this run", link, hasFailed: Boolean(violation), invariant: violation?.property, text: violation?.words };
}

/** @param {Pick<Result, "link">} result */
export const lastTick = ({ link }) => parsePosition(valueIn(link, "at") ?? "")?.tick ?? 0;

export class Examiner {
  #store;
  /** Each task's shrinking job. @type {Map<BugTask, AbortController>} */
  #shrinks = new Map();

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @param {BugTask} task @param {Result | null} result */
  async select(task, result) {
    this.#shrinks.get(task)?.abort();
    const old = this.#selected(task);
    const known = old?.link === result?.link ? old?.whole : null;
    this.#publish(task, result && { ...result, whole: known ?? null });
    if (!result?.link) return;
    const isWanted = () => this.#selected(task)?.link === result.link;
    try {
      if (!known) {
        const whole = await summaryOf(result.link, isWanted);
        if (whole && isWanted()) this.#update(task, { whole });
      }
      // A search has shrunk its result already, and only a violation can be shrunk.
      const isFinal = task === "search" || !result.invariant;
      if (result.hasFailed && isFinal && isWanted()) await this.#tell(task, result, isWanted);
    } catch (error) {
      if (isWanted()) this.#update(task, { error: messageOf(error) });
    }
  }

  /** @param {BugTask} task @param {Result} failure @param {() => boolean} isSelected */
  async #tell(task, failure, isSelected) {
    const isWanted = () => isSelected() && !this.#selected(task)?.shrinking && !this.#selected(task)?.shrunkLink;
    const question = failure.invariant ?? "run";
    const whatHappened = await whatHappenedIn(failure.link, lastTick(failure), { question }, isWanted);
    if (isWanted()) this.#update(task, { whatHappened });
  }

  /** It is named by its seed, since the result stays when another run is shown. @param {BugTask} task */
  shrinkShown(task) {
    const { state } = this.#store;
    void this.select(task, { ...shownResult(state), name: `seed ${state.run.frame?.seed}` });
    void this.shrink(task);
  }

  /**
   * Shrinks a task's selected failure. Resolves when that has ended or was stopped.
   * @param {BugTask} task
   * @param {{ isFaultsOnly?: boolean }} [options] isFaultsOnly: the cluster and its load stay the same
   */
  async shrink(task, { isFaultsOnly = false } = {}) {
    const selected = this.#selected(task);
    if (!selected?.invariant) return;
    this.#shrinks.get(task)?.abort();
    const controller = new AbortController();
    this.#shrinks.set(task, controller);
    const isWanted = () => !controller.signal.aborted;
    const update = (/** @type {Analysis} */ change) => isWanted() && this.#update(task, change);
    const shrinking = { stage: isFaultsOnly ? "" : "replaying", left: 0 };
    update({ shrinking, shrunk: null, reproduction: null, shrunkLink: "", whatHappened: null, error: "" });
    try {
      const smallest = await shrinkRun(selected, isFaultsOnly, controller.signal, update);
      if (!smallest) return;
      const { link } = smallest;
      const whatHappened = await whatHappenedIn(link, lastTick(smallest), { question: selected.invariant }, isWanted);
      update({ reproduction: isFaultsOnly ? null : smallest, shrunkLink: link, whatHappened, shrinking: null });
    } catch (error) {
      update({ shrinking: null, error: messageOf(error) });
    }
  }

  /** A finished result is kept. @param {BugTask} task */
  stopShrinking(task) {
    this.#shrinks.get(task)?.abort();
    if (!this.#selected(task)?.shrinking) return;
    this.#update(task, { shrinking: null, shrunk: null });
    // Shrinking has discarded what was told of a search's result.
    if (task === "search") void this.select(task, this.#selected(task) ?? null);
  }

  /** @param {BugTask} task */
  #selected(task) {
    return this.#store.state.jobs.selected[task];
  }

  /** @param {BugTask} task @param {Analysis} change */
  #update(task, change) {
    const selected = this.#selected(task);
    if (selected) this.#publish(task, { ...selected, ...change });
  }

  /** @param {BugTask} task @param {Selected | null} selected */
  #publish(task, selected) {
    this.#store.jobs.set({ selected: { ...this.#store.state.jobs.selected, [task]: selected } });
  }
}

/**
 * @param {Result} failure
 * @param {boolean} isFaultsOnly
 * @param {AbortSignal} signal
 * @param {(change: Analysis) => void} update gets the progress, and smaller runs as quickly as they can be summarised
 * @returns {Promise<Shrunk | null>} null if it was stopped
 */
function shrinkRun({ link, invariant = "" }, isFaultsOnly, signal, update) {
  const pool = new WorkerPool();
  const seconds = SHRINK_SECONDS[isFaultsOnly ? "faults" : "full"];
  /** @type {Shrunk | null} */
  let latest = null;
  let drawing = Promise.resolve();
  const draw = async (/** @type {Shrunk} */ run) => {
    if (run === latest) update({ shrunk: await summaryOf(run.link, () => !signal.aborted) });
  };
  return new Promise((resolve, reject) => {
    signal.addEventListener("abort", () => {
      pool.cancel();
      resolve(null);
    });
    pool.start({ kind: "shrink", run: link, invariant, isFaultsOnly, seconds }, (report) => {
      if (report.kind === "refused") reject(new Error(report.text));
      else if (report.kind === "trapped") reject(new Error(trapText(report, "while shrinking")));
      else if (report.kind === "shrinking") update({ shrinking: report });
      else if (report.kind === "over") void drawing.then(() => resolve(latest));
      else if (report.kind === "shrunk") {
        latest = report;
        drawing = drawing.then(() => draw(report)).catch(reject);
      }
    });
  });
}

/** @param {string} link @param {() => boolean} isWanted @returns {Promise<Summary | null>} of the run up to its `at` */
async function summaryOf(link, isWanted) {
  const sim = await startRun(link);
  const end = lastTick({ link });
  if (!(await replayTo(sim, end, isWanted))) return null;
  const [violation] = sim.frame().violations;
  return { strip: sim.strip(0, end, STRIP_COLUMNS), violator: violation ? (violation.replicas[0] ?? 0) : null };
}
