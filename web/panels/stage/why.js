/**
 * One line above the stage: what is violated, or why nothing commits. It has a place of its own there, so that it covers
 * nothing. The words are the engine's. Must never speak of a wait that is over.
 */

import { css, html, nothing } from "lit";
import { violatedProperties } from "../../pure/words.js";
import { figure, shared, Panel } from "../panel.js";

/** While a run plays, a stall is told once it has lasted for this long before the eye: what passes sooner would flash. */
const LASTS_MS = 900;

/** Always there while a property is violated, or nothing commits. */
export class WhyLine extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .line {
        display: inline-flex;
        gap: 9px;
        align-items: baseline;
        max-width: 100%;
        min-height: 0;
        padding: 4px 12px;
        border: 1px solid transparent;
        border-radius: 8px;
        background: var(--mark);
        text-align: left;
      }
      b {
        font-weight: 600;
        margin-right: 5px;
      }
      .text {
        display: -webkit-box;
        -webkit-line-clamp: 1;
        -webkit-box-orient: vertical;
        overflow: hidden;
        white-space: normal;
        overflow-wrap: anywhere;
      }
      button.line {
        pointer-events: auto;
        background: color-mix(in oklab, var(--bad) 12%, var(--sheet));
        border-color: var(--bad);
      }
      button.line:hover {
        background: color-mix(in oklab, var(--bad) 18%, var(--sheet));
        border-color: var(--bad);
      }
      button b {
        color: var(--bad);
      }
      u {
        white-space: nowrap;
        text-decoration-color: var(--edge);
        text-underline-offset: 3px;
      }
      @media (max-width: 820px) {
        .line {
          font-size: 13.5px;
          line-height: 17px;
          padding: 3px 10px;
        }
        .why b {
          display: none;
        }
        .text {
          -webkit-line-clamp: 2;
        }
      }
      @media ${figure} {
        .text {
          -webkit-line-clamp: 1;
        }
      }
    `,
  ];

  /** Why nothing commits, as it is told now. @type {string | null} */
  #told = null;
  /** Since when there is a reason. @type {number | null} */
  #since = null;
  #wait = 0;

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame, isPlaying }) {
    return [frame?.why?.text, frame?.violations.length, isPlaying];
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    clearTimeout(this.#wait);
  }

  /** Standing still, a place shows the same whichever way one came to it. @override */
  willUpdate() {
    const { frame, isPlaying } = this.state;
    const why = frame?.why?.text ?? null;
    const now = performance.now();
    this.#since = why === null ? null : (this.#since ?? now);
    clearTimeout(this.#wait);
    const left = isPlaying && this.#told === null && this.#since !== null ? this.#since + LASTS_MS - now : 0;
    if (left <= 0) this.#told = why;
    else this.#wait = setTimeout(() => this.requestUpdate(), left);
  }

  /** @override */
  render() {
    const [first, ...others] = violatedProperties(this.state.frame?.violations ?? []);
    if (first) {
      const { words } = first.first;
      return html`<button class="line" title=${words} @click=${() => this.app.store.showTab("checks")}>
        <span class="text"><b>Violated:</b> ${words}</span>
        ${others.length === 0 ? nothing : html`<u>${others.length} more</u>`}
      </button>`;
    }
    if (this.#told === null) return nothing;
    return html`<p class="line why" title=${this.#told}><span class="text"><b>Why is nothing committing?</b> ${sentence(this.#told)}</span></p>`;
  }
}

/**
 * @param {string} text
 * @returns {string} it begins as sentences do
 */
function sentence(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

customElements.define("vsr-why", WhyLine);
