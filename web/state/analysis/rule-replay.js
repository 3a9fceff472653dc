/** Plays the run that broke a rule, and stops at the decision and the harm. It has its own store and engine. */

import { figureOf } from "../../pure/share/figure.js";
import { paceBetween } from "../../pure/story/playback.js";
import { makeParts } from "../parts.js";

/** @import { RuleFailure } from "../../pure/types.js" */

/** The healthy cluster is shown for this long before the first fault. */
const LEAD_TICKS = 6;
/** In ticks per second, at a fault, the decision and the harm. */
const SLOW_PACE = 5;

export class RuleReplay {
  app = makeParts().app;
  from = 0;
  isOpen = false;

  #failure;
  #figure;
  /** The ticks at which playback is slow. @type {number[]} */
  #keyTicks = [];

  /** @param {RuleFailure} failure */
  constructor(failure) {
    this.#failure = failure;
    const lost = failure.decision?.rows.flatMap(({ tiles }) => tiles).find((tile) => tile?.is_lost);
    this.#figure = figureOf(new URLSearchParams({ highlight: lost ? `op ${lost.op}` : "" }));
  }

  get tick() {
    return this.app.store.state.run.shown.tick;
  }

  /** The decision, and after it the harm. */
  get nextStop() {
    const { decision, tick } = this.#failure;
    return decision && this.tick < decision.tick ? decision.tick : tick;
  }

  /** @param {boolean} isCalm opens paused */
  async open(isCalm) {
    const { store, commands, now, audience } = this.app;
    const { link, decision, tick } = this.#failure;
    store.playback.setFigure(this.#figure);
    await commands.open(link, { isCalm: true });
    // A story's cards describe its run with the right rule.
    audience.hide();
    const faults = (now.faultHistory(0) ?? []).map(({ from }) => from);
    this.#keyTicks = [...faults, decision?.tick ?? tick, tick].sort((a, b) => a - b);
    this.from = Math.max(0, this.#keyTicks[0] - LEAD_TICKS);
    await this.seek(this.from);
    this.isOpen = true;
    if (!isCalm) await this.togglePlay();
  }

  /** @param {number} tick */
  seek(tick) {
    return this.app.commands.seek({ tick, step: 0 });
  }

  /** At the end, this starts again. */
  async togglePlay() {
    const { playback } = this.app.store;
    if (playback.value.isPlaying) return playback.pause();
    if (this.tick >= this.#failure.tick) await this.seek(this.from);
    playback.setFigure({ ...this.#figure, to: this.nextStop });
    playback.play();
  }

  /** @param {number} time of the animation frame @returns {boolean} whether it needs another */
  animate(time) {
    const { playback } = this.app.store;
    if (!playback.value.isPlaying) return false;
    const { tick, nextStop } = this;
    const last = this.#keyTicks.findLast((each) => each <= tick) ?? this.from;
    const next = this.#keyTicks.find((each) => each > tick) ?? nextStop;
    const pace = paceBetween(SLOW_PACE, 2 * (tick - last), 2 * (next - tick));
    if (pace !== playback.value.pace) playback.setSpeed({ isAutoPace: false, pace, skipsQuiet: false });
    this.app.commands.animate(time);
    if (this.tick >= nextStop) playback.pause();
    return true;
  }
}
