/** "Search from here": looks for actions in workers and shrinks the best hit. The shown run changes only when the result is opened. */

import { actsOf, positionText } from "../../pure/link.js";
import { poolSize, WorkerPool } from "../../sim/jobs.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

/** @typedef {import("../store.js").Store} Store */
/** @typedef {{ goal: string, tools: string, budget?: string, seconds: number }} SearchTerms in the syntax of docs/search.md */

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

/** Shared by all searches, because a new one replaces the last. */
const pool = new WorkerPool();
/** Interrupts the current phase of the latest search. */
let interrupt = () => {};

/** Stops searching or shrinking. What was already found is still shown. */
export function stopSearch() {
  interrupt();
}

/**
 * Pauses the shown run, and searches from its position.
 * @param {Store} store
 * @param {SearchTerms} terms
 */
export function startSearch(store, terms) {
  store.takeOver();
  const branch = branchOf(store.state);
  if (!branch) return;
  pool.cancel();
  const from = store.state.shown;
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
    store.change({ search });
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
    change({ phase: "stopped", error: report.kind === "refused" ? report.text : "The engine crashed during the search. This is a bug in the playground." });
  };
  /** @param {"finished" | "stopped"} phase the final phase if nothing was found @param {number} seconds the time limit for shrinking a hit */
  const conclude = (phase, seconds) => {
    pool.cancel();
    change({ phase: best ? "shrinking" : phase });
    if (!best) return;
    pool.start({ ...order, script: best.script, seconds }, (report) => {
      checkFailure(report);
      if (report.kind === "continued") change({ phase: "finished", result: report.continuation });
    });
  };

  interrupt = () => {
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

/**
 * Shows the result as a branch of the run that was searched.
 * @param {Pick<import("../parts.js").App, "store" | "hand">} app
 * @param {boolean} isPlayed whether to play from the start of the search; otherwise it opens at the goal
 */
export async function openResult({ store, hand }, isPlayed) {
  const { search } = store.state;
  if (!search?.result) return;
  const { branch, from, goal, result } = search;
  store.showScene("stage");
  const continuation = { parent: branch, at: from, acts: actsOf(result.link), name: `search from tick ${positionText(from)}: ${goal}` };
  const isShown = await hand.continueWith(continuation, isPlayed ? from : { tick: result.tick, step: 0 });
  if (isShown && isPlayed) store.play();
}
