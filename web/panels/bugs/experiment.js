/** “Compare settings”: repeats the run over many seeds for each value of a setting, or of a fault’s start or length. An embed shows only the results. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isEmbed } from "../../browser/host.js";
import { SEEDS_DEFAULT, valuesFromForm } from "../../pure/analysis/experiment.js";
import { suggestedValues, varyGroups } from "../../pure/analysis/experiment-choices.js";
import { progressText } from "../../pure/analysis/experiment-text.js";
import { findReady, READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { describeDistribution, drawDistribution, measureError } from "../../pure/figure/distribution.js";
import { capitalised, durationText } from "../../pure/format.js";
import { actsOf, runOf } from "../../pure/link.js";
import { PROFILES } from "../../pure/new-run.js";
import { Experimenter } from "../../state/analysis/experimenter.js";
import { linkShown } from "../../state/store.js";
import "../picture.js";
import "./experiment-results.js";
import { Form, jobForm } from "./form.js";
import { openReady } from "./open-ready.js";
import { Task, thisRun } from "./task.js";

/** @import { ReadyExperiment } from "../../pure/analysis/ready-experiments.js" */
/** @import { State } from "../panel.js" */

const DEFAULTS = { key: "replicas", values: "3, 5", secondKey: "", secondValues: "", seeds: SEEDS_DEFAULT, length: "", threshold: "" };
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
      h2 {
        text-wrap: balance;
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
  /** What can be varied of the faults in the run `base`. @type {{ base: string, choices: import("../../pure/types.js").FaultChoice[] }} */
  #faults = { base: "", choices: [] };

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
    if (!isEmbed && this.#experimenter.base !== this.#faults.base) void this.#findFaults(this.#experimenter.base);
  }

  /** @param {string} base */
  async #findFaults(base) {
    const faults = { base, choices: [] };
    this.#faults = faults;
    if (actsOf(base).length === 0) return;
    // If the engine cannot start, Compare says so.
    const choices = await this.#experimenter.askAboutFaults(base, (editor) => editor.fault_choices()).catch(() => []);
    if (this.#faults === faults) this.#faults = { base, choices };
    this.requestUpdate();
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
      headline: ready?.title ?? state?.plan.title ?? "Compare settings on the same seeds.",
      explanation: state ? progressText(state) : "Repeats this run for each value, and measures throughput, latency, availability and failover time.",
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
  #chart({ plan, summaries, table, isRunning }) {
    const results = { plan, summaries, table, points: (/** @type {import("../../pure/types.js").Metric} */ metric) => this.#experimenter.points(metric) };
    const draw = (/** @type {import("../../pure/figure/forms.js").Form} */ form) => drawDistribution(results, form, this.#measure);
    return html`<vsr-picture role="img" aria-label=${describeDistribution(results, this.#measure)} aria-busy=${isRunning} .draw=${draw}></vsr-picture>`;
  }

  #options() {
    const form = this.#form;
    const isResult = this.#experimenter.base !== runOf(linkShown(this.state));
    const time = { min: 1, max: LENGTH_TICKS_MAX, placeholder: "auto" };
    const fields = html`${thisRun(this.app, null)}
      ${isResult ? html`<p class="soft small">It is one of these results, so Compare repeats the run that they came from.</p>` : nothing}
      ${this.#axis("Vary", "key", "Values", "values")}
      ${this.#axis("Second setting", "secondKey", "Its values", "secondValues")}
      ${form.text("seeds", "Seeds", { placeholder: SEEDS_DEFAULT, isNarrow: true })}
      ${form.time("length", "Run length", time)} ${form.time("threshold", "Outage after", time)}`;
    const stop = () => this.#experimenter.cancel();
    return jobForm(fields, { verb: "Compare", isRunning: this.isRunning, start: () => this.#start(), stop, error: this.#error });
  }

  /**
   * The menu of what to vary, and the field for its values.
   * @param {string} label @param {"key" | "secondKey"} name @param {string} valuesLabel @param {string} valuesName
   */
  #axis(label, name, valuesLabel, valuesName) {
    const form = this.#form;
    const chosen = form.values[name];
    const groups = varyGroups(this.#faults.choices, this.#settings);
    const option = (/** @type {string} */ key, /** @type {string} */ text) => html`<option value=${key} .selected=${live(key === chosen)}>${text}</option>`;
    const isListed = chosen === "" || groups.some(([, choices]) => choices.some(({ key }) => key === chosen));
    const isFault = (/** @type {string} */ wanted) => this.#faults.choices.some(({ key }) => key === wanted);
    // Only a URL joins keys with a slash, and their values keep its syntax.
    const isTimed = chosen.includes("/") ? /(^|\/)\d/.test(chosen) : this.#settings.some(({ key, unit }) => key === chosen && unit === "ticks");
    const hasBareTicks = isTimed && /(^|[,/])\s*[1-9]\d*\s*([,/]|$)/.test(form.values[valuesName]);
    const choose = async (/** @type {Event} */ event) => {
      const key = /** @type {HTMLSelectElement} */ (event.target).value;
      form.fill({ [name]: key, [valuesName]: suggestedValues(key, this.#settings) });
      if (!isFault(key)) return;
      const values = await this.#experimenter.askAboutFaults(this.#faults.base, (editor) => editor.suggested_values(key)).catch(() => "");
      if (this.#form.values[name] === key && this.#form.values[valuesName] === "") form.fill({ [valuesName]: values });
    };
    const isUnused = name === "secondKey" && chosen === "";
    return html`<label><span>${label}</span><select @change=${choose}>
        ${name === "secondKey" || chosen === "" ? option("", "None") : nothing} ${isListed ? nothing : option(chosen, chosen)}
        ${groups.map(([topic, choices]) => html`<optgroup label=${topic}>${choices.map((each) => option(each.key, each.label))}</optgroup>`)}
      </select></label>
      ${isUnused ? nothing : form.text(valuesName, hasBareTicks ? `${valuesLabel} (a bare number is ticks of 10 ms)` : valuesLabel)}
      ${chosen === "faults" ? html`<p class="soft small">${PROFILE_LINES}</p>` : nothing}`;
  }

  #start() {
    this.app.audience.touch();
    this.app.store.takeOver();
    const form = this.#form;
    const { key, values, secondKey, secondValues, seeds } = form.values;
    const axis = (/** @type {string} */ name, /** @type {string} */ list) =>
      `${name}=${valuesFromForm(name, list)
        .trim()
        .replace(/\s*,\s*/g, ",")}`;
    const [ticks, threshold] = [form.ticks("length"), form.ticks("threshold")].map((time) => (time === null ? "" : durationText(time).replace(" ", "")));
    form.fill({ distribution: "" });
    void this.#experimenter.start({
      base: this.#experimenter.base,
      vary: axis(key, values) + (secondKey && `;${axis(secondKey, secondValues)}`),
      seeds: seeds.trim() || SEEDS_DEFAULT,
      ticks,
      ...(threshold && { threshold }),
    });
  }
}

customElements.define("vsr-experiment", ExperimentView);
