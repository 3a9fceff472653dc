/** Estimates failure probability over time by reseeding copies of the shown run at many ticks, with no further actions. */

import { send } from "../../sim/errands.js";
import { linkOf } from "../branches.js";
import { branchOf, liveOf } from "../store.js";

/** @typedef {"violation" | "new-view" | "never-reply"} Question */

/**
 * @typedef {object} Odds
 * @property {Question} of
 * @property {number} branch whose futures they are
 * @property {number} end the last moment
 * @property {import("../../pure/types.js").Moment[]} moments
 * @property {import("../../pure/types.js").Jump[]} jumps
 * @property {boolean} isUnderWay
 * @property {string} trouble
 */

/** Futures of each moment. */
const FUTURES = 16;

/** One for the page. */
export class Oddsmaker {
  #store;
  /** @type {() => void} */
  #end = () => {};

  /** @param {import("../store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @param {Question} of */
  ask(of) {
    const { frame } = this.#store.state;
    const branch = branchOf(this.#store.state);
    if (!frame || !branch) return;
    this.#end();
    const broken = of === "violation" ? frame.violations[0]?.tick : undefined;
    const end = broken ?? liveOf(this.#store.state).tick;
    /** @type {Odds} */
    const begun = { of, branch: branch.id, end, moments: [], jumps: [], isUnderWay: true, trouble: "" };
    this.#store.change({ odds: begun });
    const change = (/** @type {Partial<Odds>} */ change) => {
      const { odds } = this.#store.state;
      if (odds) this.#store.change({ odds: { ...odds, ...change } });
    };
    this.#end = send({ kind: "odds", run: linkOf(branch, null), of, end, futures: FUTURES }, (report) => {
      if (report.kind === "asked") change({ moments: report.moments });
      else if (report.kind === "jumped") change({ jumps: report.jumps });
      else if (report.kind === "over") change({ isUnderWay: false });
      else if (report.kind === "refused") change({ isUnderWay: false, trouble: report.text });
      else if (report.kind === "trapped") change({ isUnderWay: false, trouble: "The engine crashed in a reseeded run." });
    });
  }

  /** What is known stays. */
  stop() {
    this.#end();
    const { odds } = this.#store.state;
    if (odds?.isUnderWay) this.#store.change({ odds: { ...odds, isUnderWay: false, trouble: "Stopped. The estimate is incomplete." } });
  }

  /** Nobody wants to know any more. */
  close() {
    this.#end();
    this.#store.change({ odds: null });
  }
}
