/**
 * What dialogs have in common, and two of them: share a link, and the list of keys. Must never change the run.
 */

import { css, html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";
import { save } from "../../browser/picture-files.js";
import { countText } from "../../pure/format.js";
import { KEYS } from "../../browser/keys.js";
import { lazy } from "../lazy.js";
import { shareUrl } from "../../browser/share-url.js";
import { startsBefore } from "../../pure/share/starts.js";
import { branchOf } from "../../state/store.js";
import { tabList, tabStyles } from "../layout/tab-list.js";
import "../editor/authoring.js";
import "../stage/legend.js";
import "./command.js";
import "./portrait.js";
import "./post.js";
import "./public-address.js";
import { shared, Panel } from "../panel.js";

const clipExport = lazy("the clip export", () => import("./clip.js"));
const figureMaker = lazy("the figure editor", () => import("./figure-maker.js"));

/** Chats cut longer links; longer still is better sent as a file. */
const LONG = 1800;
const TOO_LONG = 8000;

/** @typedef {"link" | "clip" | "command" | "picture" | "post" | "figure"} Way */

/** @type {Record<Way, { label: string }>} */
const WAYS = { link: { label: "URL" }, clip: { label: "Clip" }, command: { label: "Command line" }, picture: { label: "Image" }, post: { label: "Embed" }, figure: { label: "Figure" } };

const RELATIVE_PREVIEWS = html`<p class="warn soft small">
  Some apps will show this URL without its preview image, because the site was built without its address.
  <a href="docs/hosting.html" target="_blank">How to set it</a>
</p>`;

/** Every page of a site gets its address in the same step, so this one stands for the story pages too. */
function hasRelativePreviews() {
  return document.querySelector('meta[property="og:image"]')?.getAttribute("content")?.startsWith(".") ?? false;
}

/** A modal dialog that is open while the state says so. */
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

  /** @returns {import("../../state/store.js").State["dialog"]} */
  get dialogName() {
    return "keys";
  }

  /**
   * @override
   * @param {Readonly<import("../../state/store.js").State>} state
   * @returns {unknown[]}
   */
  watched(state) {
    return [state.dialog === this.dialogName, state.hasKeys];
  }

  /** @override */
  updated() {
    const dialog = this.renderRoot.querySelector("dialog");
    const isWanted = this.state.dialog === this.dialogName;
    if (dialog && isWanted && !dialog.open) dialog.showModal();
    else if (dialog?.open && !isWanted) dialog.close();
  }

  /** @protected */
  close() {
    // The close event arrives late, when another dialog may be open already.
    if (this.state.dialog === this.dialogName) this.app.store.showDialog(null);
  }

  /**
   * @protected
   * @param {string} title
   * @param {unknown} content
   */
  frame(title, content) {
    return html`<dialog aria-labelledby="title" @close=${this.close} @click=${this.#outside}>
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

/** The link, its length, and ways to take it along. */
export class ShareDialog extends Dialog {
  /** @override */
  static styles = [
    shared,
    Dialog.dialogStyles,
    tabStyles,
    css`
      textarea {
        width: 100%;
        height: 7.2em;
        resize: vertical;
        margin: 10px 0;
        word-break: break-all;
      }
      [role="tablist"] {
        margin-bottom: 14px;
        border-bottom: 1px solid var(--rule);
      }
      @media (max-width: 480px) {
        button[role="tab"] {
          flex: auto;
          padding: 0 3px;
          font-size: 14px;
        }
        [role="tablist"] {
          flex-wrap: wrap;
        }
      }
      vsr-authoring {
        margin-top: 14px;
        padding-top: 12px;
        border-top: 1px solid var(--rule);
      }
      .start {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr);
        gap: 8px;
        align-items: center;
        margin-bottom: 8px;
      }
      .warn {
        border-left: 3px solid var(--edge);
        padding-left: 10px;
        margin-top: 10px;
      }
    `,
  ];

  #link = "";
  #said = "";
  /** The tick at which the URL opens; null for the one on screen. @type {number | null} */
  #start = null;
  /** @type {Way | null} */
  #way = null;

  /** @override */
  get dialogName() {
    return /** @type {const} */ ("share");
  }

  /** @override */
  render() {
    const isOpen = this.state.dialog === "share";
    if (isOpen) this.#link = shareUrl(this.app, this.#start);
    if (!isOpen) {
      this.#link = "";
      this.#said = "";
      this.#start = null;
      this.#way = null;
      return this.frame("Share this run", nothing);
    }
    this.#way ??= this.state.shareTab;
    const ways = tabList("Ways to share", WAYS, this.#way, (way) => this.#choose(way));
    if (this.#way === "command") return this.frame("Share this run", html`${ways}<vsr-command .app=${this.app}></vsr-command>`);
    if (this.#way === "clip") return this.frame("Share this run", html`${ways}${clipExport(html`<vsr-clip .app=${this.app}></vsr-clip>`)}`);
    if (this.#way === "picture") return this.frame("Share this run", html`${ways}<vsr-portrait .app=${this.app}></vsr-portrait>`);
    if (this.#way === "post") return this.frame("Share this run", html`${ways}<vsr-post .app=${this.app}></vsr-post>`);
    if (this.#way === "figure") return this.frame("Share this run", html`${ways}${figureMaker(html`<vsr-figure-maker .app=${this.app}></vsr-figure-maker>`)}`);
    const { length } = this.#link;
    const { scene, experiment, shown } = this.state;
    const isExperiment = scene === "experiment" && experiment !== null;
    const purpose = isExperiment
      ? "This URL runs the same experiment, with the same results."
      : this.#start === null
        ? `This URL replays the run up to tick ${shown.tick}, verifies its hash and opens the same view.`
        : this.#start === 0
          ? "This URL plays the run from its beginning, with all your actions."
          : `This URL opens paused at tick ${this.#start}. Play shows what happened next.`;
    const content = html`${isExperiment || shown.tick === 0 ? nothing : this.#startField()}
      <p class="soft">${purpose}</p>
      <textarea readonly aria-label="URL" .value=${this.#link} @focus=${(/** @type {Event} */ event) => /** @type {HTMLTextAreaElement} */ (event.target).select()}></textarea>
      <div class="row">
        <button class="main" autofocus @click=${this.#copy}>Copy URL</button>
        ${"share" in navigator ? html`<button @click=${this.#send}>Send to an app…</button>` : nothing}
        <button @click=${this.#save}>Save as a file</button>
        <span class="soft num">${countText(length)} characters</span>
        <span role="status">${this.#said}</span>
      </div>
      ${
        length > TOO_LONG
          ? html`<p class="warn">This URL is too long for most apps. Save it as a file, and drop the file on the page to open it.</p>`
          : length > LONG
            ? html`<p class="warn">Some chat apps truncate URLs longer than ${countText(LONG)} characters. A file is safer.</p>`
            : nothing
      }
      ${hasRelativePreviews() ? RELATIVE_PREVIEWS : nothing}
      <vsr-public-address @change=${this.#edited}></vsr-public-address>`;
    return this.frame("Share this run", html`${ways}${content}${this.state.editor ? nothing : html`<vsr-authoring .app=${this.app}></vsr-authoring>`}`);
  }

  #startField() {
    const starts = [...startsBefore(this.app.now.faultHistory(0) ?? []), { tick: 0, label: "The beginning" }];
    const choose = (/** @type {Event} */ event) => {
      const { value } = /** @type {HTMLSelectElement} */ (event.target);
      this.#start = value === "" ? null : Number(value);
      this.#edited();
    };
    return html`<label class="start">Start at
      <select @change=${choose}>
        <option value="">This moment: tick ${this.state.shown.tick}</option>
        ${starts.map(({ tick, label }) => html`<option value=${tick} ?selected=${tick === this.#start}>${label}</option>`)}
      </select>
    </label>`;
  }

  #edited() {
    this.#said = "";
    this.requestUpdate();
  }

  /** @param {Way} way */
  #choose(way) {
    this.#way = way;
    this.requestUpdate();
  }

  async #copy() {
    const dialog = /** @type {HTMLDialogElement} */ (this.renderRoot.querySelector("dialog"));
    if (await copyText(this.#link, dialog)) {
      this.#said = "Copied.";
    } else {
      const field = /** @type {HTMLTextAreaElement} */ (this.renderRoot.querySelector("textarea"));
      field.focus();
      field.select();
      this.#said = "Clipboard access was denied. The text is selected: copy it with your keyboard or menu.";
    }
    this.requestUpdate();
  }

  /** Opens the system's share sheet. */
  async #send() {
    try {
      await navigator.share({ title: branchOf(this.state)?.telling?.title ?? document.title, url: this.#link });
    } catch (error) {
      // The user closed the sheet.
      if (error instanceof DOMException && error.name === "AbortError") return;
      this.#said = "The browser could not share the URL. Copy it instead.";
      this.requestUpdate();
    }
  }

  #save() {
    save(new Blob([`${this.#link}\n`], { type: "text/plain" }), `vsr-run-${this.state.frame?.seed ?? ""}-${this.state.shown.tick}.txt`);
    this.#said = "Saved.";
    this.requestUpdate();
  }
}

/** All keys, and the switch that turns them off. */
export class KeysDialog extends Dialog {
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

  /** @override */
  render() {
    const { store } = this.app;
    const content = html`<dl>
        ${KEYS.map(
          ({ keys, text }) => html`<dt>${keys.map((key) => html`<kbd>${key}</kbd> `)}</dt>
            <dd>${text}</dd>`,
        )}
      </dl>
      <label class="check">
        <input type="checkbox" .checked=${this.state.hasKeys} @change=${(/** @type {Event} */ event) => store.setKeys(/** @type {HTMLInputElement} */ (event.target).checked)} />
        <span>Enable keyboard shortcuts</span>
      </label>
      <h3 class="signs">Legend</h3>
      <vsr-legend whole .app=${this.app}></vsr-legend>`;
    return this.frame("Keyboard shortcuts and legend", content);
  }
}

customElements.define("vsr-share-dialog", ShareDialog);
customElements.define("vsr-keys-dialog", KeysDialog);
