/** The fields and messages that Share's figure of a run and its figure of a task have in common. */

import { html } from "lit";
import { live } from "lit/directives/live.js";
import { copyText } from "../../browser/clipboard.js";
import { FORMATS } from "../../pure/figure/snippet.js";
import { posterPlace } from "./own-copy.js";

export const HEIGHT = { min: 200, max: 900 };
export const ALTERNATIVE_MAX = 1000;
export const FORMAT_CHOICES = Object.entries(FORMATS).map(([kind, { name }]) => [kind, name]);

/** @param {Event} event of a field */
export const typed = ({ target }) => /** @type {HTMLInputElement} */ (target).value;

/** @param {string} text */
export const parseHeight = (text) => Math.min(HEIGHT.max, Math.max(HEIGHT.min, Math.round(Number(text))));

/** @param {string} label @param {string[][]} choices @param {string} chosen @param {(value: string) => void} choose */
export const select = (label, choices, chosen, choose) => html`<label>${label}
  <select @change=${(/** @type {Event} */ event) => choose(typed(event))}>
    ${choices.map(([value, name]) => html`<option value=${value} .selected=${live(value === chosen)}>${name}</option>`)}
  </select>
</label>`;

/** @param {string} code */
export function codeField(code) {
  const selectAll = (/** @type {Event} */ { target }) => /** @type {HTMLTextAreaElement} */ (target).select();
  return html`<textarea class="code" readonly aria-label="Code" .value=${code} @focus=${selectAll}></textarea>`;
}

/** @param {string} code @param {ParentNode} root with its field @returns {Promise<string>} a status */
export async function copyCode(code, root) {
  if (await copyText(code, root)) return "Copied.";
  root.querySelector("textarea")?.focus();
  return "Clipboard access was denied. The code is selected, so you can copy it yourself.";
}

/** @param {string} saved the name of the last saved poster, if any @param {string} current the name it would have now */
export function posterNote(saved, current) {
  if (!saved) return "Save the poster first, for print and reader modes.";
  return saved === current ? `Put ${saved} ${posterPlace()}.` : "The figure has changed. Save its poster again.";
}
