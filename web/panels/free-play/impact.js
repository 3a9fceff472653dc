/** The engine's report on the clients: writes, latency, and each fault with what followed. Pressing an entry replays it. */

import { css, html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { Panel, shared } from "../panel.js";

/** @typedef {import("../../pure/types.js").Impact} Impact */

const CHART = { bars: 60, height: 40 };
/** A replay starts this many ticks before its fault. */
const LEAD_TICKS = 8;

/** @param {number} ticks */
const latencyText = (ticks) => (ticks < 100 ? `${ticks * 10} ms` : `${(ticks / 100).toFixed(1)} s`);

/** @param {number} tick */
const clockText = (tick) => `${Math.floor(tick / 6000)}:${(Math.floor((tick % 6000) / 10) / 10).toFixed(1).padStart(4, "0")}`;

export class ImpactPanel extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        overflow-y: auto;
        padding: 10px 16px;
      }
      h2 {
        margin: 0;
        font-size: 17px;
      }
      .harmed {
        color: var(--bad);
      }
      svg {
        display: block;
        width: 100%;
        height: 40px;
        margin-top: 6px;
        border-bottom: 1px solid var(--edge);
        fill: none;
        stroke: var(--v0);
        stroke-width: 0.75;
      }
      .outage {
        stroke: var(--ink);
      }
      .axis {
        display: flex;
        justify-content: space-between;
        margin-bottom: 8px;
      }
      ol {
        margin: 6px -8px 0;
        padding: 0;
        list-style: none;
      }
      li button {
        display: grid;
        grid-template-columns: 48px minmax(0, 1fr);
        gap: 0 8px;
        align-items: baseline;
        width: 100%;
        padding: 6px 8px;
        border: 0;
        background: none;
        font-size: 14px;
        text-align: left;
        white-space: normal;
      }
      li button:hover {
        background: var(--wash);
      }
      time {
        grid-row: span 2;
        border-radius: 4px;
        text-align: center;
      }
      .fault time {
        background: var(--mark);
      }
      .fault .title {
        font-weight: 600;
      }
    `,
  ];

  /** The engine cannot be read during a seek, so the last report stays. @type {Impact | null} */
  #impact = null;

  /** @override */
  get restMs() {
    return 400;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame, seeking }) {
    return [frame, seeking];
  }

  /** @override */
  render() {
    const impact = this.app.now.impact() ?? this.#impact;
    this.#impact = impact;
    if (this.app.now.isBusy && this.isConnected) requestAnimationFrame(() => this.requestUpdate());
    if (!impact) return nothing;
    return html`<section aria-label="What clients saw">
      <h2 class="num">${impact.acknowledged}, <span class=${impact.is_harmed ? "harmed" : ""}>${impact.lost}</span></h2>
      ${chart(impact)}
      <slot></slot>
      <p class="soft small">${impact.notes.join(" ")}</p>
      <ol>
        ${repeat(
          impact.entries,
          ({ tick }) => tick,
          ({ tick, title, text, is_fault: isFault }) => html`<li class=${isFault ? "fault" : ""}>
            <button title="Replay from here" @click=${() => this.#replay(tick)}>
              <time class="num small">${clockText(tick)}</time> <span class="title">${title}</span> <span class="soft">${text}</span>
            </button>
          </li>`,
        )}
      </ol>
    </section>`;
  }

  /** @param {number} tick */
  async #replay(tick) {
    const { isCalm } = this.state;
    this.dispatchEvent(new Event("replay"));
    await this.app.time.seek({ tick: isCalm ? tick : Math.max(0, tick - LEAD_TICKS), step: 0 });
    if (!isCalm) this.app.store.play();
  }
}

/** The scale is a square root, so that ordinary replies stay visible beside an outage. @param {Impact} impact */
function chart({ latencies, outage_ticks: limit }) {
  const [worst, last] = [Math.max(...latencies), latencies.findLast((ticks) => ticks > 0)];
  const height = (/** @type {number} */ ticks) => (CHART.height * Math.sqrt(ticks / Math.max(worst, limit))).toFixed(1);
  const bars = (/** @type {boolean} */ isOutage) =>
    latencies.map((ticks, index) => (ticks > limit === isOutage ? `M${index + 0.5} ${CHART.height}v-${height(ticks)}` : "")).join("");
  return html`<svg viewBox="0 0 ${CHART.bars} ${CHART.height}" preserveAspectRatio="none" aria-hidden="true"><path d=${bars(false)} /><path class="outage" d=${bars(true)} /></svg>
    <p class="axis soft small num"><span>latency, last 30 s</span> <span>${last ? `latest ${latencyText(last)}, worst ${latencyText(worst)}` : "no replies"}</span></p>`;
}

customElements.define("vsr-impact", ImpactPanel);
