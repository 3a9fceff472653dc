/**
 * Watch: plays the steps of What happened, rests at each, and skips the waits between them. The run counts as playing
 * throughout, so whatever pauses it or changes it ends Watch.
 */

import { runLink } from "./shown.js";

/** @import { NarratedStep } from "../../pure/types.js" */
/** @import { Commands, Controls } from "../run/commands.js" */
/** @import { Store } from "../store.js" */

/** In ticks a second: a round trip with an fsync takes about a second. */
export const WATCH_PACE = 12;
/** How much is played before a step, in ticks. */
const LEAD_TICKS = 12;
/** A longer rest looks as if Watch were stuck. */
const REST = { msMin: 2000, msMax: 9000, msPerCharacter: 50 };

/** @param {NarratedStep} step @returns {number} the time to read it */
function restMs({ text, waits }) {
  const readingMs = REST.msPerCharacter * [text, ...waits].join("").length;
  return Math.min(REST.msMax, Math.max(REST.msMin, readingMs));
}

export class Watch {
  #store;
  #commands;
  #restedMs = 0;

  /** @param {Store} store @param {Pick<Commands, "send">} commands */
  constructor(store, commands) {
    this.#store = store;
    this.#commands = commands;
    store.subscribe((state) => {
      const { watch } = state.whatHappened;
      const isOver = watch && (!state.playback.isPlaying || watch.link !== runLink(state));
      if (isOver) store.whatHappened.set({ watch: null });
    });
  }

  /**
   * @param {NarratedStep[]} steps
   * @param {string} link their run. If another is shown by then, nothing happens
   * @param {number} [index] of the first step to play. The run must then be between the step before and this one
   */
  start(steps, link, index = 0) {
    return this.#commands.send("move", async (controls) => {
      const { store } = controls;
      if (steps.length === 0 || link !== runLink(store.state) || !controls.seeker.sim) return;
      store.takeOver();
      const played = index === 0 ? Number.NEGATIVE_INFINITY : store.state.run.shown.tick;
      if (!(await this.#approach(controls, steps[index], played))) return;
      store.batch(() => {
        store.playback.play();
        this.#show({ steps, index, link });
      });
    });
  }

  /** Pauses, if Watch is on. */
  stop() {
    if (this.#store.state.whatHappened.watch) this.#store.playback.pause();
  }

  /** Call this in each animation frame in which no command runs. @param {number} ms since the last frame */
  pass(ms) {
    const { whatHappened, run } = this.#store.state;
    const { watch } = whatHappened;
    if (!watch || run.shown.tick < watch.steps[watch.index].tick) return;
    this.#restedMs += ms;
    if (this.#restedMs < restMs(watch.steps[watch.index])) return;
    const index = watch.index + 1;
    if (index === watch.steps.length) return this.stop();
    void this.#commands.send("move", async (controls) => {
      const isShown = await this.#approach(controls, watch.steps[index], run.shown.tick);
      if (!isShown) this.stop();
      else if (this.#store.state.whatHappened.watch === watch) this.#show({ ...watch, index });
    });
  }

  /**
   * Skips to shortly before a step, or with reduced motion to the step itself.
   * @param {Controls} controls
   * @param {NarratedStep} step
   * @param {number} previous the tick of the step before
   * @returns {Promise<boolean>} false if the engine trapped
   */
  async #approach({ store, seeker }, step, previous) {
    const { run, preferences } = store.state;
    const tick = Math.max(0, step.tick - (preferences.isCalm ? 0 : LEAD_TICKS));
    return tick <= previous || seeker.go(run.branch, { tick, step: 0 });
  }

  /** @param {NonNullable<Store["state"]["whatHappened"]["watch"]>} watch */
  #show(watch) {
    this.#restedMs = 0;
    this.#store.whatHappened.set({ watch });
    this.#store.notices.say(watch.steps[watch.index].text);
  }
}
