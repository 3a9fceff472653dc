/** “Compare settings”: repeats the run over many seeds for each value of a setting. An embed shows only the results. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isEmbed } from "../../browser/host.js";
import { SEEDS_DEFAULT } from "../../pure/analysis/experiment.js";
import { CLUSTER_CHOICES, METRICS, suggestedValues } from "../../pure/analysis/experiment-text.js";
import { findReady, READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { drawDistribution, measureError, plottedMetric } from "../../pure/figure/distribution.js";
import { capitalised, durationText } from "../../pure/format.js";
import { runOf } from "../../pure/link.js";
import { PROFILES } from "../../pure/new-run.js";
import { rowOf } from "../../pure/settings/rows.js";
import { Experimenter } from "../../state/analysis/experimenter.js";
import { linkShown } from "../../state/store.js";
import "../picture.js";
import { progressText } from "./experiment-results.js";
import { Form, jobForm } from "./form.js";
import { openReady } from "./open-ready.js";
import { Task, thisRun } from "./task.js";

/** @import { ReadyExperiment } from "../../pure/analysis/ready-experiments.js" */
/** @import { State } from "../panel.js" */

const DEFAULTS = { key: "replicas", values: "3, 5", seeds: SEEDS_DEFAULT, length: "" };
const PROFILE_LINES = Object.entries(PROFILES).map(([name, text]) => html`<b>${name}</b>: ${text}<br />`);
const LENGTH_TICKS_MAX = 1_000_000;

export class ExperimentView extends Task {
  /** @override */
  static styles = [
    ...Task.styles,
    css`
      .scroll {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        align-content: start;
        gap: 10px;
        height: 100%;
        padding: 10px;
        overflow: auto;
        outline-offset: -2px;
      }
      vsr-experiment-results {
        padding: 10px 14px 12px;
        border: 1px solid var(--rule);
        border-radius: 10px;
        background: var(--sheet);
      }
      vsr-picture {
        height: 100%;
      }
      h3 {
        margin: 6px 0 0;
      }
      ul {
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(min(280px, 100%), 1fr));
        gap: 8px;
        margin: 0;
        padding: 0;
        list-style: none;
      }
      li button {
        display: grid;
        align-content: start;
        width: 100%;
        height: 100%;
        padding: 10px 14px;
        border-radius: 10px;
        text-align: left;
        white-space: normal;
      }
    `,
  ];

  /** @type {import("../../pure/types.js").Catalog["settings"]} */
  #settings = [];

  get #experimenter() {
    return this.app.jobs.get(Experimenter);
  }

  get #form() {
    return new Form(this.app.store, "experiment", DEFAULTS);
  }

  get #error() {
    const { jobs, playback } = this.state;
    // Elsewhere, the reader can choose another measure.
    const error = jobs.experimentError || (playback.figure ? measureError(this.#measure) : "");
    return error && `Cannot compare. ${capitalised(error)}.`;
  }

  get #measure() {
    return this.state.jobs.forms.experiment?.distribution ?? "";
  }

  /** @override */
  get isRunning() {
    return this.state.jobs.experimentState?.isRunning ?? false;
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs, run, playback }) {
    return [jobs.experiment, jobs.experimentState, jobs.experimentError, jobs.forms, run.frame, run.seeking === null, playback.figure];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#experimenter.follow();
  }

  /** @override */
  willUpdate() {
    this.#settings = this.app.now.catalog()?.settings ?? this.#settings;
  }

  /** @override */
  render() {
    const { experimentState: state } = this.state.jobs;
    const results = state ? html`<vsr-experiment-results .app=${this.app}></vsr-experiment-results>` : nothing;
    if (this.state.playback.figure && state && !this.#error && !state.error) return this.#chart(state);
    if (isEmbed) return this.#embedded(results);
    const ready = state && findReady(state.request);
    return this.layout({
      name: "Compare settings",
      headline: ready?.title ?? "Compare settings on the same seeds.",
      explanation: state ? progressText(state) : "Repeats this run for each value, and measures latency, availability and failover time.",
      progress: state ? state.done / state.plan.runs : 0,
      options: this.#options(),
      results: html`${results}
        <h3>Ready experiments</h3>
        <ul aria-label="Ready experiments">${READY_EXPERIMENTS.map((each) => this.#ready(each))}</ul>`,
      details: nothing,
    });
  }

  /** @param {unknown} results */
  #embedded(results) {
    const missing = 'There is nothing to compare. Set "vary" to a setting and its values, such as replicas=3,5,7.';
    const error = this.state.jobs.experiment ? this.#error : missing;
    return html`<div class="scroll" tabindex="0" role="group" aria-label="Experiment">
      ${error ? html`<p role="alert">${error}</p>` : nothing}${results}
    </div>`;
  }

  /** @param {ReadyExperiment} ready */
  #ready(ready) {
    const open = async () => {
      await openReady(this.app, ready);
      this.scrollTo(0, 0);
    };
    return html`<li><button @click=${open}><b>${ready.title}</b><span class="soft small">${ready.hook}</span></button></li>`;
  }

  /** A figure has only the chart. @param {import("../../state/analysis/experimenter.js").ExperimentState} state */
  #chart({ summaries, table, isRunning }) {
    const measure = plottedMetric(table, this.#measure);
    const results = { summaries, table, points: (/** @type {import("../../pure/types.js").Metric} */ metric) => this.#experimenter.points(metric) };
    const draw = (/** @type {import("../../pure/figure/forms.js").Form} */ form) => drawDistribution(results, form, measure);
    const row = table.rows.find(({ metric }) => metric === measure);
    const figures = row?.cells.map(({ text }, variant) => `${text} (${summaries[variant]?.label})`).join(", ");
    const isLead = measure === table.rows[table.lead]?.metric && this.#measure === "";
    const description = isLead ? table.headline : `${row?.label ?? METRICS[measure].label}: ${figures ?? "one dot per run"}.`;
    return html`<vsr-picture role="img" aria-label=${description || "Measuring"} aria-busy=${isRunning} .draw=${draw}></vsr-picture>`;
  }

  #options() {
    const form = this.#form;
    const chosen = form.values.key;
    const option = (/** @type {string} */ key, /** @type {string} */ label) => html`<option value=${key} .selected=${live(key === chosen)}>${label}</option>`;
    const topics = [...new Set(this.#settings.map(({ topic }) => topic))];
    const isListed = [...CLUSTER_CHOICES.map(([key]) => key), ...this.#settings.map(({ key }) => key)].includes(chosen);
    const isTimed = this.#settings.some(({ key, unit }) => key === chosen && unit === "ticks");
    const hasBareTicks = isTimed && /(^|,)\s*[1-9]\d*\s*(,|$)/.test(form.values.values);
    const isResult = this.#experimenter.base !== runOf(linkShown(this.state));
    const fields = html`${thisRun(this.app, null)}
      ${isResult ? html`<p class="soft small">It is one of these results, so Compare repeats the run that they came from.</p>` : nothing}
      <label><span>Vary</span><select @change=${this.#chooseKey}>
        ${isListed ? nothing : option(chosen, chosen)}
        ${CLUSTER_CHOICES.map(([key = "", label = ""]) => option(key, label))}
        ${topics.map((topic) => html`<optgroup label=${topic}>${this.#settings.filter((each) => each.topic === topic).map((each) => option(each.key, rowOf(each).label))}</optgroup>`)}
      </select></label>
      ${form.text("values", hasBareTicks ? "Values (a bare number is ticks of 10 ms)" : "Values")}
      ${chosen === "faults" ? html`<p class="soft small">${PROFILE_LINES}</p>` : nothing}
      ${form.text("seeds", "Seeds", { placeholder: SEEDS_DEFAULT, isNarrow: true })}
      ${form.time("length", "Run length", { min: 1, max: LENGTH_TICKS_MAX, placeholder: "auto" })}`;
    const stop = () => this.#experimenter.cancel();
    return jobForm(fields, { verb: "Compare", isRunning: this.isRunning, start: () => this.#start(), stop, error: this.#error });
  }

  /** @param {Event} event */
  #chooseKey(event) {
    const key = /** @type {HTMLSelectElement} */ (event.target).value;
    const setting = this.#settings.find((each) => each.key === key);
    this.#form.fill({ key, values: setting ? suggestedValues(setting) : (CLUSTER_CHOICES.find(([other]) => other === key)?.[2] ?? "") });
  }

  #start() {
    this.app.audience.touch();
    this.app.store.takeOver();
    const { key, values, seeds } = this.#form.values;
    const ticks = this.#form.ticks("length");
    this.app.store.jobs.fillForm("experiment", { distribution: "" });
    void this.#experimenter.start({
      base: this.#experimenter.base,
      vary: `${key}=${values.trim().replace(/\s*,\s*/g, ",")}`,
      seeds: seeds.trim() || SEEDS_DEFAULT,
      ticks: ticks === null ? "" : durationText(ticks).replace(" ", ""),
    });
  }
}

customElements.define("vsr-experiment", ExperimentView);
