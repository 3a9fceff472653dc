/** A replica's cell in a step of What happened, with the marks of the cluster drawing, and the key to those marks. */

import { html, nothing } from "lit";
import { badgePath, crossPath } from "../../pure/stage/shapes.js";
import { shortViewText } from "../../pure/views.js";
import { hueOf } from "../panel.js";

/** @import { CellEntry, NarratedStep, ReplicaCell } from "../../pure/types.js" */
/** @typedef {ReplicaCell["role"] | "paused"} Mark */

/** @param {string} role as the cluster drawing names it */
function badge(role) {
  const { d = "", isOpen = false } = badgePath(role, 5) ?? {};
  return html`<svg class=${isOpen ? "open" : ""} viewBox="-6 -6 12 12"><path d=${d} /></svg>`;
}

const downBadge = html`<svg viewBox="-6 -6 12 12"><circle r="6" /><path d=${crossPath(2.2)} /></svg>`;

/**
 * `word` stands beside the icon where there is room, and `meaning` in the key.
 * @type {Record<Mark, { icon: unknown, hasView?: boolean, word?: string, meaning?: string }>}
 */
const MARKS = {
  primary: { icon: badge("primary"), hasView: true, meaning: "primary, with its view" },
  "stale-primary": { icon: badge("primary"), hasView: true, meaning: "stale primary" },
  abdicated: { icon: badge("primary"), hasView: true, meaning: "abdicated" },
  backup: { icon: nothing, hasView: true, meaning: "backup" },
  "view-change": { icon: badge("view change"), hasView: true, meaning: "view change" },
  recovering: { icon: badge("recovering"), meaning: "recovering" },
  spare: { icon: nothing, word: "spare" },
  down: { icon: downBadge, word: "down", meaning: "down" },
  paused: { icon: badge("paused"), word: "paused", meaning: "paused" },
};

/** @type {Record<CellEntry["holding"], string>} */
const HOLDINGS = { stored: "in its log", committed: "committed", lost: "discarded or lost" };

/** @param {ReplicaCell} cell @returns {Mark} */
const markOf = ({ role, is_paused: isPaused }) => (isPaused && role !== "down" ? "paused" : role);

/** @param {ReplicaCell} cell */
function roleMark(cell) {
  const mark = markOf(cell);
  const { icon, hasView, word } = MARKS[mark];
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

/** @param {NarratedStep[]} steps @returns {boolean} whether they follow a log entry, and not only the roles */
export const hasEntries = (steps) => steps.some(({ cells }) => cells.some(({ entry }) => entry));

/** @param {ReplicaCell[]} cells @param {boolean} hasTiles */
export function cellRow(cells, hasTiles) {
  const draw = (/** @type {ReplicaCell} */ cell, /** @type {number} */ id) => {
    const name = `R${id}: ${cell.text}`;
    return html`<span class="cell" role="img" aria-label=${name} title=${name}>
      ${roleMark(cell)}${hasTiles ? tile(cell.entry) : nothing}
    </span>`;
  };
  return html`<div class="cells">${cells.map(draw)}</div>`;
}

/** Explains the marks that these steps use. Screen readers get each cell in words. @param {NarratedStep[]} steps */
export function cellKey(steps) {
  const cells = steps.flatMap((step) => step.cells);
  const entries = cells.flatMap(({ entry }) => entry ?? []);
  const item = (/** @type {unknown} */ mark, /** @type {string} */ meaning) => html`<span>${mark}${meaning}</span>`;
  const roles = Object.entries(MARKS).flatMap(([mark, { meaning }]) => {
    const example = cells.find((cell) => markOf(cell) === mark);
    return example && meaning ? item(roleMark(example), meaning) : [];
  });
  const holdings = Object.entries(HOLDINGS).flatMap(([holding, meaning]) => {
    const example = entries.find((entry) => entry.holding === holding);
    return example ? item(tile({ ...example, is_rival: false }, ""), meaning) : [];
  });
  const rival = entries.find((entry) => entry.is_rival);
  const isMissing = entries.length > 0 && cells.some(({ entry }) => !entry);
  return html`${roles}${holdings}${rival ? item(tile(rival, ""), "another entry at that op") : nothing}
    ${isMissing ? item(tile(null), "no copy") : nothing}`;
}
