/**
 * Plays a figure's range: it starts at `from`, stops exactly at `to`, and may loop. With reduced motion it jumps to the end instead.
 * A figure with steps leaves its playback to its story.
 */

import { figureViews } from "../../pure/share/embed-views.js";
import { figureOf } from "../../pure/share/figure.js";
import { hasStoryEnded } from "../../pure/story/playback.js";
import { Engine } from "../../sim/engine.js";
import { ignoreTrap, inSlices } from "../../sim/replay.js";
import { lacksCards, withViolationCards } from "../../sim/violation-cards.js";
import { branchOf } from "../../state/store.js";
import { goOn, goToCard } from "../../state/story/moves.js";

/** @import { Controls } from "../../state/run/commands.js" */
/** @import { Telling } from "../../pure/types.js" */

/** How long the last picture of a loop stays. */
const LOOP_REST_MS = 2500;

/** @param {Controls} controls @param {number} tick */
const seek = ({ moves }, tick) => moves.seek({ tick, step: 0 });

/** @param {Telling} story @param {string} link of its run @returns {Promise<Telling>} with cards that describe that run */
export async function storyForSteps(story, link) {
  if (!lacksCards(story, link)) return story;
  const engine = await Engine.make();
  const work = engine.use((glue) => withViolationCards(glue, story, link));
  return (await inSlices(() => engine.use(() => work.next().value) ?? null).catch(ignoreTrap)) ?? story;
}

export class FigurePlayer {
  #app;
  /** As the author gave it. The one in the store plays on after an action. */
  #given = figureOf(new URLSearchParams());
  #from = 0;
  /** From the first step to the last. */
  #stepRange = { from: 0, to: 0 };
  #acts = "";
  #timer = 0;

  /** @param {import("../../state/parts.js").App} app */
  constructor(app) {
    this.#app = app;
    app.store.subscribe(() => queueMicrotask(() => this.#follow()));
  }

  /**
   * Call this once a run has opened.
   * @param {Controls} controls
   * @param {URLSearchParams} options
   * @param {boolean} isRestored keep the tick at which it opened
   */
  async open(controls, options, isRestored) {
    const { store, audience } = this.#app;
    const { hasSteps } = figureOf(options);
    if (!hasSteps) audience.hide();
    this.#acts = branchOf(store.state)?.acts.join() ?? "";
    if (!isRestored) this.#from = store.state.run.shown.tick;
    this.#apply(options);
    const range = hasSteps && this.#findRange();
    // A picture with a time axis would otherwise be drawn at one scale, and then jump to another.
    if (figureViews(options).join() !== "cluster") await range;
    if (isRestored) return;
    if (hasSteps) await goToCard(controls, 1);
    else await seek(controls, store.state.preferences.isCalm && Number.isFinite(this.#given.to) ? this.#given.to : this.#from);
  }

  /** @param {Controls} controls @param {URLSearchParams} options */
  async configure(controls, options) {
    const before = this.#given;
    this.#apply(options);
    const { from, to } = this.#given;
    if (from !== before.from) await seek(controls, this.#from);
    const isStill = figureViews(options).join() === "what-happened";
    if (!isStill && (from !== before.from || to !== before.to)) await this.playOn(controls);
  }

  /** Goes to the end of the range, by playing if that is ahead. @param {Controls} controls */
  async playOn(controls) {
    const { figure } = this.#app.store.state.playback;
    const { shown } = this.#app.store.state.run;
    const { isCalm } = this.#app.store.state.preferences;
    if (!figure) return;
    if (!isCalm && shown.tick < figure.to) this.#app.store.playback.play();
    else if (Number.isFinite(figure.to)) await seek(controls, figure.to);
  }

  /** At the end of the range, this replays it. @param {Controls} controls */
  async play(controls) {
    const { store } = controls;
    const { figure, isPlaying } = store.state.playback;
    const { shown } = store.state.run;
    const { caption } = store.state.story;
    if (figure?.hasSteps && caption) {
      if (hasStoryEnded(caption)) await goToCard(controls, 1);
      else if (!isPlaying && caption.step !== "outcome") return goOn(controls);
    } else if (figure && shown.tick >= figure.to) await seek(controls, this.#from);
    store.playback.play();
  }

  /** @param {URLSearchParams} options */
  #apply(options) {
    const { store } = this.#app;
    this.#given = figureOf(options);
    const story = branchOf(store.state)?.telling;
    if (this.#given.hasSteps && (!story?.cards.length || story.challenge)) this.#given.error ||= "steps need a story with at least one card";
    this.#from = this.#given.from ?? this.#from;
    this.#setRange(this.#given.hasSteps ? this.#stepRange : { from: this.#from, to: this.#given.to });
  }

  /** @param {import("../../pure/figure/forms.js").Range} range */
  #setRange(range) {
    const { store } = this.#app;
    this.#given = { ...this.#given, range };
    for (const each of [store, store.state.run.beside?.app.store]) each?.playback.setFigure(this.#given);
  }

  async #findRange() {
    const { store, audience } = this.#app;
    const story = branchOf(store.state)?.telling;
    const [from, to] = await Promise.all([1, story?.cards.length ?? 0].map((card) => audience.findCard(card)));
    if (from === null || story !== branchOf(store.state)?.telling || !store.state.playback.figure?.hasSteps) return;
    this.#stepRange = { from, to: to ?? Number.POSITIVE_INFINITY };
    this.#setRange(this.#stepRange);
  }

  #follow() {
    const { store, now, commands } = this.#app;
    const { figure, isPlaying } = store.state.playback;
    const { shown } = store.state.run;
    const { isCalm } = store.state.preferences;
    const isAtEnd = figure !== null && isPlaying && shown.tick >= figure.to;
    if (!isAtEnd) {
      clearTimeout(this.#timer);
      this.#timer = 0;
    }
    if (!figure || now.isBusy) return;
    const acts = branchOf(store.state)?.acts.join() ?? "";
    if (figure.decides && acts !== this.#acts) {
      // Another answer's cards end at another tick.
      this.#acts = acts;
      void this.#findRange();
    }
    if (figure.hasSteps) return;
    if (acts !== this.#acts) {
      // The reader wants to see the reaction, so it gets as much time as the range has.
      this.#acts = acts;
      const to = shown.tick + this.#given.to - this.#from;
      store.playback.setFigure({ ...figure, loops: false, to, range: { from: this.#from, to } });
      void commands.send("step", (controls) => this.playOn(controls));
    } else if (isAtEnd && figure.loops && !isCalm) {
      this.#timer ||= setTimeout(() => commands.send("step", (controls) => this.play(controls)), LOOP_REST_MS);
    } else if (isAtEnd) store.takeOver();
  }
}
