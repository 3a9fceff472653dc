/** A replica's memory, page cache and disk, drawn apart. An entry has the same mark in each. */

import { css, html, nothing } from "lit";
import { hueOf } from "../panel.js";

/** @import { StorageLayer } from "../../pure/engine-types.js" */
/** @typedef {StorageLayer["entries"][number]} Entry */

/** @type {Record<Entry["state"], string>} */
const STATES = {
  committed: "committed",
  uncommitted: "not known to be committed",
  header: "header only",
  missing: "missing",
  damaged: "damaged",
  "at-risk": "being overwritten",
  stale: "no longer in the log",
};
/** What fits one row of the narrowest card, in characters, and what a tile takes besides its text. */
const ROW_WIDTH = 36;
const TILE_PADDING = 3;
const WORD_WIDTH = 7;

/**
 * @param {StorageLayer[]} layers
 * @param {boolean} isSteady whether an empty layer keeps the room for its entries
 * @param {(op: number) => void} onPress
 */
export function storage(layers, isSteady, onPress) {
  if (layers.length === 0) return nothing;
  const shown = layers.map(shortened);
  const used = new Set(shown.flatMap(({ entries }) => entries.map(({ state }) => String(state))));
  const key = Object.entries(STATES).filter(([state]) => used.has(state));
  return html`<div class="storage">
    ${shown.map((layer) => layerBox(layer, isSteady, onPress))}
    <p class="key" aria-hidden="true">${key.map(([state, text]) => html`<span><i class="tile ${state}"></i>${text}</span>`)}</p>
  </div>`;
}

/** Folds the oldest entries that do not fit one row, but never a gap or damage. @param {StorageLayer} layer */
function shortened(layer) {
  const widthOf = (/** @type {Entry} */ { op, word }) => {
    const wordWidth = word ? Math.min(word.length + 1, WORD_WIDTH) : 0;
    return String(op).length + wordWidth + TILE_PADDING;
  };
  const entries = [...layer.entries];
  const isTooWide = () => entries.reduce((sum, entry) => sum + widthOf(entry), 0) > ROW_WIDTH;
  while (isTooWide() && ["committed", "uncommitted"].includes(entries[0].state)) entries.shift();
  return { ...layer, entries, earlier: layer.earlier + layer.entries.length - entries.length };
}

/** @param {StorageLayer} layer @param {boolean} isSteady @param {(op: number) => void} onPress */
function layerBox({ name, fate, view, snapshot, earlier, entries }, isSteady, onPress) {
  const facts = [view, snapshot && `snapshot to op ${snapshot}`].filter(Boolean).join(", ");
  const tile = (/** @type {Entry} */ entry, /** @type {number} */ index) => {
    const label = [`Op ${entry.op}`, entry.word && `“${entry.word}”`, STATES[entry.state]].filter(Boolean).join(", ");
    const hue = entry.view === null ? "" : hueOf(entry.view);
    const skipsOps = index === 0 ? earlier > 0 && entry.op > 1 : entry.op > entries[index - 1].op + 1;
    return html`${skipsOps ? "…" : nothing}
    <button class="tile ${entry.state} ${hue}" aria-label=${label} title=${label}
      tabindex=${index === entries.length - 1 ? 0 : -1} @keydown=${moveFocus} @click=${() => onPress(entry.op)}
      >${entry.op}${entry.word ? html` <bdi>${entry.word}</bdi>` : nothing}</button>`;
  };
  return html`<div class="layer" role="group" aria-label=${name}>
    <p><b>${name}</b> <span>${facts || (entries.length === 0 ? "empty" : "")}</span> <span class="soft">${fate}</span></p>
    <div class="tiles num" ?hidden=${entries.length === 0 && !isSteady}>${entries.map(tile)}</div>
  </div>`;
}

/** A row of tiles is one tab stop. @param {KeyboardEvent} event */
function moveFocus(event) {
  const tile = /** @type {HTMLElement} */ (event.target);
  const next = { ArrowLeft: tile.previousElementSibling, ArrowRight: tile.nextElementSibling }[event.key];
  if (next === undefined) return;
  event.preventDefault();
  event.stopPropagation();
  if (next instanceof HTMLElement) next.focus();
}

export const storageStyles = css`
  .storage {
    --h: var(--soft);
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
    font-size: 13px;
  }
  .layer {
    padding: 4px 10px 6px;
    border-radius: 8px;
    background: var(--stage);
  }
  .layer p {
    display: flex;
    flex-wrap: wrap;
    gap: 0 8px;
    align-items: baseline;
  }
  .layer b {
    font-size: 14px;
    font-weight: 600;
  }
  .layer p .soft {
    margin-left: auto;
  }
  .tiles {
    display: flex;
    flex-wrap: wrap;
    gap: 3px;
    align-items: center;
    min-height: 24px;
    margin-top: 2px;
  }
  .storage .tile {
    --fill: color-mix(in srgb, var(--h) 12%, var(--sheet));
    border: 1.5px solid var(--h);
    background: var(--fill);
    color: var(--ink);
    forced-color-adjust: none;
  }
  button.tile {
    min-width: 24px;
    max-width: 12ch;
    min-height: 24px;
    padding: 0 5px;
    overflow: hidden;
    border-radius: 6px;
    font-weight: 600;
    text-overflow: ellipsis;
  }
  .tile.committed {
    --fill: var(--h);
    color: var(--on);
  }
  .tile.header {
    --fill: none;
    border-style: dashed;
  }
  .tile.missing {
    --fill: none;
    --h: var(--soft);
    border-style: dotted;
  }
  .tile.damaged {
    --fill: repeating-linear-gradient(135deg, var(--sheet) 0 3px, color-mix(in srgb, var(--bad) 30%, var(--sheet)) 3px 5px);
    --h: var(--bad);
  }
  .tile.at-risk {
    --fill: linear-gradient(135deg, color-mix(in srgb, var(--h) 35%, var(--sheet)) 50%, var(--sheet) 0);
  }
  .tile.stale {
    --fill: linear-gradient(var(--h), var(--h)) center / 100% 1px no-repeat;
    --h: var(--soft);
  }
  .key {
    display: flex;
    flex-wrap: wrap;
    gap: 0 12px;
    min-height: 1lh;
    color: var(--soft);
    font-size: 12.5px;
  }
  .key i {
    display: inline-block;
    width: 11px;
    height: 11px;
    margin: 0 4px -1px 0;
    border-radius: 3px;
  }
`;
