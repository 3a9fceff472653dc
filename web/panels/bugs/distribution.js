/** Plots a metric's distribution for each variant on a shared axis: one clickable point per run, or a histogram of all requests. */

import { css, html, LitElement, nothing, svg } from "lit";
import { METRICS } from "../../pure/analysis/experiment-text.js";
import { heightOf, linearAxis } from "../../pure/figure/distribution.js";
import { durationText } from "../../pure/format.js";
import { shared } from "../panel.js";

/** @typedef {import("../../pure/types.js").Metric | "requests"} Shown */
/** @typedef {import("../../pure/types.js").RunPoint} Point */
/** @typedef {import("../../pure/figure/distribution.js").Axis} Axis */

/**
 * @typedef {object} Data
 * @property {Shown} shown
 * @property {import("../../pure/types.js").VariantSummary[]} summaries
 * @property {Point[][]} points each variant's points, lowest first
 * @property {bigint} firstSeed
 * @property {(variant: number, seedOffset: number) => void} open
 */

export class Distribution extends LitElement {
  /** @override */
  static properties = { data: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    css`
      :host {
        font-size: 13px;
      }
      .caption {
        display: flex;
        justify-content: space-between;
        gap: 10px;
      }
      .caption .num {
        white-space: nowrap;
      }
      .strip,
      .axis {
        display: block;
        width: calc(100% - 16px);
        height: 30px;
        margin: 0 8px 2px;
      }
      svg {
        overflow: visible;
      }
      [role="slider"] {
        cursor: pointer;
      }
      .axis {
        height: 16px;
      }
      text {
        fill: var(--soft);
        font-size: 12px;
      }
      line {
        stroke: var(--rule);
      }
      path {
        stroke: var(--accent);
        stroke-width: 4;
        stroke-linecap: round;
        opacity: 0.75;
        vector-effect: non-scaling-stroke;
      }
      path.bars {
        stroke-linecap: butt;
      }
      circle {
        fill: var(--mark);
        stroke: var(--ink);
        stroke-width: 2;
      }
    `,
  ];

  /** The point under the pointer or the keyboard's cursor. @type {{ variant: number, rank: number } | null} */
  #cursor = null;

  constructor() {
    super();
    /** @type {Data | null} */
    this.data = null;
  }

  /** @override */
  render() {
    const { data } = this;
    if (!data) return nothing;
    const { shown, summaries } = data;
    const axis = shown === "requests" ? logAxis(summaries) : linearAxis(shown, data.points.flat());
    const grid = axis.labels.map(([x]) => svg`<line x1="${x}%" x2="${x}%" y2="100%" />`);
    const anchor = (/** @type {number} */ x) => (x < 2 ? "start" : x > 98 ? "end" : "middle");
    return html`${summaries.map((summary, variant) => (shown === "requests" ? histogram(summary, axis, grid) : this.#strip(data, shown, variant, axis, grid)))}
      <svg class="axis" aria-hidden="true">${axis.labels.map(([x, text]) => svg`<text x="${x}%" y="12" text-anchor=${anchor(x)}>${text}</text>`)}</svg>
      <p class="soft">${shown === "requests" ? "Replies by latency. Both scales are logarithmic." : `${METRICS[shown].meaning}. Each point is a run. Select one to open it just before its fault.`}</p>`;
  }

  /**
   * @param {Data} data
   * @param {import("../../pure/types.js").Metric} metric
   * @param {number} variant
   * @param {Axis} axis
   * @param {unknown} grid
   */
  #strip({ summaries, points: all, firstSeed, open }, metric, variant, { x }, grid) {
    const [label, points] = [summaries[variant]?.label, all[variant] ?? []];
    if (points.length === 0)
      return html`<div class="caption"><span>${label}</span><span class="soft num">${metric === "failover" || metric === "new_view" ? "no failover" : "no samples"}</span></div><svg class="strip" aria-hidden="true">${grid}</svg>`;
    const isActive = this.#cursor?.variant === variant;
    const rank = Math.min(points.length - 1, isActive ? (this.#cursor?.rank ?? 0) : points.length >> 1);
    const { value = null, seed_offset = 0 } = points[rank] ?? {};
    const text = `seed ${firstSeed + BigInt(seed_offset)}: ${value === null ? "a client got no reply" : METRICS[metric].text(value)}`;
    const nearest = (/** @type {MouseEvent} */ { clientX, clientY, currentTarget }) => {
      const { left, top, width, height } = /** @type {Element} */ (currentTarget).getBoundingClientRect();
      const distances = points.map((point, index) =>
        Math.hypot(left + (x(point.value) * width) / 100 - clientX, top + (heightOf(index) * height) / 100 - clientY),
      );
      return distances.indexOf(Math.min(...distances));
    };
    const press = (/** @type {KeyboardEvent} */ event) => {
      const page = Math.ceil(points.length / 10);
      const step = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, PageDown: -page, PageUp: page, Home: -points.length, End: points.length }[
        event.key
      ];
      if (event.key === "Enter" || event.key === " ") open(variant, seed_offset);
      else if (step) this.#point({ variant, rank: Math.max(0, Math.min(points.length - 1, rank + step)) });
      else return;
      event.preventDefault();
      event.stopPropagation();
    };
    return html`<div class="caption"><span>${label}</span><span class="soft num">${isActive ? text : nothing}</span></div>
      <svg class="strip" role="slider" tabindex="0" aria-label="Runs of ${label}. Enter opens one" aria-valuemin="0" aria-valuemax=${points.length - 1} aria-valuenow=${rank} aria-valuetext=${text}
        @pointermove=${(/** @type {MouseEvent} */ event) => this.#point({ variant, rank: nearest(event) })}
        @click=${(/** @type {MouseEvent} */ event) => open(variant, points[nearest(event)]?.seed_offset ?? 0)}
        @pointerleave=${() => this.#point(null)} @focus=${() => this.#point({ variant, rank })} @blur=${() => this.#point(null)} @keydown=${press}>
        ${grid}
        <svg viewBox="0 0 100 100" preserveAspectRatio="none"><path d=${points.map((point, index) => `M${x(point.value).toFixed(1)} ${heightOf(index)}h.001`).join("")} /></svg>
        ${isActive ? svg`<circle cx="${x(value)}%" cy="${heightOf(rank)}%" r="5" />` : nothing}
      </svg>`;
  }

  /** @param {{ variant: number, rank: number } | null} cursor */
  #point(cursor) {
    this.#cursor = cursor;
    this.requestUpdate();
  }
}

/**
 * @param {import("../../pure/types.js").VariantSummary} summary
 * @param {Axis} axis
 * @param {unknown} grid
 */
function histogram({ label, latency_histogram: counts }, { x }, grid) {
  const most = Math.log1p(counts.reduce((max, [, count]) => Math.max(max, count), 0));
  const bars = counts.map(([ticks, count]) => `M${x(ticks).toFixed(1)} 100V${Math.round(100 - (100 * Math.log1p(count)) / most)}`);
  const [slowest] = counts.at(-1) ?? [];
  const text = slowest === undefined ? "no replies" : `slowest reply ${durationText(slowest)}`;
  return html`<div class="caption"><span>${label}</span><span class="soft num">${text}</span></div>
    <svg class="strip" aria-hidden="true">${grid}<svg viewBox="0 0 100 100" preserveAspectRatio="none"><path class="bars" d=${bars.join("")} /></svg></svg>`;
}

/**
 * @param {import("../../pure/types.js").VariantSummary[]} summaries
 * @returns {Axis}
 */
function logAxis(summaries) {
  const decades = Math.ceil(Math.log10(Math.max(10, ...summaries.map(({ latency_histogram }) => latency_histogram.at(-1)?.[0] ?? 0))));
  const x = (/** @type {number | null} */ ticks) => (100 * Math.log10(ticks || 1)) / decades;
  return { x, labels: Array.from({ length: decades + 1 }, (_, power) => [x(10 ** power), durationText(10 ** power)]) };
}

customElements.define("vsr-distribution", Distribution);
