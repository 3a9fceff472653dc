/**
 * Follows the last write that a person asked for in a run. Which request it became is read off the tick in which it was asked
 * for; who comes from elsewhere did not see that tick, and it is played anew. Must never touch the run that is shown.
 */

import { mergeLink, tickOf } from "../pure/link.js";
import { requestOf, tellRequest, writerOf } from "../pure/written.js";

/** @typedef {import("../pure/types.js").Frame} Frame */

/** One for a run. */
export class Errand {
  #cluster;
  #ahead;
  #tell;
  /** The acts up to the write, and the request that it became, where that is known. */
  #known = { acts: "", request: /** @type {import("../pure/written.js").Request | null} */ (null) };

  /**
   * @param {string} cluster the link of the run without acts
   * @param {typeof import("./story/lookahead.js").playAhead} ahead
   * @param {() => void} tell that more is known
   */
  constructor(cluster, ahead, tell) {
    this.#cluster = cluster;
    this.#ahead = ahead;
    this.#tell = tell;
  }

  /**
   * @param {Frame} frame
   * @param {string[]} acts of the person, until now
   * @param {import("../pure/types.js").EventRow[]} rows
   * @returns {{ title: string, text: string } | null} where the write is; nothing where there is none, or it is not known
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
    return request && tellRequest(request, frame, rows);
  }

  /**
   * @param {string} acts
   * @param {string} act the last of them
   */
  async #find(acts, act) {
    const tick = tickOf(act);
    await this.#ahead(mergeLink(this.#cluster, { act: acts }), tick, (sim, at) => {
      if (acts !== this.#known.acts) return false;
      if (at < tick) return true;
      sim.selectGroup(writerOf(act)?.group ?? "g0");
      this.#known = { acts, request: requestOf(act, sim.frame()) };
      return false;
    });
    if (acts === this.#known.acts) this.#tell();
  }
}
