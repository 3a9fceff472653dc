/** The base of the log table's view change and disk modes: a table with notes beside or below it, and a description for each cell. */

import { css, html, nothing } from "lit";
import { followedOp } from "../../pure/analysis/history.js";
import { Panel } from "../panel.js";
import { followCell } from "./cells.js";

export const modeStyles = css`
  .mode {
    display: grid;
    grid-template: "table title" auto "table notes" 1fr / auto minmax(0, 1fr);
    gap: 0 20px;
    height: 100%;
    font-size: 13px;
    line-height: 17px;
  }
  .mode.stacked {
    grid-template: "title" auto "table" auto "notes" 1fr / minmax(0, 1fr);
    font-size: 12.5px;
    line-height: 15px;
  }
  table {
    grid-area: table;
    align-self: start;
    justify-self: start;
  }
  .title {
    grid-area: title;
    display: flex;
    gap: 0 8px;
    align-items: center;
    min-height: 24px;
  }
  /* The title shares a line with the mode buttons. */
  .compact .title {
    margin: -24px 0 0 182px;
    white-space: nowrap;
  }
  .title p {
    flex: auto;
  }
  .title button {
    flex: none;
    width: 24px;
    min-height: 24px;
    padding: 0;
    margin-left: -6px;
  }
  .notes {
    grid-area: notes;
    display: grid;
    align-content: start;
    color: var(--soft);
  }
  /* Beside the table, long notes scroll instead of moving the cluster. */
  .mode:not(.stacked) .notes {
    contain: var(--notes-contain, size);
    overflow: auto;
    min-height: 68px;
  }
  .notes b,
  .title b {
    color: var(--ink);
    font-weight: 600;
  }
  .notes > * {
    grid-area: 1 / 1;
  }
  .covered {
    visibility: hidden;
  }
  .told {
    color: var(--ink);
  }
  .word {
    border: 1px dotted var(--rule);
    color: var(--soft);
  }
  .c bdi {
    padding: 0 1px;
  }
  .badge {
    position: absolute;
    inset: -4px -3px auto auto;
    z-index: 1;
    min-width: 12px;
    border-radius: 6px;
    font: 600 10px/12px var(--sans);
    font-style: normal;
    text-align: center;
    background: var(--ink);
    color: var(--on);
    forced-color-adjust: none;
  }
  .notes .badge {
    position: static;
    display: inline-block;
    margin-right: 4px;
  }
`;

/** Below this width, the notes go under the table. */
const STACKED_BELOW = 560;
/** Beside the table, the notes take at most this share of the width. */
const NOTES_SHARE = 0.45;

export class TableMode extends Panel {
  /** @override */
  static properties = {
    ...Panel.properties,
    width: { attribute: false },
    isCompact: { attribute: false },
    choice: { attribute: false },
    changes: { attribute: false },
  };

  /** The hovered or focused cell, as `row.column`. @type {string | null} */
  #cell = null;

  constructor() {
    super();
    this.width = 600;
    /** Whether to save vertical space, as on a phone, where the mode buttons are above the table. */
    this.isCompact = false;
    /** @type {import("../../pure/table/choice.js").TableChoice} */
    this.choice = { mode: null, view: null, ops: null };
    /**
     * A new object for every frame, so this element redraws whenever the log table does.
     * @type {import("../../pure/types.js").RecentChanges | null}
     */
    this.changes = null;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [followedOp(state)];
  }

  get isStacked() {
    return this.width < STACKED_BELOW;
  }

  /**
   * @param {number} notes the preferred width of the notes beside the table
   * @returns {number} the width that is left for the table
   */
  tableWidth(notes) {
    return this.width - (this.isStacked ? 0 : Math.min(notes, this.width * NOTES_SHARE));
  }

  /**
   * @param {number} op
   * @param {number | undefined} before the op of the previous column
   * @returns {string} the classes of a column's heading
   */
  headingClass(op, before) {
    const [first = 0, last = 0] = this.choice.ops ?? [];
    return `${before !== undefined && before !== op - 1 ? "skips" : ""} ${(first <= op && op <= last) || op === followedOp(this.state) ? "discussed" : ""}`;
  }

  /**
   * @param {object} parts
   * @param {string} parts.label
   * @param {unknown} parts.title
   * @param {(number | undefined)[]} parts.ops the op of each column of cells
   * @param {(cell: (text: string, content: unknown, kind?: string) => unknown, nextRow: () => void) => unknown} parts.rows makes its cells with `cell`
   * @param {unknown} parts.notes replaced by a cell's description while that cell is hovered or focused
   */
  layout({ label, title, ops, rows, notes }) {
    let [row, column] = [0, 0];
    let [description, hasTabStop] = ["", false];
    const cell = (/** @type {string} */ text, /** @type {unknown} */ content, kind = "") => {
      const op = ops[column];
      const key = `${row}.${column++}`;
      const tabIndex = hasTabStop ? -1 : 0;
      hasTabStop = true;
      if (key === this.#cell) description = text;
      return html`<td class=${kind} data-cell=${key} data-op=${op ?? nothing} tabindex=${tabIndex} aria-label=${text}>${content}</td>`;
    };
    const body = rows(cell, () => {
      if (column > 0) [row, column] = [row + 1, 0];
    });
    return html`<div class="mode ${this.isStacked ? "stacked" : ""} ${this.isCompact ? "compact" : ""}">
      <div class="title">${title}</div>
      <table aria-label=${label} class="num" @pointerover=${this.#point} @pointerleave=${this.#leave} @focusin=${this.#point} @focusout=${() => this.#describe(null)} @click=${(/** @type {Event} */ event) => followCell(this.app, event)} @keydown=${this.#onKeydown}>${body}</table>
      <div class="notes" tabindex=${this.isStacked ? -1 : 0}>
        <div class=${description ? "covered" : ""}>${notes}</div>
        ${description ? html`<p class="told" aria-hidden="true">${description}</p>` : ""}
      </div>
    </div>`;
  }

  /**
   * @param {string} noun
   * @param {(() => void) | null} earlier
   * @param {(() => void) | null} later
   */
  pager(noun, earlier, later) {
    if (!earlier && !later) return "";
    return html`<button class="quiet" aria-label="Earlier ${noun}" title="Earlier ${noun}" ?disabled=${!earlier} @click=${earlier}>‹</button>
      <button class="quiet" aria-label="Later ${noun}" title="Later ${noun}" ?disabled=${!later} @click=${later}>›</button>`;
  }

  /** @param {Event} event */
  #point(event) {
    this.#describe(/** @type {Element} */ (event.target).closest("td")?.dataset.cell ?? null);
  }

  #leave() {
    this.#describe(this.shadowRoot?.activeElement?.getAttribute("data-cell") ?? null);
  }

  /** @param {string | null} cell */
  #describe(cell) {
    if (cell === this.#cell) return;
    this.#cell = cell;
    this.requestUpdate();
  }

  /** @param {KeyboardEvent} event */
  #onKeydown(event) {
    if (event.key === "Enter") followCell(this.app, event);
    const step = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
    if (!step || event.shiftKey) return;
    event.preventDefault();
    event.stopPropagation();
    const key = /** @type {HTMLElement} */ (event.target).dataset.cell ?? "";
    const next = key.split(".").map((index, axis) => Number(index) + (step[axis] ?? 0));
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(`[data-cell="${next.join(".")}"]`))?.focus();
  }
}
