/** A written rule's decision in a failed run: the values that it read, and what it gave. */

import { html, nothing } from "lit";
import { secondsText } from "../../pure/format.js";
import { drawRuleTiles, tilesText } from "../../pure/rule/draw.js";
import { isRaftChoice, opsBeyond } from "../../pure/rule/explain.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import "../picture.js";

/** @import { Form } from "../../pure/figure/forms.js" */
/** @import { NarratedStep, RuleDecision, RuleRow } from "../../pure/types.js" */

export const PAGE_PALETTE = { ...PAGE_COLOURS, faint: "var(--soft)", ok: "var(--ok)", quorum: "var(--quorum)" };
const TILES_HEIGHT = 50;
const RAFT_NOTE =
  "Raft can rank by the last op, because its leader commits an old entry only along with one of its own term " +
  "(Figure 8 of its paper). A VSR primary commits an old op as it is, so a later view’s log can end in an older op.";

/** Only the log rule's sentence has its values. @param {RuleDecision} decision @param {NarratedStep[]} steps */
function isTold({ rule }, steps) {
  return rule === "log" && steps.some((step) => step.sentences.some(({ kind }) => kind === "decision"));
}

/**
 * @param {RuleDecision} decision
 * @param {NarratedStep[]} steps from `withBlame`, which it does not repeat
 * @param {boolean} isOneOfSeveral rules, so that it needs its name
 */
export function wrongDecision(decision, steps, isOneOfSeveral) {
  const owner = isOneOfSeveral ? `The ${decision.rule} rule` : "Your rule";
  const { situation, text, rows, tick, conclusion } = decision;
  const isAnyLost = rows.some(({ tiles }) => tiles.some((tile) => tile?.is_lost));
  return html`<div class="decision" role="group" aria-label="The decision">
      <div class="situation">
        <p><b class="num">${owner}’s decision at ${secondsText(tick)}.</b> ${situation}</p>
        <p class="quoted soft"><code translate="no">${text}</code> gives</p>
      </div>
      <ul class="rows" aria-label="What your rule read and gave">${rows.map((row) => rowOf(row, decision))}</ul>
      ${isAnyLost ? html`<p class="soft">A red outline marks the op that is lost.</p>` : nothing}
      ${isTold(decision, steps) ? nothing : html`<p>${conclusion}</p>`}
      ${isRaftChoice(decision) ? html`<p>${RAFT_NOTE}</p>` : nothing}
    </div>`;
}

/** @param {RuleRow} row @param {RuleDecision} decision */
function rowOf(row, decision) {
  const { replica, reads, gives, tiles } = row;
  const isChosen = decision.rule === "log" && row.is_chosen;
  const isAnyCut = decision.rows.some((each) => opsBeyond(decision, each) > 0);
  const more = isAnyCut ? opsBeyond(decision, row) : null;
  const draw = (/** @type {Form} */ form) => drawRuleTiles(tiles, { ...form, colours: PAGE_PALETTE }, more);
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
