/** One setting with its control, description and URL key. A change is an action in the run, or waits for a new run. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { matches } from "../../pure/filter.js";
import { controlOf, hintOf, numberOf, quantityText, valueText } from "../../pure/settings.js";

/** @typedef {import("../../pure/settings.js").Setting} Setting */

/** Positions of a percentage slider. */
const POSITIONS = 1000;

export const settingStyles = css`
  .setting {
    display: grid;
    grid-template-columns: 138px minmax(0, 1fr) auto;
    gap: 0 8px;
    align-items: center;
    padding: 5px 0;
  }
  .setting output {
    min-width: 62px;
    text-align: right;
  }
  .setting > :nth-child(2):not([type="range"]) {
    grid-column: 2 / 4;
    justify-self: end;
    max-width: 100%;
  }
  .setting [type="range"] {
    width: 100%;
  }
  .setting [type="text"] {
    width: 90px;
  }
  .setting p {
    grid-column: 1 / 4;
  }
  .setting code {
    white-space: nowrap;
  }
`;

/**
 * @param {Setting[]} settings
 * @param {string} query
 */
export function filterSettings(settings, query) {
  return settings.filter((setting) => {
    const { label, options = {} } = controlOf(setting);
    return matches(query, setting.key, setting.topic, setting.meaning, label, ...Object.values(options));
  });
}

/**
 * @param {Setting} setting
 * @param {Setting | undefined} standard the same setting in a default run
 * @param {import("./settings.js").Settings} panel
 */
export function settingRow(setting, standard, panel) {
  const { key } = setting;
  const set = async (/** @type {string | number} */ value) => {
    await panel.app.hand.act(key === "load" ? `load.${value}` : `set.${key}.${value}`);
    // If the engine rejected the value, this restores the control.
    panel.requestUpdate();
  };
  return html`<div class="setting num">
    <label for=${key}>${controlOf(setting).label}</label>
    ${setting.live ? control(setting, set) : control({ ...setting, unit: null }, (value) => panel.edit(key, String(value)))}
    <p class="soft small" id="hint-${key}">${hintOf(setting)} ${setting.live ? nothing : "Needs a new run."}
      ${standard && standard.value !== setting.value ? `Default: ${valueText(standard)}.` : nothing} <code class="mono">${key}=${setting.value}</code></p>
  </div>`;
}

/** @param {Event} event */
const fieldOf = (event) => /** @type {HTMLInputElement} */ (event.target);

/**
 * @param {Setting} setting
 * @param {(value: string | number) => void} set
 */
function control(setting, set) {
  const { key, value } = setting;
  const { unit, options } = controlOf(setting);
  const change = (/** @type {Event} */ event) => set(fieldOf(event).value.replaceAll(" ", ""));
  if (unit) return slider(setting, set);
  if (options) {
    return html`<select id=${key} aria-describedby="hint-${key}" @change=${change}>
      ${Object.entries({ ...options, [value]: valueText(setting) }).map(([option, text]) => html`<option value=${option} .selected=${live(option === value)}>${text}</option>`)}
    </select>`;
  }
  if (value === "yes" || value === "no") {
    const toggle = (/** @type {Event} */ event) => set(fieldOf(event).checked ? "yes" : "no");
    return html`<input id=${key} type="checkbox" aria-describedby="hint-${key}" .checked=${live(value === "yes")} @change=${toggle} />`;
  }
  return html`<input id=${key} type="text" autocomplete="off" aria-describedby="hint-${key}" .value=${live(value)} @change=${change} @input=${setting.live ? null : change} />`;
}

/**
 * Small probabilities matter most, so a percentage grows with the square of the slider's position.
 * @param {Setting} setting
 * @param {(value: number) => void} set
 */
function slider(setting, set) {
  const { key } = setting;
  const { unit, min = 0, max = 1 } = controlOf(setting);
  const isPercent = unit === "percent";
  const position = isPercent ? Math.round(POSITIONS * Math.sqrt(numberOf(setting) / max)) : numberOf(setting);
  const read = (/** @type {Event} */ event) => {
    const at = fieldOf(event).valueAsNumber;
    return isPercent ? Math.round(Number((max * (at / POSITIONS) ** 2).toPrecision(2))) : at;
  };
  const preview = (/** @type {Event} */ event) => fieldOf(event).nextElementSibling?.replaceChildren(quantityText(unit, read(event)));
  // Rounding maps neighbouring positions to one value. Snapping back to it would trap the arrow keys.
  const change = (/** @type {Event} */ event) => read(event) !== numberOf(setting) && set(read(event));
  return html`<input
      id=${key}
      type="range"
      min=${min}
      max=${isPercent ? POSITIONS : max}
      .value=${live(String(position))}
      aria-valuetext=${valueText(setting)}
      aria-describedby="hint-${key}"
      @input=${preview}
      @change=${change}
    />
    <output for=${key} .textContent=${live(valueText(setting))}></output>`;
}
