/** The decision that a written rule got wrong: the values that it read, what it gave, and the harm. */

import { html, nothing } from "lit";
import { drawRuleTiles, tilesText } from "../../pure/rule/draw.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import "../picture.js";

/** @import { Form } from "../../pure/figure/forms.js" */
/** @import { RuleDecision, RuleFailure, RuleRow } from "../../pure/types.js" */

export const PAGE_PALETTE = { ...PAGE_COLOURS, faint: "var(--soft)", ok: "var(--ok)", quorum: "var(--quorum)" };
const TILES_HEIGHT = 50;

/** @param {RuleFailure} failure */
export function wrongDecision({ decision, harm_text: harm, steps }) {
  return html`${decision ? values(decision) : nothing}
    <p class="harm">${harm}</p>
    ${decision ? html`<p class="conclusion">${decision.conclusion}</p>` : nothing}
    <details ?hidden=${steps.length === 0} ?open=${!decision || decision.rows.length === 1}>
      <summary>The steps of this run</summary>
      <ol>${steps.map((step) => html`<li>${step}</li>`)}</ol>
    </details>`;
}

/** @param {RuleDecision} decision */
function values({ rule, situation, text, rows }) {
  return html`<p class="soft">${situation}</p>
    <p class="quoted soft"><code translate="no">${text}</code> gives</p>
    <ul class="rows" aria-label="What your rule read and gave">${rows.map((row) => rowOf(row, rule === "log"))}</ul>`;
}

/** @param {RuleRow} row @param {boolean} isChoice whether the rule picks one of the rows */
function rowOf({ replica, reads, gives, tiles, is_chosen }, isChoice) {
  const isChosen = isChoice && is_chosen;
  const draw = (/** @type {Form} */ form) => drawRuleTiles(tiles, { ...form, colours: PAGE_PALETTE });
  const log = html`<vsr-picture role="img" aria-label=${tilesText(tiles)} .draw=${draw} .minHeight=${TILES_HEIGHT}></vsr-picture>`;
  return html`<li class=${isChosen ? "chosen" : ""}>
    <b>R${replica}</b>
    ${tiles.length > 0 ? log : nothing}
    <p class="reads" translate="no">
      ${reads.map(({ name, value, is_used }) => html`<code class=${is_used ? "used" : ""}>${name} = ${value}</code> `)}
    </p>
    <p class="gives">
      <span class="unseen">gives</span> <code translate="no">${gives}</code> ${isChosen ? html`<b>chosen</b>` : nothing}
    </p>
  </li>`;
}
