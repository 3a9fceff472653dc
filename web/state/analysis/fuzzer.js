/** Fuzzes seeds and shrinks failures in the background, without changing the shown run. Results stay until fuzzing starts again. */

import { huntedRun, sweepCommand } from "../../pure/analysis/fuzzing.js";
import { violatedProperties } from "../../pure/violations.js";
import { send } from "../../sim/errands.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

/** @typedef {import("../../pure/types.js").Finding} Finding */
/** @typedef {import("../../pure/analysis/fuzzing.js").Weather} Weather */

/**
 * @typedef {object} Hunt
 * @property {number} seeds to be played, from the first on
 * @property {string[]} mutations the disabled rules
 * @property {string} command the same sweep on the command line, or "" unless it uses every strategy
 * @property {number} played
 * @property {number} perSecond
 * @property {boolean} isUnderWay
 * @property {Finding[]} found
 * @property {string} trouble why it ended before its end
 */

/**
 * @typedef {object} Small what is left of a run that broke something
 * @property {number | string} seed
 * @property {string} stage what is being done; nothing once it is done
 * @property {number} left acts
 * @property {import("../../pure/types.js").Shrunk | null} result
 * @property {string} trouble
 */

/** Shrinking ends by then with the smallest so far. */
const SHRINK_SECONDS = 60;
const WORKERS_MAX = 8;

/** One for the page. */
export class Hunter {
  #store;
  /** @type {(() => void)[]} */
  #ends = [];
  /** @type {() => void} */
  #endSmall = () => {};

  /** @param {import("../store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * @param {Weather} weather
   * @param {{ first: number, seeds: number, ticks: number }} range
   * @param {string} [rule] to disable, instead of those disabled in the shown run
   */
  start(weather, { first, seeds, ticks }, rule) {
    const { frame } = this.#store.state;
    const branch = branchOf(this.#store.state);
    if (!frame || !branch) return;
    this.stop();
    this.stopShrinking();
    const mutations = rule ? [rule] : frame.mutations.filter(({ on }) => on).map(({ id }) => id);
    const run = huntedRun(branch.cluster, { replicas: frame.replica_count, clients: frame.client_count, mutations }, weather);
    const began = performance.now();
    // One core is left to the page.
    const count = Math.min(WORKERS_MAX, seeds, Math.max(1, (navigator.hardwareConcurrency || 2) - 1));
    let atWork = count;
    const isAll = weather === "all";
    const command = isAll ? sweepCommand(mutations, first, seeds) : "";
    this.#store.change({ hunt: { seeds, mutations, command, played: 0, perSecond: 0, isUnderWay: true, found: [], trouble: "" }, small: null });
    const add = (/** @type {number} */ played, /** @type {Finding[]} */ found) => {
      const { hunt } = this.#store.state;
      if (!hunt) return;
      const all = hunt.played + played;
      this.#store.change({ hunt: { ...hunt, played: all, perSecond: all / Math.max(0.001, (performance.now() - began) / 1000), found: [...hunt.found, ...found] } });
      for (const { words } of found.slice(0, 1)) if (hunt.found.length === 0) this.#store.say(`A seed failed. ${words}`);
    };
    const leave = (/** @type {string} */ trouble) => {
      atWork -= 1;
      const { hunt } = this.#store.state;
      if (hunt) this.#store.change({ hunt: { ...hunt, isUnderWay: atWork > 0, trouble: hunt.trouble || trouble } });
    };
    for (let place = 0; place < count; place += 1) this.#play({ run, next: first + place, last: first + seeds - 1, step: count, ticks, isAll }, place, add, leave);
  }

  /**
   * Plays every n-th seed. Where the engine fails, the seed is found by playing on one by one, and passed over.
   * @param {{ run: string, next: number, last: number, step: number, ticks: number, isAll: boolean }} range
   * @param {number} place of the worker
   * @param {(played: number, found: Finding[]) => void} add
   * @param {(trouble: string) => void} leave
   * @param {boolean} isSingle
   */
  #play({ run, next, last, step, ticks, isAll }, place, add, leave, isSingle = false) {
    let to = next;
    this.#ends[place] = send({ kind: "sweep", run, first: next, last, step, ticks, isAll, isSingle }, (report) => {
      if (report.kind === "played") {
        to = report.next;
        add(report.seeds, report.found);
      } else if (report.kind === "trapped") {
        const isFound = isSingle;
        // The actions that a strategy drew are lost with the engine, so only the command reproduces its crash.
        const link = isAll ? "" : `${run}&seed=${to}`;
        if (isFound) add(1, [{ seed: to, verdict: "engine-fault", property: null, words: "The engine crashed. This is a bug in the playground.", tick: 0, link }]);
        this.#play({ run, next: isFound ? to + step : to, last, step, ticks, isAll }, place, add, leave, !isFound);
      } else if (report.kind === "over" || report.kind === "refused") {
        leave(report.kind === "refused" ? report.text : "");
      }
    });
  }

  /** What was found stays. */
  stop() {
    for (const end of this.#ends.splice(0)) end();
    const { hunt } = this.#store.state;
    if (hunt?.isUnderWay) this.#store.change({ hunt: { ...hunt, isUnderWay: false } });
  }

  /** Shrinks the shown run, up to its first violation. */
  shrinkShown() {
    const { frame } = this.#store.state;
    const branch = branchOf(this.#store.state);
    const violation = violatedProperties(frame?.violations ?? [])[0]?.first;
    if (frame && branch && violation) this.shrink({ seed: frame.seed, link: linkOf(branch, { tick: violation.tick, step: 0 }) }, violation.property);
  }

  /**
   * Looks for the few acts that matter.
   * @param {{ seed: number | string, link: string }} run
   * @param {string} [invariant] the id of the violated invariant that the user was shown
   */
  shrink({ seed, link }, invariant = "") {
    this.#endSmall();
    /** @type {Small} */
    const begun = { seed, stage: "replaying", left: 0, result: null, trouble: "" };
    this.#store.change({ small: begun });
    let isCancelled = false;
    const change = (/** @type {Partial<Small>} */ change) => {
      const { small } = this.#store.state;
      if (small && !isCancelled) this.#store.change({ small: { ...small, ...change } });
    };
    const cancel = send({ kind: "shrink", run: link, invariant, seconds: SHRINK_SECONDS }, (report) => {
      if (report.kind === "shrinking") change({ stage: report.stage, left: report.left });
      else if (report.kind === "shrunk") change({ stage: "", result: report });
      else if (report.kind === "refused") change({ stage: "", trouble: report.text });
      else if (report.kind === "trapped") change({ stage: "", trouble: "The engine crashed while shrinking." });
    });
    this.#endSmall = () => {
      isCancelled = true;
      cancel();
    };
  }

  /** Nobody wants it small any more. */
  stopShrinking() {
    this.#endSmall();
    this.#endSmall = () => {};
    if (this.#store.state.small?.stage) this.#store.change({ small: null });
  }
}
