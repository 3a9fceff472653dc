/** Undo, which names its action, and Redo. */

import { css, html } from "lit";
import { Panel, shared } from "../panel.js";

const styles = css`
  :host {
    display: flex;
    gap: 4px;
    min-width: 0;
  }
  button {
    height: var(--control-height);
  }
  .undo {
    overflow: hidden;
    border-color: var(--edge);
    font-weight: 600;
    text-overflow: ellipsis;
  }
  .undo[aria-disabled="true"] {
    border-color: var(--rule);
    background: none;
    color: var(--soft);
    font-weight: 400;
    cursor: default;
  }
  .redo {
    flex: none;
    border-color: var(--edge);
  }
`;

export class Undo extends Panel {
  /** @override */
  static styles = [shared, styles];

  /** @override */
  watched() {
    const { undoable, redoable } = this.app.hand;
    return [undoable?.words, redoable?.words];
  }

  /** Undo stays focusable when there is nothing left to undo. @override */
  render() {
    const { hand } = this.app;
    const { undoable, redoable } = hand;
    const label = undoable ? `Undo: ${undoable.words}` : "Undo";
    return html`<button class="undo" aria-disabled=${!undoable} title="${label}. Rewinds to just before it (Ctrl+Z)" @click=${() => hand.undo()}>${label}</button>
      <button class="redo" ?hidden=${!redoable} title="Redo: ${redoable?.words} (Ctrl+Shift+Z)" @click=${this.#redo}>Redo</button>`;
  }

  async #redo() {
    await this.app.hand.redo();
    if (!this.app.hand.redoable) this.renderRoot.querySelector("button")?.focus();
  }
}

customElements.define("vsr-undo", Undo);
