/** The engine's account of the shown run: what clients saw, what is wrong now, and which guarantees do not apply. */

import { css, html, nothing } from "lit";
import { Panel, shared } from "../panel.js";

/** @type {Record<string, string>} */
const TOPICS = {
  lost: "Lost",
  outages: "Outages",
  reason: "Reason",
  slowdown: "Slowdown",
  stall: "Stall",
  refused: "Refused",
  members: "Members",
  fault: "Fault",
  lagging: "Lagging",
  unsafe: "Unsafe",
};

export class Account extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: contents;
      }
      :host([alone]) {
        display: block;
        overflow-y: auto;
      }
      dl {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr);
        gap: 4px 10px;
        margin: 0 0 4px;
        font-size: 14px;
      }
      dt {
        color: var(--soft);
      }
      dt.lost {
        color: var(--bad);
        font-weight: 600;
      }
      dd {
        margin: 0;
        overflow-wrap: anywhere;
        text-align: left;
      }
      dd::first-letter {
        text-transform: uppercase;
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 250;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ run: { frame, seeking } }) {
    return [frame, seeking];
  }

  /** @override */
  render() {
    // In the verdict's card, the verdict stands above.
    const { frame } = this.state.run;
    const said = this.hasAttribute("alone") || frame?.violations.length !== 0 ? "" : frame.verdict.text;
    const lines = this.app.now.account()?.filter(({ text }) => !said.includes(text));
    if (!lines) return nothing;
    if (lines.length === 0)
      return this.hasAttribute("alone") ? html`<p class="soft">No write is lost, no client has had an outage, and no fault is active.</p>` : nothing;
    return html`<dl aria-label="Summary of the run">${lines.map(({ topic, text }) => html`<dt class=${topic}>${TOPICS[topic]}</dt><dd>${text}</dd>`)}</dl>`;
  }
}

customElements.define("vsr-account", Account);
