/** Lets a long replay yield to the page, so that typing stays responsive. */

import { nextSlice } from "../slices.js";

const SLICE_MS = 8;

export class Pacer {
  #since = performance.now();

  get isDue() {
    return performance.now() - this.#since > SLICE_MS;
  }

  async pause() {
    await nextSlice();
    this.#since = performance.now();
  }
}
