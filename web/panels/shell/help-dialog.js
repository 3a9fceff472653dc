/** Help: the keyboard shortcuts, the switch that disables them, and the legend. */

import { css, html } from "lit";
import { Dialog } from "../controls/dialog.js";
import { shared } from "../panel.js";
import "../stage/legend.js";

/** `browser/keys.js` handles them, except those of the element that has the focus. */
const KEYS = [
  { keys: ["Space"], text: "Play or pause" },
  { keys: ["←", "→"], text: "Previous or next event" },
  { keys: ["Shift ←", "Shift →"], text: "Back or forward one simulated second" },
  { keys: ["Home", "End"], text: "Go to the start or the latest moment" },
  { keys: [",", "."], text: "Slower or faster (also [ and ])" },
  { keys: ["+", "-"], text: "Zoom the timeline, while it has the focus" },
  { keys: ["↑", "↓"], text: "Change a fault's focused bar, grip or field by 0.1 s; with Shift by 1 s, and with Alt by 0.01 s" },
  { keys: ["Delete"], text: "Remove a fault, while its bar has the focus" },
  { keys: ["L"], text: "Return to live" },
  { keys: ["1", "… 9"], text: "Select R0 … R8; Shift adds to the selection" },
  { keys: ["C"], text: "Crash (cut the power) or restart the selected replicas, or the one that you pick next" },
  { keys: ["K"], text: "The same with kill -9" },
  { keys: ["P"], text: "Partition: move replicas with 1 … 9, then press P again" },
  { keys: ["G"], text: "Clog the link between the two replicas that you pick next" },
  { keys: ["W"], text: "Send a write" },
  { keys: ["X"], text: "Isolate the selected replicas, or cut the selected link" },
  { keys: ["H"], text: "Heal the network and restart crashed replicas" },
  { keys: ["Ctrl Z", "Ctrl Shift Z"], text: "Undo or redo your last action (⌘ on a Mac)" },
  { keys: ["F"], text: "Present in full screen" },
  { keys: ["Page Down", "Page Up"], text: "While presenting: next or previous card or milestone" },
  { keys: ["Esc"], text: "Cancel, clear the selection, close the card, or stop presenting" },
  { keys: ["?"], text: "Show this help" },
];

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
