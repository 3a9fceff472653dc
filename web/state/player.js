/**
 * How fast virtual time runs: the chosen or automatic speed, the speed of skipping idle time, the part of a tick that has
 * passed, and how many ticks are due at a frame. Must never choose when to play.
 */

import { SLICE_MS } from "../sim/replay.js";
import {
  ACTING_PACE,
  autoPace,
  ownWritePace,
  ownWriteStep,
  signatureOf,
  SKIP_TICKS_PER_SECOND,
  skippableTicks,
  tempoOf,
} from "./pacing.js";
import { Spotlight } from "./spotlight.js";

/** @typedef {import("../pure/types.js").Frame} Frame */

/** Longest time that a frame accounts for; a page that was busy does not make up for it. */
const FRAME_MS_MAX = 100;
/** The measured speed is an average over this long. */
const METER_MS = 400;

/** How long the automatic speed rests on each step of the own client's write. */
const WRITE_DWELL_MS = 900;
/** How long the automatic speed waits for another action, in real time. */
const ACTING_MS = 4000;

/** The clock of the page. */
export class Player {
  #store;
  #frameAt = 0;
  #signature = "";
  #changedAt = 0;
  #skipSpeed = 0;
  #fraction = 0;
  #spotlight = new Spotlight();
  /** Milestones were read up to this event number. */
  #nextEvent = 0;
  #routineMs = 0;
  #writeStep = "";
  #writeStepTick = 0;
  #writeDwellMs = 0;
  /** The time of the first frame after the last action; null until that frame. @type {number | null} */
  #actedAt = Number.NEGATIVE_INFINITY;
  /** Where the current measurement of the speed began. @type {{ time: number, ticks: number } | null} */
  #meter = null;

  /** @param {import("./store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @returns {number} the part of a tick that has passed since the shown one */
  get fraction() {
    return this.#fraction;
  }

  /** @param {boolean} isTickOpen the user's action did not finish its tick, so packets stay where they are */
  acted(isTickOpen) {
    if (!isTickOpen) this.#fraction = 0;
    this.#restartPacing();
    this.expectActions();
  }

  /** Holds the automatic speed down for a few seconds. */
  expectActions() {
    this.#actedAt = null;
  }

  /** Whether the automatic speed is being held down for the visitor's next action. */
  get #awaitsAction() {
    const { playback, selection } = this.#store.state;
    const hasJustActed = this.#actedAt === null || this.#frameAt - this.#actedAt < ACTING_MS;
    return playback.isAutoPace && (selection.tool !== null || hasJustActed);
  }

  #restartPacing() {
    this.#routineMs = 0;
    this.#meter = null;
    this.#spotlight.refill();
  }

  /** The run came to a place by seeking or stepping. */
  leave() {
    this.#fraction = 0;
    this.#restartPacing();
    this.#spotlight.clear();
    this.#showMilestone();
  }

  /** Another run begins. */
  reset() {
    this.#spotlight.forget();
    this.#actedAt = Number.NEGATIVE_INFINITY;
    this.#fraction = 0;
    this.#signature = "";
    this.#changedAt = 0;
  }

  /**
   * @param {Frame} frame
   * @param {import("../sim/engine.js").Sim | null} played the simulator, if it came here by playing
   * @returns {number} for how many ticks nothing has changed
   */
  observe(frame, played) {
    if (played && this.#store.state.playback.isAutoPace) this.#spotlight.add(played.milestones(this.#nextEvent));
    this.#nextEvent = frame.next_event;
    this.#showMilestone();
    const writeStep = ownWriteStep(frame);
    if (writeStep !== this.#writeStep) this.#writeDwellMs = played && writeStep ? WRITE_DWELL_MS : 0;
    if (writeStep !== this.#writeStep || frame.tick < this.#writeStepTick) this.#writeStepTick = frame.tick;
    this.#writeStep = writeStep;
    const signature = signatureOf(frame);
    if (signature !== this.#signature || frame.tick < this.#changedAt) {
      this.#signature = signature;
      this.#changedAt = frame.tick;
    }
    return frame.tick - this.#changedAt;
  }

  /**
   * @param {number} time of the page
   * @returns {number} milliseconds since the last frame
   */
  passed(time) {
    const passed = Math.min(FRAME_MS_MAX, time - this.#frameAt);
    this.#frameAt = time;
    this.#actedAt ??= time;
    return passed;
  }

  /** Call this once per frame, playing or not. @param {number} ms since the last frame */
  pass(ms) {
    const { isAutoPace, isPlaying } = this.#store.state.playback;
    const { shown } = this.#store.state.run;
    if (!isAutoPace) this.#spotlight.clear();
    this.#writeDwellMs = isAutoPace ? Math.max(0, this.#writeDwellMs - ms) : 0;
    this.#spotlight.pass(ms, shown.tick, isPlaying);
    this.#showMilestone();
    if (isPlaying) this.#routineMs = this.#spotlight.shown ? 0 : this.#routineMs + ms;
    const now = { time: this.#frameAt, ticks: shown.tick - Math.sign(shown.step) + this.#fraction };
    const since = isPlaying ? this.#meter : null;
    if (since && now.time - since.time < METER_MS) return;
    if (since) this.#store.playback.set({ speed: (Math.max(0, now.ticks - since.ticks) * 1000) / (now.time - since.time) });
    this.#meter = isPlaying ? now : null;
  }

  #showMilestone() {
    const milestone = this.#spotlight.shown;
    if (milestone !== this.#store.state.playback.milestone) this.#store.playback.set({ milestone });
  }

  /**
   * @param {number} passed
   * @param {number | null} asked ticks a second that a story wants
   * @returns {number} whole ticks to go
   */
  due(passed, asked) {
    const { frame } = this.#store.state.run;
    if (!frame) return 0;
    const dwellMs = Math.max(this.#spotlight.dwellMs, this.#writeDwellMs);
    // A story knows when its next card comes: nothing is skipped on the way.
    if (asked !== null || dwellMs > 0) this.#stopSkipping();
    if (dwellMs > 0) {
      // Packets keep gliding, and the tick ends when its milestones have been read.
      this.#fraction += ((1 - this.#fraction) * passed) / (dwellMs + passed);
      return 0;
    }
    const speed = asked ?? this.#speed(frame, passed);
    this.#fraction += (passed / 1000) * (this.#awaitsAction ? Math.min(speed, ACTING_PACE) : speed);
    // Nobody has sent anything yet: who waits for that sees a still picture.
    if (frame.tick === 0) this.#fraction = Math.max(1, this.#fraction);
    return Math.floor(this.#fraction);
  }

  #stopSkipping() {
    this.#skipSpeed = 0;
    if (this.#store.state.playback.isSkipping) this.#store.playback.set({ isSkipping: false });
  }

  /**
   * @param {Frame} frame
   * @param {number} passed milliseconds since the last frame
   * @returns {number} ticks a second
   */
  #speed(frame, passed) {
    const { isAutoPace, milestone, skipsQuiet, isSkipping } = this.#store.state.playback;
    const { packets } = this.#store.state.run;
    const writePace = isAutoPace ? ownWritePace(frame, this.#writeStepTick) : null;
    if (writePace !== null) {
      this.#stopSkipping();
      return writePace;
    }
    const pace = isAutoPace ? autoPace(frame, this.#routineMs, milestone !== null) : this.#store.state.playback.pace;
    const skips = skipsQuiet && pace < SKIP_TICKS_PER_SECOND && !this.#awaitsAction;
    const { least, isIdle } = skips ? tempoOf(frame, packets, frame.tick - this.#changedAt, pace) : { least: pace, isIdle: false };
    if (!isIdle) {
      this.#stopSkipping();
      return milestone ? pace : least;
    }
    // Gathers speed, so that the eye sees the arcs run instead of a jump.
    const frames = (passed * 60) / 1000;
    this.#skipSpeed = Math.min(SKIP_TICKS_PER_SECOND, Math.max(least, this.#skipSpeed) * 1.09 ** frames + 0.3 * frames);
    if (!isSkipping && this.#skipSpeed > pace * 3) this.#store.playback.set({ isSkipping: true });
    return this.#skipSpeed;
  }

  /**
   * Advances by what is due, as far as a frame has time; what is left over is let go.
   * @param {import("../sim/engine.js").Sim} sim
   * @param {number} due
   * @param {number} ticksMax where it stands still whatever is due
   * @param {number} sliceMs the real time after which the remaining ticks are dropped
   */
  play(sim, due, ticksMax, sliceMs = SLICE_MS) {
    const { frame } = this.#store.state.run;
    const { isAutoPace } = this.#store.state.playback;
    if (!frame) return;
    const isFast = this.#skipSpeed > 0;
    const limit = Math.min(ticksMax, isFast ? Math.max(1, skippableTicks(frame)) : due);
    let left = Math.min(due, limit);
    const start = performance.now();
    let chunk = 1;
    while (left > 0 && performance.now() - start < sliceMs) {
      const ticks = Math.min(left, chunk);
      sim.advanceTicks(ticks);
      left -= ticks;
      if (!isAutoPace) chunk = Math.min(64, chunk * 2);
      else if (sim.milestones(this.#nextEvent).length > 0) {
        this.#fraction = 0;
        return;
      }
    }
    this.#fraction = left > 0 || due > limit ? 0 : this.#fraction - due;
  }
}
