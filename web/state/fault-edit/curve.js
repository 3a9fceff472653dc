/** Fills in a curve in web workers, coarsely first, and then finds the exact values at which its view changes differ. */

import { finerValues } from "../../pure/fault-edit/grid.js";
import { runMemoryLimit } from "../../sim/engine.js";
import { poolSize, trapText, WorkerPool } from "../../sim/jobs.js";

/** @import { CurvePoint, VariantsOrder } from "../../pure/types.js" */

/**
 * @typedef {object} CurveRequest
 * @property {string} key the same for equal curves
 * @property {number[]} values those of its grid
 * @property {(values: number[]) => Omit<VariantsOrder, "kind" | "mebibytes">} plan leaves out the values for which the fault has no room
 */

/** For fewer points, a worker takes longer to start than it saves. */
const POINTS_PER_WORKER = 25;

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
  want({ key, values, plan }) {
    if (key === this.#key) return;
    this.cancel();
    this.#key = key;
    this.#measure(plan, values);
  }

  /** @param {CurveRequest["plan"]} plan @param {number[]} values */
  #measure(plan, values) {
    const { variants, ...order } = plan(values);
    this.#add(values.filter((value) => variants.every((it) => it.value !== value)).map((value) => ({ value, outcome: null })));
    const [ordered, workers] = [coarseFirst(variants), poolSize(Math.ceil(variants.length / POINTS_PER_WORKER), 0)];
    for (let worker = 0; worker < workers; worker += 1) {
      this.#pool.start(
        { kind: "variants", mebibytes: runMemoryLimit(), ...order, variants: ordered.filter((_, index) => index % workers === worker) },
        (report) => {
          if (report.kind === "replayed") this.#add([{ value: report.value, outcome: report.outcome }]);
          else if (report.kind === "refused") this.error = `There is no curve: ${report.text}.`;
          else if (report.kind === "trapped") this.error = trapText(report, "in a replay");
          if (!this.isBusy && !this.error) this.#measure(plan, finerValues(this.points));
          this.#onChange();
        },
      );
    }
  }

  /** @param {CurvePoint[]} points */
  #add(points) {
    this.points = [...this.points, ...points].sort((a, b) => a.value - b.value);
  }

  cancel() {
    this.#pool.cancel();
    this.#key = "";
    this.points = [];
    this.error = "";
  }
}
