/** A figure with `adjust`: the reader drags its curve or its fault's grip, and the run follows. */

import { css, html, nothing } from "lit";
import { report } from "../../browser/embed/parent.js";
import { openInNewTab } from "../../browser/new-tab.js";
import { FRONT_PAGE, isEmbedsOnly } from "../../browser/site.js";
import { isOn } from "../../pure/embed-options.js";
import { faultsText, readAdjustOptions, sentenceOf, outageText } from "../../pure/fault-edit/adjust.js";
import { drawAdjustFigure } from "../../pure/fault-edit/figure.js";
import { onGrid, sliderGrid } from "../../pure/fault-edit/grid.js";
import { partAt } from "../../pure/fault-edit/handle.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import { messageOf } from "../../state/errors.js";
import { AdjustedRun } from "../../state/fault-edit/adjusted-run.js";
import { Panel, shared } from "../panel.js";
import { Gestures } from "../timeline/gestures.js";
import { follower, nudgeOf } from "./input.js";

/** @import { AdjustOptions } from "../../pure/fault-edit/adjust.js" */
/** @import { Point } from "../../pure/timeline/types.js" */

const styles = css`
  :host {
    display: block;
    position: relative;
  }
  .surface {
    position: absolute;
    inset: 0;
    contain: strict;
    touch-action: pan-y pinch-zoom;
    user-select: none;
    -webkit-user-select: none;
  }
  .surface > * {
    position: absolute;
  }
  svg {
    width: 100%;
    height: 100%;
    direction: ltr;
  }
  .target {
    border-radius: 8px;
    outline-offset: -2px;
    cursor: ew-resize;
  }
  a {
    position: absolute;
    inset: auto 0 0 auto;
    color: var(--soft);
    font-size: 12px;
    line-height: 24px;
  }
  [role="alert"] {
    padding: 4px 10px;
    background: var(--mark);
    font-size: 14px;
    overflow-wrap: anywhere;
  }
  @media (forced-colors: active) {
    .surface {
      forced-color-adjust: none;
      background: var(--paper);
    }
  }
`;

/** @param {{ left: number, right: number, top: number, bottom: number }} area */
const placeOf = ({ left, right, top, bottom }) => `left:${left}px;top:${top}px;width:${right - left}px;height:${bottom - top}px`;

export class AdjustView extends Panel {
  /** @override */
  static properties = { ...Panel.properties, query: { attribute: false }, opened: { attribute: false } };

  /** @override */
  static styles = [shared, styles];

  /** Identifies `#run`. */
  #key = "";
  /** @type {AdjustedRun | null} */
  #run = null;
  /** @type {AdjustOptions | null} */
  #options = null;
  #optionsError = "";
  #reportedError = "";
  /** @type {ReturnType<typeof drawAdjustFigure> | null} */
  #drawing = null;
  #size = { width: 0, height: 0 };
  #resize = new ResizeObserver(([{ contentRect }]) => {
    this.#size = { width: contentRect.width, height: contentRect.height };
    this.requestUpdate();
  });

  #pointer = new Gestures({
    tap: (point) => this.#isOnCurve(point) && this.#settle(this.#drawing?.valueAt(point.x)),
    drag: (start) => this.#drag(start) ?? { move() {} },
  });

  constructor() {
    super();
    /** The embed's options. */
    this.query = "";
    /** The author's run. Another object opens it anew. @type {{ link: string } | null} */
    this.opened = null;
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#resize.observe(this);
    this.requestUpdate();
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
    this.#open("", null);
  }

  /** @override @param {import("lit").PropertyValues} changed */
  willUpdate(changed) {
    if (!this.opened || !this.isConnected) return;
    if (changed.has("opened")) this.#open("", null);
    const options = new URLSearchParams(this.query);
    try {
      if (!isOn(options, "figure")) throw new Error("adjust needs the attribute figure");
      [this.#options, this.#optionsError] = [readAdjustOptions(options), ""];
      // Another measure needs no new replay.
      const { adjust, to, group } = this.#options;
      this.#open(JSON.stringify([adjust, to, group]), this.#options);
    } catch (error) {
      this.#optionsError = messageOf(error);
      this.#open("", null);
    }
  }

  /** @param {string} key @param {AdjustOptions | null} options */
  #open(key, options) {
    if (key === this.#key) return;
    this.#key = key;
    this.#run?.close();
    this.#run = options && this.opened && new AdjustedRun(this.opened.link, options, () => this.requestUpdate());
  }

  get #error() {
    const error = this.#optionsError || this.#run?.error;
    return error ? `This figure cannot be shown: ${error.replace(/\.$/, "")}.` : "";
  }

  /** @override */
  updated() {
    if (this.#error && this.#error !== this.#reportedError) report({ type: "failed", reason: this.#error });
    this.#reportedError = this.#error;
  }

  /** @param {Point} point */
  #isOnCurve({ y }) {
    return this.#drawing !== null && y >= this.#drawing.panel.top && y <= this.#drawing.panel.bottom;
  }

  /** @param {Point} start */
  #drag(start) {
    const [run, drawing, shown] = [this.#run, this.#drawing, this.#run?.shown];
    if (!run || !drawing || !shown) return null;
    const drag = { move: (/** @type {number} */ value) => run.moveTo(value), release: () => this.#settle(), cancel: () => run.moveTo(shown.value) };
    if (this.#isOnCurve(start)) return follower(drag, (x) => (this.#drawing ?? drawing).valueAt(x));
    if (!partAt(drawing.grips, start)) return null;
    return follower(drag, (x) => onGrid(sliderGrid(shown.slider), shown.value + (x - start.x) * drawing.ticksPerPixel));
  }

  /** Ends a gesture, and tells the host page its run. @param {number} [value] */
  #settle(value) {
    if (value !== undefined) this.#run?.moveTo(value);
    if (this.#run) report({ type: "state", link: this.#run.link });
  }

  /** @param {KeyboardEvent} event */
  #press(event) {
    const shown = this.#run?.shown;
    if (!shown) return;
    const end = { Home: shown.slider.min, End: shown.slider.max }[event.key];
    if (end !== undefined) event.preventDefault();
    // An arrow key nudges by ten, which here is one step of the curve.
    const steps = nudgeOf(event) / 10;
    const change = Math.abs(steps) < 1 ? Math.sign(steps) : steps * sliderGrid(shown.slider).spacing;
    if (end !== undefined || change !== 0) this.#settle(end ?? shown.value + change);
  }

  /** @override */
  render() {
    const [run, options, shown, pointer] = [this.#run, this.#options, this.#run?.shown, this.#pointer];
    if (this.#error) return html`<p role="alert">${this.#error}</p>`;
    if (!run || !options || !shown || this.#size.width === 0) return html`<p class="soft" aria-busy="true">Replaying the run…</p>`;
    const { slider, value, replay, points } = shown;
    this.#drawing = drawAdjustFigure(shown, options, { ...this.#size, colours: PAGE_COLOURS });
    const { layers, panel, grips } = this.#drawing;
    const { subject, result, rest } = sentenceOf(slider, replay, options.measure);
    return html`<p class="unseen">${new URLSearchParams(this.query).get("caption")}</p>
      <p class="unseen">${faultsText(replay.strip)} ${outageText(replay.strip)}</p>
      <div class="surface" @pointerdown=${pointer} @pointermove=${pointer} @pointerup=${pointer} @pointercancel=${pointer}>
        ${layers.map((markup) => html`<svg aria-hidden="true" .innerHTML=${markup}></svg>`)}
        ${grips.map((area) => html`<div class="target grip" .style=${placeOf(area)}></div>`)}
        <div class="target" .style=${placeOf({ ...panel, left: 0, right: this.#size.width })} role="slider" tabindex="0"
          aria-label=${slider.label} aria-valuemin=${slider.min} aria-valuemax=${slider.max} aria-valuenow=${value}
          aria-valuetext="${subject} ${result} ${rest}" aria-busy=${run.isBusy} data-points=${points.length}
          data-replayed=${replay.value} @keydown=${this.#press}></div>
      </div>
      ${isEmbedsOnly ? nothing : html`<a href="${FRONT_PAGE}#${run.link}" target="_blank" rel="noopener" @click=${openInNewTab}>Open in the playground</a>`}`;
  }
}

customElements.define("vsr-adjust-view", AdjustView);
