/** Runs long engine jobs, such as fuzzing, in web workers. Without workers, it runs them on the main thread in short time slices. */

import { Engine, EngineTrap, openWorker } from "./engine.js";
import { nextSlice, SLICE_MS } from "./replay.js";

/** @typedef {import("../pure/types.js").Report | { kind: "trapped" }} Report `trapped` means that the engine crashed, and is a job's last report */

const WORKERS_MAX = 8;

/** @param {number} jobs the most that the work can be split into @param {number} spareCores left for the UI */
export function poolSize(jobs = WORKERS_MAX, spareCores = 1) {
  return Math.min(WORKERS_MAX, jobs, Math.max(1, (navigator.hardwareConcurrency || 2) - spareCores));
}

/** Jobs that are cancelled together. Each has its own worker, which is terminated to free its memory when the job ends. */
export class WorkerPool {
  /** @type {Set<{ worker: Worker | null }>} */
  #jobs = new Set();

  /** A job no longer counts while its last report is delivered. */
  get isBusy() {
    return this.#jobs.size > 0;
  }

  /** @param {import("../pure/types.js").Order} order @param {(report: Report) => void} onReport never called after `cancel` */
  start(order, onReport) {
    const job = { worker: /** @type {Worker | null} */ (null) };
    this.#jobs.add(job);
    const deliver = (/** @type {Report} */ report) => {
      if (!this.#jobs.has(job)) return;
      if (report.kind === "over" || report.kind === "refused" || report.kind === "trapped") this.#end(job);
      onReport(report);
    };
    const run = async () => {
      job.worker = await openWorker();
      if (!this.#jobs.has(job)) return this.#end(job);
      if (job.worker) {
        job.worker.onmessage = ({ data }) => deliver(data);
        job.worker.onerror = (event) => {
          event.preventDefault();
          deliver({ kind: "trapped" });
        };
        return job.worker.postMessage(order);
      }
      const advance = (await Engine.make()).errand(order);
      while (this.#jobs.has(job) && !advance(SLICE_MS, deliver)) await nextSlice();
    };
    run().catch((error) => deliver(error instanceof EngineTrap ? { kind: "trapped" } : { kind: "refused", text: error?.message ?? String(error) }));
  }

  cancel() {
    for (const job of this.#jobs) this.#end(job);
  }

  /** @param {{ worker: Worker | null }} job */
  #end(job) {
    this.#jobs.delete(job);
    job.worker?.terminate();
  }
}
