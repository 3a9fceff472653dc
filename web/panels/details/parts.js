/** The contents that several cards share: a table of fields, and a list of moments. */

import { html, nothing } from "lit";
import { secondsText } from "../../pure/format.js";
import { comparePositions } from "../../pure/link.js";

/** @import { App } from "../panel.js" */

/** @param {[name: unknown, value: unknown][]} fields */
export function fieldTable(fields) {
  if (fields.length === 0) return nothing;
  return html`<dl class="fields num">${fields.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

/**
 * @typedef {object} Line the engine's moments and history lines fit
 * @property {number} tick
 * @property {number} step
 * @property {unknown} text
 * @property {"fault" | "bad" | null} [tone]
 * @property {unknown} [note] shown under the line
 */

/**
 * Pressing a line goes to its position.
 * @param {App} app
 * @param {Line[]} lines
 * @param {() => void} [beforeSeek]
 */
export function momentList({ store, commands }, lines, beforeSeek) {
  const { shown } = store.state.run;
  const current = lines.findLast((line) => comparePositions(line, shown) === 0);
  const item = (/** @type {Line} */ line) => {
    const { tick, step, text, tone, note } = line;
    const seek = () => {
      beforeSeek?.();
      void commands.seek({ tick, step });
    };
    return html`<li class="${tone ?? ""} ${comparePositions(line, shown) > 0 ? "ahead" : ""}">
      <button aria-current=${line === current ? "step" : nothing} title="Go to ${secondsText(tick)}" @click=${seek}>
        <span class="when num">${secondsText(tick)}</span>
        <span class="what"><span class="jump" aria-hidden="true"></span>${text}</span>
      </button>
      ${note ? html`<div class="note">${note}</div>` : nothing}
    </li>`;
  };
  return html`<ol class="moments">${lines.map(item)}</ol>`;
}

/**
 * Rows that each open another card. Only screen readers get the `prefix`.
 * @param {string} heading
 * @param {{ text: string, open: () => void, prefix?: string, note?: string, isLit?: boolean }[]} subjects
 * @param {number} total with those that are not listed
 */
export function subjectList(heading, subjects, total = subjects.length) {
  if (subjects.length === 0) return nothing;
  const rows = subjects.map(
    ({ text, open, prefix, note, isLit }) => html`<button class=${isLit ? "lit" : ""} @click=${open}>
      <span class="unseen">${prefix}</span> <span class="what">${text}</span> <span class="soft num">${note}</span>
    </button>`,
  );
  const more = total > rows.length ? html`<p class="soft small">${total - rows.length} more</p>` : nothing;
  return html`<div class="subjects" role="group" aria-label=${heading}><h3>${heading}</h3>${rows}${more}</div>`;
}
