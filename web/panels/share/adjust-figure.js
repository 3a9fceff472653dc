/** Share's figure with `adjust`: the range of its slider, its measure and the length of its run. */

import { html } from "lit";
import { live } from "lit/directives/live.js";
import { ADJUST_HEIGHT, curveTitle } from "../../pure/fault-edit/adjust.js";
import { LANE_HEIGHT } from "../../pure/fault-edit/figure.js";
import { valueText } from "../../pure/fault-edit/grid.js";
import { FIGURE_MEASURES } from "../../pure/fault-edit/measures.js";
import { durationText } from "../../pure/format.js";
import { mergeLink } from "../../pure/link.js";
import { messageOf } from "../../state/errors.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { runLink } from "../../state/what-happened/shown.js";
import { select, typed } from "./figure-fields.js";
import { TaskFigure } from "./task-figure.js";

/** @import { SliderOffer } from "../../pure/types.js" */

/** @typedef {"From" | "To" | "Run length"} Field */

export class AdjustFigure extends TaskFigure {
  /** @override */
  static properties = { ...TaskFigure.properties, offer: { attribute: false } };

  /** @type {Partial<Record<Field, string>>} */
  #typed = {};
  #measure = FIGURE_MEASURES[0];
  /** The last valid one stays in the preview. @type {import("../../pure/figure/task.js").TaskFigure | null} */
  #figure = null;
  #mistake = "";
  /** It follows a longer range, until the author types one. */
  #horizon = 0;

  constructor() {
    super();
    /** @type {SliderOffer | null} */
    this.offer = null;
  }

  /** @param {SliderOffer} offer @returns {Record<Field, string>} */
  #texts({ min, max }) {
    const proposed = { From: min, To: max, "Run length": durationText(this.#horizon) };
    return { ...proposed, ...Object.fromEntries(Object.entries(this.#typed).filter(([, text]) => text.trim())) };
  }

  /** @override */
  get mistake() {
    return this.#mistake;
  }

  /** @override */
  proposal() {
    if (!this.offer) return null;
    const { key, min, max, horizon } = this.offer;
    const [{ edits }, link, texts] = [editorOf(this.app), runLink(this.state), this.#texts(this.offer)];
    const sliderOf = (/** @type {string} */ adjust, /** @type {number} */ to) => edits.edit(link, (editor) => editor.slider(adjust, to));
    try {
      const { unit, max: proposedMax } = sliderOf(`${key}=${min}..${max}`, horizon);
      const [least, most] = /** @type {const} */ (["From", "To"]).map((field) => {
        const text = texts[field].trim();
        // A bare number has the unit that the field showed: seconds or percent.
        if (unit === "ticks") return /^0[.,]?0*\s*[a-z]*$/i.test(text) ? "0s" : `${edits.readTime(field, text) / 100}s`;
        return unit === "percent" ? `${text.replace(",", ".").replace(/\s*%$/, "")}%` : text;
      });
      const adjust = `${key}=${least}..${most}`;
      this.#horizon = horizon + (unit === "ticks" ? Math.max(0, Math.ceil(Number.parseFloat(most) - proposedMax / 100)) * 100 : 0);
      const to = this.#typed["Run length"]?.trim() ? edits.readTime("Run length", texts["Run length"]) : this.#horizon;
      const slider = sliderOf(adjust, to);
      const range = [slider.min, slider.max].map((value) => valueText(unit, value)).join(" to ");
      this.#figure = {
        link,
        query: new URLSearchParams({ adjust, to: String(to), measure: this.#measure.name, ...this.#group }),
        page: `#${mergeLink(link, { at: String(to) })}`,
        height: ADJUST_HEIGHT + LANE_HEIGHT * Math.max(0, (this.state.run.frame?.replica_count ?? 0) - 3),
        caption: `${curveTitle(slider, this.#measure)}, from ${range}, in a simulated cluster.`,
      };
      this.#mistake = "";
    } catch (error) {
      this.#mistake = `${messageOf(error)}.`;
    }
    return this.#figure;
  }

  /** Only if the author has chosen one. */
  get #group() {
    const { group } = this.state.run;
    return group ? { group } : {};
  }

  /** @override */
  ownFields() {
    if (!this.offer) return [];
    const field = (/** @type {[string, string]} */ [name, text]) => {
      const set = (/** @type {string} */ value) => Object.assign(this.#typed, { [name]: value });
      return html`<label>${name}
        <input type="text" class="short" autocomplete="off" spellcheck="false" .value=${live(text)} @change=${(/** @type {Event} */ event) => this.edit(set, typed(event))} />
      </label>`;
    };
    const setMeasure = (/** @type {string} */ name) => {
      this.#measure = FIGURE_MEASURES.find((measure) => measure.name === name) ?? this.#measure;
    };
    const measures = FIGURE_MEASURES.map(({ name, label }) => [name, label]);
    return [...Object.entries(this.#texts(this.offer)).map(field), select("Measure", measures, this.#measure.name, (name) => this.edit(setMeasure, name))];
  }
}

customElements.define("vsr-adjust-figure", AdjustFigure);
