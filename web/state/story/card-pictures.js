/** Reads the pictures that cards show in the cluster's place, from runs of their own. One call at a time. */

import { replayTo } from "../../sim/replay.js";

/**
 * @import { CardPicture, Plan } from "../../pure/story/card-picture.js"
 * @import { Sim } from "../../sim/engine.js"
 * @import { IsWanted, OpenRun } from "../../sim/replay.js"
 */

export class CardPictures {
  #open;
  /** Those of the last picture. Playing them on is cheaper than opening new ones. @type {Map<string, Sim>} */
  #runs = new Map();

  /** @param {OpenRun} open */
  constructor(open) {
    this.#open = open;
  }

  /** @param {Plan} plan @param {IsWanted} isWanted @returns {Promise<CardPicture | null>} null if cancelled */
  async read({ links, tick, read }, isWanted) {
    const spares = this.#runs;
    // An instance that traps must not be called again.
    this.#runs = new Map();
    const runs = new Map();
    for (const [index, link] of links.entries()) {
      // A seed that is named twice is played twice.
      const key = `${index} ${link}`;
      const spare = spares.get(key);
      const sim = spare && spare.tick() <= tick ? spare : await this.#open(link, tick, isWanted);
      if (!sim || !(await replayTo(sim, tick, isWanted))) return null;
      runs.set(key, sim);
    }
    const picture = read([...runs.values()]);
    this.#runs = runs;
    return picture;
  }
}
