/** Replays versions of a run for the lanes and the table, without the shown run and with as little recording as they need. */

import { recordedParts } from "../../pure/fault-edit/handle.js";
import { actsAfter, actsUpTo, mergeLink } from "../../pure/link.js";
import { Engine } from "../../sim/engine.js";
import { replayTo } from "../../sim/replay.js";

/** @import { Sim } from "../../sim/engine.js" */
/** @import { IsWanted } from "../../sim/replay.js" */
/** @import { Preview, Version } from "../slices/fault-edit.js" */

/** A replay resumes about this long before its fault, so that the fault can move back without a new start. */
const MARGIN_TICKS = 300;
/** The summary has this many columns for each window of Overview, up to a limit. */
const COLUMNS = { each: 700, windowTicks: 6000, max: 2800 };

/** One replay at a time. After an error, use another. */
export class Previewer {
  #cluster;
  /** The run shortly before the fault, and its actions up to there. @type {{ sim: Sim, past: string } | null} */
  #checkpoint = null;
  /** @type {Sim | null} */
  #copy = null;

  /** @param {string} cluster the run's link without actions */
  constructor(cluster) {
    this.#cluster = cluster;
  }

  /**
   * @param {Version} version
   * @param {{ horizon: number, group: string }} view
   * @param {IsWanted} isWanted
   * @returns {Promise<Omit<Preview, "key"> | null>} null if cancelled
   */
  async replay({ acts, fault }, { horizon, group }, isWanted) {
    const source = await this.#before(acts, Math.min(horizon, fault.from) - MARGIN_TICKS, isWanted);
    if (!source) return null;
    const copy = this.#copy && source.canCopyInto(this.#copy) ? this.#copy : (await Engine.make()).blank();
    this.#copy = copy;
    source.copyInto(copy);
    copy.plan(actsAfter(acts, copy.tick()));
    if (!(await replayTo(copy, horizon, isWanted))) return null;
    const outcome = copy.runOutcome(group);
    const strip = copy.strip(0, horizon, Math.min(COLUMNS.max, COLUMNS.each * Math.ceil(horizon / COLUMNS.windowTicks)));
    const [part] = recordedParts(strip, fault);
    return { fault, strip, outcome, service: part && copy.serviceDuring(part.id) };
  }

  /** @param {string[]} acts @param {number} tick @param {IsWanted} isWanted @returns {Promise<Sim | null>} their run, near that tick */
  async #before(acts, tick, isWanted) {
    const known = this.#checkpoint;
    const isValid = known !== null && known.past === actsUpTo(acts, known.sim.tick()).join();
    if (isValid && known.sim.tick() >= tick - MARGIN_TICKS) return known.sim;
    this.#checkpoint = null;
    const sim = isValid ? known.sim : (await Engine.make()).preview(mergeLink(this.#cluster, { act: acts.join("_") || null }));
    sim.plan(actsAfter(acts, sim.tick()));
    if (!(await replayTo(sim, tick, isWanted))) return null;
    this.#checkpoint = { sim, past: actsUpTo(acts, sim.tick()).join() };
    return sim;
  }
}
