/** The Compare view: repeats the run over many seeds for each value of a setting. An embed shows only the results. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isEmbed } from "../../browser/host.js";
import { SEEDS_DEFAULT } from "../../pure/analysis/experiment.js";
import { CLUSTER_CHOICES, suggestedValues } from "../../pure/analysis/experiment-text.js";
import { READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { drawDistribution } from "../../pure/figure/distribution.js";
import { controlOf } from "../../pure/settings.js";
import { Experimenter } from "../../state/analysis/experimenter.js";
import { Panel, shared } from "../panel.js";
import "../picture.js";
import { openReady } from "./open-ready.js";
import "./results.js";

/** The form's values, which survive a switch to another view. */
const fields = { key: "replicas", values: "3, 5, 7", seeds: SEEDS_DEFAULT, ticks: "" };
let error = "";

export class ExperimentView extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        container-type: size;
      }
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
      section,
      vsr-experiment-results {
        padding: 10px 14px 12px;
        border: 1px solid var(--rule);
        border-radius: 8px;
        background: var(--sheet);
      }
      vsr-picture {
        height: 100%;
      }
      h2 {
        display: inline;
        margin-right: 8px;
      }
      form.row {
        align-items: end;
        margin-top: 6px;
      }
      label {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        flex: 1 1 70px;
      }
      label.wide {
        flex: 3 1 135px;
      }
      label span {
        color: var(--soft);
        font-size: 13px;
      }
      form button {
        width: 90px;
      }
      [role="alert"] {
        margin-top: 8px;
        padding: 4px 10px;
        border-radius: 7px;
        background: var(--mark);
        overflow-wrap: anywhere;
      }
      ul {
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(min(280px, 100%), 1fr));
        gap: 8px;
        margin: 8px 0 0;
        padding: 0;
        list-style: none;
      }
      li button {
        display: grid;
        align-content: start;
        width: 100%;
        height: 100%;
        padding: 8px 12px;
        text-align: left;
        white-space: normal;
      }
    `,
  ];

  /** @type {import("../../pure/types.js").Catalog["settings"]} */
  #settings = [];
  /** The store's experiment request at the last update. @type {unknown} */
  #seen = null;

  get #experimenter() {
    return Experimenter.of(this.app.store);
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ experiment, experimentState, branch, seeking, figure }) {
    return [experiment, figure && experimentState, experimentState === null, experimentState?.isRunning, branch, seeking === null];
  }

  /** A URL, an embed or the library asks for an experiment by putting it in the store. @override */
  willUpdate() {
    this.#settings = this.app.now.catalog()?.settings ?? this.#settings;
    const { experiment, experimentState } = this.state;
    if (experiment === this.#seen) return;
    this.#seen = experiment;
    if (!experiment || experiment === experimentState?.request || experiment === this.#experimenter.requested) return;
    const [, key = "", values = ""] = /^([^=]*)=?(.*)$/s.exec(experiment.vary) ?? [];
    Object.assign(fields, { key, values, seeds: experiment.seeds, ticks: experiment.ticks });
    void this.#start(experiment);
  }

  /** @override */
  render() {
    const { experiment, experimentState } = this.state;
    const alert = error ? html`<p role="alert">${error}</p>` : nothing;
    const results = experimentState ? html`<vsr-experiment-results .app=${this.app}></vsr-experiment-results>` : nothing;
    if (this.state.figure && experimentState && !error && !experimentState.error) return this.#chart(experimentState);
    if (isEmbed) {
      const missing = experiment
        ? nothing
        : html`<p role="alert">There is nothing to compare. Set "vary" to a setting and its values, such as replicas=3,5,7.</p>`;
      return html`<div class="scroll" tabindex="0" role="group" aria-label="Experiment">${missing}${alert}${results}</div>`;
    }
    return html`<div class="scroll">
      <section aria-label="Compare settings">
        <h2>Compare settings</h2><span class="soft">Repeats this run and its actions over many seeds, once for each value.</span>
        ${this.#form()} ${alert}
      </section>
      ${results}
      <section aria-label="Ready experiments">
        <h2>Ready experiments</h2>
        <ul>
          ${READY_EXPERIMENTS.map((ready) => html`<li><button @click=${() => openReady(this.app, ready)}><b>${ready.title}</b><span class="soft small">${ready.hook}</span></button></li>`)}
        </ul>
      </section>
    </div>`;
  }

  /** A figure has only the chart. @param {import("../../state/analysis/experimenter.js").ExperimentState} state */
  #chart({ summaries, table, isRunning }) {
    const results = { summaries, table, points: (/** @type {import("../../pure/types.js").Metric} */ metric) => this.#experimenter.points(metric) };
    const draw = (/** @type {import("../../pure/figure/forms.js").Form} */ form) => drawDistribution(results, form);
    return html`<vsr-picture role="img" aria-label=${table.headline || "Measuring"} aria-busy=${isRunning} .draw=${draw}></vsr-picture>`;
  }

  #form() {
    const option = (/** @type {string} */ key, /** @type {string} */ label) =>
      html`<option value=${key} .selected=${live(key === fields.key)}>${label}</option>`;
    const topics = [...new Set(this.#settings.map(({ topic }) => topic))];
    const isListed = [...CLUSTER_CHOICES.map(([key]) => key), ...this.#settings.map(({ key }) => key)].includes(fields.key);
    const isRunning = this.state.experimentState?.isRunning;
    return html`<form class="row" @submit=${this.#submit}>
      <label class="wide"><span>Vary</span><select @change=${this.#chooseKey}>
        ${isListed ? nothing : option(fields.key, fields.key)}
        ${CLUSTER_CHOICES.map(([key = "", label = ""]) => option(key, label))}
        ${topics.map((topic) => html`<optgroup label=${topic}>${this.#settings.filter((each) => each.topic === topic).map((each) => option(each.key, controlOf(each).label))}</optgroup>`)}
      </select></label>
      ${textField("values", "Values", "")} ${textField("seeds", "Seeds", SEEDS_DEFAULT)} ${textField("ticks", "Run length", "auto")}
      ${isRunning ? html`<button type="button" @click=${() => this.#experimenter.cancel()}>Cancel</button>` : nothing}
      <button class="main">Compare</button>
    </form>`;
  }

  /** @param {Event} event */
  #chooseKey(event) {
    const key = /** @type {HTMLSelectElement} */ (event.target).value;
    const setting = this.#settings.find((each) => each.key === key);
    Object.assign(fields, { key, values: setting ? suggestedValues(setting) : (CLUSTER_CHOICES.find(([other]) => other === key)?.[2] ?? "") });
    this.requestUpdate();
  }

  /** @param {Event} event */
  #submit(event) {
    event.preventDefault();
    // Pause playback, to leave the CPU to the workers.
    this.app.audience.touch();
    this.app.store.takeOver();
    const { key, values, seeds, ticks } = fields;
    void this.#start({
      base: this.#experimenter.base,
      vary: `${key}=${values.trim().replace(/\s*,\s*/g, ",")}`,
      seeds: seeds.trim() || SEEDS_DEFAULT,
      ticks: ticks.trim(),
    });
  }

  /** @param {import("../../pure/analysis/experiment.js").ExperimentRequest} request */
  async #start(request) {
    const message = await this.#experimenter.start(request);
    error = message && `Cannot compare. ${message.charAt(0).toUpperCase()}${message.slice(1)}.`;
    this.requestUpdate();
    this.renderRoot.querySelector(".scroll")?.scrollTo(0, 0);
  }
}

/**
 * @param {"values" | "seeds" | "ticks"} name
 * @param {string} label
 * @param {string} placeholder
 */
function textField(name, label, placeholder) {
  const remember = (/** @type {Event} */ event) => {
    fields[name] = /** @type {HTMLInputElement} */ (event.target).value;
  };
  return html`<label class=${name === "values" ? "wide" : ""}><span>${label}</span>
    <input type="text" autocapitalize="off" autocomplete="off" spellcheck="false" placeholder=${placeholder} .value=${live(fields[name])} @input=${remember} />
  </label>`;
}

customElements.define("vsr-experiment", ExperimentView);
