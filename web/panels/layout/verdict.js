/** The verdict in the header: a button that opens the Invariants panel. */

import { css, html } from "lit";
import { violatedProperties } from "../../pure/violations.js";
import { Panel, shared } from "../panel.js";

export class Verdict extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      button.status {
        padding-inline: 7px;
        color: var(--ok);
      }
      button.violated {
        color: var(--bad);
        background: var(--bad-wash);
        font-weight: 600;
      }
      @media (width < 1380px) {
        .noun {
          display: none;
        }
      }
      @media (width < 1140px) {
        .long {
          display: none;
        }
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame }) {
    return [frame?.violations.length, frame?.violations.at(-1)?.property];
  }

  /** @override */
  render() {
    const count = violatedProperties(this.state.frame?.violations ?? []).length;
    const noun = count === 1 ? "invariant" : "invariants";
    const label = count === 0 ? "Invariants hold" : `${count} ${noun} violated`;
    return html`<button class="quiet status ${count > 0 ? "violated" : ""}" aria-label=${label} title=${label} @click=${() => this.app.store.showTab("checks")}>
      ${count === 0 ? "✓" : "✕"}<span class="long"> ${count === 0 ? label : html`${count} <span class="noun">${noun} </span>violated`}</span>
    </button>`;
  }
}

customElements.define("vsr-verdict", Verdict);
