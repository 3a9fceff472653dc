/** A line of the card with a challenge's terms, such as its goal and its budget. */

import { html, nothing } from "lit";

/** @param {string[][]} terms the name and value of each */
export function termsLine(terms) {
  const items = terms.map(([name, value]) => html`<span>${name} <b>${value}</b></span> `);
  return terms.length > 0 ? html`<p class="detail terms num">${items}</p>` : nothing;
}

/** Room for that line, in a spacer. @param {string[][]} terms */
export function termsRoom(terms) {
  const items = terms.map((term) => html`<b data-text=${term.join(" ")}></b>`);
  return terms.length > 0 ? html`<p class="detail terms">${items}</p>` : nothing;
}
