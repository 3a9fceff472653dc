/** The whole run as a thin scrubber. Above a detailed level, it also has a window around the range that is drawn. */

import { css, html, nothing, svg } from "lit";
import { guard } from "lit/directives/guard.js";
import { BAR_HEIGHT, drawRunBar, PAGE_COLOURS } from "../../pure/strip/bar.js";
import { hasPlayhead, shifted } from "../../pure/timeline/range.js";
import { endOf } from "../../state/scale.js";
import { liveOf } from "../../state/store.js";
import { wholeStrip } from "../../state/strip.js";
import { Panel, shared } from "../panel.js";
import { Gestures } from "./gestures.js";
import { followedTicks, scrubTo, slider, violationTicks } from "./slider.js";

/** @import { Range } from "../../pure/timeline/types.js" */
/** @import { State } from "../panel.js" */

const HEIGHT = 30;
/** Half the width of a violation's marker, and of the narrowest window. */
const MARKER = 6;

const styles = css`
  .slider {
    position: relative;
    height: ${HEIGHT}px;
    border-radius: 4px;
    cursor: pointer;
    touch-action: pan-y pinch-zoom;
  }
  @media (forced-colors: active) {
    svg {
      forced-color-adjust: none;
      background: var(--paper);
    }
  }
  svg {
    position: absolute;
    width: 100%;
    height: 100%;
    overflow: visible;
  }
  .bad, .hand {
    fill: var(--ink);
    stroke: var(--paper);
    stroke-width: 1.5;
    paint-order: stroke;
  }
  .bad {
    fill: var(--bad);
  }
  .followed, .window {
    fill: var(--mark);
    stroke: var(--ink);
    stroke-width: 1.5;
  }
  .window {
    fill: transparent;
    cursor: grab;
  }
`;

export class RunBar extends Panel {
  /** @override */
  static properties = { ...Panel.properties, range: { attribute: false } };

  /** @override */
  static styles = [shared, styles];

  #width = 200;
  #resize = new ResizeObserver(([{ contentRect }]) => {
    this.#width = contentRect.width || this.#width;
    this.requestUpdate();
  });
  #gestures = new Gestures({
    tap: ({ x }, reach) => this.#tap(x, reach),
    drag: ({ x }, reach) => ({ move: this.#drag(x, reach) }),
  });

  constructor() {
    super();
    /** The window. Dragging it fires `pan` with the new range. @type {Range | null} */
    this.range = null;
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#resize.observe(this);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
  }

  /** @override */
  get restMs() {
    return 60;
  }

  /** @override @param {Readonly<State>} state */
  watched({ run, selection, playback, whatHappened }) {
    const steps = [selection.history, whatHappened.answer];
    return [run.shown, run.branches, run.branch, run.frame?.group, run.seeking, ...steps, playback.isPlaying];
  }

  get #ticksPerPixel() {
    return endOf(this.state) / this.#width;
  }

  /** @param {number} tick @param {number} margin to keep from the ends */
  #x(tick, margin = MARKER) {
    return Math.min(this.#width - margin, Math.max(margin, tick / this.#ticksPerPixel));
  }

  /** @override */
  render() {
    const { app, state } = this;
    if (!state.run.frame) return nothing;
    const strip = wholeStrip(app);
    const form = { width: this.#width, until: endOf(state), live: liveOf(state).tick, colours: PAGE_COLOURS };
    const markup = guard([strip, ...Object.values(form)], () => (strip ? drawRunBar(strip, form) : ""));
    const violations = new Set(violationTicks(state).map((tick) => Math.round(this.#x(tick))));
    const steps = followedTicks(state);
    const picture = html`<svg aria-hidden="true">
      <g transform="translate(0 ${(HEIGHT - BAR_HEIGHT) / 2})" .innerHTML=${markup}></g>
      ${[...violations].map((x) => svg`<path class="bad" d="M${x - MARKER} 1h12l-4 8v18h-4V9Z" />`)}
      ${steps.map((tick) => svg`<circle class="followed" cx=${this.#x(tick)} cy="15" r="4" />`)}
      <rect class="hand" x=${this.#x(state.run.shown.tick, 1) - 1} y="4" width="2" height="22" />
      ${this.#window()}
    </svg>`;
    const on = this.#gestures;
    return html`<div @pointerdown=${on} @pointermove=${on} @pointerup=${on} @pointercancel=${on}>
      ${slider(app, picture)}
    </div>`;
  }

  #window() {
    if (!this.range) return nothing;
    const [left, right] = [this.#x(this.range.from, 0), this.#x(this.range.to, 0)];
    const width = Math.max(2 * MARKER, right - left);
    return svg`<rect class="window" x=${(left + right - width) / 2} y="4" width=${width} height="22" rx="4" />`;
  }

  /** Where a tick is less than a pixel, a press near a violation means it. @param {number} x @param {number} reach */
  #tap(x, reach) {
    const distance = (/** @type {number} */ tick) => Math.abs(Math.round(this.#x(tick)) - x);
    const near = violationTicks(this.state).filter((tick) => this.#ticksPerPixel > 1 && distance(tick) <= reach);
    void scrubTo(this.app, near.sort((a, b) => distance(a) - distance(b))[0] ?? x * this.#ticksPerPixel);
  }

  /**
   * A window that holds the playhead takes it along.
   * @param {number} start
   * @param {number} reach
   * @returns {(x: number) => void}
   */
  #drag(start, reach) {
    const { app, range } = this;
    const isOnWindow = range && start >= this.#x(range.from, 0) - reach && start <= this.#x(range.to, 0) + reach;
    if (!isOnWindow) return (x) => scrubTo(app, x * this.#ticksPerPixel);
    const offset = Math.max(0, Math.min(range.to, this.state.run.shown.tick) - range.from);
    const scrubs = hasPlayhead(range, this.state.run.shown.tick);
    return (x) => {
      const moved = shifted(range, (x - start) * this.#ticksPerPixel, liveOf(this.state).tick);
      if (scrubs) void scrubTo(app, moved.from + offset);
      this.dispatchEvent(new CustomEvent("pan", { detail: moved }));
    };
  }
}

customElements.define("vsr-run-bar", RunBar);
