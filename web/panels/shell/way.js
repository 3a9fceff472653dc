/**
 * A long way to a place of a run: how far it is, and a way to end it where it is. Must never show up for a short one.
 */

import { css, html, nothing } from "lit";
import { secondsText } from "../../pure/format.js";
import { shared, Panel } from "../panel.js";

/** Lies above the page, or stands alone where nothing is shown yet. */
export class Way extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      section {
        position: fixed;
        z-index: 6;
        left: 50%;
        top: 38%;
        translate: -50% -50%;
        width: min(340px, calc(100vw - 32px));
        background: var(--sheet);
        border: 1px solid var(--rule);
        border-radius: 12px;
        box-shadow: var(--shadow);
        padding: 15px 18px 16px;
      }
      progress {
        display: block;
        width: 100%;
        height: 6px;
        margin: 10px 0;
        accent-color: var(--accent);
      }
      .row {
        justify-content: space-between;
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 100;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ run: { seeking } }) {
    return [seeking?.isLong ? seeking : null];
  }

  /** @override */
  render() {
    const { seeking } = this.state.run;
    if (!seeking?.isLong) return nothing;
    const { from, to, at } = seeking;
    return html`<section aria-label="Replay progress">
      <h2>Replaying to ${secondsText(to)}</h2>
      <progress max=${to - from} value=${at - from} aria-label="Replayed"></progress>
      <div class="row">
        <span class="soft num">at ${secondsText(at)}</span>
        <button class="main" @click=${() => this.app.commands.endSeek()}>Stop here</button>
      </div>
    </section>`;
  }
}

customElements.define("vsr-way", Way);
