/**
 * How fast virtual time runs: pace, the speed of skipping through quiet, the part of a tick that has passed, and how
 * many ticks are due at a frame. Must never choose when to play.
 */

import { signatureOf, SKIP_TICKS_PER_SECOND, skippableTicks, tempoOf } from "./pacing.js";

/** @typedef {import("../pure/types.js").Frame} Frame */

/** Longest time that a frame accounts for; a page that was busy does not make up for it. */
const FRAME_MS_MAX = 100;
/** Longest stretch of script that playing may take from a frame. */
const SLICE_MS = 7;

/** The clock of the page. */
export class Player {
  #store;
  #frameAt = 0;
  #signature = "";
  #changedAt = 0;
  #skipSpeed = 0;
  #fraction = 0;

  /** @param {import("./store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @returns {number} the part of a tick that has passed since the shown one */
  get fraction() {
    return this.#fraction;
  }

  /** The run came to a place in another way than by playing. */
  stand() {
    this.#fraction = 0;
  }

  /** Another run begins. */
  reset() {
    this.#fraction = 0;
    this.#signature = "";
    this.#changedAt = 0;
  }

  /**
   * @param {Frame} frame
   * @returns {number} for how many ticks nothing has changed
   */
  observe(frame) {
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
    return passed;
  }

  /**
   * @param {number} passed
   * @param {number | null} asked ticks a second that a story wants
   * @returns {number} whole ticks to go
   */
  due(passed, asked) {
    const { frame } = this.#store.state;
    if (!frame) return 0;
    // A story knows when its next card comes: nothing is skipped on the way.
    if (asked !== null) this.#skipSpeed = 0;
    this.#fraction += (passed / 1000) * (asked ?? this.#speed(frame, this.#store.state.pace, passed));
    // Nobody has sent anything yet: who waits for that sees a still picture.
    if (frame.tick === 0) this.#fraction = Math.max(1, this.#fraction);
    return Math.floor(this.#fraction);
  }

  /**
   * @param {Frame} frame
   * @param {number} pace
   * @param {number} passed milliseconds since the last frame
   * @returns {number} ticks a second
   */
  #speed(frame, pace, passed) {
    const { skipsQuiet, packets, isSkipping } = this.#store.state;
    const skips = skipsQuiet && pace < SKIP_TICKS_PER_SECOND;
    const { least, isIdle } = skips ? tempoOf(frame, packets, frame.tick - this.#changedAt, pace) : { least: pace, isIdle: false };
    if (!isIdle) {
      this.#skipSpeed = pace;
      if (isSkipping) this.#store.change({ isSkipping: false });
      return least;
    }
    // Gathers speed, so that the eye sees the arcs run instead of a jump.
    const frames = (passed * 60) / 1000;
    this.#skipSpeed = Math.min(SKIP_TICKS_PER_SECOND, Math.max(least, this.#skipSpeed) * 1.09 ** frames + 0.3 * frames);
    if (!isSkipping && this.#skipSpeed > pace * 3) this.#store.change({ isSkipping: true });
    return this.#skipSpeed;
  }

  /**
   * Advances by what is due, as far as a frame has time; what is left over is let go.
   * @param {import("../sim/engine.js").Sim} sim
   * @param {number} due
   * @param {number} ticksMax where it stands still whatever is due
   */
  play(sim, due, ticksMax) {
    const { frame, pace, skipsQuiet } = this.#store.state;
    if (!frame) return;
    const isFast = skipsQuiet && this.#skipSpeed > pace;
    const limit = Math.min(ticksMax, isFast ? Math.max(1, skippableTicks(frame)) : due);
    let left = Math.min(due, limit);
    const start = performance.now();
    let chunk = 1;
    while (left > 0 && performance.now() - start < SLICE_MS) {
      const ticks = Math.min(left, chunk);
      sim.advanceTicks(ticks);
      left -= ticks;
      chunk = Math.min(64, chunk * 2);
    }
    this.#fraction = left > 0 || due > limit ? 0 : this.#fraction - due;
  }
}
