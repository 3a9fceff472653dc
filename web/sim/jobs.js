/** Runs long engine jobs, such as fuzzing, in a web worker. Without workers, it runs them on the main thread in short time slices. */

import { Engine, EngineTrap, openWorker } from "./engine.js";

/** @typedef {import("../pure/types.js").Order} Order */
/** @typedef {import("../pure/types.js").Report} Report */
/** @typedef {(report: Report | { kind: "trapped" }) => void} OnReport receives the job's reports; `trapped` means that the engine crashed, and is the last one */

/** How long a job may block the main thread before it yields. */
const SLICE_MS = 7;

/**
 * @param {Order} order
 * @param {OnReport} onReport
 * @returns {() => void} cancels the job and frees its memory
 */
export function startJob(order, onReport) {
  let isCancelled = false;
  /** @type {Worker | null} */
  let worker = null;
  const cancel = () => {
    isCancelled = true;
    worker?.terminate();
  };
  const deliver = (/** @type {Report | { kind: "trapped" }} */ report) => {
    if (isCancelled) return;
    onReport(report);
    if (report.kind === "over" || report.kind === "refused" || report.kind === "trapped") cancel();
  };
  const begin = async () => {
    worker = await openWorker();
    if (isCancelled) worker?.terminate();
    else if (worker) runInWorker(worker, order, deliver);
    else await runOnMainThread(order, deliver, () => isCancelled);
  };
  begin().catch((error) => deliver({ kind: "refused", text: error instanceof Error ? error.message : String(error) }));
  return cancel;
}

/**
 * @param {Worker} worker
 * @param {Order} order
 * @param {OnReport} deliver
 */
function runInWorker(worker, order, deliver) {
  worker.onmessage = ({ data }) => deliver(data);
  worker.onerror = (event) => {
    event.preventDefault();
    deliver({ kind: "trapped" });
  };
  worker.postMessage(order);
}

/**
 * @param {Order} order
 * @param {OnReport} deliver
 * @param {() => boolean} isCancelled
 */
async function runOnMainThread(order, deliver, isCancelled) {
  const advance = (await Engine.make()).errand(order);
  try {
    while (!isCancelled() && !advance(SLICE_MS, deliver)) await new Promise((resolve) => setTimeout(resolve));
  } catch (error) {
    if (!(error instanceof EngineTrap)) throw error;
    deliver({ kind: "trapped" });
  }
}
