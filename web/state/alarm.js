/**
 * Stops a run where a property is found violated, once for each property, so that it can go on past it, and says what that
 * means to whoever does not see the stage. Must never judge a property itself.
 */

import { secondsText } from "../pure/format.js";
import { violatedProperties } from "../pure/violations.js";

/** One for the page. */
export class Alarm {
  #store;
  /** @type {Set<string>} */
  #heard = new Set();

  /** @param {import("./store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** Another run begins. */
  reset() {
    this.#heard.clear();
  }

  /** Takes note of the frame's violations without pausing. @param {import("../pure/types.js").Frame} frame */
  skip({ violations }) {
    for (const { property } of violations) this.#heard.add(property);
  }

  /** @param {import("../pure/types.js").Frame} frame */
  heed({ violations }) {
    const fresh = violatedProperties(violations).filter(({ property }) => !this.#heard.has(property));
    const [worst] = fresh;
    if (!worst) return;
    for (const { property } of fresh) this.#heard.add(property);
    this.#store.playback.pause();
    this.#store.notices.say(`${worst.first.words} Paused at ${secondsText(worst.first.tick)}.`);
  }
}
