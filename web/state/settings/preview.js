/** Asks the engine about a run that is not shown: the defaults, a fault profile, or quorums that are being edited. */

import { startRun } from "../../sim/replay.js";

/** @import { Run } from "../../pure/settings/random-faults.js" */

/** @param {string} link @returns {Promise<Run | null>} the run at tick 0, or null if it does not start */
export async function previewRun(link) {
  try {
    const sim = await startRun(link);
    return { frame: sim.frame(), settings: sim.catalog().settings };
  } catch {
    return null;
  }
}

/** Keeps the latest preview, for a panel that renders synchronously. */
export class Preview {
  #onReady;
  #link = "";
  /** @type {Run | null} */
  #run = null;

  /** @param {() => void} onReady */
  constructor(onReady) {
    this.#onReady = onReady;
  }

  /** @param {string} link @returns {Run | null} null until it is ready */
  of(link) {
    if (link !== this.#link) void this.#load(link);
    return this.#run;
  }

  /** @param {string} link */
  async #load(link) {
    this.#link = link;
    this.#run = null;
    const run = await previewRun(link);
    if (link !== this.#link) return;
    this.#run = run;
    this.#onReady();
  }
}
