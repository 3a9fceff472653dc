/** The failure probability chart above the timeline, on the same time axis. */

import { css, html, nothing, svg } from "lit";
import { secondsText } from "../../pure/format.js";
import { round } from "../../pure/stage/geometry.js";
import { answerOf, samplesText, shareOf, statusOf } from "../../pure/analysis/probability.js";
import { endOf } from "../../state/scale.js";
import { estimateFor, FailureEstimator } from "../../state/analysis/failure-estimator.js";
import { branchOf, linkShown } from "../../state/store.js";
import { figure, shared, Panel } from "../panel.js";

/** The SVG's viewBox, which is stretched to the available width. */
const SIZE = { width: 1000, height: 100 };

/** A small chart, with the estimate's conclusion. */
export class ProbabilityStrip extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      section {
        display: grid;
        grid-template-columns: minmax(0, 1fr) auto;
        gap: 4px 12px;
        align-items: start;
      }
      p {
        line-height: 1.35;
        min-height: 24px;
        padding-top: 2px;
      }
      button.quiet {
        padding: 0 8px;
        min-height: 26px;
      }
      .strip {
        grid-column: 1 / 3;
        position: relative;
        height: 46px;
        border: 1px solid var(--rule);
        border-radius: 7px;
        background: var(--sheet);
        overflow: hidden;
      }
      svg {
        position: absolute;
        inset: 0;
        width: 100%;
        height: 100%;
      }
      .between {
        fill: var(--press);
      }
      .line {
        fill: none;
        stroke: var(--ink);
        stroke-width: 2;
        vector-effect: non-scaling-stroke;
        stroke-linejoin: round;
      }
      .jump {
        fill: var(--mark);
      }
      .strip span {
        position: absolute;
        right: 0;
        padding: 0 6px;
        background: var(--sheet);
        font-size: 12px;
        line-height: 14px;
        color: var(--soft);
      }
      .top {
        top: 0;
      }
      .bottom {
        bottom: 0;
      }
      .left span {
        right: auto;
        left: 0;
      }
      @media ${figure} {
        :host {
          display: none;
        }
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.jobs.estimate, state.run.branch, branchOf(state)?.acts, state.jobs.estimate && endOf(state)];
  }

  /** @override */
  render() {
    const estimate = estimateFor(this.state, linkShown(this.state));
    if (!estimate) return nothing;
    const { commands, jobs } = this.app;
    const estimator = jobs.get(FailureEstimator);
    const { moments, jumps, isRunning } = estimate;
    const { at } = answerOf(estimate);
    return html`<section aria-label="Failure probability">
      <p class="small" role="status">${statusOf(estimate)} ${at && html`<button class="link" @click=${() => commands.seek(at)}>Go to ${secondsText(at.tick)}</button>`}</p>
      ${isRunning ? html`<button class="quiet" @click=${() => estimator.stop()}>Stop</button>` : html`<button class="quiet" aria-label="Close the estimate" @click=${() => estimator.close()}>×</button>`}
      <div class="strip ${(jumps[0]?.before ?? 0) > endOf(this.state) / 2 ? "left" : ""}">
        <svg viewBox="0 0 ${SIZE.width} ${SIZE.height}" preserveAspectRatio="none" role="img" aria-label=${samplesText(moments)}>${this.#strip(moments, jumps)}</svg>
        <span class="top" aria-hidden="true">100%</span><span class="bottom" aria-hidden="true">0%</span>
      </div>
    </section>`;
  }

  /**
   * @param {import("../../pure/types.js").Sample[]} moments
   * @param {import("../../pure/types.js").Jump[]} jumps
   */
  #strip(moments, jumps) {
    if (moments.length === 0) return nothing;
    const end = endOf(this.state);
    const x = (/** @type {number} */ tick) => round((tick / end) * SIZE.width);
    const y = (/** @type {number} */ share) => round(6 + (1 - share) * (SIZE.height - 12));
    const points = (/** @type {(moment: import("../../pure/types.js").Sample) => number} */ of) =>
      moments.map((moment) => `${x(moment.tick)} ${y(of(moment))}`);
    const [low, high] = [points(({ interval }) => interval[0]), points(({ interval }) => interval[1])];
    return svg`${jumps.slice(0, 1).map(({ before, after }) => svg`<rect class="jump" x=${x(before) - 2} y="0" width=${x(after) - x(before) + 4} height=${SIZE.height}/>`)}
      <path class="between" d="M${high.join("L")}L${low.reverse().join("L")}Z"/>
      <path class="line" d="M${points(shareOf).join("L")}"/>`;
  }
}

customElements.define("vsr-probability-strip", ProbabilityStrip);
