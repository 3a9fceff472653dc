/** Estimates the probability of an outcome over the course of a run, by reseeding it at many ticks. */

import { css, html, nothing, svg } from "lit";
import { answerOf, countsOf, QUESTIONS, samplesText, shareOf, statusOf } from "../../pure/analysis/probability.js";
import { secondsText } from "../../pure/format.js";
import { mergeLink, positionText } from "../../pure/link.js";
import { lastTick } from "../../state/analysis/examiner.js";
import { estimateFor, FailureEstimator } from "../../state/analysis/failure-estimator.js";
import { linkShown, liveOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import "./plot.js";
import { openRun } from "./task.js";

/** @import { Sample } from "../../pure/types.js" */
/** @import { Estimate } from "../../state/analysis/failure-estimator.js" */
/** @import { State } from "../panel.js" */

export class Probability extends Panel {
  /** @override */
  static properties = { ...Panel.properties, link: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    css`
      section {
        display: flex;
        flex-direction: column;
        gap: 8px;
        margin-top: 6px;
        padding: 12px 0;
        border-top: 1px solid var(--rule);
      }
      header > div {
        flex: 1 1 320px;
      }
      h3 {
        margin: 0;
      }
      form {
        font-size: 14px;
      }
      vsr-plot {
        flex: 1 0 170px;
      }
    `,
  ];

  constructor() {
    super();
    this.link = "";
  }

  /** Whether the estimate is about the shown run. */
  get #isShown() {
    return estimateFor(this.state, linkShown(this.state)) !== null;
  }

  get #estimator() {
    return this.app.jobs.get(FailureEstimator);
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs, run }) {
    return [jobs.estimate, run.branch, run.shown.tick];
  }

  /** @override */
  render() {
    const { estimate } = this.state.jobs;
    if (!estimate) return nothing;
    return html`<section aria-label="Failure probability">
      <header class="row">
        <div>
          <h3>Failure probability over time</h3>
          <p class="soft small">Reseeds the run at many times, without its later actions, to find when an outcome became inevitable.</p>
        </div>
        <form class="row" @submit=${this.#submit}>
          <label>Outcome <select name="outcome">
            ${Object.entries(QUESTIONS).map(([value, { name }]) => html`<option value=${value} ?selected=${value === estimate.of}>${name}</option>`)}
          </select></label>
          <button>${estimate.isRunning ? "Stop" : "Estimate"}</button>
          <button type="button" ?hidden=${!this.#isShown} title="Continue from here with a new seed" @click=${this.#reseed}>Reseed and play</button>
          <button type="button" class="quiet" aria-label="Close the estimate" @click=${() => this.#estimator.close()}>Close</button>
        </form>
      </header>
      ${this.#result(estimate)}
    </section>`;
  }

  /** @param {Estimate} estimate */
  #result(estimate) {
    const { moments, jumps, end } = estimate;
    const { commands } = this.app;
    const { at } = answerOf(estimate);
    /** @type {import("./plot.js").Chart} */
    const chart = {
      summary: samplesText(moments),
      unit: "probability (%)",
      max: 100,
      end: Math.max(1, end),
      now: this.#isShown ? this.state.run.shown.tick : end,
      seek: (tick) => (this.#isShown ? commands.seek({ tick, step: 0 }) : this.#show({ tick, step: 0 })),
      read: (tick) => {
        const [nearest] = moments.toSorted((a, b) => Math.abs(a.tick - tick) - Math.abs(b.tick - tick));
        return nearest ? `${secondsText(nearest.tick)}: ${countsOf(nearest)}` : "";
      },
      draw: (x, y) => {
        const points = (/** @type {(moment: Sample) => number} */ share) => moments.map((moment) => `${x(moment.tick)},${y(100 * share(moment))}`);
        const band = [...points(({ interval }) => interval[1]), ...points(({ interval }) => interval[0]).reverse()];
        return svg`${jumps.slice(0, 1).map(({ before, after }) => svg`<path class="highlight" d="M${x(before) - 4} ${y(0)}V${y(100)}H${x(after) + 4}V${y(0)}Z"/>`)}
          <polygon class="range" points=${band.join(" ")}/>
          <polyline class="line" points=${points(shareOf).join(" ")}/>
          ${moments.map((moment) => svg`<circle class="bar" cx=${x(moment.tick)} cy=${y(100 * shareOf(moment))} r="3"/>`)}`;
      },
    };
    return html`<p role="status">${statusOf(estimate)} ${at && html`<button class="link" @click=${() => this.#show(at)}>Go to ${secondsText(at.tick)}</button>`}</p>
      <vsr-plot .chart=${chart}></vsr-plot>
      <p class="soft small">Each point is the share of runs, reseeded at that time, that reached the outcome. The band is the 95% confidence interval (CI).</p>`;
  }

  /** @param {import("../../pure/link.js").Position} position */
  #show(position) {
    if (!this.#isShown) return openRun(this.app, mergeLink(this.link, { at: positionText(position), hash: null }));
    this.app.store.route.showView("overview");
    void this.app.commands.seek(position);
  }

  /** @param {SubmitEvent} event */
  #submit(event) {
    event.preventDefault();
    if (this.state.jobs.estimate?.isRunning) return this.#estimator.stop();
    const outcome = String(new FormData(/** @type {HTMLFormElement} */ (event.currentTarget)).get("outcome"));
    // The shown run may go on after its violation.
    const end = this.#isShown && outcome !== "violation" ? liveOf(this.state).tick : lastTick(this);
    this.#estimator.start(this.link, outcome, end);
  }

  async #reseed() {
    const { audience, store } = this.app;
    store.route.showView("overview");
    await audience.perform(`luck.${this.state.run.branches.length}`);
  }
}

customElements.define("vsr-probability", Probability);
