/** The timeline's Tasks level: a page of ticks, poll by poll, which stays put until the playhead leaves it. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { drawTasks } from "../../pure/executor/draw.js";
import { HEAD_HEIGHT, KEY_HEIGHT, NAME_HEIGHT, pageAround, ROW, withoutIdleTicks } from "../../pure/executor/layout.js";
import { failuresAt, placeReason, placeTitle } from "../../pure/executor/text.js";
import { PollStepper } from "../../state/analysis/poll-stepper.js";
import { openCard } from "../../state/store.js";

/**
 * @import { Run } from "../../pure/executor/layout.js"
 * @import { Place } from "../../pure/executor/schedule.js"
 * @import { Drawing, Form, Range } from "../../pure/timeline/types.js"
 * @import { App } from "../panel.js"
 */

/** In less, the names would leave no room for the lanes. */
const WIDTH_MIN = 160;

export class Level {
  #app;
  #onChange;
  #stepper;
  #size = "";
  /** @type {{ runs: Run[], anchor: number | null, key: string }} */
  #page = { runs: [], anchor: null, key: "" };
  /** @type {{ inputs: unknown[], drawing: Drawing | null }} */
  #drawn = { inputs: [], drawing: null };

  /** @param {App} app @param {() => void} onChange */
  constructor(app, onChange) {
    this.#app = app;
    this.#onChange = onChange;
    this.#stepper = PollStepper.join(app, onChange);
  }

  dispose() {
    this.#stepper.showRange(null);
    this.#stepper.leave(this.#onChange);
  }

  /** @param {Range | null} span */
  async open(span) {
    await this.#stepper.open(span);
    this.#page.key = "";
    this.#onChange();
    return null;
  }

  /** It does not depend on the ticks shown, so that stepping never moves the controls. */
  wantedHeight() {
    const { frame, beside } = this.#app.store.state.run;
    const lanes = Math.max(4, 2 * (frame?.replica_count ?? 1)) * ROW.wanted;
    return HEAD_HEIGHT + KEY_HEIGHT + (beside ? 2 * (NAME_HEIGHT + lanes) : lanes);
  }

  /** @param {Form} form */
  draw(form) {
    this.#stepper.showRange(form.range);
    const { selected } = this.#stepper;
    if (!selected || form.width < WIDTH_MIN) return null;
    this.#turnPage(selected, form);
    const { runs, anchor } = this.#page;
    const { target } = this.#app.store.state.selection;
    const packet = target.kind === "packet" ? target.key : null;
    const ticks = runs.flatMap((run) => run.ticks);
    const inputs = [selected, packet, anchor, form.width, form.height, form.colours, ...ticks];
    const before = this.#drawn.inputs;
    if (inputs.length !== before.length || inputs.some((input, index) => input !== before[index])) {
      this.#drawn = { inputs, drawing: drawTasks(runs, { ...form, detailed: anchor, selected, packet }) };
    }
    return this.#drawn.drawing;
  }

  /** @param {Place} selected @param {Form} form */
  #turnPage({ traced }, form) {
    const { runs, range } = this.#stepper;
    // A card that opens takes some room, which must not turn the page under the pointer.
    if (!openCard(this.#app.store.state)) this.#size = `${form.width} ${form.height}`;
    const key = [this.#size, runs.length, ...runs.map(({ name }) => name)].join();
    if (range) {
      const { ticks } = runs[0];
      const ends = [ticks[0].tick, ticks[ticks.length - 1].tick];
      this.#page = { runs: withoutIdleTicks(runs, ends), anchor: null, key: "" };
    } else if (key !== this.#page.key || !this.#page.runs[0].ticks.includes(traced)) {
      this.#page = { runs: pageAround(runs, traced.tick, form), anchor: traced.tick, key };
    }
  }

  /** Why the selected task ran, unless something has failed in its tick. */
  sentence() {
    const { selected } = this.#stepper;
    if (!selected) return "";
    const { violations, crashes } = failuresAt(selected);
    const text = violations[0] ?? crashes[0] ?? placeReason(selected, isEmbed ? "an action" : "you");
    return `${placeTitle(selected)} · ${text}`;
  }

  controls() {
    const { selection } = this.#app.store;
    const isOpen = this.#app.store.state.selection.target.kind === "poll";
    const toggleCard = () => selection.select({ kind: isOpen ? "none" : "poll" });
    const isFreePlay = !isEmbed && this.#app.store.state.route.screen === "free";
    const stepTick = html`<button @click=${() => this.#app.commands.stepTicks(1)}>Step one tick</button>`;
    return html`<button @click=${() => this.#stepper.step(-1)}>Previous poll</button>
      <button @click=${() => this.#stepper.step(1)}>Next poll</button> ${isFreePlay ? stepTick : nothing}
      <button aria-expanded=${isOpen} @click=${toggleCard}>Explain poll</button>`;
  }
}
