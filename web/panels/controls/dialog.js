/** The frame of a modal dialog: its title, its Close button and its backdrop. */

import { css, html } from "lit";
import { Panel } from "../panel.js";

/** @import { State } from "../panel.js" */

/** It is open while the route names it. */
export class Dialog extends Panel {
  static dialogStyles = css`
    dialog {
      border: 1px solid var(--rule);
      border-radius: 12px;
      background: var(--sheet);
      color: var(--ink);
      padding: 20px 22px;
      width: min(560px, calc(100vw - 24px));
      max-height: calc(100vh - 40px);
      overflow: auto;
      box-shadow: var(--shadow);
    }
    dialog::backdrop {
      background: #1d1f2455;
    }
    .top {
      display: flex;
      justify-content: space-between;
      align-items: center;
      margin-bottom: 8px;
    }
    .top h2 {
      margin: 0;
      font-size: 20px;
    }
  `;

  /** @returns {State["route"]["dialog"]} */
  get dialogName() {
    throw new Error("a dialog must override dialogName");
  }

  /**
   * @override
   * @param {Readonly<State>} state
   * @returns {unknown[]}
   */
  watched(state) {
    return [state.route.dialog === this.dialogName];
  }

  /** @override */
  updated() {
    const dialog = this.renderRoot.querySelector("dialog");
    const isWanted = this.state.route.dialog === this.dialogName;
    if (dialog && isWanted && !dialog.open) dialog.showModal();
    else if (dialog?.open && !isWanted) dialog.close();
  }

  /** @protected */
  close() {
    // The close event arrives late, when another dialog may be open already.
    if (this.state.route.dialog === this.dialogName) this.app.store.route.showDialog(null);
  }

  /**
   * @protected
   * @param {string} title
   * @param {unknown} content
   */
  frame(title, content) {
    // Escape cancels at once, and so frees the keyboard before the close event arrives.
    return html`<dialog aria-labelledby="title" @cancel=${this.close} @close=${this.close} @click=${this.#outside}>
      <div class="top">
        <h2 id="title">${title}</h2>
        <button class="quiet" @click=${this.close}>Close</button>
      </div>
      ${content}
    </dialog>`;
  }

  /** @param {MouseEvent} event */
  #outside(event) {
    if (event.target !== event.currentTarget) return;
    // A click on the dialog's padding has the same target as one on the backdrop.
    const { left, right, top, bottom } = /** @type {HTMLElement} */ (event.target).getBoundingClientRect();
    if (event.clientX < left || event.clientX > right || event.clientY < top || event.clientY > bottom) this.close();
  }
}
