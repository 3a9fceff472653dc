/** The story editor, beside or under its preview, which is the guided screen. */

import { css, html } from "lit";
import { focusedElement } from "../controls/focus.js";
import { short, upright } from "../controls/sizes.js";
import { openCard } from "../../state/store.js";
import { isInset } from "../details/inset.js";
import "../guided/guided.js";
import { lazy } from "../lazy.js";
import { shared } from "../panel.js";
import { Screen } from "../shell/screen.js";

/** @import { State } from "../panel.js" */

/** The editor is a large download, so the preview and Cancel do not wait for it. */
const editor = lazy("the story editor", () => import("./editor.js"));

/** From this window width on, a panel fits between the preview and the editor. */
const THREE_COLUMNS_WIDTH = 1400;

const styles = css`
  .split {
    display: grid;
    grid-template: "preview toggle" auto "preview editor" minmax(0, 1fr) / minmax(0, 1fr) clamp(350px, 38vw, 640px);
    height: 100%;
  }
  vsr-guided {
    grid-area: preview;
  }
  .editor {
    grid-area: editor;
    border-left: 1px solid var(--rule);
    background: var(--paper);
  }
  .editor > button {
    margin: 0 16px;
  }
  vsr-editor ~ button {
    display: none;
  }
  .toggle {
    grid-area: toggle;
    padding-block: 0;
    border-radius: 0;
    outline-offset: -2px;
    font-size: 14px;
  }
  @media ${upright} {
    .split {
      grid-template: "preview" minmax(0, 9fr) "editor" minmax(0, 10fr) "toggle" auto / minmax(0, 1fr);
    }
    .editor {
      border-top: 1px solid var(--edge);
      border-left: 0;
    }
  }
  @media ${short} {
    .split {
      grid-template: "preview editor" minmax(0, 1fr) "toggle editor" auto / min(45%, 560px) minmax(0, 1fr);
    }
  }
  .split:has(.editor[hidden]) {
    grid-template: "preview" minmax(0, 1fr) "toggle" auto / minmax(0, 1fr);
  }
`;

export class EditorScreen extends Screen {
  /** @override */
  static styles = [shared, styles];

  /** Whether the preview has a small screen to itself. */
  #isEnlarged = false;
  /** Where the focus returns when the editor closes. */
  #trigger = focusedElement();
  /** @type {State["route"]["editor"]} */
  #request = null;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [openCard(state), isInset(state), state.route.editor];
  }

  /** @override */
  willUpdate() {
    if (this.state.route.editor !== this.#request) this.#isEnlarged = false;
    this.#request = this.state.route.editor;
  }

  /** A covered editor stays in the document, so that it keeps its cursor and its undo history. @override */
  render() {
    const { app } = this;
    const card = openCard(this.state);
    const isWide = this.size === "wide";
    const hasPanel = isWide ? card === "panel" : card !== null && !isInset(this.state);
    const isCovered = isWide ? hasPanel && innerWidth < THREE_COLUMNS_WIDTH : hasPanel || this.#isEnlarged;
    return html`<div class="split">
      <vsr-guided .app=${app} preview=${isWide || isCovered ? "full" : "small"}></vsr-guided>
      <div class="editor" ?hidden=${isCovered}>
        ${editor(html`<vsr-editor .app=${app}></vsr-editor>`)}
        <button @click=${() => app.store.route.closeEditor()}>Cancel</button>
      </div>
      <button class="toggle" ?hidden=${isWide || hasPanel} @click=${this.#toggle}>
        ${this.#isEnlarged ? "Back to the editor" : "Enlarge the preview"}
      </button>
    </div>`;
  }

  #toggle() {
    this.#isEnlarged = !this.#isEnlarged;
    this.requestUpdate();
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    if (document.activeElement === document.body && this.#trigger instanceof HTMLElement) this.#trigger.focus({ preventScroll: true });
  }
}

customElements.define("vsr-editor-screen", EditorScreen);
