/** Runs “Plant a bug”: fuzzes the seeds that `state.planted` names, and meanwhile shrinks and explains one of them. */

import { Course } from "../../pure/bugs/course.js";
import { BUGS, bugRun, hasHarm, seedCount, TICKS } from "../../pure/bugs/ladder.js";
import { lessonOf, replayOf } from "../../pure/bugs/story.js";
import { valueIn } from "../../pure/link.js";
import { randomSeed } from "../../pure/new-run.js";
import { WorkerPool } from "../../sim/jobs.js";
import { eachTick, replayTo, startRun } from "../../sim/replay.js";
import { messageOf } from "../errors.js";
import { fuzzerOf } from "./fuzzer.js";

/**
 * @typedef {import("../../pure/types.js").Finding} Finding
 * @typedef {import("../../pure/bugs/ladder.js").Bug} Bug
 * @typedef {import("../../pure/bugs/strips.js").Summary} Summary
 * @typedef {object} Selected the seed that is shown below the field
 * @property {number} seed
 * @property {string} link
 * @property {boolean} isBusy
 * @property {Summary} [whole]
 * @property {Summary} [shrunk] the smallest run so far
 * @property {import("../../pure/bugs/story.js").Replay | null} [replay]
 * @property {string} [trouble]
 * @typedef {object} Planted
 * @property {string} bug its id
 * @property {number | null} first the first seed; null for fresh ones
 * @property {boolean} isFixed
 * @property {number[]} [failed] with the fix, the seeds that were seen to fail without it
 * @property {Selected | null} [selected]
 * @property {boolean} [isChoosing] a failure is being examined for a replay
 */

const SHRINK_SECONDS = 30;
const STRIP_COLUMNS = 700;
const EVENTS_MAX = 2000;

export class Planter {
  #store;
  #isEmbed;
  #shrinkPool = new WorkerPool();
  /** The search that was last started. */
  #started = { bug: "", first: 0, isFixed: false };
  /** The failures that were examined. Null once the visitor has chosen a seed, or stopped. @type {Set<number> | null} */
  #tried = null;
  /** Identifies the latest selection, so that earlier ones end. */
  #selection = {};

  /** @param {import("../store.js").Store} store @param {boolean} isEmbed */
  constructor(store, isEmbed) {
    this.#store = store;
    this.#isEmbed = isEmbed;
    store.subscribe(() => queueMicrotask(() => this.#follow()));
    queueMicrotask(() => this.#follow());
  }

  get bug() {
    return BUGS.find(({ id }) => id === this.#store.state.planted?.bug);
  }

  /** Whether `state.hunt` is the search that `state.planted` names. */
  get isStarted() {
    const [{ planted }, { bug, first, isFixed }] = [this.#store.state, this.#started];
    return planted?.bug === bug && planted.first === first && planted.isFixed === isFixed;
  }

  /** @param {string} bug @param {number | null} first */
  plant(bug, first = null) {
    this.#started = { ...this.#started, bug: "" };
    this.#store.change({ planted: { bug, first, isFixed: false } });
    this.#follow();
  }

  stop() {
    this.#tried = null;
    this.#cancelSelection();
    fuzzerOf(this.#store).stop();
    const selected = this.#store.state.planted?.selected;
    this.#store.update("planted", { isChoosing: false, selected: selected && !selected.isBusy ? selected : null });
  }

  /** @param {number} seed */
  choose(seed) {
    this.#tried = null;
    this.#store.update("planted", { isChoosing: false });
    if (this.bug) void this.#select(this.bug, seed);
  }

  #cancelSelection() {
    this.#selection = {};
    this.#shrinkPool.cancel();
  }

  #follow() {
    const { bug } = this;
    const { planted, hunt } = this.#store.state;
    if (!planted || !bug) {
      this.#started = { ...this.#started, bug: "" };
      this.#tried = null;
      this.#cancelSelection();
      return;
    }
    if (!this.isStarted) return this.#start(bug, planted);
    const tried = this.#tried;
    if (!tried || !hunt || planted.isChoosing || planted.selected?.replay) return;
    const next = hunt.found.find((finding) => !tried.has(finding.seed) && hasHarm(bug, finding));
    if (!next) return;
    tried.add(next.seed);
    void this.#consider(bug, next, () => this.#tried === tried);
  }

  /** Selects a failure if it shows the bug's harm, which is quicker to see than to shrink it. @param {Bug} bug @param {Finding} finding @param {() => boolean} isWanted */
  async #consider(bug, { seed, link }, isWanted) {
    this.#store.update("planted", { isChoosing: true });
    const lesson = await lessonOf(bug, link, (run, ticks) => courseOf(run, ticks, isWanted)).catch(() => null);
    if (lesson && isWanted()) await this.#select(bug, seed);
    if (isWanted()) this.#store.update("planted", { isChoosing: false });
  }

  /** @param {Bug} bug @param {Planted} planted */
  #start(bug, { first: given, isFixed, selected }) {
    const isSameRange = this.#started.bug === bug.id && this.#started.first === given;
    const store = this.#store;
    const first = given ?? Number(randomSeed());
    const failed = isSameRange && isFixed ? (store.state.hunt?.found.map(({ seed }) => seed) ?? []) : [];
    this.#started = { bug: bug.id, first, isFixed };
    this.#tried = isFixed ? null : new Set();
    this.#cancelSelection();
    store.change({ planted: { bug: bug.id, first, isFixed, failed }, small: null });
    fuzzerOf(store).sweep(bugRun(bug, isFixed), isFixed ? [] : [bug.rule], { first, seeds: seedCount(bug, this.#isEmbed), ticks: TICKS }, false);
    if (isSameRange && isFixed && selected) void this.#select(bug, selected.seed);
  }

  /** @param {Bug} bug @param {number} seed */
  async #select(bug, seed) {
    const store = this.#store;
    this.#cancelSelection();
    const selection = this.#selection;
    const isWanted = () => this.#selection === selection;
    const finding = store.state.hunt?.found.find((each) => each.seed === seed);
    /** @type {Selected} */
    let selected = { seed, link: finding?.link || `${bugRun(bug, this.#started.isFixed)}&seed=${seed}&at=${TICKS}`, isBusy: true };
    const publish = (/** @type {Partial<Selected>} */ change) => {
      selected = { ...selected, ...change };
      if (isWanted()) store.update("planted", { selected });
    };
    publish({});
    try {
      const whole = await summaryOf(selected.link, isWanted);
      if (whole) publish({ whole });
      if (finding?.property && isWanted()) {
        const link = await this.#shrink(finding.link, finding.property[0], isWanted, (shrunk) => publish({ shrunk }));
        publish({ replay: await replayOf(bug, link, (run, ticks) => courseOf(run, ticks, isWanted)) });
      }
      publish({ isBusy: false });
    } catch (error) {
      publish({ isBusy: false, trouble: messageOf(error) });
    }
  }

  /**
   * @param {string} run
   * @param {string} invariant
   * @param {() => boolean} isWanted
   * @param {(summary: Summary) => void} show gets smaller and smaller runs, as quickly as they can be summarised
   * @returns {Promise<string>} the shrunk run; never, if it is cancelled
   */
  #shrink(run, invariant, isWanted, show) {
    let [latest, shown, showing] = [run, run, Promise.resolve()];
    const showLatest = async () => {
      if (shown === latest) return;
      shown = latest;
      const summary = await summaryOf(shown, isWanted);
      if (summary) show(summary);
    };
    return new Promise((resolve, reject) => {
      this.#shrinkPool.start({ kind: "shrink", run, invariant, isFaultsOnly: true, seconds: SHRINK_SECONDS }, (report) => {
        if (report.kind === "refused" || report.kind === "trapped") reject(new Error("text" in report ? report.text : "The engine crashed while shrinking."));
        if (report.kind === "over") void showing.then(() => resolve(latest));
        if (report.kind !== "shrunk") return;
        latest = report.link;
        showing = showing.then(showLatest).catch(reject);
      });
    });
  }
}

/** @param {string} link @param {() => boolean} isWanted @returns {Promise<Summary | null>} of the run up to its `at` */
async function summaryOf(link, isWanted) {
  const [sim, end] = [await startRun(link), Number(valueIn(link, "at"))];
  if (!(await replayTo(sim, end, isWanted))) return null;
  const [violation] = sim.frame().violations;
  return { strip: sim.strip(0, end, STRIP_COLUMNS), violator: violation ? (violation.replicas[0] ?? 0) : null };
}

/** @param {string} link @param {number} ticks @param {() => boolean} isWanted */
async function courseOf(link, ticks, isWanted) {
  const [sim, course] = [await startRun(link), new Course()];
  const observe = (/** @type {number} */ tick) => {
    if (tick > 0) sim.advanceTicks(1);
    const frame = sim.frame();
    course.observe(frame, (from) => sim.events(from, EVENTS_MAX, frame.groups));
    return true;
  };
  return (await eachTick(0, ticks, observe, isWanted)) && course;
}
