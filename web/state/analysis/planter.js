/** Runs “Plant a bug”: fuzzes the seeds that `state.planted` names, shrinks a failure, and narrates it. */

import { BUGS, bugRun, replayStory, SEEDS, TICKS } from "../../pure/analysis/bugs.js";
import { mergeLink, valueIn } from "../../pure/link.js";
import { oncePer } from "../../pure/memo.js";
import { randomSeed } from "../../pure/new-run.js";
import { resumable, startRun } from "../../sim/replay.js";
import { fuzzerOf } from "./fuzzer.js";

/**
 * @typedef {import("../../pure/types.js").Finding} Finding
 * @typedef {object} Planted
 * @property {string} bug its id
 * @property {number | null} first the first seed; null for fresh ones
 * @property {boolean} isFixed
 * @property {Finding[]} [failed] the failures with the bug, once every seed has run
 * @property {string} [replay] the Markdown of the last replay
 */

/** A failure that shrinks to more steps is hard to follow, so another is tried. */
const STEPS_MAX = 5;
const TRIES_MAX = 4;
/** Failures near this tick have enough faults to be worth shrinking, and few enough to shrink quickly. */
const BEST_TICK = 700;

class Planter {
  #store;
  /** The search that was last started. */
  #key = "";
  /** The failures to try next. @type {Finding[]} */
  #queue = [];

  /** @param {import("../store.js").Store} store */
  constructor(store) {
    this.#store = store;
    store.subscribe(() => queueMicrotask(() => this.#follow()));
    this.#follow();
  }

  get bug() {
    return BUGS.find(({ id }) => id === this.#store.state.planted?.bug);
  }

  /** @param {string} bug @param {number | null} first */
  plant(bug, first = null) {
    this.#key = "";
    this.#store.change({ planted: { bug, first, isFixed: false } });
    this.#follow();
  }

  stop() {
    this.#queue = [];
    fuzzerOf(this.#store).stop();
    fuzzerOf(this.#store).stopShrinking();
  }

  /** @param {Finding} finding @param {Finding[]} others to try if it does not shrink well */
  shrink(finding, others = []) {
    this.#queue = others;
    fuzzerOf(this.#store).shrink(finding, finding.property?.[0]);
  }

  #follow() {
    const { bug } = this;
    const store = this.#store;
    const { planted, hunt, small } = store.state;
    if (!planted || !bug) {
      this.#key = "";
      return;
    }
    const first = planted.first ?? Number(randomSeed());
    const key = `${bug.id} ${first} ${planted.isFixed}`;
    if (key !== this.#key) {
      [this.#key, this.#queue] = [key, []];
      store.change({ planted: { ...planted, first }, small: null });
      fuzzerOf(store).sweep(bugRun(bug, planted.isFixed), planted.isFixed ? [] : [bug.rule], { first, seeds: SEEDS, ticks: TICKS }, false);
    } else if (!planted.isFixed && !planted.failed && hunt?.played === SEEDS) {
      store.update("planted", { failed: hunt.found });
      const distance = (/** @type {Finding} */ { tick }) => Math.abs(tick - BEST_TICK);
      const [best, ...others] = hunt.found.filter(({ property }) => property).sort((a, b) => distance(a) - distance(b) || a.seed - b.seed);
      if (best && !small) this.shrink(best, others.slice(0, TRIES_MAX - 1));
    } else if ((small?.result?.acts.length ?? 0) > STEPS_MAX && this.#queue.length > 0) {
      this.shrink(this.#queue[0], this.#queue.slice(1));
    }
  }

  /** @returns {Promise<string | null>} the story of the shrunk failure; null if that has been replaced meanwhile */
  async narrate() {
    const { bug } = this;
    const { hunt, small } = this.#store.state;
    const invariant = hunt?.found.find(({ seed }) => seed === small?.seed)?.property?.[0];
    if (!bug || !small?.result || !invariant) return null;
    const { link: shrunk, acts, steps } = small.result;
    const isWanted = () => this.#store.state.small === small;
    const faults = acts.map((act, index) => ({ act, text: steps[index].replace(/^At tick \d+: /, "") }));
    // The shrinker restores the default request mix, but a lost write says more than a lost read.
    for (const link of [mergeLink(shrunk, { plane: "producer", hash: null }), shrunk]) {
      const history = await resumable((engine) => engine.history(link, invariant, 0))((advance) => advance(Number(valueIn(link, "at"))), isWanted);
      if (!history?.violation) continue;
      const run = await startRun(link);
      run.advanceTicks(history.lines.at(-1)?.tick ?? 0);
      const { groups } = run.frame();
      const replay = replayStory(bug, link, faults, history, (event) => run.events(event, 1, groups).find(({ number }) => number === event)?.tick ?? 0);
      this.#store.update("planted", { replay });
      return replay;
    }
    return null;
  }
}

export const planterOf = oncePer((/** @type {import("../store.js").Store} */ store) => new Planter(store));
