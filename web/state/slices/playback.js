/** Whether the run plays, and how fast. */

import { AUTO } from "../../pure/speed.js";
import { Slice } from "./slice.js";

/**
 * @typedef {object} PlaybackState
 * @property {boolean} isPlaying
 * @property {boolean} isAutoPace the speed follows the importance of what happens
 * @property {number} pace ticks a second
 * @property {number} speed ticks a second, as last measured during playback
 * @property {import("../../pure/types.js").Milestone | null} milestone what playback has slowed down for
 * @property {boolean} skipsQuiet
 * @property {boolean} isSkipping
 * @property {import("../../pure/share/figure.js").Figure | null} figure set in an embed in figure mode. Playback stops at its `to`
 * @property {import("../../pure/decisions/pacer.js").Viewing | null} sharedViewing that of the run which this one follows side by side
 */

/** @returns {PlaybackState} */
const initial = () => ({ isPlaying: false, ...AUTO, speed: AUTO.pace, milestone: null, isSkipping: false, figure: null, sharedViewing: null });

/** @extends {Slice<PlaybackState>} */
export class PlaybackSlice extends Slice {
  #store;

  /** @param {() => void} onChange @param {import("../store.js").Store} store */
  constructor(onChange, store) {
    super(initial(), onChange);
    this.#store = store;
  }

  play() {
    if (!this.#store.state.run.trap) this.set({ isPlaying: true });
  }

  pause() {
    this.set({ isPlaying: false, isSkipping: false });
  }

  /** @param {import("../../pure/speed.js").Speed} speed */
  setSpeed(speed) {
    this.set({ ...speed, speed: speed.pace, isSkipping: false });
  }

  /** @param {number} pace ticks a second */
  setPace(pace) {
    this.setSpeed({ isAutoPace: false, pace, skipsQuiet: this.value.skipsQuiet });
  }

  /** @param {import("../../pure/decisions/pacer.js").Viewing} viewing */
  shareViewing(viewing) {
    const { motion, quiz } = this.value.sharedViewing ?? {};
    if (motion !== viewing.motion || quiz !== viewing.quiz) this.set({ sharedViewing: viewing });
  }

  /** @param {PlaybackState["figure"]} figure */
  setFigure(figure) {
    this.set({ figure });
  }
}
