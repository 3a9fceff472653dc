/**
 * The shelf: every built-in story by its title and one line, under the question that people ask. Must never tell a story.
 */

import { css, html, nothing } from "lit";
import { pictureOf } from "../../pure/picture.js";
import { readStill } from "../../pure/still.js";
import { shelvesOf } from "../../pure/telling.js";
import { Dialog } from "../share/dialogs.js";
import { shared } from "../panel.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */

const THUMB = { width: 264, height: 176 };

/** One press from anywhere. */
export class ShelfDialog extends Dialog {
  /** @override */
  static styles = [
    shared,
    Dialog.dialogStyles,
    css`
      dialog {
        width: min(960px, calc(100vw - 24px));
        height: calc(100dvh - 40px);
      }
      input {
        width: 100%;
        margin: 2px 0 8px;
        padding: 8px 12px;
        font: inherit;
        color: inherit;
        background: none;
        border: 1px solid var(--edge);
        border-radius: 8px;
      }
      h3 {
        font: 600 17px/1.3 var(--serif);
        margin: 18px 0 8px;
      }
      ul {
        list-style: none;
        margin: 0;
        padding: 0;
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(min(280px, 100%), 1fr));
        gap: 8px;
      }
      li {
        display: grid;
      }
      li button {
        display: grid;
        grid-template-columns: 88px minmax(0, 1fr);
        gap: 2px 12px;
        align-content: start;
        height: 100%;
        text-align: left;
        white-space: normal;
        padding: 10px 13px 12px;
        font-weight: 400;
      }
      img,
      .blank {
        grid-row: 1 / 3;
        width: 88px;
        aspect-ratio: 3 / 2;
        border-radius: 5px;
        background: var(--stage);
      }
      b {
        font-weight: 600;
        margin-bottom: 3px;
      }
      .hook {
        color: var(--soft);
        font-size: 13.5px;
        line-height: 1.4;
        text-wrap: pretty;
      }
    `,
  ];

  #sought = "";
  /** @type {Record<string, string> | null} codes of the stories' pictures, once the shelf was opened */
  #stills = null;
  /** @type {Map<string, string>} */
  #drawn = new Map();

  /** @override */
  get dialogName() {
    return /** @type {const} */ ("shelf");
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.dialog === this.dialogName, state.stories];
  }

  /** @override */
  render() {
    if (this.state.dialog !== this.dialogName) {
      this.#sought = "";
      return this.frame("Stories", nothing);
    }
    if (!this.#stills) void this.#loadStills();
    const found = this.state.stories.filter((story) => isAbout(story, this.#sought));
    const seek = (/** @type {Event} */ event) => {
      this.#sought = /** @type {HTMLInputElement} */ (event.target).value;
      this.requestUpdate();
    };
    return this.frame(
      "Stories",
      html`<input type="search" aria-label="Search the stories" placeholder="Search: crash, disk, vote …" autofocus .value=${this.#sought} @input=${seek} />
        ${shelvesOf(found).map(
          ({ shelf, stories }) => html`<h3>${shelf}</h3>
            <ul>
              ${stories.map((story) => html`<li><button @click=${() => this.#open(story)}>${this.#picture(story.name ?? "")}<b>${story.title}</b><span class="hook">${story.hook}</span></button></li>`)}
            </ul>`,
        )}
        ${found.length === 0 ? html`<p class="soft" role="status">No story speaks of that.</p>` : nothing}`,
    );
  }

  async #loadStills() {
    this.#stills = {};
    const response = await fetch(new URL("./stills.json", import.meta.url)).catch(() => null);
    // Without pictures the shelf is one of words.
    if (!response?.ok) return;
    this.#stills = await response.json();
    this.requestUpdate();
  }

  /** @param {string} name */
  #picture(name) {
    const look = document.documentElement.dataset.theme === "dark" ? "dark" : "light";
    const key = `${look} ${name}`;
    if (!this.#drawn.has(key)) {
      const still = readStill(this.#stills?.[name] ?? "");
      if (!still) return html`<span class="blank"></span>`;
      this.#drawn.set(key, `data:image/svg+xml,${encodeURIComponent(pictureOf(still, { ...THUMB, look }))}`);
    }
    return html`<img alt="" loading="lazy" src=${this.#drawn.get(key) ?? ""} />`;
  }

  /** @param {Telling} story */
  #open(story) {
    this.close();
    void this.app.audience.open(story);
  }
}

/**
 * @param {Telling} story
 * @param {string} sought
 * @returns {boolean} whether every word that is sought stands in it
 */
function isAbout({ title, hook, shelf, cards, rules }, sought) {
  const text = [title, hook, shelf, ...rules, ...cards.flatMap((card) => [card.title, card.text])].join(" ").toLowerCase();
  return sought.toLowerCase().split(/\s+/).every((word) => text.includes(word));
}

customElements.define("vsr-shelf-dialog", ShelfDialog);
