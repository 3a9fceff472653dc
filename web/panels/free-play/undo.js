/** Undo, which names its action, Redo and Reset. */

import { css, html } from "lit";
import { measure } from "../../pure/draw/measure.js";
import { secondsText } from "../../pure/format.js";
import { Panel, shared } from "../panel.js";

/** The room for a line in the Undo button, and the font sizes of one line and of two. */
const LABEL = { width: 174, size: 15, smallSize: 12 };

/** @param {string} label @returns {string} the class with which none of it is cut off */
function fitOf(label) {
  if (measure(label, LABEL.size, true) <= LABEL.width) return "";
  // A line break wastes some room.
  return measure(label, LABEL.smallSize, true) <= 1.85 * LABEL.width ? "two-lines" : "bare";
}

const styles = css`
  :host {
    display: flex;
    gap: 6px;
    min-width: 0;
  }
  button {
    height: var(--control-height);
  }
  /* Its width is fixed, so that a longer name does not move the other buttons. */
  .undo {
    flex: 0 1 200px;
    overflow: hidden;
    border-color: var(--edge);
    font-weight: 600;
    text-overflow: ellipsis;
  }
  .two-lines {
    padding-block: 0;
    font-size: ${LABEL.smallSize}px;
    line-height: 14px;
    white-space: normal;
  }
  .bare span {
    display: none;
  }
  .undo[aria-disabled="true"] {
    border-color: var(--rule);
    background: none;
    color: var(--soft);
    font-weight: 400;
    cursor: default;
  }
  .redo, .reset {
    flex: none;
    border-color: var(--edge);
    font-weight: 600;
  }
  @container undo (width < 300px) {
    button {
      padding-inline: 5px;
    }
    .undo {
      flex-basis: 48px;
      font-size: inherit;
    }
    .undo span {
      display: none;
    }
  }
`;

export class Undo extends Panel {
  /** @override */
  static styles = [shared, styles];

  /** @override */
  watched() {
    const { undoable, redoable } = this.app.commands;
    return [undoable?.words, redoable];
  }

  /** Undo stays focusable when there is nothing left to undo. @override */
  render() {
    const { commands } = this.app;
    const { undoable, redoable } = commands;
    const action = undoable ? `: ${undoable.words}` : "";
    return html`<button class="undo ${fitOf(`Undo${action}`)}" aria-label="Undo${action}" aria-disabled=${!undoable}
        title="Undo${action}. Rewinds to before it (Ctrl+Z)" @click=${() => commands.undo()}>Undo<span>${action}</span></button>
      <button class="reset" title="Starts again without your actions. This run stays in Runs and branches"
        @click=${this.#reset}>Reset</button>
      <button class="redo" ?hidden=${!redoable} title="Redo: ${redoable?.words}. Returns to ${secondsText(redoable?.at.tick ?? 0)} (Ctrl+Shift+Z)"
        @click=${this.#redo}>Redo</button>`;
  }

  #reset() {
    // The loss of actions is then announced even if they came from a URL.
    this.app.store.run.setActed(true);
    const isPaused = !this.state.playback.isPlaying;
    // The new run starts at tick 0, so it need not wait for a long seek.
    this.app.commands.endSeek();
    void this.app.commands.send("rerun", ({ runs }) => runs.start({}, { isPaused }));
  }

  async #redo() {
    await this.app.commands.redo();
    if (!this.app.commands.redoable) this.renderRoot.querySelector("button")?.focus();
  }
}

customElements.define("vsr-undo", Undo);
