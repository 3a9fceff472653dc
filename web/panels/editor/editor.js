/** The story editor panel: toolbar, text, errors and warnings. Loaded on demand. */

import { html, nothing } from "lit";
import { FRONT_PAGE } from "../../browser/site.js";
import { OWN_DRAG } from "../../browser/given.js";
import { save } from "../../browser/picture-files.js";
import { titleOf } from "../../pure/editor/versions.js";
import { counted } from "../../pure/format.js";
import { isTitled } from "../../pure/story/playback.js";
import { drafts, EditorSession } from "../../state/editor/session.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { createCodeView, goToLine, markProblems, replaceText } from "./code-view.js";
import "./draft-lists.js";
import { openFiles } from "./files.js";
import { editorStyles } from "./styles.js";

/** @typedef {import("../../state/editor/drafts.js").Draft} Draft */

const PROBLEMS_LISTED = 20;
const NOT_SAVED = {
  full: "Not saved: browser storage is full. Download the story, or delete other drafts.",
  blocked: "Not saved: this browser blocks storage. Download the story before you leave.",
  deleted: "Not saved: another tab deleted this draft. Edit it to save it again.",
};

window.addEventListener("beforeunload", (event) => {
  if (drafts.hasUnsaved) event.preventDefault();
});

export class StoryEditor extends Panel {
  /** @override */
  static styles = [shared, editorStyles];

  #session = /** @type {EditorSession} */ (/** @type {unknown} */ (null));
  /** @type {import("../panel.js").State["route"]["editor"]} */
  #request = null;
  /** @type {import("@codemirror/view").EditorView | null} */
  #view = null;
  /** @type {EditorSession["problems"]} */
  #marked = [];
  /** The values of `session.opened` when the CodeMirror view was created, and when the version list was opened. */
  #viewOf = 0;
  #versionsOf = 0;
  #listeners = new AbortController();
  /** The author pressed Close, and did not leave by Back or for another place. */
  #isClosing = false;

  constructor() {
    super();
    // Stop these events here, or the page would treat them as shortcuts or as a run to open.
    for (const type of ["keydown", "paste", "drop"]) {
      this.addEventListener(type, (event) => {
        if (this.#view && event.composedPath().includes(this.#view.contentDOM)) event.stopPropagation();
      });
    }
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#session = new EditorSession(this.app, () => this.requestUpdate());
    this.#listeners = new AbortController();
    // Capturing comes before CodeMirror, which would insert a file into the text, and before the page, which would only play it.
    const options = { capture: true, signal: this.#listeners.signal };
    window.addEventListener("drop", (event) => this.#takeStory(event, event.dataTransfer), options);
    window.addEventListener("paste", (event) => this.#takeStory(event, event.clipboardData), options);
    window.addEventListener("keydown", (event) => this.#saveOnKey(event), options);
    window.addEventListener("storage", () => this.#reconcile(), options);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#listeners.abort();
    const { draft } = this.#session;
    this.#session.open(null);
    if (!draft) return;
    const { route, notices } = this.app.store;
    // The page is rebuilt after a long seek. The next editor panel must reopen this draft instead of creating another.
    if (this.state.route.editor === this.#request) route.openEditor({ kind: "restore", id: draft.id });
    if (this.state.route.editor !== null || this.#isClosing) return;
    const reopen = { label: "Continue editing", run: () => route.openEditor({ kind: "draft", id: draft.id }) };
    notices.notify(`“${titleOf(draft.text)}” is under Drafts.`, "plain", reopen);
  }

  #close() {
    this.#isClosing = true;
    this.app.store.route.closeEditor();
  }

  /** Files, and a story that is dropped or pasted outside any text field, become drafts. @param {Event} event @param {DataTransfer | null} data */
  #takeStory(event, data) {
    if (!data) return;
    const text = data.getData("text/plain");
    const isInField = event.composedPath().some((node) => node instanceof Element && node.matches("input, textarea, .cm-content"));
    // Word processors put an image of the selection on the clipboard, beside its text.
    const hasFiles = data.files.length > 0 && !(event.type === "paste" && text !== "");
    if (!hasFiles && (isInField || !isTitled(text) || data.types.includes(OWN_DRAG))) return;
    event.preventDefault();
    event.stopPropagation();
    void openFiles(hasFiles ? [...data.files] : [new File([text], "The text")], this.#session, this.app);
  }

  /** @param {KeyboardEvent} event */
  #saveOnKey(event) {
    // On a layout without Latin letters, shortcuts go by the key's position.
    const isS = /^[ -~]$/.test(event.key) ? event.key.toLowerCase() === "s" : event.code === "KeyS";
    const session = this.#session;
    if (!isS || !(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey || !session.draft) return;
    event.preventDefault();
    if (event.repeat) return;
    drafts.keep(session.draft);
    if (drafts.failure(session.draft.id)) session.edit(session.draft.text);
    if (drafts.failure(session.draft.id)) void this.#download(session.draft);
    else this.app.store.notices.notify("Saved in this browser. Press Download for a file.");
  }

  #reconcile() {
    if (this.#session.draft) drafts.reconcile(this.#session.draft);
    this.requestUpdate();
  }

  /** @override @param {Readonly<import("../panel.js").State>} state */
  watched(state) {
    return [state.route.editor, branchOf(state)?.telling, branchOf(state)?.acts.length];
  }

  /** @override */
  willUpdate() {
    const { editor } = this.state.route;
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
        <div class="tools">${this.#buttons(draft)}</div>
        <button class="quiet close" aria-label="Close the editor" @click=${this.#close}>×</button>
      </div>
      ${warning ? html`<p class="warning" role="alert">${warning}</p>` : nothing}
      ${draft ? this.#text(draft) : isLoading ? html`<p class="list" role="status">Preparing the story…</p>` : html`<vsr-drafts .session=${session} .app=${this.app}></vsr-drafts>`}
    </section>`;
  }

  /** @param {Draft | null} draft */
  #buttons(draft) {
    const { store } = this.app;
    const session = this.#session;
    const showsVersions = this.#versionsOf === session.opened;
    const toggleVersions = () => {
      this.#versionsOf = showsVersions ? 0 : session.opened;
      this.requestUpdate();
    };
    return html`<span>
        <button @click=${() => session.create()}>New</button>
        <button @click=${() => this.renderRoot.querySelector("input")?.click()}>Open</button>
        <input type="file" multiple hidden @change=${this.#openChosen} />
        ${draft ? html`<button @click=${() => session.open(null)}>Drafts</button><button aria-pressed=${showsVersions} @click=${toggleVersions}>Versions</button>` : nothing}
      </span>
      ${
        draft
          ? html`<span>
              <button @click=${() => this.#download(draft)}>Download</button>
              <button @click=${() => this.#fromStart(() => store.route.share("post"))}>Embed</button>
              <button class="main" @click=${() => this.#fromStart(() => store.route.share("link"))}>Share URL</button>
            </span>`
          : nothing
      }`;
  }

  /** @param {Event} event */
  async #openChosen(event) {
    const input = /** @type {HTMLInputElement} */ (event.target);
    await openFiles([...(input.files ?? [])], this.#session, this.app);
    // Choosing the same file again must fire another event.
    input.value = "";
  }

  /** @param {Draft} draft */
  async #download({ text }) {
    const name =
      titleOf(text)
        .toLowerCase()
        .match(/[\p{L}\p{N}]+/gu)
        ?.join("-") ?? "story";
    save(new Blob([await this.#session.fileText()], { type: "text/markdown" }), `${name}.md`);
  }

  /** @param {() => void} then runs once the current text is previewed at its cover card */
  async #fromStart(then) {
    if (await this.#session.rewind()) return then();
    const [problem] = this.#session.errors;
    if (!problem) return;
    this.app.store.notices.notify(`Fix the error on line ${problem.line} first. You can still download the text.`, "warn");
    await this.#goTo(problem.line);
  }

  /** @param {Draft} draft */
  #text(draft) {
    const session = this.#session;
    const { problems, errors, playable, isShown, refreshed } = session;
    const failure = drafts.failure(draft.id);
    const showsVersions = this.#versionsOf === session.opened;
    const warnings = problems.length - errors.length;
    const failed = `${counted(errors.length, "error")}.${isShown ? " Showing the last working version." : ""}`;
    const passed = warnings > 0 ? `${counted(warnings, "warning")}.` : "No errors.";
    const status = errors.length > 0 ? failed : !playable ? "Checking…" : isShown ? passed : "The cluster shows another run.";
    const { progress } = session;
    const checking = progress && `Checked ${progress.done} of ${progress.count} buttons and answers…`;
    const branch = branchOf(this.state);
    const canAddActions = branch?.acts.length && isShown && errors.length === 0 && !playable?.story.challenge_fields;
    return html`${failure ? html`<p class="warning" role="alert">${NOT_SAVED[failure]}</p>` : nothing}
      ${this.#epochNotice()}
      ${showsVersions ? html`<vsr-versions .session=${session} .draft=${draft}></vsr-versions>` : nothing}
      <div class="code" ?hidden=${showsVersions}></div>
      <ul class="problems" aria-label="Errors and warnings" ?hidden=${problems.length === 0 || showsVersions}>
        ${problems.slice(0, PROBLEMS_LISTED).map(
          ({ line, message, isWarning }) => html`<li>
            <button class=${isWarning ? "minor" : ""} @click=${() => this.#goTo(line)}><b>Line ${line}${isWarning ? ", warning" : ""}:</b> ${message}</button>
          </li>`,
        )}
        ${problems.length > PROBLEMS_LISTED ? html`<li class="soft">${problems.length - PROBLEMS_LISTED} more</li>` : nothing}
      </ul>
      <div class="foot">
        <span role="status">${checking ?? status} ${failure ? "" : "Draft saved."}</span>
        ${refreshed !== null ? html`<button class="link" @click=${() => this.#replace(session.withFreshCaptions())}>Update captions</button>` : nothing}
        ${canAddActions ? html`<button class="link" @click=${() => this.app.store.route.openEditor({ kind: "run", branch })}>Add my actions</button>` : nothing}
        <button class="link" @click=${() => this.#fromStart(() => this.app.store.playback.play())}>Play story</button>
        <a href="docs/stories.html#format" target="_blank">Syntax</a>
      </div>`;
  }

  #epochNotice() {
    const session = this.#session;
    if (!session.otherEpoch) return nothing;
    const { draft, current, link } = session.otherEpoch;
    return html`<p class="warning" role="note">
      Written for engine epoch ${draft}. The preview and Share use epoch ${current}, where the run may differ.
      ${link && draft < current ? html`<a href="${FRONT_PAGE}#${link}" target="_blank">Play on epoch ${draft}</a>` : nothing}
      <button class="link" @click=${async () => this.#replace(await session.moveToCurrentEpoch())}>Move to epoch ${current}</button>
    </p>`;
  }

  /** @param {string | null} text */
  #replace(text) {
    if (this.#view && text !== null) replaceText(this.#view, text);
  }

  /** @param {number} line */
  async #goTo(line) {
    this.#versionsOf = 0;
    this.requestUpdate();
    await this.updateComplete;
    if (this.#view) goToLine(this.#view, line);
  }

  /** @override */
  firstUpdated() {
    this.renderRoot.querySelector("h2")?.focus();
  }

  /** @override */
  updated() {
    const parent = this.renderRoot.querySelector(".code");
    if (parent !== (this.#view?.dom.parentElement ?? null) || (parent && this.#viewOf !== this.#session.opened)) {
      this.#viewOf = this.#session.opened;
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
