/** The status line: a violated invariant, why nothing commits, or how the cluster is reacting. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { statusLine } from "../../pure/stage/status-line.js";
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
        --height: var(--line-height, 38px);
        display: flex;
        gap: 8px;
        align-items: center;
        max-width: 100%;
        height: calc(var(--height) + 2px);
        min-height: 0;
        line-height: max(18px, 1.2em);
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
      :host([headlined]) p {
        color: var(--soft);
        &::before {
          display: none;
        }
      }
      .ok::before {
        border: 5px solid var(--ok);
      }
      .stalled::before {
        border-width: 5px;
        border-radius: 1px;
      }
      .lost::before {
        border: 5px solid var(--bad);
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
      .line.brief {
        --height: 24px;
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
            --height: var(--narrow-height, 58px);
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

  /** @override */
  static properties = { ...Panel.properties, milestone: { attribute: false } };

  constructor() {
    super();
    /** A milestone to show instead of the one that playback has slowed down for. @type {import("../../pure/types.js").Milestone | null} */
    this.milestone = null;
  }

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
  watched({ run: { frame, forecast, lastStep }, playback: { isPlaying, milestone }, story: { caption } }) {
    return [frame, forecast, lastStep, isPlaying, milestone, caption];
  }

  /** @override */
  willUpdate() {
    const { frame } = this.state.run;
    const { isPlaying } = this.state.playback;
    this.#stalledSince = !frame?.diagnosis.is_stalled ? null : isPlaying ? (this.#stalledSince ?? performance.now()) : Number.NEGATIVE_INFINITY;
  }

  /** @override */
  render() {
    const { frame, forecast, lastStep } = this.state.run;
    const { caption } = this.state.story;
    const { milestone } = this.state.playback;
    if (!frame) return nothing;
    const hasHeadline = this.hasAttribute("headlined");
    const context = { forecast, caption, lastStep, hasHeadline, milestone: this.milestone ?? milestone };
    const line = statusLine(frame, context);
    // The empty line keeps its height, so that a stall does not move the cluster.
    if (!line) return html`<div class="line"></div>`;
    const { tone, label, loss, text } = line;
    if (tone === "violated") {
      const [{ property }, ...others] = violatedProperties(frame.violations);
      return html`<button class="line ${caption?.step === "broke" ? "brief" : ""}" title=${text} @click=${() => (isEmbed ? this.app.store.selection.showHistory(property) : this.app.store.selection.selectVerdict())}>
        <span class="text"><b>${label}:</b> ${text}</span>
        ${others.length === 0 ? nothing : html`<u>${others.length} more</u>`}
      </button>`;
    }
    const isLongStall = this.#stalledSince !== null && performance.now() - this.#stalledSince >= STALL_MS;
    // A headline has answered the question. A primary with a quorum can commit, so it would contradict the drawing.
    const asksWhy = isLongStall && !caption && !hasHeadline && frame.diagnosis.quorum.length === 0;
    const lead = label ? html`<span class="phase">${label}:</span> ` : asksWhy ? html`<b>Why is nothing committing?</b> ` : nothing;
    return html`<p class="line num ${loss ? "lost" : tone}"><span class="text">${loss ? html`<strong>${loss}</strong> ` : nothing}${lead}${text}</span></p>`;
  }
}

customElements.define("vsr-narration", Narration);
