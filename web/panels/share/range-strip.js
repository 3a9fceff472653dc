/** The run strip of the Figure tab. A drag chooses the figure's range, and a press adds a step. The steps' sliders do the same by keyboard. */

import { css, html, LitElement } from "lit";
import { at, BOLD, line, tag, text } from "../../pure/draw/svg.js";
import { gutterOf } from "../../pure/strip/bar.js";
import { drawOverview, overviewHeight } from "../../pure/strip/draw.js";
import { KEY_HEIGHT } from "../../pure/strip/key.js";
import "../picture.js";

/** @typedef {import("../../pure/figure/forms.js").Range} Range */

const LANE = 15;
/** The row of the steps' numbers. */
const TOP = 20;
/** A pointer that moves less than this is pressing. */
const TAP_SLOP = 6;

export class RangeStrip extends LitElement {
  /** @override */
  static properties = { recording: { attribute: false }, ticks: { attribute: false } };

  /** @override */
  static styles = css`
    vsr-picture {
      cursor: crosshair;
      touch-action: pan-y pinch-zoom;
      user-select: none;
      -webkit-user-select: none;
    }
  `;

  /** Where the pointer went down. @type {number | null} */
  #start = null;
  /** @type {Range | null} */
  #dragged = null;

  constructor() {
    super();
    this.recording = /** @type {import("../../pure/figure/steps.js").Recording} */ (/** @type {unknown} */ (null));
    /** Of the steps, in order. @type {number[]} */
    this.ticks = [];
  }

  /** @override */
  render() {
    const { strip } = this.recording;
    const height = TOP + overviewHeight([{ strip }], LANE) + KEY_HEIGHT;
    return html`<vsr-picture .minHeight=${height} .draw=${(/** @type {import("../../pure/figure/forms.js").Form} */ form) => this.#draw(form)}
      @pointerdown=${this.#pressed} @pointermove=${this.#moved} @pointerup=${this.#released} @pointercancel=${this.#released}></vsr-picture>`;
  }

  /** @param {import("../../pure/figure/forms.js").Form} form */
  #draw(form) {
    const [{ strip, axis }, { width, height, colours }] = [this.recording, form];
    const drawing = drawOverview({ runs: [{ strip }], range: axis }, { width: width - 2, height: height - TOP, colours });
    const x = (/** @type {number} */ tick) => drawing.xOf({ tick, step: 0 });
    const { from, to } = this.#dragged ?? { from: this.ticks[0], to: this.ticks[this.ticks.length - 1] };
    const bottom = TOP + drawing.bottom;
    const frame = {
      x: x(from),
      y: TOP,
      width: x(to) - x(from),
      height: bottom - TOP,
      fill: colours.ink,
      "fill-opacity": 0.1,
      stroke: colours.ink,
      "stroke-width": 2,
    };
    let free = 0;
    const steps = (this.#dragged ? [] : this.ticks).map((tick, index) => {
      // Numbers move right until they no longer cover each other.
      const centre = Math.max(free, x(tick));
      free = centre + 17;
      const number = tag("circle", { r: 8, fill: colours.ink }) + text(0, index + 1, 11.5, colours.on, BOLD);
      return line(`M${centre} 14L${x(tick)} ${TOP}V${bottom}`, colours.ink, 1) + at({ x: centre, y: 8 }, number);
    });
    return at({ x: 0, y: TOP }, drawing.markup) + tag("rect", frame) + steps.join("");
  }

  /** @param {number} clientX */
  #tickAt(clientX) {
    const [{ from, to }, { left, width }] = [
      this.recording.axis,
      /** @type {Element} */ (this.renderRoot.querySelector("vsr-picture")).getBoundingClientRect(),
    ];
    const share = (clientX - left - gutterOf(width)) / (width - gutterOf(width) - 2);
    return Math.round(from + Math.min(1, Math.max(0, share)) * (to - from));
  }

  /** @param {PointerEvent} event */
  #pressed({ currentTarget, pointerId, clientX }) {
    /** @type {Element} */ (currentTarget).setPointerCapture(pointerId);
    this.#start = clientX;
  }

  /** @param {PointerEvent} event */
  #moved({ clientX }) {
    if (this.#start === null || (!this.#dragged && Math.abs(clientX - this.#start) < TAP_SLOP)) return;
    const [from, to] = [this.#start, clientX].map((x) => this.#tickAt(x)).sort((a, b) => a - b);
    this.#dragged = { from, to };
    this.requestUpdate();
  }

  /** @param {PointerEvent} event */
  #released({ type, clientX }) {
    if (this.#start !== null && type === "pointerup")
      this.dispatchEvent(this.#dragged ? new CustomEvent("range", { detail: this.#dragged }) : new CustomEvent("step", { detail: this.#tickAt(clientX) }));
    this.#start = null;
    this.#dragged = null;
    this.requestUpdate();
  }
}

customElements.define("vsr-range-strip", RangeStrip);
