/** The line under the cluster: a violated invariant, why nothing commits, or how the cluster is reacting. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { milestoneLine } from "../../pure/stage/milestone.js";
import { narrate } from "../../pure/stage/narration.js";
import { violatedProperties } from "../../pure/violations.js";
import { Panel, shared } from "../panel.js";

/** During playback a stall is reported only after this long, because shorter ones would flash. */
const STALL_MS = 900;
/** Text styles from largest to smallest. The box has a fixed height, so the text gets the first that fits. The last one scrolls. */
const FITS = ["", "small", "smaller", "scrolls"];

export class Narration extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: block;
        container-type: inline-size;
        min-width: 0;
      }
      .line {
        --height: 38px;
        display: flex;
        gap: 8px;
        align-items: center;
        max-width: 100%;
        height: calc(var(--height) + 2px);
        min-height: 0;
        line-height: 18px;
        text-align: left;
      }
      p::before {
        content: "";
        flex: none;
        width: 10px;
        height: 10px;
        border: 2px solid var(--ink);
        border-radius: 50%;
      }
      .ok::before {
        border: 5px solid var(--ok);
      }
      .stalled::before {
        border-width: 5px;
        border-radius: 1px;
      }
      .text {
        max-height: var(--height);
        white-space: normal;
      }
      [data-fit="small"] {
        font-size: 12.5px;
        line-height: 14.5px;
      }
      [data-fit="smaller"],
      [data-fit="scrolls"] {
        font-size: 11.5px;
        line-height: 12.5px;
      }
      [data-fit="scrolls"] {
        overflow: hidden auto;
      }
      b,
      .phase {
        font-weight: 600;
      }
      button.line {
        padding: 0 10px;
        background: color-mix(in oklab, var(--bad) 10%, var(--sheet));
        border-color: var(--bad);
      }
      strong,
      button b {
        color: var(--bad);
      }
      @media (max-width: 1100px) {
        :host {
          font-size: 13.5px;
        }
      }
      @media (min-height: 420px) {
        @container (width < 560px) {
          .line {
            --height: 58px;
          }
        }
      }
      @media (max-width: 700px) {
        p b {
          display: none;
        }
      }
    `,
  ];

  /** When the engine began to report the current stall. @type {number | null} */
  #stalledSince = null;
  #sizes = new ResizeObserver(() => this.#fit());
  /** The element and text length at the last fit. A countdown changes the text but not its length, and needs no refit. */
  #fitted = { element: /** @type {Element | null} */ (null), length: 0 };

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#sizes.observe(this);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#sizes.disconnect();
  }

  /** @override */
  updated() {
    const element = this.renderRoot.querySelector(".text");
    const length = element?.textContent?.length ?? 0;
    if (element !== this.#fitted.element || length !== this.#fitted.length) {
      // Re-observing triggers a callback after the browser's next layout, which avoids forcing a reflow.
      this.#sizes.unobserve(this);
      this.#sizes.observe(this);
    }
    this.#fitted = { element, length };
  }

  #fit() {
    const text = this.renderRoot.querySelector(".text");
    if (!(text instanceof HTMLElement)) return;
    for (const fit of FITS) {
      text.dataset.fit = fit;
      // Allow 3 px for descenders, which overflow a tight line.
      if (text.scrollHeight <= text.clientHeight + 3) break;
    }
    if (text.dataset.fit === "scrolls" && text.matches("p > *")) text.tabIndex = 0;
    else text.removeAttribute("tabindex");
  }

  /** @override */
  get restMs() {
    return 100;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame, forecast, isPlaying, milestone }) {
    return [frame, forecast, isPlaying, milestone];
  }

  /** @override */
  willUpdate() {
    const { frame, isPlaying } = this.state;
    this.#stalledSince = !frame?.diagnosis.is_stalled ? null : isPlaying ? (this.#stalledSince ?? performance.now()) : Number.NEGATIVE_INFINITY;
  }

  /** @override */
  render() {
    const { frame, forecast } = this.state;
    if (!frame) return nothing;
    const [violated, ...others] = violatedProperties(frame.violations);
    if (violated) {
      const { words, tick } = violated.first;
      return html`<button class="line" title=${words} @click=${() => (isEmbed ? this.app.store.showHistory(violated.property) : this.app.store.showTab("checks"))}>
        <span class="text"><b>Violated at tick ${tick}:</b> ${words}</span>
        ${others.length === 0 ? nothing : html`<u>${others.length} more</u>`}
      </button>`;
    }
    if (this.state.milestone) {
      const { label, text } = milestoneLine(this.state.milestone);
      return html`<p class="line num waiting"><span class="text"><span class="phase">${label}:</span> ${text}</span></p>`;
    }
    const { tone, text } = narrate(frame, forecast);
    const why = this.#stalledSince !== null && performance.now() - this.#stalledSince >= STALL_MS;
    const lost = frame.totals.acked_ops_lost ?? 0;
    const loss = lost > 0 ? html`<strong>${lost} acknowledged ${lost === 1 ? "op" : "ops"} lost.</strong> ` : nothing;
    return html`<p class="line num ${tone}"><span class="text">${loss}${why ? html`<b>Why is nothing committing?</b> ` : nothing}${text}</span></p>`;
  }
}

customElements.define("vsr-narration", Narration);
