/** Share's Figure for a tab of Find bugs: a preview of what the tab shows, and the code to paste. A subclass may propose another figure. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { facesInline } from "../../browser/fonts.js";
import { save, svgFile } from "../../browser/picture-files.js";
import { embedUrl } from "../../browser/public-address.js";
import { FRONT_PAGE } from "../../browser/site.js";
import { METRICS } from "../../pure/analysis/experiment-text.js";
import { plottedMetric } from "../../pure/figure/distribution.js";
import { posterName } from "../../pure/figure/poster-name.js";
import { FORMATS, figureCode, isElement } from "../../pure/figure/snippet.js";
import { bugFigure, crashesFigure, experimentFigure, ruleFigure } from "../../pure/figure/task.js";
import { SANS } from "../../pure/fonts.js";
import { mergeLink, valueIn } from "../../pure/link.js";
import { frameName } from "../../pure/share/snippets.js";
import { Experimenter } from "../../state/analysis/experimenter.js";
import { RuleChecker } from "../../state/analysis/rule-checker.js";
import { linkOf } from "../../state/branches.js";
import { drawPoster } from "../../state/editor/draw-poster.js";
import { messageOf } from "../../state/errors.js";
import { Panel, shared } from "../panel.js";
import "./embeds-copy.js";
import { exportStyles } from "./export-styles.js";
import { ALTERNATIVE_MAX, codeField, copyCode, FORMAT_CHOICES, HEIGHT, parseHeight, posterNote, select, typed } from "./figure-fields.js";
import { frameSource, posterUrl } from "./own-copy.js";
import "./public-address.js";
import { fragmentForm } from "../../pure/share/url-forms.js";

/** @import { TaskFigure as Figure } from "../../pure/figure/task.js" */
/** @import { State } from "../panel.js" */

export class TaskFigure extends Panel {
  /** @override */
  static styles = [
    shared,
    exportStyles,
    css`
      @media (min-width: 960px) {
        .columns {
          display: grid;
          grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
          gap: 24px;
        }
      }
      .preview {
        margin-top: 0;
      }
      .wide {
        flex: 1 1 100%;
      }
      input[type="number"],
      input.short {
        width: 5.5em;
      }
      p,
      [role="status"] {
        margin-block: 8px;
        font-size: 14px;
      }
      .code {
        height: 8em;
      }
      .copy {
        flex-wrap: wrap-reverse;
      }
      [role="status"] {
        flex: 1 1 14em;
      }
    `,
  ];

  /** @type {keyof typeof FORMATS} */
  #format = "element";
  #caption = "";
  /** Zero until the author sets it. */
  #height = 0;
  #savedPoster = "";
  #message = "";
  #error = "";

  /** @override @param {Readonly<State>} state */
  watched({ jobs }) {
    return [jobs.forms.experiment?.distribution, jobs.experimentState?.table.lead];
  }

  /** What is wrong with the author's fields. There is no code meanwhile. */
  get mistake() {
    return "";
  }

  /** @returns {Figure | null} */
  proposal() {
    const { route, jobs, run } = this.state;
    const { exercise, planted, plantedSweep, crashes, experimentState } = jobs;
    if (route.task === "rule") return ruleFigure(exercise, this.app.jobs.get(RuleChecker).draftOf(exercise));
    if (route.task === "bug") return planted && bugFigure(planted.bug, plantedSweep?.first ?? planted.first ?? 1);
    if (route.task === "crashes") {
      const branch = run.branches.find(({ id }) => id === crashes?.branch);
      return crashes && branch ? crashesFigure(linkOf(branch, null), crashes.range) : null;
    }
    if (!experimentState) return null;
    const { request, summaries, table } = experimentState;
    const variants = summaries.map(({ label }) => label);
    return experimentFigure(request, variants, plottedMetric(table, jobs.forms.experiment?.distribution));
  }

  /** @returns {(Figure & { poster: string }) | null} with the author's choices, and the name of its poster */
  #figure() {
    const figure = this.proposal();
    if (!figure) return null;
    const link = mergeLink(figure.link, { epoch: valueIn(this.app.now.link(), "epoch") });
    const height = this.#height || figure.height;
    const poster = posterName(figure.query.has("adjust") ? "adjust" : this.state.route.task, [link, figure.query, height].join());
    return { ...figure, link, height, poster, caption: this.#caption.trim() || figure.caption };
  }

  /** @override */
  render() {
    const figure = this.#figure();
    if (!figure) return nothing;
    const { link, query, height } = figure;
    const theme = document.documentElement.dataset.theme ?? "";
    const preview = fragmentForm(`embed.html?figure=1&${query}&theme=${theme}#${link}`);
    const [code, error] = [this.mistake ? "" : this.#code(figure), this.mistake || this.#error];
    const redraw = () => this.requestUpdate();
    const note = isElement(this.#format) ? posterNote(this.#savedPoster, figure.poster) : "";
    return html`<vsr-public-address @change=${redraw}></vsr-public-address>
      <div class="columns">
        ${keyed(preview, html`<iframe class="preview" name=${frameName(preview)} src=${preview} title="Preview" height=${height}></iframe>`)}
        <div>
          ${this.#fields(figure)} ${error ? html`<p role="alert">${error}</p>` : nothing}
          <p class="soft">${FORMATS[this.#format].hint}</p>
          <vsr-embeds-copy posters @change=${redraw}></vsr-embeds-copy>
          ${codeField(code)}
        </div>
      </div>
      <div class="row copy">
        <button ?disabled=${!code} @click=${() => this.#savePoster(figure)}>Save poster</button>
        <button class="main" ?disabled=${!code} @click=${() => this.#copy(code)}>Copy code</button>
        <span role="status"><span>${this.#message}</span> <span class="soft">${note}</span></span>
      </div>`;
  }

  /** @param {Figure} figure @returns {unknown} the fields that change the proposal */
  ownFields({ query }) {
    const measure = query.get("measure");
    const setMeasure = (/** @type {string} */ distribution) => this.app.store.jobs.fillForm("experiment", { distribution });
    const measures = Object.entries(METRICS).map(([name, { label }]) => [name, label]);
    return measure ? select("Measure", measures, measure, (value) => this.edit(setMeasure, value)) : nothing;
  }

  /** @param {Figure} figure */
  #fields(figure) {
    const { caption, height } = figure;
    const setFormat = (/** @type {string} */ format) => {
      this.#format = /** @type {keyof typeof FORMATS} */ (format);
    };
    const setHeight = (/** @type {string} */ text) => {
      this.#height = text === "" ? 0 : parseHeight(text);
    };
    const setCaption = (/** @type {string} */ text) => {
      this.#caption = text;
    };
    return html`<div class="fields">
      ${this.ownFields(figure)}
      ${select("Format", FORMAT_CHOICES, this.#format, (value) => this.edit(setFormat, value))}
      <label>Height
        <input type="number" min=${HEIGHT.min} max=${HEIGHT.max} step="10" .value=${live(String(height))} @change=${(/** @type {Event} */ event) => this.edit(setHeight, typed(event))} />
      </label>
      <label class="wide">Text alternative
        <input type="text" dir="auto" maxlength=${ALTERNATIVE_MAX} .value=${caption} @change=${(/** @type {Event} */ event) => this.edit(setCaption, typed(event))} />
      </label>
    </div>`;
  }

  /** @param {(value: string) => void} set @param {string} value */
  edit(set, value) {
    set(value);
    [this.#message, this.#error] = ["", ""];
    this.requestUpdate();
  }

  /** @param {Figure} figure */
  #code({ link, query, height, caption, page: own }) {
    const options = new URLSearchParams({ figure: "1", ...Object.fromEntries(query), height: String(height), caption });
    const isCrashes = query.has("from");
    const page = own ?? (isCrashes ? `?view=crashes#${mergeLink(link, { at: query.get("from") })}` : `?${query}#${link}`);
    return figureCode(this.#format, {
      ...frameSource(new URL(`embed.html?${options}#${link}`, location.href).href),
      page: embedUrl(new URL(FRONT_PAGE + page, location.href).href),
      image: posterUrl(this.#savedPoster),
      markdown: "",
      caption,
      height,
    });
  }

  /** @param {string} code */
  async #copy(code) {
    this.#message = await copyCode(code, this.renderRoot);
    this.requestUpdate();
  }

  /** @param {Figure & { poster: string }} figure */
  async #savePoster({ link, query, height, poster }) {
    const options = new URLSearchParams({ ...Object.fromEntries(query), height: String(height) });
    this.#message = "Drawing the poster…";
    this.requestUpdate();
    try {
      const compared = query.has("vary") ? await this.app.jobs.get(Experimenter).completeResults() : null;
      save(svgFile(await drawPoster(link, options, await facesInline(SANS), null, compared)), poster);
      [this.#savedPoster, this.#message, this.#error] = [poster, "", ""];
    } catch (error) {
      [this.#message, this.#error] = ["", `Cannot draw the poster: ${messageOf(error)}`];
    }
    this.requestUpdate();
  }
}

customElements.define("vsr-task-figure", TaskFigure);
