/** The story editor panel: toolbar, text, errors, and the list of drafts. Loaded on demand. */

import { html, nothing } from "lit";
import { save } from "../../browser/picture-files.js";
import { drafts, EditorSession } from "../../state/editor/session.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { createCodeView, goToLine, markProblems } from "./code-view.js";
import { editorStyles } from "./styles.js";

/** @typedef {import("../../state/editor/drafts.js").Draft} Draft */

const PROBLEMS_LISTED = 20;
const NOT_SAVED = {
  full: "Not saved: browser storage is full. Download the story, or delete other drafts.",
  blocked: "Not saved: this browser blocks storage. Download the story before you leave.",
};

/** @param {Draft} draft */
const titleOf = ({ text }) => /^(?:#|title:)[ \t]+(.{1,80})/imu.exec(text)?.[1].replaceAll("\\", "") ?? "Untitled story";

window.addEventListener("beforeunload", (event) => {
  if (drafts.hasUnsaved) event.preventDefault();
});

export class StoryEditor extends Panel {
  /** @override */
  static styles = [shared, editorStyles];

  #session = /** @type {EditorSession} */ (/** @type {unknown} */ (null));
  /** @type {import("../panel.js").State["editor"]} */
  #request = null;
  /** @type {import("@codemirror/view").EditorView | null} */
  #view = null;
  /** @type {EditorSession["problems"]} */
  #marked = [];
  /** Kept for Undo. @type {Draft[]} */
  #deleted = [];
  #redraw = () => this.requestUpdate();

  constructor() {
    super();
    // The page would take these as shortcuts, or as a run to open.
    for (const type of ["keydown", "paste", "drop"]) {
      this.addEventListener(type, (event) => {
        if (this.#view && event.composedPath().includes(this.#view.contentDOM)) event.stopPropagation();
      });
    }
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#session = new EditorSession(this.app, this.#redraw);
    window.addEventListener("storage", this.#redraw);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    window.removeEventListener("storage", this.#redraw);
    const { draft } = this.#session;
    // The page is rebuilt after a long seek. The next panel must resume this draft, not make it again.
    if (draft && this.state.editor === this.#request) this.app.store.openEditor({ kind: "restore", id: draft.id });
    this.#session.open(null);
  }

  /** @override @param {Readonly<import("../panel.js").State>} state */
  watched(state) {
    return [state.editor, branchOf(state)?.telling];
  }

  /** @override */
  willUpdate() {
    const { editor } = this.state;
    if (!editor || editor === this.#request || !this.isConnected) return;
    this.#request = editor;
    void this.#session.start(editor);
  }

  /** @override */
  render() {
    const session = this.#session;
    const { draft, isLoading, warning } = session;
    return html`<section aria-label="Story editor">
      <div class="bar">
        <h2 tabindex="-1" class=${draft ? "optional" : ""}>${draft || isLoading ? "Story editor" : "Drafts"}</h2>
        ${draft ? this.#buttons(draft) : nothing}
        <button class="quiet close" aria-label="Close the editor" @click=${() => this.app.store.closeEditor()}>×</button>
      </div>
      ${warning ? html`<p class="warning" role="alert">${warning}</p>` : nothing}
      ${draft ? this.#text(draft) : isLoading ? html`<p class="list" role="status">Preparing the story…</p>` : this.#list()}
    </section>`;
  }

  /** @param {Draft} draft */
  #buttons(draft) {
    const { store } = this.app;
    const name = titleOf(draft).toLowerCase().match(/[\p{L}\p{N}]+/gu)?.join("-") ?? "story";
    return html`<button @click=${() => this.#session.open(null)}>Drafts</button>
      <button @click=${() => save(new Blob([draft.text], { type: "text/markdown" }), `${name}.md`)}>Download</button>
      <button @click=${() => this.#fromStart(() => store.share("post"))}>Embed</button>
      <button class="main" @click=${() => this.#fromStart(() => store.share("link"))}>Share URL</button>`;
  }

  /** @param {() => void} then runs once the current text is shown from its cover */
  async #fromStart(then) {
    if (await this.#session.rewind()) return then();
    const [problem] = this.#session.problems;
    if (!problem || !this.#view) return;
    this.app.store.notify(`Fix the error on line ${problem.line} first. You can still download the text.`, "warn");
    goToLine(this.#view, problem.line);
  }

  /** @param {Draft} draft */
  #text(draft) {
    const { problems, playable, isShown } = this.#session;
    const failure = drafts.failure(draft.id);
    const errors = `${problems.length} ${problems.length === 1 ? "error" : "errors"}.${isShown ? " Showing the last working version." : ""}`;
    const status = problems.length > 0 ? errors : !playable ? "Checking…" : isShown ? "No errors." : "The cluster shows another run.";
    return html`${failure ? html`<p class="warning" role="alert">${NOT_SAVED[failure]}</p>` : nothing}
      <div class="code"></div>
      <ul class="problems" aria-label="Errors" ?hidden=${problems.length === 0}>
        ${problems.slice(0, PROBLEMS_LISTED).map(({ line, message }) => html`<li><button @click=${() => this.#view && goToLine(this.#view, line)}><b>Line ${line}:</b> ${message}</button></li>`)}
      </ul>
      <div class="foot">
        <span role="status">${status} ${failure ? "" : "Draft saved."}</span>
        <button class="link" @click=${() => this.#fromStart(() => this.app.store.play())}>Play story</button>
        <a href="docs/editor.html" target="_blank">Syntax</a>
      </div>`;
  }

  #list() {
    const all = drafts.list();
    const deleted = this.#deleted.at(-1);
    const open = (/** @type {Draft} */ draft) => this.#session.open(drafts.failure(draft.id) ? drafts.save(draft, draft.text) : draft);
    return html`<div class="list">
      <vsr-authoring .app=${this.app} .listsDrafts=${false}></vsr-authoring>
      <p class="soft">${all.length === 0 ? "No drafts yet." : "Drafts are stored in this browser only."}</p>
      ${deleted ? html`<p role="status">Deleted “${titleOf(deleted)}”. <button class="link undo" @click=${this.#undoDelete}>Undo</button></p>` : nothing}
      <ul aria-label="Drafts">
        ${all.map(
          (draft) => html`<li>
            <button class="draft" @click=${() => open(draft)}>
              <b>${titleOf(draft)}</b> <span class="soft small">${drafts.failure(draft.id) ? "Not saved" : new Date(draft.savedAt).toLocaleString()}</span>
            </button>
            <button class="quiet" aria-label="Delete ${titleOf(draft)}" @click=${() => this.#delete(draft)}>Delete</button>
          </li>`,
        )}
      </ul>
    </div>`;
  }

  /** @param {Draft} draft */
  #delete(draft) {
    drafts.delete(draft.id);
    this.#deleted.push(draft);
    void this.#focusAfterUpdate(".undo");
  }

  #undoDelete() {
    const draft = this.#deleted.pop();
    if (draft) drafts.create(draft.text);
    void this.#focusAfterUpdate(".draft");
  }

  /** @param {string} selector */
  async #focusAfterUpdate(selector) {
    this.requestUpdate();
    await this.updateComplete;
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(selector))?.focus();
  }

  /** @override */
  firstUpdated() {
    this.renderRoot.querySelector("h2")?.focus();
  }

  /** @override */
  updated() {
    const parent = this.renderRoot.querySelector(".code");
    if (parent !== (this.#view?.dom.parentElement ?? null)) {
      this.#view?.destroy();
      this.#view = parent && createCodeView(parent, this.#session);
      // On a phone, focusing the text would raise the keyboard over the preview.
      (this.#view && matchMedia("(pointer: fine)").matches ? this.#view : this.renderRoot.querySelector("h2"))?.focus();
    }
    const { problems, isChecked } = this.#session;
    if (!this.#view || !isChecked || problems === this.#marked) return;
    this.#marked = problems;
    markProblems(this.#view, problems);
  }
}

customElements.define("vsr-editor", StoryEditor);
