/**
 * Plays a second run in lockstep beside the shown one: the same story with its rules enabled, or another branch. The second run has its own
 * store and engine, follows the shown run's position, and never changes it.
 */

import { mergeLink, positionText, runOf, valueIn } from "../pure/link.js";
import { eachTick, ignoreTrap, replayRun } from "../sim/replay.js";
import { rowText } from "../pure/labels.js";
import { linkOf } from "./branches.js";
import { messageOf } from "./errors.js";
import { branchOf } from "./store.js";
import { viewingOf } from "./story/viewing.js";

/**
 * @typedef {object} Parts the state modules of the second run
 * @property {{ store: import("./store.js").Store, commands: import("./run/commands.js").Commands, now: import("./now.js").Now,
 *   copies: import("./copies.js").Copies }} app
 */

/**
 * @typedef {object} Pairing
 * @property {string} other the link of the second run
 * @property {[string, string]} names labels of the shown run and the second run
 * @property {number} [since] the first tick in which they can differ
 * @property {number} until the last tick to search for a divergence
 * @property {() => boolean} isGood whether the comparison still applies to the shown run
 */

/**
 * @typedef {object} Divergence the point at which two runs diverge
 * @property {number} tick
 * @property {number | null} number the number of the first event that only the shown run has
 * @property {string} here the shown run's first differing event; empty if only the other run has one
 * @property {string} there the same for the second run
 */

/** The most events of one tick that are compared. */
const EVENTS_MAX = 400;
/** Playback starts this many ticks before the runs diverge. */
const LEAD_TICKS = 12;

/** Opens and closes the side-by-side view. */
export class Beside {
  #store;
  #commands;
  #copies;
  #makeParts;
  /** @type {(() => void) | null} */
  #unsubscribe = null;
  #opening = new AbortController();

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./run/commands.js").Commands} commands
   * @param {import("./copies.js").Copies} copies
   * @param {() => Parts} makeParts
   */
  constructor(store, commands, copies, makeParts) {
    this.#store = store;
    this.#commands = commands;
    this.#copies = copies;
    this.#makeParts = makeParts;
  }

  /** Compares the shown story, which has rules disabled, with the same story with them enabled. */
  async openRules() {
    const withRules = this.#linkWithRules();
    const count = this.#store.state.run.frame?.mutations.filter(({ on }) => on).length ?? 0;
    const rules = count === 1 ? "the rule" : "the rules";
    if (withRules === null) return;
    await this.#open({
      other: withRules,
      names: [`Without ${rules}`, `With ${rules}`],
      until: this.#store.state.run.shown.tick,
      isGood: () => this.#linkWithRules() === withRules,
    });
  }

  /**
   * Compares the shown branch with another one, at the current tick.
   * @param {number} id the other branch's id
   */
  async openBranch(id) {
    const { branches } = this.#store.state.run;
    const [own, other] = [branchOf(this.#store.state), branches.find((branch) => branch.id === id)];
    if (!own || !other) return;
    const link = linkOf(own, null);
    /** @type {Pairing} */
    const pairing = {
      other: linkOf(other, null),
      names: [own.name, other.name],
      until: Math.min(own.live.tick, other.live.tick),
      isGood: () => this.#shownLink() === link,
    };
    this.#store.route.showRun();
    await this.#open(pairing, false);
  }

  /**
   * Compares the shown run with the same run under other actions.
   * @param {string} acts all of them, in script syntax
   * @param {string} name
   * @param {number} since the first tick in which the two differ
   */
  async openVariant(acts, name, since) {
    const link = this.#shownLink();
    if (link === null) return;
    const other = mergeLink(link, { act: acts || null });
    await this.#open({ other, names: ["This run", name], since, until: since, isGood: () => this.#shownLink() === link });
  }

  /**
   * Reopens a shared comparison at the current tick.
   * @param {string} other link of the second run
   * @param {[string, string]} names
   */
  async restore(other, names) {
    const link = this.#shownLink();
    try {
      await this.#open({ other: runOf(other), names, until: this.#store.state.run.shown.tick, isGood: () => this.#shownLink() === link }, false);
    } catch (error) {
      this.#store.notices.notify(`The side-by-side run in this URL cannot be opened: ${messageOf(error)}`, "warn");
    }
  }

  /**
   * Shows both runs, and plays them from shortly before they diverge.
   * @param {Pairing} pairing
   * @param {boolean} replays false to stay at the current tick
   */
  async #open({ other, names, since = 1, until, isGood }, replays = true) {
    this.close();
    this.#opening = new AbortController();
    const { signal } = this.#opening;
    const isWanted = () => !signal.aborted;
    if (this.#shownLink() === null) return;
    const parts = this.#makeParts();
    const [parting] = await Promise.all([
      findDivergence(this.#copies, other, since, until, isWanted).catch(ignoreTrap),
      parts.app.commands.open(other, { isCalm: true }),
    ]);
    if (!isWanted() || !isGood()) return;
    this.#store.run.set({ beside: { app: parts.app, names, parting } });
    this.#store.selection.showTable(this.#store.state.selection.table);
    this.#follow(parts, isGood);
    if (!replays) return;
    if (this.#store.state.route.level !== "messages") this.#store.route.showView("overview");
    if (parting === null) return;
    await this.#commands.send("step", async ({ moves }) => {
      const at = { tick: Math.max(0, parting.tick - LEAD_TICKS), step: 0 };
      if (isWanted() && (await moves.seek(at))) this.#store.playback.play();
    });
  }

  /** Closes the second run. */
  close() {
    this.#opening.abort();
    this.#unsubscribe?.();
    this.#unsubscribe = null;
    if (this.#store.state.run.beside !== null) this.#store.run.set({ beside: null });
  }

  /**
   * @param {Parts} parts
   * @param {() => boolean} isGood
   */
  #follow({ app }, isGood) {
    let seen = "";
    const go = () => {
      app.store.playback.shareViewing(viewingOf(this.#store.state));
      const { shown } = this.#store.state.run;
      if (positionText(shown) === seen) return;
      seen = positionText(shown);
      // The runs have different events within a tick, so the second run waits at the start of the tick.
      const tick = shown.step > 0 ? shown.tick - 1 : shown.tick;
      const at = { tick: Math.max(0, tick), step: 0 };
      void app.commands.send("move", ({ seeker }) => seeker.go(app.store.state.run.branch, at));
    };
    this.#unsubscribe = this.#store.subscribe(() => {
      // Opening another run, or acting in this one, invalidates the comparison.
      if (isGood()) go();
      else this.close();
    });
    go();
  }

  /** @returns {string | null} the link of the shown run */
  #shownLink() {
    const branch = branchOf(this.#store.state);
    return branch && linkOf(branch, null);
  }

  /** @returns {string | null} the link of the shown run with its story's rules enabled; null if they already are */
  #linkWithRules() {
    const branch = branchOf(this.#store.state);
    if (!branch?.telling) return null;
    const link = linkOf(branch, null);
    const withRules = mergeLink(link, { mutations: valueIn(branch.telling.link, "mutations") });
    return withRules === link ? null : withRules;
  }
}

/**
 * @param {import("./copies.js").Copies} copies of the shown run
 * @param {string} other
 * @param {number} first the first tick to compare
 * @param {number} ticksMax
 * @param {() => boolean} isWanted
 * @returns {Promise<Divergence | null>} the first divergence between the two runs, up to `ticksMax`
 */
async function findDivergence(copies, other, first, ticksMax, isWanted) {
  const [here, there] = await Promise.all([copies.at(first - 1, isWanted), replayRun(other, first - 1, isWanted)]);
  if (!here || !there) return null;
  let divergence = null;
  const step = (/** @type {number} */ tick) => {
    for (const sim of [here, there]) sim.advanceTicks(1);
    divergence = here.hash() === there.hash() ? null : differenceAt(tick, here, there);
    return !divergence;
  };
  await eachTick(first, ticksMax, step, isWanted);
  return divergence;
}

/**
 * @param {number} tick
 * @param {import("../sim/engine.js").Sim} here
 * @param {import("../sim/engine.js").Sim} there
 * @returns {Divergence}
 */
function differenceAt(tick, here, there) {
  const [own, others] = [here, there].map((sim) => {
    const { next_event, groups } = sim.frame();
    return sim.events(Math.max(0, next_event - EVENTS_MAX), EVENTS_MAX, groups).filter((row) => row.tick === tick);
  });
  const first = own?.findIndex((row, index) => rowText(row) !== rowText(others?.[index] ?? row)) ?? -1;
  const place = first >= 0 ? first : Math.min(own?.length ?? 0, others?.length ?? 0);
  const [mine, theirs] = [own?.[place], others?.[place]];
  return { tick, number: mine?.number ?? null, here: mine ? rowText(mine) : "", there: theirs ? rowText(theirs) : "" };
}
