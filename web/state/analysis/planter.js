/** “Plant a bug”: starts the sweep that `jobs.planted` asks for, and meanwhile picks a failure to shrink and explain. */

import { BUGS, bugRun, hasHarm, isClearExample, seedCount, TICKS } from "../../pure/bugs/ladder.js";
import { mergeLink } from "../../pure/link.js";
import { randomSeed } from "../../pure/new-run.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { messageOf } from "../errors.js";
import { Examiner, lastTick } from "./examiner.js";
import { Fuzzer, seedResult } from "./fuzzer.js";
import { withoutBug } from "./without-bug.js";

/** @import { Finding } from "../../pure/types.js" */
/** @import { Planted } from "../slices/jobs.js" */
/** @import { Store } from "../store.js" */
/** @import { Jobs } from "./jobs.js" */
/** @import { ToldRun } from "./without-bug.js" */

/** @typedef {{ side: "broken" | "fixed", start: number | null }} Watched start: a step to pause at; null plays */

/**
 * @typedef {object} Comparison a failure, shrunk if it can be, and the same run without the bug
 * @property {ToldRun} broken
 * @property {ToldRun | null} fixed null until it has been played
 * @property {string} error why it could not be played
 * @property {Watched | null} watched the run that plays in the search's place
 */

const OTHER_RULE = { embedSeeds: 120 };

export class Planter {
  #store;
  #fuzzer;
  #examiner;
  #isEmbed = false;
  /** @type {(() => void) | undefined} */
  #unsubscribe;
  /** The request that was last acted on. @type {Planted | null} */
  #started = null;
  /** The failures that were examined. Null once one is chosen, or the visitor has stopped. @type {Set<number> | null} */
  #tried = null;

  /** @param {Store} store @param {Jobs} jobs */
  constructor(store, jobs) {
    this.#store = store;
    this.#fuzzer = jobs.get(Fuzzer);
    this.#examiner = jobs.get(Examiner);
  }

  /** Acts on requests from now on, on any screen. @param {boolean} isEmbed an embed runs fewer seeds */
  follow(isEmbed) {
    const check = () => queueMicrotask(() => this.#check());
    this.#isEmbed = isEmbed;
    this.#unsubscribe ??= this.#store.subscribe(check);
    check();
  }

  /** The planted bug, if it is one of those that have their own faults and a diff. */
  get preset() {
    return BUGS.find(({ id }) => id === this.#store.state.jobs.planted?.bug);
  }

  /** The rule that the planted bug breaks. */
  get rule() {
    const { run, jobs } = this.#store.state;
    const wanted = this.preset?.rule ?? jobs.planted?.bug;
    return run.frame?.mutations.find(({ id }) => id === wanted);
  }

  /** The sweep of the current request, once it has started. */
  get sweep() {
    const { planted, plantedSweep } = this.#store.state.jobs;
    return planted === this.#started ? plantedSweep : null;
  }

  /** @param {string} bug @param {number | null} first */
  plant(bug, first = null) {
    this.#store.jobs.set({ planted: { bug, first, isFixed: false } });
    this.#check();
  }

  stop() {
    this.#stopChoosing();
    this.#examiner.stopShrinking("bug");
    if (this.#store.state.jobs.plantedSweep?.isRunning) this.#fuzzer.stop();
  }

  /** @param {number} seed */
  choose(seed) {
    this.#stopChoosing();
    void this.#select(seed);
  }

  #stopChoosing() {
    this.#tried = null;
    this.#store.jobs.update("plantedSweep", { isChoosing: false });
  }

  #check() {
    const { jobs, run } = this.#store.state;
    if (jobs.planted && jobs.planted !== this.#started && run.frame) return this.#start(jobs.planted);
    void this.#compare();
    const { sweep, preset } = this;
    const tried = this.#tried;
    if (!tried || !sweep || sweep.isChoosing) return;
    if (!preset) return this.#chooseAny(sweep.found);
    const next = sweep.found.find((finding) => !tried.has(finding.seed) && hasHarm(preset, finding));
    if (next) void this.#consider(next, tried);
  }

  /** Only a violation can be shrunk, so any other failure is shown only until one is found. @param {Finding[]} found */
  #chooseAny(found) {
    const violation = found.find(({ property }) => property !== null);
    if (violation) this.choose(violation.seed);
    else if (found.length > 0 && !this.#store.state.jobs.selected.bug) void this.#select(found[0].seed);
  }

  /**
   * A preset needs a clear example, which is quicker to see than to shrink.
   * @param {Finding} finding
   * @param {Set<number>} tried
   */
  async #consider({ seed, link, property }, tried) {
    const { jobs } = this.#store;
    const isWanted = () => this.#tried === tried;
    tried.add(seed);
    jobs.update("plantedSweep", { isChoosing: true });
    const question = property?.[0] ?? "run";
    const whole = await whatHappenedIn(link, lastTick({ link }), { question }, isWanted).catch(() => null);
    const isPromising = whole !== null && isClearExample(whole);
    if (isPromising && isWanted()) await this.#select(seed);
    if (!isWanted()) return;
    const { whatHappened, error } = jobs.value.selected.bug ?? {};
    const isChosen = whatHappened && isClearExample(whatHappened);
    const wasStopped = isPromising && !whatHappened && !error;
    if (isChosen || wasStopped) this.#tried = null;
    jobs.update("plantedSweep", { isChoosing: false });
  }

  /** Keeps the comparison in step with the selected failure, which the visitor can also shrink further. */
  async #compare() {
    const { jobs } = this.#store;
    const { selected, planted, comparison } = jobs.value;
    const { whatHappened: result = null, link = "", shrunkLink, invariant = "run" } = selected.bug ?? {};
    if (result === (comparison?.broken.result ?? null)) return;
    if (!result) return jobs.set({ comparison: null });
    // A stall is told without shrinking.
    const broken = { link: shrunkLink || link, result };
    jobs.set({ comparison: { broken, fixed: null, error: "", watched: null } });
    // A seed that fails with the fix has no bug to leave out.
    if (planted?.isFixed) return;
    const isWanted = () => jobs.value.comparison?.broken === broken;
    const outcome = await withoutBug(broken, invariant, isWanted).then(
      (fixed) => ({ fixed, error: "" }),
      (error) => ({ fixed: null, error: messageOf(error) }),
    );
    if (isWanted()) jobs.update("comparison", outcome);
  }

  /** @param {Planted} request */
  #start(request) {
    const { preset, rule } = this;
    const { plantedSweep, selected } = this.#store.state.jobs;
    const { bug, isFixed } = request;
    const first = request.first ?? Number(randomSeed());
    const isRetest = isFixed && this.#started?.bug === bug && this.#started.first === first;
    this.stop();
    this.#started = { bug, first, isFixed };
    this.#store.jobs.set({ planted: this.#started, plantedSweep: null });
    void this.#examiner.select("bug", null);
    if (!rule) return;
    this.#tried = isFixed ? null : new Set();
    const mutations = isFixed ? [] : [rule.id];
    // A preset's faults never reach most other rules, such as those about disks.
    const faults = preset ? { run: bugRun(preset, isFixed), isAll: false } : { run: mergeLink("v=1", { mutations: mutations[0] ?? null }), isAll: true };
    const seeds = seedCount(preset ?? OTHER_RULE, this.#isEmbed);
    const failedBefore = isRetest && plantedSweep ? plantedSweep.found.map(({ seed }) => seed) : [];
    this.#fuzzer.start("plantedSweep", { ...faults, mutations, first, seeds, ticks: TICKS, failedBefore });
    if (isRetest && preset && selected.bug?.number !== undefined) void this.#select(selected.bug.number);
  }

  /** @param {number} seed */
  async #select(seed) {
    const { sweep, preset } = this;
    if (!sweep) return;
    const result = seedResult(sweep, seed);
    // A preset's headline says what went wrong.
    void this.#examiner.select("bug", preset ? { ...result, text: "" } : result);
    await this.#examiner.shrink("bug", { isFaultsOnly: Boolean(preset) });
  }
}
