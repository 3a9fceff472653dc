/** The Charts view: throughput, latency and views over time, outages, a table of percentiles, and the slowest requests. */

import { css, html, nothing, svg } from "lit";
import { columnsOf, SECOND_TICKS } from "../../pure/analysis/charts.js";
import { countText, durationText } from "../../pure/format.js";
import { KINDS } from "../../pure/message-kinds.js";
import { viewCount, viewText } from "../../pure/views.js";
import { historyOf } from "../../state/branches.js";
import { Panel, shared } from "../panel.js";
import "./plot.js";
import "./slowest.js";

/** @typedef {import("../../pure/analysis/charts.js").Column} Column */
/** @typedef {import("./plot.js").ToPixels} ToPixels */

/** The shortest time axis. */
const MIN_TICKS = 500;

/**
 * The longest series read on the current branch, so that seeking back or switching views does not cut the charts short.
 * @type {WeakMap<object, { branch: number, tick: number, series: import("../../pure/types.js").Series }>}
 */
const longestSeries = new WeakMap();

export class Charts extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        container-type: size;
        background: var(--stage);
      }
      .scroll {
        display: grid;
        grid-template-columns: repeat(6, minmax(0, 1fr));
        grid-auto-rows: max-content;
        gap: 10px;
        height: 100%;
        padding: 10px;
        overflow: auto;
        outline-offset: -2px;
      }
      .scroll > * {
        grid-column: span 6;
        margin: 0;
        padding: 8px 10px 6px;
        border: 1px solid var(--rule);
        border-radius: 8px;
        background: var(--sheet);
      }
      figcaption {
        display: flex;
        gap: 12px;
        align-items: baseline;
      }
      h2 {
        font-size: 15.5px;
        margin: 0 auto 0 0;
      }
      .key::before {
        content: "";
        display: inline-block;
        width: 10px;
        height: 10px;
        margin-right: 4px;
        background: var(--accent);
        forced-color-adjust: none;
      }
      .key.range::before {
        background: var(--edge);
        opacity: 0.45;
      }
      vsr-plot {
        height: max(120px, 17cqh);
      }
      figure:nth-child(-n + 2) vsr-plot {
        height: max(110px, min(100cqh - 84px, 190px), 28cqh);
      }
      @container (width >= 560px) {
        .scroll > figure,
        .scroll > section:not(.outages) {
          grid-column: span 3;
        }
      }
      .pair figure {
        margin: 0;
        padding: 0 40px 0 4px;
      }
      .pair figure vsr-plot {
        height: calc(50cqh - 24px);
      }
      table {
        width: 100%;
        border-collapse: collapse;
        text-align: right;
      }
      td,
      tbody th {
        border-top: 1px solid var(--rule);
      }
      th {
        font-weight: 400;
      }
      th:first-child {
        text-align: left;
      }
    `,
  ];

  get #known() {
    return longestSeries.get(this.app);
  }

  /** @override */
  get restMs() {
    return 400;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.shown.tick, state.run.branch, state.run.frame?.group, state.playback.figure];
  }

  /** @override */
  willUpdate() {
    const { branch, shown } = this.state.run;
    if (this.#known?.branch === branch && this.#known.tick > shown.tick) return;
    const series = this.app.now.series();
    if (series) longestSeries.set(this.app, { branch, tick: shown.tick, series });
    else if (this.app.now.isBusy && this.isConnected) requestAnimationFrame(() => this.requestUpdate());
  }

  /** @override */
  render() {
    if (!this.#known) return nothing;
    const { series, tick } = this.#known;
    const columns = columnsOf(series.seconds, tick);
    const main = [this.#rate("Throughput", "replies/s", columns, ({ replies }) => replies), this.#latency(columns)];
    if (this.state.playback.figure) return html`<div class="pair">${main}</div>`;
    return html`<div class="scroll" tabindex="0" role="group" aria-label="Charts">
      ${main}
      <vsr-slowest .app=${this.app} .replies=${series.slowest}></vsr-slowest>
      ${this.#outages(series)} ${this.#views(tick)} ${percentiles(series)}
    </div>`;
  }

  /** @param {import("../../pure/types.js").Series} series */
  #outages({ outages, worst_outages: worst, outage_threshold_ticks: threshold }) {
    const rows = worst.map(
      ({ client, from, ticks, is_answered, text }) => html`<p>
        <button class="link num" @click=${() => this.app.time.seek({ tick: from, step: 0 })}><b>${durationText(ticks)}</b>: C${client}, from tick ${from}</button>
        ${is_answered ? nothing : html`<span class="soft">Still no reply.</span>`}
        <br /><span class="soft small">${text}</span>
      </p>`,
    );
    const count =
      outages.length > worst.length
        ? `The worst ${worst.length} of ${countText(outages.length)}, counting each client separately.`
        : worst.length === 0
          ? "None so far."
          : "";
    return html`<section class="outages" aria-label="Outages">
      <h2>Outages</h2>
      ${rows}
      <p class="soft small">${count} An outage is a client's wait of more than ${durationText(threshold)} for a reply.</p>
    </section>`;
  }

  /**
   * @param {string} title
   * @param {Pick<import("./plot.js").Chart, "unit" | "max" | "draw" | "read">} data
   * @param {unknown} [legend]
   */
  #figure(title, data, legend) {
    /** @type {import("./plot.js").Chart} */
    const chart = {
      ...data,
      summary: `${title} over time (${data.unit}), maximum ${rounded(data.max)}`,
      end: Math.max(MIN_TICKS, this.#known?.tick ?? 0),
      now: this.state.run.shown.tick,
      seek: (tick) => this.app.time.seek({ tick, step: 0 }),
    };
    return html`<figure aria-label=${title}><figcaption class="small"><h2>${title}</h2>${legend}</figcaption><vsr-plot .chart=${chart}></vsr-plot></figure>`;
  }

  /**
   * @param {string} title
   * @param {string} unit
   * @param {Column[]} columns
   * @param {(column: Column) => number} value
   */
  #rate(title, unit, columns, value) {
    return this.#figure(title, {
      unit,
      max: Math.max(0, ...columns.map(value)),
      draw: (x, y) => bars("bar", columns, value, x, y),
      read: reader(columns, (column) => `${rounded(value(column))} ${unit}`),
    });
  }

  /** @param {Column[]} columns */
  #latency(columns) {
    const ticks = Math.max(0, ...columns.map(({ slowest }) => slowest));
    const [unit, perTick] = ticks > 2 * SECOND_TICKS ? ["seconds", 1 / SECOND_TICKS] : ["ms", 1000 / SECOND_TICKS];
    const isMerged = (columns[0]?.to ?? 0) > SECOND_TICKS;
    const p50 = isMerged ? "worst 1 s p50" : "p50";
    return this.#figure(
      "Latency",
      {
        unit,
        max: ticks * perTick,
        draw: (x, y) => [bars("range", columns, ({ slowest }) => slowest * perTick, x, y), bars("bar", columns, ({ median }) => median * perTick, x, y)],
        read: reader(columns, ({ replies, median, slowest }) =>
          replies === 0 ? "no replies" : `${p50} ${durationText(median)}, max ${durationText(slowest)}`,
        ),
      },
      html`<span class="key">${p50}</span><span class="key range">max</span>`,
    );
  }

  /** @param {number} end */
  #views(end) {
    const { branches, branch, frame } = this.state.run;
    const steps = [{ tick: 0, view: 0 }];
    const viewAt = (/** @type {number} */ tick) => steps.findLast((step) => step.tick <= tick)?.view ?? 0;
    for (const { kind, tick, view } of historyOf(branches, branch, frame?.group).marks) {
      if (kind !== "violation" && view !== null && tick <= end && view > viewAt(tick)) steps.push({ tick, view });
    }
    return this.#figure("Highest view", {
      unit: "view",
      max: Math.max(...steps.map(({ view }) => viewCount(view))),
      draw: (x, y) => svg`<path class="line" d="M${x(0)} ${y(0)}${steps.map(({ tick, view }) => `H${x(tick)}V${y(viewCount(view))}`).join("")}H${x(end)}"/>`,
      read: (tick) => (tick > end ? "" : `${durationText(tick)}: view ${viewText(viewAt(tick))}`),
    });
  }
}

/** @param {import("../../pure/types.js").Series} series */
function percentiles({ latency, delivered }) {
  const columns = /** @type {const} */ (["p50", "p90", "p99", "max"]);
  /** @type {(label: string, of: import("../../pure/types.js").Percentiles, text: (value: number) => string, total: number) => unknown} */
  const row = (label, of, text, total) =>
    html`<tr><th scope="row">${label}</th>${columns.map((column) => html`<td>${text(of[column] ?? 0)}</td>`)}<td>${countText(total)}</td></tr>`;
  return html`<section>
    <table class="small num" aria-label="Percentiles">
      <thead><tr><th scope="col"><h2>Percentiles</h2></th>${[...columns, "count"].map((column) => html`<th scope="col" class="soft">${column}</th>`)}</tr></thead>
      <tbody>
        ${latency && row("Request latency", latency, durationText, latency.count)}
        ${delivered.map((each, kind) => (each?.sum ? row(`${KINDS[kind]}/s`, each, countText, each.sum) : nothing))}
      </tbody>
    </table>
    <p class="soft small">Message rows count deliveries in each simulated second.</p>
  </section>`;
}

/** @param {number} value */
const rounded = (value) => Number(value.toFixed(2));

/**
 * @param {Column[]} columns
 * @param {(column: Column) => string} text
 * @returns {(tick: number) => string}
 */
function reader(columns, text) {
  return (tick) => {
    const column = columns.find(({ to }) => tick < to);
    return column ? `${column.from / SECOND_TICKS}–${column.to / SECOND_TICKS} s: ${text(column)}` : "";
  };
}

/**
 * @param {string} kind
 * @param {Column[]} columns
 * @param {(column: Column) => number} value
 * @param {ToPixels} x
 * @param {ToPixels} y
 */
function bars(kind, columns, value, x, y) {
  const path = columns
    .filter((column) => value(column) > 0)
    .map((column) => {
      const [left, right] = [x(column.from), x(column.to)];
      return `M${left} ${y(0)}V${Math.min(y(0) - 2, y(value(column)))}H${right - left > 4 ? right - 1 : right}V${y(0)}Z`;
    });
  return svg`<path class=${kind} d=${path.join("")}/>`;
}

customElements.define("vsr-charts", Charts);
