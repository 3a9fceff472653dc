/** Replays one version of a run at a time in a web worker, so that a drag never waits for the simulator. */

import { Engine, EngineTrap, openWorker, RunTooLarge } from "./engine.js";
import { nextSlice } from "./replay.js";
import { VariantReplayer } from "./variants.js";

/** @import { Heartbeat, VariantReport, VariantsOrder } from "../pure/types.js" */

/** @typedef {Extract<VariantReport, { kind: "replayed" }>} Replayed */

/** After an error, close it and use another. */
export class Previewer {
  /** If the engine cannot be downloaded, the replay on the main thread reports that. */
  #worker = openWorker().catch(() => null);
  #local = new VariantReplayer(async () => (await Engine.make()).instance);
  #isClosed = false;
  #cancel = () => {};

  /** @param {VariantsOrder} order of one variant @returns {Promise<Replayed | null>} null once it is closed */
  async replay(order) {
    const worker = await this.#worker;
    if (this.#isClosed) return null;
    const report = await (worker ? this.#inWorker(worker, order) : this.#inSlices(order));
    if (report?.kind === "refused") throw new RunTooLarge(report.text);
    return report?.kind === "replayed" ? report : null;
  }

  close() {
    this.#isClosed = true;
    this.#cancel();
    void this.#worker.then((worker) => worker?.terminate());
  }

  /** @param {Worker} worker @param {VariantsOrder} order @returns {Promise<VariantReport | null>} */
  #inWorker(worker, order) {
    return new Promise((resolve, reject) => {
      this.#cancel = () => resolve(null);
      worker.onmessage = (/** @type {MessageEvent<VariantReport | Heartbeat>} */ { data }) => {
        if (data.kind === "replayed" || data.kind === "refused") resolve(data);
      };
      worker.onerror = (event) => {
        event.preventDefault();
        reject(new EngineTrap(event.message));
      };
      worker.postMessage(order);
    });
  }

  /** @param {VariantsOrder} order */
  async #inSlices(order) {
    try {
      for await (const report of this.#local.replay(order)) {
        if (report || this.#isClosed) return report;
        await nextSlice();
      }
      return null;
    } catch (error) {
      throw new EngineTrap(error);
    }
  }
}
