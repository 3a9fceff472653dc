/**
 * Keeps the predictions in `state.forecast` up to date, by running a copy of the shown run ahead in time slices. A prediction is reused
 * while it is valid, and none is made during a seek.
 */

import { isValidSplit, partitionActs } from "../pure/faults.js";
import { clusterOf } from "../pure/share/still.js";
import { lastingFaults, questionsFor, situationOf } from "../pure/stage/forecast.js";
import { isDownRole } from "../pure/replica-state.js";
import { walledSplitOf } from "../pure/stage/sides.js";
import { ignoreTrap, inSlices } from "../sim/replay.js";
import { branchOf } from "./store.js";

/**
 * @typedef {import("../pure/types.js").Question} Question
 * @typedef {import("../pure/types.js").Prediction} Prediction
 * @typedef {{ key: string, faults: string, step: number, prediction: Prediction | null }} Answer prediction: null if running ahead failed
 */

/** While paused, predict only after the position has been unchanged for this long. */
const SETTLE_MS = 60;
/** The same while the timeline opens a level, which is drawn first. */
const OPENING_SETTLE_MS = 250;
const CHUNK_EVENTS = 500;
/** Predictions may use at most 1/DUTY of the main thread's time. */
const DUTY = 20;
/** Playback faster than this, in ticks per second, would outrun a prediction. */
const PACE_MAX = 640;
/** During playback, predictions other than `timeline` are recomputed after this many ticks. */
const RENEW_TICKS = 100;
/** @type {Question[]} */
const QUESTIONS = ["timeline", "sides", "remedy"];

export class Forecaster {
  #store;
  #seeker;
  #copies;
  /** The last copy, whose instance the next one reuses. @type {import("../sim/engine.js").Sim | null} */
  #spare = null;
  /** @type {Partial<Record<Question, Answer>>} */
  #answers = {};
  /** @type {unknown[]} */
  #seen = [];
  #timer = 0;
  #isRunning = false;
  #throttledUntil = 0;
  /** Counts changes to the branch's actions. The length of the list would not detect an undo followed by another action. */
  #revision = 0;

  /** @param {import("./store.js").Store} store @param {import("./run/seeker.js").Seeker} seeker @param {import("./copies.js").Copies} copies */
  constructor(store, seeker, copies) {
    this.#store = store;
    this.#seeker = seeker;
    this.#copies = copies;
    store.subscribe((state) => {
      const seen = [state.run.frame, state.selection.tool, state.playback.isPlaying, branchOf(state)?.acts];
      if (seen.every((value, index) => value === this.#seen[index])) return;
      // After a user action, predict at once instead of throttling.
      if (seen[1] !== this.#seen[1] || seen[3] !== this.#seen[3]) this.#throttledUntil = 0;
      if (seen[3] !== this.#seen[3]) this.#revision += 1;
      this.#seen = seen;
      this.#publish();
      this.#schedule();
    });
  }

  /** @returns {string[] | null} the actions of the partition that the user is building */
  #draftActs() {
    const { frame } = this.#store.state.run;
    const { tool } = this.#store.state.selection;
    if (!frame || tool?.kind !== "partition") return null;
    return isValidSplit(tool.draft) ? partitionActs(frame, tool.draft) : [];
  }

  /** @param {Question} question @returns {string} a cache key: the prediction is valid while it stays the same */
  #keyOf(question) {
    const { frame } = this.#store.state.run;
    if (question === "timeline" || !frame) return this.#runKey();
    return [this.#runKey(), situationOf(frame), question === "sides" && this.#draftActs()].join();
  }

  #runKey() {
    const { branch, frame } = this.#store.state.run;
    return [branch, this.#revision, frame?.group].join();
  }

  #faultsKey() {
    const { frame } = this.#store.state.run;
    return [this.#runKey(), frame && lastingFaults(frame), this.#draftActs()].join();
  }

  #publish() {
    const { frame, forecast: before } = this.#store.state.run;
    /** @type {import("../pure/stage/forecast.js").Forecast} */
    const forecast = {};
    for (const question of QUESTIONS) {
      const { key, faults, prediction } = this.#answers[question] ?? {};
      // A side keeps its label through a view change, until the next prediction replaces it.
      const isValid = question === "sides" ? faults === this.#faultsKey() : key === this.#keyOf(question);
      if (!frame || !prediction || !isValid) continue;
      if (question !== "timeline" || (prediction.from <= frame.tick && frame.tick < prediction.until)) forecast[question] = prediction;
    }
    if (QUESTIONS.some((question) => forecast[question] !== before[question])) this.#store.run.set({ forecast });
  }

  /** @returns {Question | undefined} the most urgent prediction that is missing or outdated */
  #nextQuestion() {
    const { frame } = this.#store.state.run;
    const { isPlaying, pace, figure } = this.#store.state.playback;
    if (!frame || (isPlaying && pace > PACE_MAX)) return undefined;
    const draft = this.#draftActs();
    const questions = questionsFor(frame, !draft && walledSplitOf(clusterOf(frame), isDownRole) !== null);
    if (draft?.length) questions.unshift("sides");
    return questions.find((question) => {
      // A figure has no status line, and each prediction needs a second copy of the run in memory.
      if (figure && question !== "sides") return false;
      const answer = this.#answers[question];
      if (answer?.key !== this.#keyOf(question)) return true;
      if (!answer.prediction) return false;
      const { from, until } = answer.prediction;
      if (!isPlaying) return from !== frame.tick || answer.step !== frame.step;
      return frame.tick < from || frame.tick - from > (question === "timeline" ? (until - from) / 2 : RENEW_TICKS);
    });
  }

  #schedule() {
    const { isPlaying } = this.#store.state.playback;
    if (this.#isRunning || (isPlaying && this.#timer !== 0)) return;
    clearTimeout(this.#timer);
    this.#timer = 0;
    if (isPlaying && !this.#nextQuestion()) return;
    const rest = this.#throttledUntil - performance.now();
    const settle = this.#store.state.route.opening ? OPENING_SETTLE_MS : SETTLE_MS;
    this.#timer = Number(setTimeout(() => void this.#run(), isPlaying ? rest : settle));
  }

  async #run() {
    this.#timer = 0;
    const sim = this.#seeker.standing;
    if (sim?.tooLarge) this.#spare = null;
    if (!sim || sim.tooLarge || !this.#nextQuestion()) return;
    this.#isRunning = true;
    let costMs = 0;
    // Bound the loop, because during playback the first prediction may expire before the last is done.
    for (const _ of QUESTIONS) costMs += await this.#answerNext(sim);
    this.#isRunning = false;
    this.#throttledUntil = performance.now() + costMs * DUTY;
    this.#schedule();
  }

  /** @param {import("../sim/engine.js").Sim} sim @returns {Promise<number>} the milliseconds spent */
  async #answerNext(sim) {
    const { frame, shown } = this.#store.state.run;
    const question = this.#nextQuestion();
    const isWanted = () => this.#seeker.standing === sim && (this.#store.state.playback.isPlaying || this.#store.state.run.frame === frame);
    if (!question || !frame || !isWanted()) return 0;
    const [key, faults] = [this.#keyOf(question), this.#faultsKey()];
    const isCurrent = () => isWanted() && key === this.#keyOf(question);
    const copyStart = performance.now();
    const copy = await this.#copies.at(shown, isCurrent, this.#spare).catch(ignoreTrap);
    if (!copy) return 0;
    // Waiting for a new instance does not block the main thread.
    let costMs = copy === this.#spare ? performance.now() - copyStart : 0;
    this.#spare = copy;
    /** @type {ReturnType<typeof copy.lookAhead> | undefined} */
    let advance;
    const prediction = await inSlices(() => {
      const start = performance.now();
      advance ??= copy.lookAhead(question, (question === "sides" && this.#draftActs()) || []);
      const result = advance(CHUNK_EVENTS);
      costMs += performance.now() - start;
      return result;
    }, isCurrent).catch(ignoreTrap);
    if (prediction || isCurrent()) this.#answers[question] = { key, faults, step: frame.step, prediction };
    this.#publish();
    return costMs;
  }
}
