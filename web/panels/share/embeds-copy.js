/**
 * Offers the site's copy for embeds only, to an author who wants to host the embed beside the post, and asks where it will be.
 * With the attribute `posters`, it also asks where the posters will be. Fires `change`.
 */

import { css, html, LitElement, nothing } from "lit";
import { parseFolder } from "../../pure/share/address.js";
import { shared } from "../panel.js";
import { exportStyles } from "./export-styles.js";
import { addressOf, setAddress } from "./own-copy.js";

/** @typedef {import("./own-copy.js").Folder} Folder */

/** The build names the zip here. The npm package lacks it, and so does this build once it is an earlier epoch. */
const zip = /\/v\/\d+\/[^/]*$/.test(location.pathname) ? undefined : document.documentElement.dataset.embedsZip;

const FIELDS = {
  copy: { label: "Address of your copy", example: "/vsr/" },
  posters: { label: "Poster folder", example: "/posters/" },
};

export class EmbedsCopy extends LitElement {
  /** @override */
  static styles = [
    shared,
    exportStyles,
    css`
      :host(:not([hidden])) {
        display: block;
        margin: 8px 0;
        font-size: 14px;
      }
      .fields {
        align-items: start;
        margin-top: 4px;
      }
      .field {
        display: grid;
        flex: 0 1 16em;
        gap: 3px;
        min-width: 0;
      }
      input {
        width: 100%;
        scroll-margin-bottom: 50px;
      }
    `,
  ];

  #typed = { copy: addressOf("copy"), posters: addressOf("posters") };

  /** @override */
  render() {
    const download = html`<a href=${zip} download>download the copy for embeds</a> (zip)`;
    return html`<p class="soft">To serve it from your own site, ${zip ? download : "copy the playground there"} and enter its address.</p>
      <div class="fields">${this.#field("copy")} ${this.hasAttribute("posters") ? this.#field("posters") : nothing}</div>`;
  }

  /** @param {Folder} folder */
  #field(folder) {
    const { label, example } = FIELDS[folder];
    const text = this.#typed[folder];
    const isInvalid = text.trim() !== "" && parseFolder(text) === null;
    // The message changes with every key, so it is a description and not a live region.
    return html`<div class="field">
      <label class="soft" for=${folder}>${label}</label>
      <input id=${folder} type="text" inputmode="url" autocapitalize="off" spellcheck="false" maxlength="500"
        placeholder="Optional, such as ${example}" aria-describedby="${folder}-error" aria-invalid=${isInvalid} .value=${text}
        @input=${(/** @type {Event} */ event) => this.#edit(folder, event)} />
      <p id="${folder}-error" ?hidden=${!isInvalid}>${isInvalid ? `Enter a path from your site’s root, such as ${example}, or a URL.` : ""}</p>
    </div>`;
  }

  /** @param {Folder} folder @param {Event} event */
  #edit(folder, event) {
    this.#typed[folder] = /** @type {HTMLInputElement} */ (event.target).value;
    setAddress(folder, parseFolder(this.#typed[folder]) ?? "");
    this.requestUpdate();
    this.dispatchEvent(new Event("change"));
  }
}

customElements.define("vsr-embeds-copy", EmbedsCopy);
