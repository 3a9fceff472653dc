/** "Search from here": looks for actions in workers and shrinks the best hit. The shown run changes only when the result is opened. */

import { secondsText } from "../../pure/format.js";
import { actsOf } from "../../pure/link.js";
import { poolSize, trapText, WorkerPool } from "../../sim/jobs.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";
import { Examiner } from "./examiner.js";

/** @typedef {import("../store.js").Store} Store */
/** @typedef {{ goal: string, tools: string, budget?: string, seconds: number }} SearchTerms in the syntax of docs/experiments.md */

/**
 * @typedef {object} SearchState
 * @property {"searching" | "shrinking" | "finished" | "stopped"} phase
 * @property {number} branch the id of the branch that the search starts from
 * @property {import("../../pure/link.js").Position} from
 * @property {string} goal in words; empty until the engine has accepted it
 * @property {string[]} notes
 * @property {number} seconds the time limit
 * @property {number} elapsed seconds
 * @property {number} attempts
 * @property {number} ticks simulated in those attempts
 * @property {import("../../pure/types.js").Continuation | null} result
 * @property {string} error
 */

export class Searcher {
  #store;
  #examiner;
  #pool = new WorkerPool();
  /** Interrupts the current phase of the latest search. */
  #interrupt = () => {};

  /** @param {Store} store @param {import("./jobs.js").Jobs} jobs */
  constructor(store, jobs) {
    this.#store = store;
    this.#examiner = jobs.get(Examiner);
  }

  /** Stops searching or shrinking. What was already found is still shown. */
  stop() {
    this.#interrupt();
  }

  /** Searches from the shown position. @param {SearchTerms} terms */
  start(terms) {
    const store = this.#store;
    const pool = this.#pool;
    store.takeOver();
    const branch = branchOf(store.state);
    if (!branch) return;
    pool.cancel();
    void this.#examiner.select("search", null);
    const from = store.state.run.shown;
    /** @type {SearchState} */
    let search = {
      phase: "searching",
      branch: branch.id,
      from,
      goal: "",
      notes: [],
      seconds: terms.seconds,
      elapsed: 0,
      attempts: 0,
      ticks: 0,
      result: null,
      error: "",
    };
    const change = (/** @type {Partial<SearchState>} */ changes) => {
      search = { ...search, ...changes };
      store.jobs.set({ search });
    };
    change({});
    const workers = poolSize();
    const order = /** @type {const} */ ({ kind: "search", ...terms, run: linkOf(branch, from), worker: 0, workers });
    const began = performance.now();
    /** @type {import("../../pure/types.js").SearchHit | null} */
    let best = null;
    /** Each worker's next attempt. */
    const next = Array.from({ length: workers }, () => 0);

    /** @param {import("../../sim/jobs.js").Report} report */
    const checkFailure = (report) => {
      if (report.kind !== "refused" && report.kind !== "trapped") return;
      pool.cancel();
      const error = report.kind === "refused" ? report.text : trapText(report, "during the search");
      change({ phase: "stopped", error });
    };
    /** @param {"finished" | "stopped"} phase the final phase if nothing was found @param {number} seconds the time limit for shrinking a hit */
    const conclude = (phase, seconds) => {
      pool.cancel();
      change({ phase: best ? "shrinking" : phase });
      if (!best) return;
      pool.start({ ...order, script: best.script, seconds }, (report) => {
        checkFailure(report);
        if (report.kind !== "continued") return;
        const { link, failure, tick } = report.continuation;
        change({ phase: "finished", result: report.continuation });
        const result = { name: "the result", link, hasFailed: failure !== null, invariant: failure?.property };
        if (tick > from.tick) void this.#examiner.select("search", result);
      });
    };

    this.#interrupt = () => {
      if (search.phase === "searching" || search.phase === "shrinking") conclude("stopped", search.phase === "searching" ? terms.seconds : 0);
    };
    for (const worker of next.keys())
      pool.start({ ...order, worker }, (report) => {
        checkFailure(report);
        if (report.kind === "search-begun") change({ goal: report.goal, notes: report.notes });
        if (report.kind === "over") next[worker] = Number.POSITIVE_INFINITY;
        if (report.kind === "searched") {
          const { hit } = report;
          if (hit && (!best || (hit.rank - best.rank || hit.attempt - best.attempt) < 0)) best = hit;
          next[worker] = report.next;
          change({ attempts: search.attempts + report.attempts, ticks: search.ticks + report.ticks, elapsed: (performance.now() - began) / 1000 });
        }
        // Waiting for every attempt that could beat the best hit gives the same result on any number of workers.
        if (Math.min(...next) > (best?.rank ?? Number.MAX_SAFE_INTEGER)) conclude("finished", terms.seconds);
      });
  }
}

/**
 * Shows the result as a branch of the run that was searched.
 * @param {Pick<import("../parts.js").App, "store" | "commands">} app
 * @param {boolean} isPlayed whether to play from the start of the search; otherwise it opens at the goal
 */
export async function openResult({ store, commands }, isPlayed) {
  const { search } = store.state.jobs;
  if (!search?.result) return;
  const { branch, from, goal, result } = search;
  store.route.showView("overview");
  const continuation = { parent: branch, at: from, acts: actsOf(result.link), name: `search from ${secondsText(from.tick)}: ${goal}` };
  await commands.send("edit", async ({ actions }) => {
    const isShown = await actions.continueWith(continuation, isPlayed ? from : { tick: result.tick, step: 0 });
    if (isShown && isPlayed) store.playback.play();
  });
}
