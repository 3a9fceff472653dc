/** Share's figure editor: a live preview, the range and steps on the run strip, and the code to paste. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { viewOf } from "../../pure/routes.js";
import { FRONT_PAGE } from "../../browser/site.js";
import { facesInline } from "../../browser/fonts.js";
import { save, svgFile } from "../../browser/picture-files.js";
import { embedUrl } from "../../browser/public-address.js";
import { writeExperiment } from "../../pure/analysis/experiment.js";
import { FORMATS, figureCode, isElement } from "../../pure/figure/snippet.js";
import { proposedSentence, STEPS_MAX } from "../../pure/figure/steps.js";
import { SANS } from "../../pure/fonts.js";
import { secondsText } from "../../pure/format.js";
import { readReport, written } from "../../pure/messages.js";
import { screenQuery, VIEWS, viewsIn } from "../../pure/share/embed-views.js";
import { LAYERS } from "../../pure/share/figure.js";
import { frameName } from "../../pure/share/snippets.js";
import { speedParameters } from "../../pure/speed.js";
import { writeTable } from "../../pure/table/choice.js";
import { FigureDraft } from "../../state/editor/figure-draft.js";
import { messageOf } from "../../state/errors.js";
import { branchOf, tableChoice } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import "./embeds-copy.js";
import { exportStyles } from "./export-styles.js";
import { ALTERNATIVE_MAX, codeField, copyCode, FORMAT_CHOICES, HEIGHT, parseHeight, posterNote, select, typed } from "./figure-fields.js";
import { onScreen } from "./on-screen.js";
import { frameSource, posterUrl } from "./own-copy.js";
import "./public-address.js";
import "./range-strip.js";
import { fragmentForm } from "../../pure/share/url-forms.js";

/** @typedef {import("../../state/editor/figure-draft.js").Made} Made */

const FIGURE_VIEWS = /** @type {const} */ (["what-happened", "cluster", "logs", "clients", "charts", "messages", "executor", "crashes", "experiment"]);
const TOOLS = ["crash", "restart", "partition", "clog", "heal"];
/** How much longer than its proposal a sentence can be. */
const TEXT_MAX = 160;
const WRITES_OFFERED = 4;
/** The preview reloads once typing has paused for this long. */
const TYPING_MS = 500;

const quoted = (/** @type {string} */ text) => `“${[...text].slice(0, 12).join("")}”`;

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
      iframe.preview {
        box-sizing: content-box;
        width: calc(100% - 2px);
      }
      @media (min-width: 960px) {
        .columns {
          display: grid;
          grid-template-columns: repeat(2, minmax(0, 1fr));
          gap: 24px;
        }
        .preview {
          height: 440px;
        }
      }
      li button {
        height: auto;
        text-align: start;
        white-space: normal;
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
      input[type="number"] {
        width: 5em;
      }
      .new {
        margin-left: auto;
      }
      .code {
        height: 8em;
        margin-block: 0;
        white-space: pre;
      }
      /* On a phone the status goes above the buttons, so that its length does not move them. */
      .copy {
        flex-wrap: wrap-reverse;
      }
      :is(input, select, button, summary) {
        scroll-margin-bottom: 50px;
      }
      [role="status"] {
        flex: 1 1 14em;
        font-size: 14px;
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
  /** What the preview last reported. What happened needs more lines in a narrow frame, and the element grows too. */
  #neededHeight = 0;
  #timer = 0;
  /** The step that the preview opens at, from 1; 0 to let it play. */
  #shownStep = 0;
  #message = "";
  #error = "";
  /** The step whose sentence the author has cleared to type another, from 1; 0 if none. */
  #clearedStep = 0;
  /** What New figure or What I see discarded, until the next edit. @type {FigureDraft["edits"] | null} */
  #discarded = null;

  get #draft() {
    return FigureDraft.of(this.app.store);
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    const { edits } = this.#draft;
    const offered = (/** @type {unknown} */ name) => this.#views.find((view) => view === name);
    const opened = offered(viewOf(this.state.route)) ?? (this.state.selection.table ? "logs" : undefined);
    const isKept = !edits.isViewProposed || Object.keys(edits.steps).length > 0;
    const chosen = (isKept ? offered(edits.options.show) : undefined) ?? (opened === "cluster" ? undefined : opened);
    edits.isViewProposed = chosen === undefined;
    edits.options.show = chosen ?? "cluster";
    this.#record();
    addEventListener("message", this.#hearPreview);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    removeEventListener("message", this.#hearPreview);
  }

  #hearPreview = (/** @type {MessageEvent} */ { source, data }) => {
    const report = source === this.renderRoot.querySelector("iframe")?.contentWindow ? readReport(data) : null;
    if (report?.type !== "height") return;
    this.#neededHeight = report.needed ?? 0;
    this.requestUpdate();
  };

  #record() {
    this.#making = this.#making.then(() => this.#draft.record(this.app, () => this.isConnected)).catch(this.#fail);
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
    [this.#message, this.#discarded] = ["", null];
    change();
    this.#draft.save();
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
    const request = this.#draft.edits.options.show === "experiment" && this.state.jobs.experimentState?.request;
    if (request) writeExperiment(request, "", query, this.state.jobs.forms.experiment?.distribution);
    // Steps would outlast the table that the open card has chosen.
    const table = this.#draft.isStepped ? this.state.selection.table : tableChoice(this.state);
    if (this.#draft.edits.options.show === "logs") writeTable(table, query);
    return Object.fromEntries(query);
  }

  #showPreview() {
    if (!this.#made) return;
    const query = new URLSearchParams({ theme: document.documentElement.dataset.theme ?? "", ...Object.fromEntries(this.#made.query) });
    this.#preview = fragmentForm(`embed.html?${query}#${this.#made.link}`);
    this.requestUpdate();
  }

  /** @param {number} step */
  #showStep(step) {
    this.#shownStep = step;
    if (step > 0 && this.#made?.story) this.renderRoot.querySelector("iframe")?.contentWindow?.postMessage(written({ type: "step", to: step }), "*");
  }

  /** @override */
  render() {
    const { recording, steps, isStepped, isStill, keptStory } = this.#draft;
    const { options, format } = this.#draft.edits;
    const alert = this.#error ? html`<p role="alert">${this.#error}</p>` : nothing;
    if (!recording) return this.#error ? alert : html`<p class="soft">Replaying the run…</p>`;
    const setRange = (/** @type {CustomEvent} */ { detail }) => this.#edit(() => this.#draft.setRange(detail));
    const addStep = (/** @type {CustomEvent} */ { detail }) => this.#addStep(detail);
    const height = Math.max(Number(this.#made?.query.get("height") ?? 0), isStill ? this.#neededHeight : 0);
    const preview = html`<iframe class="preview" .style=${height ? `height:${height}px` : ""}
      name=${frameName(this.#preview)} src=${this.#preview} title="Preview" @load=${() => this.#showStep(this.#shownStep)}></iframe>`;
    return html`<vsr-public-address @change=${() => this.requestUpdate()}></vsr-public-address>
      <div class="columns"><div>
      ${this.#viewFields()}
      ${this.#preview ? keyed(this.#preview, preview) : html`<div class="preview"></div>`}
      </div><div>
      ${this.#storyFields()} ${this.#subjectField(recording)}
      <p class="soft" ?hidden=${!isStill}>One picture of the whole run. To edit its steps, choose another view.</p>
      <div ?hidden=${isStill || options.show === "experiment" || keptStory !== null}>
        <p class="soft">Drag over the strip to choose the range, or press it to add a step.</p>
        <vsr-range-strip .recording=${recording} .ticks=${steps.map(({ tick }) => tick)} @range=${setRange} @step=${addStep}></vsr-range-strip>
        ${options.show === "cluster" ? this.#toggles("Emphasise", "highlight", this.#subjects(recording)) : nothing}
        ${steps.map((_, index) => (isStepped || index === 0 || index === steps.length - 1 ? this.#step(recording, index, isStepped) : nothing))}
        ${isStepped ? html`<p><button ?disabled=${steps.length === STEPS_MAX} @click=${() => this.#addStep(widestGap(steps, recording.axis))}>Add a step</button></p>` : nothing}
      </div>
      ${this.#fields()} ${alert}
      <p class="soft">${FORMATS[format].hint}</p>
      <vsr-embeds-copy posters @change=${() => this.requestUpdate()}></vsr-embeds-copy>
      ${codeField(this.#code)}
      </div></div>
      <div class="row copy">
        <button @click=${this.#savePoster}>Save poster</button>
        <button class="main" @click=${this.#copy}>Copy code</button>
        <span role="status"><span>${this.#message}</span> <span class="soft">${this.#posterNote}</span></span>
      </div>`;
  }

  #storyFields() {
    const { openStory, keptStory, edits, isStepped } = this.#draft;
    if (!branchOf(this.state)?.telling || !isStepped) return nothing;
    if (!openStory)
      return html`<p class="soft">The story’s cards do not describe this run, so the figure has steps of its own. Playground keeps the cards.</p>`;
    const toggle = () => this.#edit(() => Object.assign(edits, { keepsStory: !edits.keepsStory }));
    const cards = keptStory?.cards.map(
      ({ title }, index) => html`<li><button class="quiet" dir="auto" @click=${() => this.#showStep(index + 1)}>${title}</button></li>`,
    );
    return html`<label class="check"><input type="checkbox" .checked=${edits.keepsStory} @change=${toggle} />Use the story’s cards as the steps</label>
      ${cards ? html`<ol>${cards}</ol><p class="soft">The code holds them as Markdown, which you can reword in your post.</p>` : nothing}`;
  }

  /** @param {import("../../pure/figure/steps.js").Recording} recording */
  #subjectField({ writes }) {
    const { edits, keptStory } = this.#draft;
    const choices = writes.flatMap(({ id, text, tick }) => {
      return text === null ? [] : [[`write.${id}`, `${quoted(text)} at ${secondsText(tick)}`]];
    });
    if (choices.length < 2 || keptStory || ["crashes", "experiment"].includes(edits.options.show)) return nothing;
    const follow = (/** @type {string} */ subject) => {
      this.#draft.follow(subject);
      this.#record();
    };
    const field = select("Follow", [["", "The most important"], ...choices], edits.subject, follow);
    return html`<div class="fields">${field}</div>`;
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
    const [min, max] = [
      steps[index - 1] ? steps[index - 1].tick + 1 : Math.min(tick, recording.axis.from),
      steps[index + 1] ? steps[index + 1].tick - 1 : recording.axis.to,
    ];
    const proposed = proposedSentence(recording, steps[index]);
    const reword = (/** @type {Event} */ event) => {
      this.#clearedStep = typed(event) === "" ? number : 0;
      change({ sentence: typed(event) === proposed ? "" : typed(event) });
    };
    const leave = () => {
      this.#clearedStep = 0;
      this.requestUpdate();
    };
    const field = html`<input type="text" dir="auto" maxlength=${proposed.length + TEXT_MAX} aria-label="Sentence of step ${number}"
      .value=${live(sentence || (this.#clearedStep === number ? "" : proposed))} @focus=${() => this.#showStep(number)} @input=${reword} @blur=${leave} />`;
    const end = steps.length === 1 ? "At" : index === 0 ? "From" : "To";
    return html`<div class="step">
      <b class="num">${number}</b>
      ${hasSentence ? field : html`<span>${end} ${secondsText(tick)}</span>`}
      <input type="range" aria-label="Moment of step ${number}" aria-valuetext=${secondsText(tick)} min=${min} max=${max} .value=${live(String(tick))}
        @focus=${() => this.#showStep(number)} @input=${(/** @type {Event} */ event) => change({ tick: Number(typed(event)), proposed: "" })} />
      <button class="quiet" aria-label="Remove step ${number}" ?disabled=${steps.length === 1} @click=${() => this.#edit(() => this.#draft.setSteps(steps.toSpliced(index, 1)))}>×</button>
    </div>`;
  }

  /** @param {import("../../pure/figure/steps.js").Recording} recording @returns {[string, string][]} the replicas and the latest writes, as values and labels */
  #subjects({ strip, writes: all }) {
    const writes = all.filter(({ op }) => op).slice(-WRITES_OFFERED);
    const replicas = Array.from({ length: strip.replicas }, (_, id) => /** @type {[string, string]} */ ([`R${id}`, `R${id}`]));
    return [...replicas, ...writes.map(({ op, text }) => /** @type {[string, string]} */ ([`op${op}`, text ? quoted(text) : `op ${op}`]))];
  }

  /** @param {string} title @param {string} key of a list among the options @param {[string, string][]} choices */
  #toggles(title, key, choices) {
    const { options } = this.#draft.edits;
    const chosen = (key === "hide" ? this.#draft.hide : options[key])?.split(" ").filter(Boolean) ?? [];
    const toggle = (/** @type {string} */ value) =>
      this.#set(key, (chosen.includes(value) ? chosen.filter((it) => it !== value) : [...chosen, value]).join(" "));
    return html`<div class="row" role="group" aria-label=${title}>
      <span class="soft">${title}</span>
      ${choices.map(([value, label]) => html`<button aria-pressed=${chosen.includes(value)} @click=${() => toggle(value)}>${label}</button>`)}
    </div>`;
  }

  /** @param {string} key @param {string} value */
  #set(key, value) {
    this.#edit(() => Object.assign(this.#draft.edits.options, { [key]: value }));
  }

  /** @param {string} view */
  #chooseView(view) {
    this.#draft.edits.isViewProposed = false;
    this.#set("show", view);
  }

  #viewFields() {
    const { edits, height } = this.#draft;
    const views = this.#views.map((view) => [view, VIEWS[view].label]);
    const setHeight = (/** @type {Event} */ event) => this.#set("height", typed(event) && String(parseHeight(typed(event))));
    return html`<div class="fields">
      ${select("View", views, edits.options.show, (value) => this.#chooseView(value))}
      <label>Height
        <input type="number" min=${HEIGHT.min} max=${HEIGHT.max} step="10" .value=${String(height)} @change=${setHeight}
          @blur=${(/** @type {Event} */ { target }) => Object.assign(target ?? {}, { value: this.#draft.height })} />
      </label>
      <button class="new" title="Start from the view and the moment or range that are on screen" @click=${this.#adoptScreen}>What I see</button>
      <button @click=${this.#resetOrUndo}>${this.#discarded ? "Undo" : "New figure"}</button>
    </div>`;
  }

  #adoptScreen() {
    const edits = this.#discarded ?? this.#draft.edits;
    this.#draft.adopt(onScreen(this.state));
    this.#record();
    [this.#discarded, this.#shownStep] = [edits, 0];
  }

  #resetOrUndo() {
    const [draft, discarded] = [this.#draft, this.#discarded];
    const { edits } = draft;
    this.#edit(() => (discarded ? Object.assign(draft, { edits: discarded }) : draft.reset()));
    this.#discarded = discarded ? null : edits;
    this.#shownStep = 0;
  }

  #fields() {
    const { edits, isStill } = this.#draft;
    const { options, format, hasSteps } = edits;
    const named = (/** @type {string[]} */ names) => names.map((name) => /** @type {[string, string]} */ ([name, name]));
    return html`<details>
        <summary>More options</summary>
        <div class="fields">
          <label>Text alternative <input type="text" dir="auto" maxlength=${ALTERNATIVE_MAX} .value=${this.#draft.caption} @change=${(/** @type {Event} */ event) => this.#set("caption", typed(event))} /></label>
          ${select(
            "Theme",
            [
              ["", "Automatic"],
              ["light", "Light"],
              ["dark", "Dark"],
            ],
            options.theme ?? "",
            (value) => this.#set("theme", value),
          )}
          <label class="check" ?hidden=${isStill}><input type="checkbox" .checked=${hasSteps} @change=${() => this.#edit(() => Object.assign(edits, { hasSteps: !hasSteps }))} />Rest on each step</label>
          <label class="check" ?hidden=${hasSteps || isStill}><input type="checkbox" .checked=${Boolean(options.loop)} @change=${() => this.#set("loop", options.loop ? "" : "1")} />Loop</label>
        </div>
        <div ?hidden=${isStill}>
          ${this.#toggles("Hide", "hide", named(LAYERS))} ${this.#toggles("The reader can", "controls", named(TOOLS))}
        </div>
      </details>
      <div class="fields">
        ${select("Format", FORMAT_CHOICES, format, (value) => this.#edit(() => Object.assign(edits, { format: value })))}
      </div>`;
  }

  /** The file name of this view's poster, once it is saved. */
  get #savedPoster() {
    return this.#draft.edits.posters[this.#made?.query.get("show") ?? ""] ?? "";
  }

  get #posterNote() {
    if (!this.#made || !isElement(this.#draft.edits.format)) return "";
    return posterNote(this.#savedPoster, this.#made.poster.name);
  }

  get #code() {
    if (!this.#made || this.#error) return "";
    const { link, query, story, changes = {}, poster } = this.#made;
    const { edits, height } = this.#draft;
    const page = new URL(`${FRONT_PAGE}#${isElement(edits.format) ? poster.link : link}`, location.href);
    page.search = String(screenQuery(viewsIn(query.get("show"), false)));
    return figureCode(edits.format, {
      changes,
      ...frameSource(new URL(`embed.html?${query}#${link}`, location.href).href),
      page: embedUrl(page.href),
      image: posterUrl(this.#savedPoster),
      caption: this.#draft.caption,
      markdown: story?.words ?? "",
      told: this.#draft.isStill ? (this.#draft.recording?.answer ?? null) : null,
      height,
    });
  }

  async #copy() {
    await this.#making;
    if (this.#error) return;
    this.#message = await copyCode(this.#code, this.renderRoot);
    this.requestUpdate();
  }

  async #savePoster() {
    await this.#making;
    const [made, { posters }] = [this.#made, this.#draft.edits];
    if (!made || this.#error) return;
    const svg = await this.#draft.poster(made, await facesInline(SANS)).catch(this.#fail);
    if (!svg) return;
    save(svgFile(svg), made.poster.name);
    this.#edit(() => Object.assign(posters, { [made.query.get("show") ?? ""]: made.poster.name }));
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
