/** Loads the Messages level a page at a time. The shown run answers if it can, and otherwise a copy does. */

import { readMessages, readSequence } from "../../pure/messages/read.js";
import { narrow } from "../../pure/messages/scale.js";
import { ignoreTrap, replayTo } from "../../sim/replay.js";
import { liveOf } from "../store.js";

/** @import { Sequence } from "../../pure/engine-types.js" */
/** @import { Source } from "../../pure/messages/read.js" */
/** @import { Messages } from "../../pure/messages/types.js" */
/** @import { Range } from "../../pure/timeline/types.js" */
/** @import { Sim } from "../../sim/engine.js" */
/** @import { App } from "../parts.js" */

/**
 * @typedef {Pick<App, "store" | "now" | "copies">} Run
 * @typedef {object} PageRequest
 * @property {Range} bounds
 * @property {number} tick which the page must contain
 * @property {number} capacity
 * @property {number} past the share of the page that lies before the tick
 * @property {boolean} showsAll
 */

/** @template T @typedef {(source: Source, range: Range, showsAll: boolean) => T} Reader */

/** How busy a run is shows only on reading it, so the range starts short and grows. */
const REACH = { first: 40, growth: 4, max: 30_000 };
/** A copy runs this far past the range, to see how the messages and waits at its end turn out. */
const MARGIN_TICKS = 20;

/** Finds a simulator that knows a range of one run. It is good for one page. */
class Cursor {
  /** @type {Sim | null} */
  copy;
  #run;
  #isLoaded = false;

  /** @param {Run} run @param {Sim | null} spare */
  constructor(run, spare) {
    this.#run = run;
    this.copy = spare;
  }

  /**
   * @template {Sequence} T
   * @param {Range} range
   * @param {(source: Source) => T} read
   * @returns {Promise<T | null>} null if another run has been opened
   */
  async read({ from, to }, read) {
    const { store, now, copies } = this.#run;
    const { shown, trap } = store.state.run;
    const live = liveOf(store.state).tick;
    const end = to <= live ? Math.min(live, to + MARGIN_TICKS) : to + MARGIN_TICKS;
    const wholeTicks = shown.step > 0 ? shown.tick - 1 : shown.tick;
    const isKnown = !this.#isLoaded && !now.isBusy && !trap && wholeTicks >= end;
    const known = isKnown ? read(/** @type {Source} */ (now)) : null;
    if (known && (known.retained_from <= from || shown.tick === end)) return known;
    if (this.#isLoaded && this.copy) {
      await replayTo(this.copy, end, () => true);
      const result = read(this.copy);
      if (result.retained_from <= from || this.copy.tick() === end) return result;
    }
    this.copy = await copies.at(end, undefined, this.copy);
    this.#isLoaded = true;
    return this.copy && read(this.copy);
  }
}

export class MessagePages {
  #app;
  /** Overwriting a copy is quicker than making one. @type {(Sim | null)[]} */
  #spares = [];

  /** @param {App} app */
  constructor(app) {
    this.#app = app;
  }

  /** @param {PageRequest} request @returns {Promise<Messages | null>} null if another run has been opened */
  async load(request) {
    const { beside } = this.#app.store.state.run;
    const page = await this.#read(request, readMessages);
    return page && { ...page, names: beside?.names, divergence: beside?.parting?.tick };
  }

  /** Like `load`, without the costlier data that only a drawing needs. @param {PageRequest} request */
  search(request) {
    return this.#read(request, readSequence);
  }

  /**
   * @template {Sequence} T
   * @param {PageRequest} request
   * @param {Reader<T>} reader
   * @returns {Promise<{ runs: T[], range: Range } | null>}
   */
  async #read(request, reader) {
    const { state } = this.#app.store;
    const { beside } = state.run;
    const spares = this.#spares.splice(0);
    const runs = beside ? [this.#app, beside.app] : [this.#app];
    const cursors = runs.map((run, index) => new Cursor(run, spares[index] ?? null));
    try {
      const range = await findRange(cursors, request);
      const read = range && (await readAll(cursors, range, request.showsAll, reader));
      this.#spares = cursors.map(({ copy }) => copy);
      return read && { runs: read, range };
    } catch (error) {
      ignoreTrap(error);
      // The engine will crash in a later tick, which must not hide what has happened so far.
      const bounds = { from: request.bounds.from, to: Math.min(request.bounds.to, liveOf(state).tick) };
      return bounds.to < request.bounds.to ? this.#read({ ...request, bounds }, reader) : null;
    }
  }
}

/**
 * @template {Sequence} T
 * @param {Cursor[]} cursors
 * @param {Range} range
 * @param {boolean} showsAll
 * @param {Reader<T>} reader
 */
async function readAll(cursors, range, showsAll, reader) {
  const reading = cursors.map((cursor) => cursor.read(range, (source) => reader(source, range, showsAll)));
  const runs = await Promise.all(reading);
  return runs.every((run) => run !== null) ? runs : null;
}

/** @param {Cursor[]} cursors @param {PageRequest} request @returns {Promise<Range | null>} */
async function findRange(cursors, request) {
  const { bounds, tick, showsAll } = request;
  /** @type {Range | undefined} */
  let range;
  let [back, ahead] = [REACH.first, REACH.first];
  for (;;) {
    const wanted = { from: Math.max(bounds.from, tick - back), to: Math.min(bounds.to, tick + ahead) };
    const sequences = await readAll(cursors, wanted, showsAll, readSequence);
    if (!sequences) return null;
    const retained = Math.max(wanted.from, ...sequences.map((run) => run.retained_from));
    // A burst further ahead has pushed the page's own events out of the engine's memory.
    if (range && retained > tick) return range;
    range = narrow(sequences, { from: Math.min(tick, retained), to: wanted.to }, request);
    const growsBack = range.from === tick - back && back < REACH.max;
    const growsAhead = range.to === tick + ahead && ahead < REACH.max;
    if (!growsBack && !growsAhead) return range;
    if (growsBack) back *= REACH.growth;
    if (growsAhead) ahead *= REACH.growth;
  }
}
