/** Share's figure editor: a live preview, the range and steps on the run strip, and the code to paste. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { viewOf } from "../../pure/routes.js";
import { FRONT_PAGE } from "../../browser/site.js";
import { copyText } from "../../browser/clipboard.js";
import { facesInline } from "../../browser/fonts.js";
import { save, svgFile } from "../../browser/picture-files.js";
import { publicUrl } from "../../browser/public-address.js";
import { writeExperiment } from "../../pure/analysis/experiment.js";
import { proposedSentence, STEPS_MAX } from "../../pure/figure/steps.js";
import { SANS } from "../../pure/fonts.js";
import { written } from "../../pure/messages.js";
import { VIEWS } from "../../pure/share/embed-views.js";
import { LAYERS } from "../../pure/share/figure.js";
import { POSTER_SIZE, STEPS } from "../../pure/share/figure-poster.js";
import { codeFor, FILE_KINDS, frameName } from "../../pure/share/snippets.js";
import { speedParameters } from "../../pure/speed.js";
import { writeTable } from "../../pure/table/choice.js";
import { FigureDraft } from "../../state/editor/figure-draft.js";
import { messageOf } from "../../state/errors.js";
import { Panel, shared } from "../panel.js";
import { exportStyles } from "./export-styles.js";
import { imageName } from "./portrait.js";
import "./range-strip.js";

/** @typedef {import("../../state/editor/figure-draft.js").Made} Made */

const FIGURE_VIEWS = /** @type {const} */ (["cluster", "logs", "clients", "charts", "messages", "executor", "crashes", "experiment"]);
const TOOLS = ["crash", "restart", "partition", "clog", "heal"];
const TEXT_MAX = 160;
const WRITES_OFFERED = 4;
/** The preview reloads once typing has paused for this long. */
const TYPING_MS = 500;

const typed = (/** @type {Event} */ { target }) => /** @type {HTMLInputElement} */ (target).value;

export class FigureMaker extends Panel {
  /** @override */
  static styles = [
    shared,
    exportStyles,
    css`
      .preview {
        height: min(340px, 42vh);
        margin-top: 0;
      }
      p,
      [role="group"],
      details,
      .fields {
        margin: 6px 0;
        font-size: 14px;
      }
      [role="group"] {
        gap: 4px 6px;
      }
      button[aria-pressed="true"] {
        border-color: var(--ink);
        background: var(--ink);
        color: var(--on);
      }
      .step {
        display: grid;
        grid-template-columns: 1.2em minmax(0, 1fr) min(90px, 20%) auto;
        gap: 6px;
        align-items: center;
        margin-top: 4px;
      }
      .step input {
        width: 100%;
      }
      summary {
        padding: 4px 0;
        cursor: pointer;
      }
    `,
  ];

  /** @type {Made | null} */
  #made = null;
  /** Resolves once `#made` has the latest edit. */
  #making = Promise.resolve();
  #preview = "";
  #timer = 0;
  /** The step that the preview opens at, from 1; 0 to let it play. */
  #shownStep = 0;
  #message = "";
  #error = "";
  /** The file name of the poster, once it is saved. */
  #poster = "";

  get #draft() {
    return FigureDraft.of(this.app.store);
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    const { options, recording } = this.#draft;
    const picture = this.state.selection.table ? "logs" : "cluster";
    if (!recording) options.show = this.#views.find((view) => view === viewOf(this.state.route)) ?? picture;
    this.#making = this.#draft.record(this.app, () => this.isConnected).catch(this.#fail);
    this.#edit(() => {});
  }

  get #views() {
    return FIGURE_VIEWS.filter((view) => view !== "experiment" || this.state.jobs.experimentState);
  }

  #fail = (/** @type {unknown} */ error) => {
    this.#error = messageOf(error);
    this.requestUpdate();
  };

  /** @param {() => unknown} change @param {number} delay of the preview, in ms */
  #edit(change, delay = 0) {
    change();
    [this.#message, this.#poster] = ["", ""];
    this.requestUpdate();
    const remake = async () => {
      if (!this.#draft.recording || !this.isConnected) return;
      this.#made = await this.#draft.make(this.#pageOptions(), this.app.copies.open);
      this.#error = "";
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#showPreview(), delay);
      this.requestUpdate();
    };
    this.#making = this.#making.then(remake).catch(this.#fail);
  }

  /** A figure has the page's speed, its experiment, and its choice of Logs or Disks. */
  #pageOptions() {
    const query = new URLSearchParams(speedParameters(this.state.playback));
    const request = this.#draft.options.show === "experiment" && this.state.jobs.experimentState?.request;
    if (request) writeExperiment(request, "", query);
    if (this.#draft.options.show === "logs") writeTable(this.state.selection.table, query);
    return Object.fromEntries(query);
  }

  #showPreview() {
    if (!this.#made) return;
    const query = new URLSearchParams({ theme: document.documentElement.dataset.theme ?? "", ...Object.fromEntries(this.#made.query) });
    this.#preview = `embed.html?${query}#${this.#made.link}`;
    this.requestUpdate();
  }

  /** @param {number} step */
  #showStep(step) {
    this.#shownStep = step;
    if (step > 0 && this.#made?.story) this.renderRoot.querySelector("iframe")?.contentWindow?.postMessage(written({ type: "step", to: step }), "*");
  }

  /** @override */
  render() {
    const { recording, steps, options, hasSteps } = this.#draft;
    const alert = this.#error ? html`<p role="alert">${this.#error}</p>` : nothing;
    if (!recording) return this.#error ? alert : html`<p class="soft">Replaying the run…</p>`;
    const isStepped = hasSteps && !VIEWS[/** @type {"cluster"} */ (options.show)].hidesRun;
    const setRange = (/** @type {CustomEvent} */ { detail }) => this.#edit(() => this.#draft.setRange(detail));
    const addStep = (/** @type {CustomEvent} */ { detail }) => this.#addStep(detail);
    const preview = html`<iframe class="preview" name=${frameName(this.#preview)} src=${this.#preview} title="Preview" @load=${() => this.#showStep(this.#shownStep)}></iframe>`;
    return html`${this.#preview ? keyed(this.#preview, preview) : html`<div class="preview"></div>`}
      <div ?hidden=${options.show === "experiment"}>
        <p class="soft">Drag over the strip to choose the range, or press it to add a step.</p>
        <vsr-range-strip .recording=${recording} .ticks=${steps.map(({ tick }) => tick)} @range=${setRange} @step=${addStep}></vsr-range-strip>
        ${options.show === "cluster" ? this.#toggles("Emphasise", "highlight", this.#subjects(recording)) : nothing}
        ${steps.map((_, index) => (isStepped || index === 0 || index === steps.length - 1 ? this.#step(recording, index, isStepped) : nothing))}
        ${isStepped ? html`<p><button ?disabled=${steps.length === STEPS_MAX} @click=${() => this.#addStep(widestGap(steps, recording.axis))}>Add a step</button></p>` : nothing}
      </div>
      ${this.#fields()} ${alert}
      <textarea class="code" readonly aria-label="Code" .value=${this.#code} @focus=${(/** @type {Event} */ event) => /** @type {HTMLTextAreaElement} */ (event.target).select()}></textarea>
      <div class="row copy">
        <button class="main" @click=${this.#copy}>Copy code</button>
        <button @click=${this.#savePoster}>Save poster</button>
        <span role="status">${this.#message}</span>
      </div>`;
  }

  /** @param {number} tick */
  #addStep(tick) {
    this.#edit(() => this.#draft.setSteps([...this.#draft.steps, { tick, sentence: "" }]));
  }

  /** @param {import("../../pure/figure/steps.js").Recording} recording @param {number} index @param {boolean} hasSentence */
  #step(recording, index, hasSentence) {
    const [{ steps }, number] = [this.#draft, index + 1];
    const { tick, sentence } = steps[index];
    const change = (/** @type {object} */ fields) => this.#edit(() => this.#draft.setSteps(steps.with(index, { ...steps[index], ...fields })), TYPING_MS);
    const [min, max] = [steps[index - 1] ? steps[index - 1].tick + 1 : recording.axis.from, steps[index + 1] ? steps[index + 1].tick - 1 : recording.axis.to];
    return html`<div class="step">
      <b class="num">${number}</b>
      <input type="text" dir="auto" maxlength=${TEXT_MAX} aria-label="Sentence of step ${number}" placeholder=${proposedSentence(recording, tick)} ?disabled=${!hasSentence}
        .value=${live(sentence)} @focus=${() => this.#showStep(number)} @input=${(/** @type {Event} */ event) => change({ sentence: typed(event) })} />
      <input type="range" aria-label="Moment of step ${number}" aria-valuetext="tick ${tick}" min=${min} max=${max} .value=${live(String(tick))}
        @focus=${() => this.#showStep(number)} @input=${(/** @type {Event} */ event) => change({ tick: Number(typed(event)) })} />
      <button class="quiet" aria-label="Remove step ${number}" ?disabled=${steps.length === 1} @click=${() => this.#edit(() => this.#draft.setSteps(steps.toSpliced(index, 1)))}>×</button>
    </div>`;
  }

  /** @param {import("../../pure/figure/steps.js").Recording} recording @returns {[string, string][]} the replicas and the latest writes, as values and labels */
  #subjects({ strip, samples }) {
    const writes = samples[samples.length - 1].summary.writes.filter(({ op }) => op).slice(-WRITES_OFFERED);
    const replicas = Array.from({ length: strip.replicas }, (_, id) => /** @type {[string, string]} */ ([`R${id}`, `R${id}`]));
    return [
      ...replicas,
      ...writes.map(({ op, text }) => /** @type {[string, string]} */ ([`op${op}`, text ? `“${[...text].slice(0, 12).join("")}”` : `op ${op}`])),
    ];
  }

  /** @param {string} title @param {string} key of a list among the options @param {[string, string][]} choices */
  #toggles(title, key, choices) {
    const { options } = this.#draft;
    const chosen = options[key]?.split(" ").filter(Boolean) ?? [];
    const toggle = (/** @type {string} */ value) =>
      this.#set(key, (chosen.includes(value) ? chosen.filter((it) => it !== value) : [...chosen, value]).join(" "));
    return html`<div class="row" role="group" aria-label=${title}>
      <span class="soft">${title}</span>
      ${choices.map(([value, label]) => html`<button aria-pressed=${chosen.includes(value)} @click=${() => toggle(value)}>${label}</button>`)}
    </div>`;
  }

  /** @param {string} key @param {string} value */
  #set(key, value) {
    this.#edit(() => Object.assign(this.#draft.options, { [key]: value }));
  }

  #fields() {
    const draft = this.#draft;
    const { options, format, hasSteps } = draft;
    /** @type {(label: string, choices: string[][], chosen: string, choose: (value: string) => void) => unknown} */
    const select = (label, choices, chosen, choose) => html`<label>${label}
      <select @change=${(/** @type {Event} */ event) => choose(typed(event))}>${choices.map(([value, name]) => html`<option value=${value} ?selected=${value === chosen}>${name}</option>`)}</select>
    </label>`;
    const formats = Object.entries(FILE_KINDS).flatMap(([kind, { name }]) => (kind.startsWith("image") ? [] : [[kind, name]]));
    const named = (/** @type {string[]} */ names) => names.map((name) => /** @type {[string, string]} */ ([name, name]));
    return html`<div class="fields">
        ${select(
          "View",
          this.#views.map((view) => [view, VIEWS[view].label]),
          options.show,
          (value) => this.#set("show", value),
        )}
        ${select("Format", formats, format, (value) => this.#edit(() => Object.assign(draft, { format: value })))}
      </div>
      <details>
        <summary>More options</summary>
        <div class="fields">
          <label>Text alternative <input type="text" dir="auto" maxlength=${TEXT_MAX} .value=${options.caption} @change=${(/** @type {Event} */ event) => this.#set("caption", typed(event))} /></label>
          ${select(
            "Theme",
            [
              ["", "Automatic"],
              ["light", "Light"],
              ["dark", "Dark"],
            ],
            options.theme,
            (value) => this.#set("theme", value),
          )}
          <label class="check"><input type="checkbox" .checked=${hasSteps} @change=${() => this.#edit(() => Object.assign(draft, { hasSteps: !hasSteps }))} />Rest on each step</label>
          <label class="check" ?hidden=${hasSteps}><input type="checkbox" .checked=${Boolean(options.loop)} @change=${() => this.#set("loop", options.loop ? "" : "1")} />Loop</label>
        </div>
        ${this.#toggles("Hide", "hide", named(LAYERS))} ${this.#toggles("The reader can", "controls", named(TOOLS))}
      </details>
      <vsr-public-address @change=${() => this.requestUpdate()}></vsr-public-address>`;
  }

  get #code() {
    if (!this.#made || this.#error) return "";
    const [{ link, query, story }, { format, options }] = [this.#made, this.#draft];
    const poster = this.#poster && format === "element" ? `&poster=${this.#poster}` : "";
    const [address, page] = [`embed.html?${query}${poster}#${link}`, `${FRONT_PAGE}#${link}`].map((url) => publicUrl(new URL(url, location.href).href));
    return codeFor(format, { address, page, image: "", caption: options.caption, height: story ? STEPS.height : POSTER_SIZE.height });
  }

  async #copy() {
    await this.#making;
    if (this.#error) return;
    const isCopied = await copyText(this.#code, this.renderRoot);
    if (!isCopied) this.renderRoot.querySelector("textarea")?.focus();
    this.#message = isCopied ? "Copied." : "Clipboard access was denied. The code is selected, so you can copy it yourself.";
    this.requestUpdate();
  }

  async #savePoster() {
    await this.#making;
    const svg = this.#made && (await this.#draft.poster(this.#made, await facesInline(SANS)).catch(this.#fail));
    if (!svg) return;
    this.#poster = imageName(this.state, "svg");
    save(svgFile(svg), this.#poster);
    this.#message = `Put ${this.#poster} beside your page. The format “HTML element” shows it.`;
    this.requestUpdate();
  }
}

/** @param {import("../../pure/figure/steps.js").Step[]} steps @param {import("../../pure/figure/forms.js").Range} axis @returns {number} the tick in its middle */
function widestGap(steps, axis) {
  const ticks = steps.length > 1 ? steps.map(({ tick }) => tick) : [axis.from, steps[0].tick, axis.to];
  const gaps = ticks.slice(1).map((tick, index) => tick - ticks[index]);
  const index = gaps.indexOf(Math.max(...gaps));
  return ticks[index] + Math.ceil(gaps[index] / 2);
}

customElements.define("vsr-figure-maker", FigureMaker);
