/** One setting: its label, its control, a hint, and the error of a rejected value. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { valueText } from "../../pure/settings/values.js";

/** @import { Row } from "../../pure/settings/rows.js" */
/** @import { Edits } from "../../state/settings/edits.js" */

export const settingStyles = css`
  .setting {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 2px 8px;
    align-items: center;
    padding: 6px 0;
  }
  .setting > label {
    font-weight: 600;
    line-height: 1.2;
  }
  .setting > p {
    grid-column: 1 / 3;
    line-height: 1.25;
  }
  .control {
    display: flex;
    gap: 2px;
    justify-content: end;
  }
  .control [type="text"] {
    width: 104px;
    text-align: right;
  }
  .control select {
    min-width: 104px;
    max-width: 170px;
  }
  .control button {
    width: 30px;
    padding: 0;
  }
  .control button + [type="text"] {
    width: 40px;
    padding-inline: 0;
    text-align: center;
  }
  .control [aria-invalid="true"] {
    border-color: var(--bad);
  }
  .setting code {
    white-space: nowrap;
  }
  .error {
    color: var(--bad);
    overflow-wrap: anywhere;
  }
  .common .setting {
    row-gap: 0;
    padding: clamp(1px, 4vh - 28px, 8px) 0;
  }
  .common .control {
    grid-area: 1 / 2 / 3;
  }
  .common .hint {
    grid-column: 1;
  }
`;

/** @param {Event} event */
const fieldOf = (event) => /** @type {HTMLInputElement} */ (event.target);

/** @param {Row} row @param {Row | undefined} standard the same setting in a default run */
export function fullHint({ key, value, hint, isLive }, standard) {
  return html`${hint} ${isLive ? nothing : "Needs a new run."}
    ${standard && standard.value !== value ? `Default: ${valueText(standard)}.` : nothing}
    <code class="mono">${key}=${value}</code>`;
}

/** @param {Row} row @param {Edits} edits @param {unknown} hint */
export function settingRow(row, edits, hint) {
  const { key, label } = row;
  const error = edits.errors.get(key);
  return html`<div class="setting">
    <label for=${key}>${label}</label>
    <span class="control num">${control(row, edits, error ? `error-${key}` : `hint-${key}`)}</span>
    <p class="hint soft small" id="hint-${key}">${hint}</p>
    ${error ? html`<p class="error small" role="alert" id="error-${key}">${error}</p>` : nothing}
  </div>`;
}

/** @param {Row} row @param {Edits} edits @param {string} descriptionId */
function control(row, edits, descriptionId) {
  const { key, kind } = row;
  const value = edits.typed.get(key) ?? row.value;
  const choose = (/** @type {string} */ text) => {
    edits.type(row, text);
    if (row.isLive) void edits.apply(row);
  };
  if (kind === "switch") {
    return html`<input id=${key} type="checkbox" aria-describedby=${descriptionId} .checked=${live(value === "yes")}
      @change=${(/** @type {Event} */ event) => choose(fieldOf(event).checked ? "yes" : "no")} />`;
  }
  if (kind === "menu") {
    const options = Object.entries({ ...row.options, [row.value]: valueText(row) });
    return html`<select id=${key} aria-describedby=${descriptionId} @change=${(/** @type {Event} */ event) => choose(fieldOf(event).value)}>
      ${options.map(([option, text]) => html`<option value=${option} .selected=${live(option === value)}>${text}</option>`)}
    </select>`;
  }
  const field = textField(row, edits, descriptionId);
  if (kind !== "size") return field;
  const count = Number.parseInt(value, 10) || Number(row.value);
  const noun = row.label.toLowerCase();
  return html`<button aria-label="Fewer ${noun}" @click=${() => choose(String(Math.max(1, count - 1)))}>−</button>
    ${field}
    <button aria-label="More ${noun}" @click=${() => choose(String(count + 1))}>+</button>`;
}

/** A live setting also applies when the field is left, since a phone's keyboard can close without Enter. @param {Row} row @param {Edits} edits @param {string} descriptionId */
function textField(row, edits, descriptionId) {
  const submit = (/** @type {KeyboardEvent} */ event) => {
    if (event.key === "Escape") edits.discard([row]);
    if (event.key !== "Enter") return;
    event.preventDefault();
    void (row.isLive ? edits.apply(row) : edits.start());
  };
  return html`<input id=${row.key} type="text" autocomplete="off" autocapitalize="off" spellcheck="false" enterkeyhint="done"
    aria-describedby=${descriptionId} aria-invalid=${edits.errors.has(row.key)}
    .value=${live(edits.typed.get(row.key) ?? valueText(row))}
    @focus=${(/** @type {Event} */ event) => fieldOf(event).select()}
    @input=${(/** @type {Event} */ event) => edits.type(row, fieldOf(event).value)}
    @change=${() => row.isLive && edits.apply(row)}
    @keydown=${submit} />`;
}
