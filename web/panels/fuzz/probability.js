/** Estimates the probability of an outcome over the course of the current run, by reseeding it at many ticks. */

import { css, html, svg } from "lit";
import { answerOf, countsOf, QUESTIONS, samplesText, shareOf, statusOf } from "../../pure/analysis/probability.js";
import { estimatorOf } from "../../state/analysis/failure-estimator.js";
import { Panel, shared } from "../panel.js";
import "../tabs/plot.js";
import { toolStyles } from "./tool.js";

/** @typedef {import("../../state/analysis/failure-estimator.js").Odds} Odds */
/** @typedef {import("../../pure/types.js").Moment} Moment */

export class Probability extends Panel {
  /** @override */
  static styles = [
    shared,
    toolStyles,
    css`
      header > div {
        flex: 1 1 320px;
      }
      vsr-plot {
        flex: 1 0 170px;
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ odds, branch, shown }) {
    return [odds, branch, odds && shown.tick];
  }

  /** The estimate, if it belongs to the shown branch. */
  get #odds() {
    const { odds, branch } = this.state;
    return odds?.branch === branch ? odds : null;
  }

  /** @override */
  render() {
    const odds = this.#odds;
    return html`<section aria-label="Failure probability">
      <header class="row">
        <div>
          <h2>Failure probability over time</h2>
          <p class="soft">Reseeds this run at many ticks to find when an outcome became inevitable.</p>
        </div>
        <form class="row" @submit=${this.#submit}>
          <label><span>Outcome</span><select name="outcome">
            ${Object.entries(QUESTIONS).map(([value, { name }]) => html`<option value=${value} ?selected=${value === odds?.of}>${name}</option>`)}
          </select></label>
          <button class="main">${odds?.isUnderWay ? "Stop" : "Estimate"}</button>
          <button type="button" title="Continue from the current tick with a new seed" @click=${this.#reseed}>Reseed and play</button>
        </form>
      </header>
      ${odds ? this.#result(odds) : html`<p class="empty">Open a failing run, then press Estimate. Each sample replays it to a tick and continues with a new seed, without the remaining scripted actions.</p>`}
    </section>`;
  }

  /** @param {Odds} odds */
  #result(odds) {
    const { moments, jumps, end } = odds;
    const { time } = this.app;
    const { at } = answerOf(odds);
    /** @type {import("../tabs/plot.js").Chart} */
    const chart = {
      summary: samplesText(moments),
      unit: "probability (%)",
      max: 100,
      end: Math.max(1, end),
      now: this.state.shown.tick,
      inTicks: true,
      seek: (tick) => time.seek({ tick, step: 0 }),
      read: (tick) => {
        const [nearest] = moments.toSorted((a, b) => Math.abs(a.tick - tick) - Math.abs(b.tick - tick));
        return nearest ? `tick ${nearest.tick}: ${countsOf(nearest)}` : "";
      },
      draw: (x, y) => {
        const points = (/** @type {(moment: Moment) => number} */ share) => moments.map((moment) => `${x(moment.tick)},${y(100 * share(moment))}`);
        const band = [...points(({ interval }) => interval[1]), ...points(({ interval }) => interval[0]).reverse()];
        return svg`${jumps.slice(0, 1).map(({ before, after }) => svg`<path class="highlight" d="M${x(before) - 4} ${y(0)}V${y(100)}H${x(after) + 4}V${y(0)}Z"/>`)}
          <polygon class="range" points=${band.join(" ")}/>
          <polyline class="line" points=${points(shareOf).join(" ")}/>
          ${moments.map((moment) => svg`<circle class="bar" cx=${x(moment.tick)} cy=${y(100 * shareOf(moment))} r="3"/>`)}`;
      },
    };
    return html`<p role="status">${statusOf(odds)} ${at && html`<button class="link" @click=${() => this.#show(at)}>Go to tick ${at.tick}</button>`}</p>
      <vsr-plot .chart=${chart}></vsr-plot>
      <p class="soft small">Each point is the share of runs, reseeded at that tick, that reached the outcome. The band is the 95% confidence interval (CI).</p>`;
  }

  /** @param {import("../../pure/link.js").Position} position */
  #show(position) {
    this.app.store.showScene("stage");
    void this.app.time.seek(position);
  }

  /** @param {SubmitEvent} event */
  async #submit(event) {
    event.preventDefault();
    const outcome = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget)).get("outcome");
    if (this.#odds?.isUnderWay) estimatorOf(this.app.store).stop();
    else estimatorOf(this.app.store).ask(/** @type {Odds["of"]} */ (outcome));
    this.requestUpdate();
    await this.updateComplete;
    this.scrollIntoView({ block: "nearest" });
  }

  async #reseed() {
    const { hand, store } = this.app;
    await hand.act(`luck.${this.state.branches.length}`);
    store.showScene("stage");
    store.play();
  }
}

customElements.define("vsr-probability", Probability);
