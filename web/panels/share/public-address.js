/** On a local server: warns that shared URLs work only for their author, and asks for the site's public address. Fires `change`. */

import { css, html, LitElement, nothing } from "lit";
import { publicAddress, setPublicAddress } from "../../browser/public-address.js";
import { isLocal, parseSiteAddress } from "../../pure/share/address.js";
import { shared } from "../panel.js";

const INVALID = "That is not a web address. Enter one such as https://example.org/vsr/, or a path such as /vsr/.";

/** @param {string} address */
function describe(address) {
  if (address.startsWith("/")) return `Embed code points to ${address} on your site. Share URLs need a full address.`;
  if (!isLocal(address)) return `This points to ${address}`;
  return `Other people cannot reach ${new URL(address).host}. Enter the address where you host the playground.`;
}

export class PublicAddress extends LitElement {
  /** @override */
  static styles = [
    shared,
    css`
      div {
        margin: 10px 0;
        padding-left: 10px;
        border-left: 3px solid var(--edge);
        font-size: 14px;
        overflow-wrap: anywhere;
      }
      label {
        display: flex;
        flex-wrap: wrap;
        gap: 3px 8px;
        align-items: center;
        margin-top: 4px;
        color: var(--soft);
      }
      input {
        flex: 1 1 12em;
        min-width: 0;
      }
    `,
  ];

  #text = publicAddress();

  /** @override */
  render() {
    if (!isLocal(location.href)) return nothing;
    const address = publicAddress() || location.href;
    const isInvalid = this.#text.trim() !== "" && parseSiteAddress(this.#text) === null;
    const message = isInvalid ? INVALID : describe(address);
    // The message changes with every key, so it is a description and not a live region.
    return html`<div>
      <p id="message">${message}</p>
      <label>Public address
        <input type="text" inputmode="url" autocapitalize="off" spellcheck="false" maxlength="500" placeholder="https://example.org/vsr/"
          aria-describedby="message" aria-invalid=${isInvalid} .value=${this.#text} @input=${this.#edit} />
      </label>
    </div>`;
  }

  /** @param {Event} event */
  #edit(event) {
    this.#text = /** @type {HTMLInputElement} */ (event.target).value;
    setPublicAddress(parseSiteAddress(this.#text) ?? "");
    this.requestUpdate();
    this.dispatchEvent(new Event("change"));
  }
}

customElements.define("vsr-public-address", PublicAddress);
