/** “Watch it happen”: the steps of a run that is not the shown one. It has its own store and engine. */

import { figureOf } from "../../pure/share/figure.js";
import { withStepFaults } from "../../pure/what-happened/step-faults.js";
import { showOutageGroup } from "../analysis/inquiry.js";
import { makeParts } from "../parts.js";
import { runLink } from "./shown.js";

/** @import { WhatHappened } from "../../pure/types.js" */

/** @param {WhatHappened["steps"]} steps @returns {string} the entry that they follow, as a figure's `highlight` */
function subjectName(steps) {
  const entries = steps.flatMap(({ cells }) => cells.flatMap(({ entry }) => (entry && !entry.is_rival ? entry : [])));
  // A retry can have another op than the first attempt, and the committed one is what a failure harms.
  const entry = entries.find(({ holding }) => holding === "committed") ?? entries[0];
  if (!entry) return "";
  return entry.is_typed ? `“${entry.label}”` : `op ${entry.op}`;
}

export class StepReplay {
  app = makeParts().app;
  isOpen = false;

  #link;
  #result;
  #index = 0;

  /** @param {string} link @param {WhatHappened} result what happened in that run, with at least one step */
  constructor(link, result) {
    this.#link = link;
    this.#result = result;
    this.app.store.subscribe(({ whatHappened }) => {
      this.#index = whatHappened.watch?.index ?? this.#index;
    });
  }

  /** The step that is being played, or rested at. */
  get index() {
    return this.#index;
  }

  get isPlaying() {
    return this.app.store.state.whatHappened.watch !== null;
  }

  get isAtEnd() {
    return this.#index === this.#result.steps.length - 1 && this.#hasReachedStep;
  }

  get #hasReachedStep() {
    return this.app.store.state.run.shown.tick >= this.#result.steps[this.#index].tick;
  }

  /** @param {number | null} start the step at which it opens paused; null plays from the first */
  async open(start) {
    const { store, commands, audience } = this.app;
    const { steps, group } = this.#result;
    const figure = figureOf(new URLSearchParams({ highlight: subjectName(steps) }));
    store.playback.setFigure({ ...figure, filter: (frame, packets) => withStepFaults(frame, packets, steps) });
    if (!(await commands.open(this.#link, { isCalm: true }))) return;
    // A story's cards describe its run with the right rules.
    audience.hide();
    showOutageGroup(this.app, group);
    await (start === null ? this.#playFrom(0) : this.goTo(start));
    this.isOpen = true;
  }

  /** Pauses at a step. @param {number} index */
  async goTo(index) {
    const { commands } = this.app;
    const step = this.#result.steps[index];
    if (!step) return;
    commands.stopWatching();
    this.#index = index;
    await commands.seek({ tick: step.tick, step: 0 });
  }

  /** At the end, this starts again. */
  async togglePlay() {
    if (this.isPlaying) this.app.commands.stopWatching();
    else if (this.isAtEnd) await this.#playFrom(0);
    else await this.#playFrom(this.#index + Number(this.#hasReachedStep));
  }

  /** @param {number} index */
  #playFrom(index) {
    return this.app.commands.watch(this.#result.steps, runLink(this.app.store.state), index);
  }

  /** @param {number} time of the animation frame @returns {boolean} whether it needs another */
  animate(time) {
    if (this.isPlaying) this.app.commands.animate(time);
    return this.isPlaying;
  }
}
