/** The results of an experiment: the answer, the table of figures, distributions, and the parts of a failover. */

import { css, html, nothing, svg } from "lit";
import { live } from "lit/directives/live.js";
import { FRONT_PAGE } from "../../browser/site.js";
import { isEmbed } from "../../browser/host.js";
import { save } from "../../browser/picture-files.js";
import { keepUnits, METRICS, methodText, notesOf, progressText, settingsText, shownRows, sizeText } from "../../pure/analysis/experiment-text.js";
import { findReady } from "../../pure/analysis/ready-experiments.js";
import { isMetric } from "../../pure/figure/distribution.js";
import { durationText } from "../../pure/format.js";
import { runOf } from "../../pure/link.js";
import { Experimenter } from "../../state/analysis/experimenter.js";
import { openReady } from "./open-ready.js";
import { openRun } from "./task.js";
import { Panel, shared } from "../panel.js";
import "./distribution.js";

/** @typedef {import("../../state/analysis/experimenter.js").ExperimentState} ExperimentState */
/** @typedef {import("../../pure/types.js").VariantSummary} Summary */

const PHASES = /** @type {const} */ ([
  ["detection_ticks", "detection"],
  ["view_change_ticks", "view change"],
  ["client_retry_ticks", "client retry"],
]);

/** In pixels. Variants that do not fit beside each other continue in another table. */
const TABLE = { labels: 120, column: 100, narrow: 400, narrowColumns: 4 };
/** With more variants, the table needs the whole width. */
const VARIANTS_BESIDE_CHARTS = 3;

/** @param {import("../panel.js").App} app @param {number} done runs measured */
export function exportButton({ jobs }, done) {
  const download = () => save(new Blob([jobs.get(Experimenter).csv()], { type: "text/csv" }), "vsr-experiment.csv");
  return html`<button ?disabled=${done === 0} @click=${download}>Export CSV</button>`;
}

export class Results extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: 8px;
      }
      header h2 {
        flex: 1 1 auto;
      }
      h2,
      h3 {
        margin: 0;
      }
      progress {
        width: 100%;
        height: 6px;
        accent-color: var(--accent);
      }
      .answer {
        font-weight: 600;
        padding: 6px 12px;
        border-left: 3px solid var(--accent);
        background: var(--wash);
      }
      .figures {
        display: grid;
        grid-template-columns: repeat(auto-fit, minmax(min(320px, 100%), 1fr));
        align-items: start;
        gap: 12px 28px;
      }
      .figures.stacked {
        grid-template-columns: minmax(0, 1fr);
      }
      .assumption {
        padding: 6px 12px;
        border-left: 3px solid var(--mark);
      }
      p {
        overflow-wrap: anywhere;
      }
      .table {
        container-type: inline-size;
        display: grid;
        gap: 14px;
      }
      table {
        width: 100%;
        table-layout: fixed;
        overflow-wrap: anywhere;
        border-collapse: collapse;
        font-size: 14px;
      }
      th,
      td {
        padding: 3px 0 3px 6px;
        border-bottom: 1px solid var(--rule);
        text-align: right;
        vertical-align: baseline;
      }
      thead th {
        vertical-align: bottom;
      }
      tbody th {
        padding-left: 0;
        color: var(--soft);
        font-weight: 400;
        text-align: left;
      }
      tr.lead {
        background: var(--wash);
      }
      tr.lead th {
        color: var(--ink);
        font-weight: 600;
      }
      /* A row's label moves above its figures, so that four variants fit on a phone. */
      @container (width < 400px) {
        table.wide tr {
          display: flex;
          flex-wrap: wrap;
        }
        table.wide tr > * {
          flex: 1 1 0;
          min-width: 0;
        }
        table.wide tbody th {
          flex-basis: 100%;
          padding-bottom: 0;
          border: 0;
        }
        table.wide thead td {
          display: none;
        }
      }
      small {
        display: block;
        color: var(--soft);
        font-size: 12px;
        font-weight: 400;
        line-height: 1.1;
      }
      .bad {
        color: var(--bad);
        font-weight: 600;
      }
      .tag {
        background: var(--mark);
      }
      .charts {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: 4px;
      }
      .charts h3 {
        margin-right: auto;
      }
      .phases {
        margin-top: 8px;
        gap: 0 10px;
      }
      .phases h3 {
        flex: 1 1 150px;
      }
      .phases svg {
        width: 10px;
        height: 10px;
        margin-right: 4px;
      }
      .bar {
        display: block;
        width: 100%;
        height: 10px;
      }
      .split {
        display: flex;
        flex-wrap: wrap;
        justify-content: space-between;
        gap: 0 10px;
      }
      rect {
        fill: var(--h);
        stroke: var(--sheet);
      }
      a {
        color: inherit;
      }
    `,
  ];

  #width = 0;
  #resize = new ResizeObserver(([{ contentRect }]) => {
    if (contentRect.width === this.#width) return;
    this.#width = contentRect.width;
    // Another number of tables changes the height, which must not happen while sizes are being reported.
    requestAnimationFrame(() => this.requestUpdate());
  });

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

  get #experimenter() {
    return this.app.jobs.get(Experimenter);
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ jobs: { experimentState, forms } }) {
    return [experimentState, forms.experiment?.distribution];
  }

  /** @override */
  render() {
    const { experimentState: state } = this.state.jobs;
    if (!state) return nothing;
    const { request, plan, summaries, table, done, error } = state;
    const ready = findReady(request);
    const answer = ready?.answer ?? (done > 0 ? table.headline : "");
    return html`${isEmbed ? this.#embedHeader(state) : nothing}
      ${error ? html`<p role="alert">${error}</p>` : nothing}
      ${answer ? html`<p class="answer">${answer}</p>` : nothing}
      ${this.#assumption(state)}
      <p class="soft small">${keepUnits(`Scenario: ${plan.scenario}. Settings: ${settingsText(plan)}. ${sizeText(plan)}.`)}</p>
      ${done === 0 ? nothing : html`<div class="figures ${summaries.length > VARIANTS_BESIDE_CHARTS ? "stacked" : ""}">${figures(state, this.state.jobs.forms.experiment?.distribution, this.#width)}<div class="charts">${ready ? html`<p>${ready.reading}</p>` : nothing}${this.#distribution(state)}${phases(summaries)}</div></div>`}
      ${done > 0 && !hasFailover(summaries) ? html`<p class="small">No failover was measured in these runs.</p>` : nothing}
      ${[...plan.notes, ...summaries.flatMap(notesOf)].map((note) => html`<p class="small">${note}</p>`)}
      <p class="soft small">
        ${methodText(plan)}
        <a href="docs/experiments.html" target="_blank">How it is measured</a>
      </p>
      ${isEmbed ? nothing : html`<vsr-experiment-export .app=${this.app}></vsr-experiment-export>`}`;
  }

  /** @param {ExperimentState} state */
  #assumption({ request, plan: { disk_stalls: stalls } }) {
    if (!stalls) return nothing;
    const other = stalls.with_pauses && { ...request, base: runOf(stalls.with_pauses.link), vary: stalls.with_pauses.vary };
    const button =
      other && html`<button @click=${() => (isEmbed ? this.#experimenter.start(other) : openReady(this.app, { request: other }))}>Compare with pauses</button>`;
    return html`<p class="assumption small">${stalls.assumption} ${button ?? nothing} ${stalls.with_pauses?.replaced}</p>`;
  }

  /** On the page, the task has the title and the progress. @param {ExperimentState} state */
  #embedHeader(state) {
    const { request, plan, done, isRunning } = state;
    return html`<header class="row">
        <h2>${findReady(request)?.title ?? plan.title}</h2>
        <span class="soft small num" role="status" aria-busy=${isRunning}>${progressText(state)}</span>
        ${isRunning ? html`<button @click=${() => this.#experimenter.cancel()}>Stop</button>` : nothing} ${exportButton(this.app, done)}
      </header>
      ${done === plan.runs ? nothing : html`<progress max=${plan.runs} value=${done} aria-label="Runs measured"></progress>`}`;
  }

  /** @param {ExperimentState} state */
  #distribution({ plan, summaries, table }) {
    const chosen = this.state.jobs.forms.experiment?.distribution;
    const shown = chosen === "requests" || isMetric(chosen) ? chosen : (table.rows[table.lead]?.metric ?? "availability");
    const options = [...Object.entries(METRICS).map(([name, { label }]) => [name, `${label}, per run`]), ["requests", "Latency, per reply"]];
    const choose = (/** @type {Event} */ event) => {
      this.app.store.jobs.fillForm("experiment", { distribution: /** @type {HTMLSelectElement} */ (event.target).value });
    };
    /** @type {import("./distribution.js").Data} */
    const data = {
      shown,
      summaries,
      points: shown === "requests" ? [] : this.#experimenter.points(shown),
      firstSeed: BigInt(plan.first_seed),
      open: this.#open,
    };
    return html`<div class="row">
        <h3>Distribution</h3>
        <select aria-label="Distribution" @change=${choose}>${options.map(([name, label]) => html`<option value=${name} .selected=${live(name === shown)}>${label}</option>`)}</select>
      </div>
      <vsr-distribution .data=${data}></vsr-distribution>`;
  }

  #open = (/** @type {number} */ variant, /** @type {number} */ seedOffset) => {
    const link = this.#experimenter.takeLink(variant, seedOffset);
    if (isEmbed) window.open(`${FRONT_PAGE}#${link}`, "_blank", "noopener");
    else openRun(this.app, link);
  };
}

/** @param {Summary[]} summaries */
function hasFailover(summaries) {
  return summaries.some(({ failover_ticks }) => failover_ticks !== null);
}

/** @param {ExperimentState} state @param {string | undefined} chosen the metric whose distribution was asked for @param {number} width */
function figures({ summaries, table }, chosen, width) {
  const fitting = width < TABLE.narrow ? TABLE.narrowColumns : Math.max(VARIANTS_BESIDE_CHARTS, Math.floor((width - TABLE.labels) / TABLE.column));
  const count = Math.ceil(summaries.length / fitting);
  const columns = Math.ceil(summaries.length / count);
  const heading = (/** @type {Summary} */ { label, detail, unsafe_quorums }) =>
    html`<th scope="col">${keepUnits(label)}${unsafe_quorums ? html` <span class="tag">unsafe</span>` : nothing}${detail ? html` <small>${keepUnits(detail)}</small>` : nothing}</th>`;
  const part = (/** @type {number} */ first) => html`<table class="num ${columns > 2 ? "wide" : ""}">
    <thead><tr><td></td>${summaries.slice(first, first + columns).map(heading)}</tr></thead>
    <tbody>
      ${shownRows(table, chosen).map(
        (row) => html`<tr class=${row === table.rows[table.lead] ? "lead" : ""}>
          <th scope="row">${row.label}</th>
          ${row.cells.slice(first, first + columns).map(({ text, note, is_bad }) => html`<td class=${is_bad ? "bad" : ""}>${text} <small>${note}</small></td>`)}
        </tr>`,
      )}
    </tbody>
  </table>`;
  return html`<div class="table" role="group" aria-label="Figures">${Array.from({ length: count }, (_, index) => part(index * columns))}</div>`;
}

/** Splits the failover time into phases. It uses means, because unlike percentiles they add up. @param {Summary[]} summaries */
function phases(summaries) {
  const rows = summaries
    .filter(({ detection_ticks }) => detection_ticks)
    .map((summary) => ({ label: summary.label, means: PHASES.map(([key]) => (summary[key]?.sum ?? 0) / (summary[key]?.count ?? 1)) }));
  if (rows.length === 0) return nothing;
  const sum = (/** @type {number[]} */ values) => values.reduce((all, value) => all + value, 0);
  const percent = 100 / Math.max(1, ...rows.map(({ means }) => sum(means)));
  return html`<div class="row phases small">
      <h3>Mean failover</h3>
      <span class="row">${PHASES.map(([, name], index) => html`<span><svg aria-hidden="true"><rect class="h${index}" width="10" height="10" /></svg>${name}</span>`)}</span>
    </div>
    ${rows.map(
      ({ label, means }) => html`<div class="small num">
        <div class="split"><span>${label}</span><span class="soft">${means.map((ticks) => durationText(Math.round(ticks))).join(" + ")}</span></div>
        <svg class="bar" aria-hidden="true">${means.map((ticks, index) => svg`<rect class="h${index}" x="${sum(means.slice(0, index)) * percent}%" width="${ticks * percent}%" height="100%" />`)}</svg>
      </div>`,
    )}`;
}

customElements.define("vsr-experiment-results", Results);
