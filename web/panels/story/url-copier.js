/** Copies a URL from the card, or shows it there if the browser blocks the clipboard. */

import { html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";

/** @import { Panel } from "../panel.js" */

export class UrlCopier {
  #card;
  #uncopied = "";

  /** @param {Panel} card */
  constructor(card) {
    this.#card = card;
  }

  /** @param {string} url @param {string} confirmation */
  async copy(url, confirmation) {
    const card = this.#card;
    const isCopied = await copyText(url, card.renderRoot);
    if (isCopied) card.app.store.notices.notify(confirmation, "good");
    else card.app.store.notices.notify("The browser blocked the clipboard. Copy the selected URL.", "warn");
    this.#uncopied = isCopied ? "" : url;
    card.requestUpdate();
    await card.updateComplete;
    const field = /** @type {HTMLInputElement | null} */ (card.renderRoot.querySelector("input[readonly]"));
    field?.focus();
    field?.select();
  }

  clear() {
    this.#uncopied = "";
  }

  /** @param {string} label */
  field(label) {
    return this.#uncopied ? html`<input type="text" readonly aria-label=${label} .value=${this.#uncopied} />` : nothing;
  }
}
