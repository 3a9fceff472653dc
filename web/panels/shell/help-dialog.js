/** Help: the keyboard shortcuts, the switch that disables them, and the legend. */

import { css, html } from "lit";
import { KEYS } from "../../browser/keys.js";
import { Dialog } from "../controls/dialog.js";
import { shared } from "../panel.js";
import "../stage/legend.js";

/** @import { State } from "../panel.js" */

export class HelpDialog extends Dialog {
  /** @override */
  static styles = [
    shared,
    Dialog.dialogStyles,
    css`
      dl {
        grid-template-columns: min(150px, 30%) 1fr;
        gap: 6px 14px;
        margin: 6px 0 14px;
      }
      dt {
        color: var(--ink);
      }
      dd {
        text-align: left;
      }
      .signs {
        margin-top: 16px;
      }
      kbd {
        white-space: nowrap;
        font: 400 13.5px/1 var(--sans);
        border: 1px solid var(--edge);
        border-bottom-width: 2px;
        border-radius: 5px;
        padding: 2px 7px;
        background: var(--paper);
      }
    `,
  ];

  /** @override */
  get dialogName() {
    return /** @type {const} */ ("keys");
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.preferences.hasKeys];
  }

  /** @override */
  render() {
    const { hasKeys } = this.state.preferences;
    const content = html`<dl>
        ${KEYS.map(
          ({ keys, text }) => html`<dt>${keys.map((key) => html`<kbd>${key}</kbd> `)}</dt>
            <dd>${text}</dd>`,
        )}
      </dl>
      <label class="check">
        <input type="checkbox" .checked=${hasKeys} @change=${() => this.app.store.preferences.setKeys(!hasKeys)} />
        <span>Enable keyboard shortcuts</span>
      </label>
      <h3 class="signs">Legend</h3>
      <vsr-legend whole .app=${this.app}></vsr-legend>`;
    return this.frame("Keyboard shortcuts and legend", content);
  }
}

customElements.define("vsr-help-dialog", HelpDialog);
