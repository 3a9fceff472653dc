/** The code that puts the moment that is seen into a post, with what it will look like there. Must never change the run. */

import { css, html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";
import { codeFor, FILE_KINDS } from "../../pure/snippets.js";
import { codeOf, stillOf } from "../../pure/still.js";
import { isWithoutRules } from "../../pure/telling.js";
import { branchOf } from "../../state/store.js";
import { shared, Panel } from "../panel.js";
import { taking } from "./taking.js";

/** @typedef {import("../../pure/snippets.js").FileKind} FileKind */

const HEIGHT = { least: 240, usual: 420, most: 900 };
const CAPTION_MAX = 200;

/** A form, a preview, and the code. */
export class Post extends Panel {
  /** @override */
  static styles = [
    shared,
    taking,
    css`
      .caption {
        flex: 1 1 100%;
      }
      input[type="number"] {
        width: 5.5em;
      }
      textarea {
        width: 100%;
        height: 6em;
        resize: vertical;
        margin: 8px 0 10px;
        font-family: var(--mono);
        font-size: 12.5px;
        word-break: break-all;
      }
    `,
  ];

  /** @type {FileKind} */
  #kind = "html";
  #theme = "auto";
  #height = HEIGHT.usual;
  /** @type {string | null} */
  #caption = null;
  #said = "";
  /** The moment at which it was opened. */
  #moment = { run: "", at: 0, still: "", title: "" };

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    const { frame, packets } = this.state;
    const { now } = this.app;
    const branch = branchOf(this.state);
    const told = branch?.telling ?? null;
    // A story of one's own has its words with it; what was done in it, or what rules it lacks, only a link says.
    const isText = Boolean(told?.words) && told !== null && branch?.acts.length === 0 && !isWithoutRules(told, branch.cluster);
    this.#moment = {
      run: isText ? encodeURIComponent(told?.words ?? "") : now.link(),
      at: isText ? this.state.shown.tick : 0,
      still: frame ? codeOf(stillOf(frame, packets, now.ticks)) : "",
      title: told?.title ?? "",
    };
  }

  /** @returns {string} */
  get #words() {
    return this.#caption ?? (this.#moment.title || "A Viewstamped Replication cluster. Press to run it.");
  }

  /** @returns {string} */
  #address() {
    const address = new URL("embed.html", location.href);
    address.search = "";
    address.searchParams.set("still", this.#moment.still);
    if (this.#theme !== "auto") address.searchParams.set("theme", this.#theme);
    address.searchParams.set("caption", this.#words);
    if (this.#moment.at > 0) address.searchParams.set("at", String(this.#moment.at));
    address.hash = this.#moment.run;
    return address.href;
  }

  /** @override */
  render() {
    if (this.#moment.run === "") return nothing;
    const address = this.#address();
    const code = codeFor(this.#kind, { address, caption: this.#words, height: this.#height });
    const set = (/** @type {() => void} */ change) => {
      change();
      this.#said = "";
      this.requestUpdate();
    };
    const typed = (/** @type {Event} */ event) => /** @type {HTMLInputElement | HTMLSelectElement} */ (event.target).value;
    return html`<div class="fields">
        <label class="caption">caption
          <input type="text" maxlength=${CAPTION_MAX} .value=${this.#words} @change=${(/** @type {Event} */ event) => set(() => (this.#caption = typed(event)))} />
        </label>
        <label>for
          <select @change=${(/** @type {Event} */ event) => set(() => (this.#kind = /** @type {FileKind} */ (typed(event))))}>
            ${Object.entries(FILE_KINDS).map(([kind, { name }]) => html`<option value=${kind} ?selected=${kind === this.#kind}>${name}</option>`)}
          </select>
        </label>
        <label>colours
          <select @change=${(/** @type {Event} */ event) => set(() => (this.#theme = typed(event)))}>
            ${["auto", "light", "dark"].map((theme) => html`<option value=${theme} ?selected=${theme === this.#theme}>${theme === "auto" ? "as the reader has it" : theme}</option>`)}
          </select>
        </label>
        <label>height
          <input type="number" min=${HEIGHT.least} max=${HEIGHT.most} step="10" .value=${String(this.#height)}
            @change=${(/** @type {Event} */ event) => set(() => (this.#height = Math.min(HEIGHT.most, Math.max(HEIGHT.least, Number(typed(event)) || HEIGHT.usual))))} />
        </label>
      </div>
      <iframe class="preview" src=${address} title="Preview" height=${this.#height}></iframe>
      <p class="soft">${FILE_KINDS[this.#kind].hint}</p>
      <textarea readonly aria-label="Code" .value=${code} @focus=${(/** @type {Event} */ event) => /** @type {HTMLTextAreaElement} */ (event.target).select()}></textarea>
      <div class="row">
        <button class="main" @click=${() => this.#copy(code)}>Copy code</button>
        <span role="status">${this.#said}</span>
      </div>`;
  }

  /** @param {string} code */
  async #copy(code) {
    const isCopied = await copyText(code, this.renderRoot);
    const field = /** @type {HTMLTextAreaElement} */ (this.renderRoot.querySelector("textarea"));
    if (!isCopied) {
      field.focus();
      field.select();
    }
    this.#said = isCopied ? "Copied." : "The clipboard was refused. The code is selected: copy it with your keyboard or menu.";
    this.requestUpdate();
  }
}

customElements.define("vsr-post", Post);
