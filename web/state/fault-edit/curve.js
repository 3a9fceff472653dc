/** Fills in a fault's curve in web workers, coarsely first. */

import { poolSize, trapText, WorkerPool } from "../../sim/jobs.js";

/** @import { CurveOrder, CurvePoint } from "../../pure/types.js" */

/**
 * @typedef {object} CurveRequest
 * @property {string} key the same for equal curves
 * @property {() => Omit<CurveOrder, "kind"> & { blocked: number[] }} plan blocked: the values for which the fault has no room
 */

/** More would take longer to start than they save. */
const WORKERS_MAX = 4;

/** @template T @param {T[]} items @returns {T[]} ordered so that each prefix spreads over all of them */
function coarseFirst(items) {
  // The ends come first, and then the multiples of ever smaller powers of two.
  const coarseness = (/** @type {number} */ index) => (index === 0 || index === items.length - 1 ? items.length : index & -index);
  return [...items.keys()].sort((a, b) => coarseness(b) - coarseness(a)).map((index) => items[index]);
}

export class CurveJob {
  /** By value. @type {CurvePoint[]} */
  points = [];
  error = "";

  #pool;
  #key = "";
  #onChange;

  /** @param {() => void} onChange */
  constructor(onChange, pool = new WorkerPool()) {
    this.#pool = pool;
    this.#onChange = onChange;
  }

  get isBusy() {
    return this.#pool.isBusy;
  }

  /** Starts again unless the request is the same. @param {CurveRequest} request */
  want({ key, plan }) {
    if (key === this.#key) return;
    this.cancel();
    this.#key = key;
    const { blocked, variants, ...order } = plan();
    this.points = blocked.map((value) => ({ value, outcome: null }));
    const [ordered, workers] = [coarseFirst(variants), poolSize(Math.min(WORKERS_MAX, variants.length), 0)];
    for (let worker = 0; worker < workers; worker += 1) {
      this.#pool.start({ kind: "curve", ...order, variants: ordered.filter((_, index) => index % workers === worker) }, (report) => {
        if (report.kind === "curve-point") this.points = [...this.points, report.point].sort((a, b) => a.value - b.value);
        else if (report.kind === "refused") this.error = report.text;
        else if (report.kind === "trapped") this.error = trapText(report, "in a replay");
        this.#onChange();
      });
    }
  }

  cancel() {
    this.#pool.cancel();
    this.#key = "";
    this.points = [];
    this.error = "";
  }
}
