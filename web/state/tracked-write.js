/**
 * Tracks the user's latest write, for its caption. The write's request number is read from the frame at its tick. If that tick was skipped,
 * by a seek or a URL, it is replayed in a second engine.
 */

import { mergeLink, tickOf } from "../pure/link.js";
import { requestOf, describeWrite, writerOf } from "../pure/written.js";

/** @typedef {import("../pure/types.js").Frame} Frame */

/** Tracks writes in one run. */
export class TrackedWrite {
  #cluster;
  #playAhead;
  #onChange;
  /** The actions up to the write, and the resulting request once it is known. */
  #known = { acts: "", request: /** @type {import("../pure/written.js").Request | null} */ (null) };

  /**
   * @param {string} cluster the link of the run without its actions
   * @param {typeof import("./story/lookahead.js").playAhead} ahead
   * @param {() => void} onChange called when a replay has identified the request
   */
  constructor(cluster, ahead, onChange) {
    this.#cluster = cluster;
    this.#playAhead = ahead;
    this.#onChange = onChange;
  }

  /**
   * @param {Frame} frame
   * @param {string[]} acts the user's actions so far
   * @param {import("../pure/types.js").EventRow[]} rows
   * @returns {{ title: string, text: string } | null} a caption on the write's progress; null if there is no write or it is not identified
   *   yet
   */
  words(frame, acts, rows) {
    const last = acts.findLastIndex((act) => writerOf(act) !== null);
    const act = acts[last];
    if (act === undefined) return null;
    const until = acts.slice(0, last + 1).join("_");
    if (until !== this.#known.acts) {
      const isHere = frame.tick === tickOf(act) && frame.step === 0 && frame.group === writerOf(act)?.group;
      this.#known = { acts: until, request: isHere ? requestOf(act, frame) : null };
      if (!isHere) void this.#find(until, act);
    }
    const { request } = this.#known;
    return request && describeWrite(request, frame, rows);
  }

  /**
   * @param {string} acts
   * @param {string} act the last of `acts`, which is the write
   */
  async #find(acts, act) {
    const tick = tickOf(act);
    await this.#playAhead(mergeLink(this.#cluster, { act: acts }), tick, (sim, at) => {
      if (acts !== this.#known.acts) return false;
      if (at < tick) return true;
      sim.selectGroup(writerOf(act)?.group ?? "g0");
      this.#known = { acts, request: requestOf(act, sim.frame()) };
      return false;
    });
    if (acts === this.#known.acts) this.#onChange();
  }
}
