/** A replica's cell in a step of What happened, with the marks of the cluster drawing, and the key to those marks. */

import { html, nothing } from "lit";
import { badgePath, crossPath } from "../../pure/stage/shapes.js";
import { shortViewText } from "../../pure/views.js";
import { keyOf, MARKS, markOf, viewNote } from "../../pure/what-happened/table.js";
import { hueOf } from "../panel.js";

/** @import { CellEntry, NarratedStep, ReplicaCell } from "../../pure/types.js" */
/** @import { KeyItem } from "../../pure/what-happened/table.js" */

/** @param {string} role as the cluster drawing names it */
function badge(role) {
  const { d = "", isOpen = false } = badgePath(role, 5) ?? {};
  return html`<svg class=${isOpen ? "open" : ""} viewBox="-6 -6 12 12"><path d=${d} /></svg>`;
}

const downBadge = html`<svg viewBox="-6 -6 12 12"><circle r="6" /><path d=${crossPath(2.2)} /></svg>`;

/** @param {ReplicaCell} cell */
function roleMark(cell) {
  const mark = markOf(cell);
  const { badge: role, hasView, word } = MARKS[mark];
  const icon = mark === "down" ? downBadge : role && badge(role);
  const view = html`<span class="view"><span class="word">v</span>${shortViewText(cell.view)}</span>`;
  return html`<span class="role ${mark} ${hueOf(cell.view)}">
    ${icon}${hasView ? view : nothing}${word ? html`<span class="word">${word}</span>` : nothing}
  </span>`;
}

/** @param {CellEntry | null} entry @param {string} label */
function tile(entry, label = entry?.label ?? "") {
  if (!entry) return html`<span class="tile empty"></span>`;
  return html`<span class="tile ${entry.holding} ${hueOf(entry.view)}">
    ${entry.is_rival ? html`<span class="rival">≠</span>` : nothing}<bdi class="word">${label}</bdi>
  </span>`;
}

/** @param {ReplicaCell[]} cells @param {boolean} hasTiles */
export function cellRow(cells, hasTiles) {
  const draw = (/** @type {ReplicaCell} */ cell, /** @type {number} */ id) => {
    const name = `R${id}: ${cell.text}`;
    return html`<span class="cell ${cell.is_cut_off ? "cut-off" : ""}" role="img" aria-label=${name} title=${name}>
      ${roleMark(cell)}${hasTiles ? tile(cell.entry) : nothing}
    </span>`;
  };
  return html`<div class="cells">${cells.map(draw)}</div>`;
}

/** @param {KeyItem} item */
function example(item) {
  if ("cell" in item) return roleMark(item.cell);
  return "entry" in item ? tile(item.entry, "") : html`<span class="cut-off"></span>`;
}

/** Explains the marks that these steps use. Screen readers get each cell in words. @param {NarratedStep[]} steps */
export function cellKey(steps) {
  const items = keyOf(steps).map((item) => html`<span>${example(item)}${item.meaning}</span>`);
  const note = viewNote(steps);
  return html`${items}${note ? html`<span>${note}</span>` : nothing}`;
}
