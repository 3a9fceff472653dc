/** “Fuzz this run”: the choice of what to vary, and the form and results of that choice. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { crashPoints } from "./crash-points.js";
import { jobForm } from "./form.js";
import { actionSearch } from "./search.js";
import { seedSweep } from "./seed-sweep.js";
import "./selected-run.js";
import { stepStyles } from "./steps.js";
import { Task, thisRun } from "./task.js";

/** @import { App, State } from "../panel.js" */
/** @import { Parts } from "./task.js" */

/**
 * @typedef {object} Choice
 * @property {string} label what it varies
 * @property {string} hint what it does, in one line
 * @property {string} verb of the button that starts it
 * @property {"sweep" | "search" | "crashes"} job its key in `state.jobs`
 * @property {(jobs: State["jobs"]) => boolean} isRunning
 * @property {(app: App) => void} start
 * @property {(app: App) => void} stop
 * @property {(app: App) => Omit<Parts, "options" | "details"> & { fields: unknown, error: string | undefined }} parts
 */

/** By their `view` in a URL. */
export const CHOICES = { fuzz: seedSweep, search: actionSearch, crashes: crashPoints };

/** @typedef {keyof typeof CHOICES} ChoiceName */

export class FuzzRun extends Task {
  /** @override */
  static properties = { ...Task.properties, choice: { attribute: false } };

  /** @override */
  static styles = [
    ...Task.styles,
    stepStyles,
    css`
      fieldset {
        display: grid;
        margin: 0;
        padding: 0;
        border: 0;
        font-size: 14px;
      }
      legend {
        padding: 0;
        color: var(--soft);
        font-size: 13px;
      }
      fieldset label.check {
        display: grid;
        grid-template-columns: auto 6em minmax(0, 1fr);
      }
      fieldset input {
        margin: 0;
      }
      details {
        font-size: 14px;
      }
      summary {
        padding: 2px 0;
        cursor: pointer;
      }
      details div {
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(135px, 1fr));
        gap: 2px 8px;
        margin-top: 4px;
      }
      .failures {
        justify-content: center;
        min-height: 30px;
        font-size: 14px;
      }
      .failures button {
        white-space: normal;
      }
      .failures b {
        color: var(--bad);
      }
      /* A laptop needs the room for the selected run's strip. The headline says what the choice does. */
      @container (width >= 660px) and (height < 720px) {
        fieldset {
          display: flex;
          flex-wrap: wrap;
          column-gap: 20px;
        }
        fieldset label.check {
          display: flex;
        }
        fieldset span {
          display: none;
        }
        form > label:not(.check, .narrow) {
          grid-template-columns: 6em minmax(0, 1fr);
          align-items: center;
        }
      }
    `,
  ];

  /** Null while Search is shown without a result. @type {unknown} */
  #searchResult;

  constructor() {
    super();
    /** @type {ChoiceName} */
    this.choice = "fuzz";
  }

  /** @override */
  get isRunning() {
    return CHOICES[this.choice].isRunning(this.state.jobs);
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs, run }) {
    return [jobs[CHOICES[this.choice].job], jobs.forms, jobs.selected[this.choice]?.number, run.frame];
  }

  /** Scrolls a search's new result into view, since on a phone it is below the fold. @override */
  updated() {
    const result = this.choice === "search" ? (this.state.jobs.search?.result ?? null) : undefined;
    const isNew = result && this.#searchResult === null;
    if (isNew) this.renderRoot.querySelector(".actions")?.scrollIntoView({ block: "nearest" });
    this.#searchResult = result;
  }

  /** @override */
  render() {
    if (!this.state.run.frame) return nothing;
    const { app, isRunning } = this;
    const { verb, job, start, stop, parts } = CHOICES[this.choice];
    const { fields, error, ...shown } = parts(app);
    const allFields = [thisRun(app, this.state.jobs[job]), this.#choices(), fields];
    return this.layout({
      ...shown,
      options: jobForm(allFields, { verb, isRunning, start: () => start(app), stop: () => stop(app), error }),
      details: keyed(this.choice, html`<vsr-selected-run .app=${app} task=${this.choice}></vsr-selected-run>`),
    });
  }

  #choices() {
    const radio = (/** @type {ChoiceName} */ name) => html`<label class="check">
      <input type="radio" name="choice" .checked=${live(name === this.choice)}
        @change=${() => this.app.store.route.showView(name)} />
      <b>${CHOICES[name].label}</b> <span>${CHOICES[name].hint}</span>
    </label>`;
    const names = /** @type {ChoiceName[]} */ (Object.keys(CHOICES));
    return html`<fieldset><legend>What to vary</legend>${names.map(radio)}</fieldset>`;
  }
}

customElements.define("vsr-fuzz", FuzzRun);
