/** Renders what a replica knows at a decision: a table of log entries, and a few named values. */

import { html, nothing } from "lit";
import { hueOf } from "../panel.js";

/** @import { Fact, Knowledge, Row, Tile } from "../../pure/story/knowledge.js" */

/** Tells a solid tile from a pale one beside it. @type {Record<string, string>} */
const NOTES = { committed: "committed", held: "only stored" };

/** @param {Knowledge} knowledge @param {string} [corner] says that the values are those of an earlier moment */
export function knowledgeTable(knowledge, corner) {
  const { columns, rows, compared, facts } = knowledge;
  const headings = [...columns.map(({ name }) => name), ...(compared ? [compared] : [])];
  return html`<table>
    <tr>
      <td class="corner">${corner}</td>
      ${headings.map((name) => html`<th scope="col">${name}</th>`)}
      <td></td>
    </tr>
    ${columns.length > 0 ? rows.map((row) => logRow(row, knowledge)) : nothing}
    ${facts.map((fact) => factRow(fact, headings.length + 1))}
  </table>`;
}

/** @param {Fact} fact @param {number} width in columns */
function factRow([name, value], width) {
  return html`<tr><th scope="row">${name}</th><td class="fact" colspan=${width}>${value}</td></tr>`;
}

/** @param {Row} row @param {Knowledge} knowledge */
function logRow({ name, tiles, view }, { columns, compared }) {
  const shown = columns.map(({ op }) => tiles.find((tile) => tile.op === op));
  const isMixed = Object.keys(NOTES).every((state) => shown.some((tile) => tile?.state === state));
  return html`<tr>
    <th scope="row">${name}</th>
    ${shown.map((tile) => cell(tile, isMixed))}
    ${compared ? html`<td class="compared">${view}</td>` : nothing}
  </tr>`;
}

/** @param {Tile | undefined} tile @param {boolean} hasNote */
function cell(tile, hasNote) {
  if (!tile) return html`<td class="tile empty">–</td>`;
  const { state, view, word } = tile;
  const note = hasNote ? html` <small>${NOTES[state]}</small>` : nothing;
  return html`<td class="tile ${state} ${view === null ? "" : hueOf(view)}" dir="auto">${word}${note}</td>`;
}
