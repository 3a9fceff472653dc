/** The editor's two lists: all drafts, and the earlier versions of one. */

import { html, LitElement, nothing } from "lit";
import { describeDifference, titleOf } from "../../pure/editor/versions.js";
import { drafts } from "../../state/editor/session.js";
import { shared } from "../panel.js";
import "./authoring.js";
import { listStyles } from "./styles.js";

/** @typedef {import("../../state/editor/drafts.js").Draft} Draft */

const STORAGE_NOTE = "Drafts are stored in this browser only. Safari may delete them after seven days without a visit.";

/** Deleted drafts, kept until the tab closes. @type {{ title: string, undo: () => void }[]} */
const deleted = [];

/** @param {Draft} draft */
const timeOf = ({ savedAt }) => new Date(savedAt).toLocaleString();

/** Redraws when another tab writes. */
class StoredList extends LitElement {
  /** @override */
  static styles = [shared, listStyles];

  session = /** @type {import("../../state/editor/session.js").EditorSession} */ (/** @type {unknown} */ (null));
  #redraw = () => this.requestUpdate();

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    window.addEventListener("storage", this.#redraw);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    window.removeEventListener("storage", this.#redraw);
  }
}

class DraftList extends StoredList {
  /** @type {import("../panel.js").App | null} */
  app = null;

  /** @override */
  render() {
    const all = drafts.list();
    const last = deleted.at(-1);
    return html`<vsr-authoring .app=${this.app} .listsDrafts=${false}></vsr-authoring>
      <p class="soft">${all.length === 0 ? "No drafts yet." : STORAGE_NOTE}</p>
      ${last ? html`<p role="status">Deleted “${last.title}”. <button class="link undo" @click=${this.#undoDelete}>Undo</button></p>` : nothing}
      <ul aria-label="Drafts">${all.map((draft) => this.#row(draft))}</ul>`;
  }

  /** @param {Draft} draft */
  #row(draft) {
    const title = titleOf(draft.text);
    const isUnsaved = drafts.failure(draft.id) !== null;
    // List earlier titles too, so that a story that was overwritten by a paste can be found.
    const others = [...new Set(drafts.versions(draft.id).map(({ text }) => titleOf(text)))].filter(
      (other) => !title.startsWith(other) && other !== titleOf(""),
    );
    return html`<li>
      <button class="draft" @click=${() => this.session.open(isUnsaved ? drafts.save(draft, draft.text) : draft)}>
        <b>${title}</b> <span class="soft small">${isUnsaved ? "Not saved" : timeOf(draft)}</span>
        ${others.length > 0 ? html`<span class="soft small">Earlier versions: ${others.map((other) => `“${other}”`).join(", ")}</span>` : nothing}
      </button>
      <button class="quiet" aria-label="Delete ${title}" @click=${() => this.#delete(draft)}>Delete</button>
    </li>`;
  }

  /** @param {Draft} draft */
  #delete(draft) {
    deleted.push({ title: titleOf(draft.text), undo: drafts.delete(draft) });
    void this.#focusAfterUpdate(".undo");
  }

  #undoDelete() {
    deleted.pop()?.undo();
    void this.#focusAfterUpdate(".draft");
  }

  /** @param {string} selector */
  async #focusAfterUpdate(selector) {
    this.requestUpdate();
    await this.updateComplete;
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(selector))?.focus();
  }
}

class VersionList extends StoredList {
  /** @override */
  static properties = { draft: { attribute: false } };

  constructor() {
    super();
    /** @type {Draft} */
    this.draft = /** @type {any} */ (null);
  }

  /** @override */
  render() {
    const versions = drafts.versions(this.draft.id);
    return html`<p class="soft">${versions.length === 0 ? "No earlier versions yet. They are kept as you edit." : "Restoring a version keeps the current text as another version."}</p>
      <ul aria-label="Earlier versions">${versions.map((version, index) => this.#row(version, versions[index - 1] ?? this.draft))}</ul>`;
  }

  /** @param {Draft} version @param {Draft} next */
  #row(version, next) {
    const title = titleOf(version.text);
    return html`<li>
      <details>
        <summary>
          <b>${title}</b> <span class="soft small">${timeOf(version)}</span>
          ${title === titleOf(next.text) ? html`<span class="soft small difference">${describeDifference(version.text, next.text)}</span>` : nothing}
        </summary>
        <div class="row">
          <button @click=${() => this.session.restore(version)}>Restore</button>
          <button @click=${() => this.session.open(drafts.create(version.text, version.epoch))}>Open as a new draft</button>
        </div>
        <pre>${version.text}</pre>
      </details>
    </li>`;
  }
}

customElements.define("vsr-drafts", DraftList);
customElements.define("vsr-versions", VersionList);
