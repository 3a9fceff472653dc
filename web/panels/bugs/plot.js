/** A chart over simulated time, drawn at its actual size with labelled axes. Hovering reads a value, and clicking seeks. */

import { css, html, LitElement, nothing, svg } from "lit";
import { axisValues } from "../../pure/analysis/axis.js";
import { round } from "../../pure/stage/geometry.js";
import { axisTicks } from "../../pure/strip/time.js";

/** @typedef {(value: number) => number} ToPixels */

/**
 * @typedef {object} Chart
 * @property {string} summary its text alternative
 * @property {string} unit the title of the y axis
 * @property {number} max the largest y value
 * @property {number} end the last tick
 * @property {number} now the tick of the cursor
 * @property {(x: ToPixels, y: ToPixels) => unknown} draw
 * @property {(tick: number) => string} read the value at a tick
 * @property {(tick: number) => void} seek
 */

const MARGIN = { left: 50, right: 20, top: 18, bottom: 34 };
/** Minimum pixels between the labels of the y axis. */
const SPACING = 20;

export class Plot extends LitElement {
  /** @override */
  static properties = { chart: { attribute: false } };

  /** @override */
  static styles = css`
    :host {
      display: block;
      position: relative;
    }
    svg {
      position: absolute;
      width: 100%;
      height: 100%;
      cursor: pointer;
    }
    text {
      fill: var(--soft);
      font-size: 12px;
      font-variant-numeric: tabular-nums;
    }
    .grid {
      stroke: var(--rule);
    }
    .axis {
      fill: none;
      stroke: var(--edge);
    }
    .bar {
      fill: var(--accent);
    }
    .range {
      fill: var(--edge);
      opacity: 0.45;
    }
    .highlight {
      fill: var(--mark);
    }
    .line {
      fill: none;
      stroke: var(--accent);
      stroke-width: 2;
      stroke-linejoin: round;
    }
    .now {
      stroke: var(--ink);
      stroke-dasharray: 3 3;
    }
  `;

  #size = { width: 0, height: 0 };
  /** @type {number | null} */
  #hovered = null;
  #resize = new ResizeObserver(() => {
    this.#size = { width: this.clientWidth, height: this.clientHeight };
    this.requestUpdate();
  });

  constructor() {
    super();
    /** @type {Chart | null} */
    this.chart = null;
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
  render() {
    const { left, top } = MARGIN;
    const [right, bottom] = [this.#size.width - MARGIN.right, this.#size.height - MARGIN.bottom];
    if (!this.chart || right <= left || bottom <= top) return nothing;
    const { summary, unit, max, end, now, draw, read, seek } = this.chart;
    const times = axisTicks(0, end, right - left);
    const values = axisValues(max, Math.min(5, (bottom - top) / SPACING));
    const x = (/** @type {number} */ tick) => round(left + Math.min(1, tick / end) * (right - left));
    const y = (/** @type {number} */ value) => round(bottom - (value / (values.at(-1) ?? 1)) * (bottom - top));
    const tickAt = (/** @type {MouseEvent} */ { clientX }) => {
      const fraction = (clientX - this.getBoundingClientRect().left - left) / (right - left);
      return Math.round(Math.min(1, Math.max(0, fraction)) * end);
    };
    return html`<svg
      role="img"
      aria-label=${summary}
      @click=${(/** @type {MouseEvent} */ event) => seek(tickAt(event))}
      @pointermove=${(/** @type {MouseEvent} */ event) => this.#hover(tickAt(event))}
      @pointerleave=${() => this.#hover(null)}
    >
      ${values.map((value) => svg`<path class="grid" d="M${left} ${y(value)}H${right}"/><text class="y" x=${left - 6} y=${y(value) + 4} text-anchor="end">${value}</text>`)}
      ${draw(x, y)}
      <path class="axis" d="M${left} ${top}V${bottom}H${right}${times.map(({ tick }) => `M${x(tick)} ${bottom}v4`).join("")}" />
      ${times.map(({ tick, text }) => svg`<text class="x" x=${x(tick)} y=${bottom + 16} text-anchor="middle">${text}</text>`)}
      <text x=${(left + right) / 2} y=${bottom + 30} text-anchor="middle">simulated time</text>
      <text transform="translate(11 ${(top + bottom) / 2}) rotate(-90)" text-anchor="middle">${unit}</text>
      ${now > end ? nothing : svg`<path class="now" d="M${x(now)} ${top}V${bottom}"/>`}
      <text x=${right} y=${top - 6} text-anchor="end">${this.#hovered === null ? nothing : read(this.#hovered)}</text>
    </svg>`;
  }

  /** @param {number | null} tick */
  #hover(tick) {
    this.#hovered = tick;
    this.requestUpdate();
  }
}

customElements.define("vsr-plot", Plot);
