/** Runs long engine jobs, such as fuzzing, in web workers. Without workers, it runs them on the main thread in short time slices. */

import { Engine, EngineTrap, openWorker } from "./engine.js";
import { nextSlice, SLICE_MS } from "./replay.js";
import { VariantReplayer } from "./variants.js";

/** @import { Heartbeat } from "../pure/engine-types.js" */

/** @typedef {Omit<Extract<Heartbeat, { kind: "ticking" }>, "kind">} Position where a worker was last heard from */
/**
 * The engine crashed or hung. It is a job's last report.
 * @typedef {{ kind: "trapped", isHang?: boolean, position?: Position | undefined }} Trap
 */
/** @typedef {import("../pure/types.js").Report | import("../pure/types.js").VariantReport | Trap} Report */
/** @typedef {{ worker: Worker | null, watchdog?: ReturnType<typeof setInterval> }} Job */

const WORKERS_MAX = 8;
const POLL_MS = 1000;
/** A worker sends a few heartbeats each second, so this leaves room for a slow phone. */
const SILENT_POLLS_MAX = 15;

/** @param {Trap} trap @param {string} [when] such as "while shrinking" @returns {string} */
export function trapText({ isHang, position }, when) {
  const what = [isHang ? "hung" : "crashed", when, position && `in seed ${position.seed}`];
  return `The engine ${what.filter(Boolean).join(" ")}. This is a bug in the playground.`;
}

/** @param {number} jobs the most that the work can be split into @param {number} spareCores left for the UI */
export function poolSize(jobs = WORKERS_MAX, spareCores = 1) {
  return Math.min(WORKERS_MAX, jobs, Math.max(1, (navigator.hardwareConcurrency || 2) - spareCores));
}

/** Jobs that are cancelled together. Each has its own worker, which is terminated to free its memory when the job ends. */
export class WorkerPool {
  /** @type {Set<Job>} */
  #jobs = new Set();
  #openWorker;

  constructor(open = openWorker) {
    this.#openWorker = open;
  }

  /** A job no longer counts while its last report is delivered. */
  get isBusy() {
    return this.#jobs.size > 0;
  }

  /** @param {import("../pure/types.js").Order | import("../pure/types.js").VariantsOrder} order @param {(report: Report) => void} onReport never called after `cancel` */
  start(order, onReport) {
    /** @type {Job} */
    const job = { worker: null };
    this.#jobs.add(job);
    const deliver = (/** @type {Report} */ report) => {
      if (!this.#jobs.has(job)) return;
      if (report.kind === "over" || report.kind === "refused" || report.kind === "trapped") this.#end(job);
      onReport(report);
    };
    const run = async () => {
      job.worker = await this.#openWorker();
      if (!this.#jobs.has(job)) return this.#end(job);
      if (job.worker) {
        job.watchdog = watch(job.worker, deliver);
        return job.worker.postMessage(order);
      }
      if (order.kind === "variants") {
        for await (const report of new VariantReplayer(async () => (await Engine.make()).instance).replay(order)) {
          if (!this.#jobs.has(job)) return;
          if (report) deliver(report);
          else await nextSlice();
        }
        return;
      }
      const advance = (await Engine.make()).errand(order);
      while (this.#jobs.has(job) && !advance(SLICE_MS, deliver)) await nextSlice();
    };
    run().catch((error) => deliver(error instanceof EngineTrap ? { kind: "trapped" } : { kind: "refused", text: error?.message ?? String(error) }));
  }

  cancel() {
    for (const job of this.#jobs) this.#end(job);
  }

  /** @param {Job} job */
  #end(job) {
    this.#jobs.delete(job);
    clearInterval(job.watchdog);
    job.worker?.terminate();
  }
}

/**
 * Delivers a worker's reports, and a trap if it crashes or falls silent. Silence is measured in polls of a visible
 * page, since the clock also runs while the device sleeps, and a browser may suspend the workers of a hidden page.
 * @param {Worker} worker
 * @param {(report: Report) => void} deliver
 * @returns the timer of the polls
 */
function watch(worker, deliver) {
  let silentPolls = 0;
  let isLinearizing = false;
  /** @type {Position | undefined} */
  let position;
  worker.onmessage = (/** @type {MessageEvent<Report | Heartbeat>} */ { data }) => {
    silentPolls = 0;
    isLinearizing = data.kind === "linearizing";
    if (data.kind === "linearizing") return;
    if (data.kind !== "ticking") return deliver(data);
    // A replay of variants has no seed to name.
    if (data.seed) position = { seed: data.seed, tick: data.tick, link: data.link ?? position?.link ?? null };
  };
  worker.onerror = (event) => {
    event.preventDefault();
    deliver({ kind: "trapped", position });
  };
  return setInterval(() => {
    silentPolls = document.hidden || isLinearizing ? 0 : silentPolls + 1;
    if (silentPolls >= SILENT_POLLS_MAX) deliver({ kind: "trapped", isHang: true, position });
  }, POLL_MS);
}
