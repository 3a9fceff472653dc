/** The fields of a task's options. Their values are in the store, so that they survive leaving the screen. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { ref } from "lit/directives/ref.js";
import { durationText } from "../../pure/format.js";
import { parseTime } from "../../pure/settings/values.js";

/** @import { BugTask } from "../../pure/routes.js" */
/** @import { Store } from "../../state/store.js" */

export const formStyles = css`
  form {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    align-content: start;
  }
  form > * {
    flex: 1 1 100%;
    min-width: 0;
  }
  form > .narrow {
    flex-basis: 70px;
  }
  form > label:not(.check) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
  }
  form label span {
    color: var(--soft);
    font-size: 13px;
  }
  select {
    text-overflow: ellipsis;
  }
  .start {
    position: sticky;
    bottom: 6px;
    display: flex;
    gap: 8px;
    margin-top: 2px;
  }
  .start button {
    flex: 1;
    min-height: 42px;
    font-weight: 600;
  }
  [role="alert"] {
    padding: 4px 10px;
    border-radius: 7px;
    background: var(--mark);
    overflow-wrap: anywhere;
  }
`;

export class Form {
  #store;
  #task;

  /** @param {Store} store @param {BugTask} task @param {Record<string, string>} defaults */
  constructor(store, task, defaults) {
    this.#store = store;
    this.#task = task;
    this.values = { ...defaults, ...store.state.jobs.forms[task] };
  }

  /** @param {Record<string, string>} fields */
  fill(fields) {
    this.#store.jobs.fillForm(this.#task, fields);
  }

  #remember = (/** @type {Event} */ event) => {
    const { name, value } = /** @type {HTMLInputElement} */ (event.target);
    this.fill({ [name]: value });
  };

  /** @param {string} name @param {string} label @param {string[][]} options value and text */
  menu(name, label, options, { isNarrow = false } = {}) {
    return html`<label class=${isNarrow ? "narrow" : ""}><span>${label}</span><select name=${name} @input=${this.#remember}>
      ${options.map(([value, text]) => html`<option value=${value} .selected=${live(value === this.values[name])}>${text}</option>`)}
    </select></label>`;
  }

  /** @param {string} name @param {string} label @param {number} min @param {number} max @param {string} placeholder makes it optional */
  number(name, label, min, max, placeholder = "") {
    return html`<label class="narrow"><span>${label}</span>
      <input name=${name} type="number" min=${min} max=${max} ?required=${!placeholder} placeholder=${placeholder}
        .value=${live(this.values[name])} @input=${this.#remember} />
    </label>`;
  }

  /** @param {string} name @param {string} label */
  text(name, label, { placeholder = "", isNarrow = false, isRequired = false } = {}) {
    return html`<label class=${isNarrow ? "narrow" : ""}><span>${label}</span>
      <input name=${name} type="text" autocapitalize="off" autocomplete="off" spellcheck="false" ?required=${isRequired}
        placeholder=${placeholder} .value=${live(this.values[name])} @input=${this.#remember} />
    </label>`;
  }

  /**
   * A time or a duration. Leaving the field rewrites it, which shows that a bare number was read as seconds.
   * @param {string} name
   * @param {string} label
   * @param {{ min: number, max: number, format?: (ticks: number) => string, placeholder?: string }} options
   *   the limits are in ticks; a placeholder makes it optional
   */
  time(name, label, { min, max, format = durationText, placeholder = "" }) {
    const typed = this.values[name];
    const ticks = this.ticks(name);
    const parsed = parseTime(typed);
    const isOmitted = placeholder !== "" && ["", placeholder].includes(typed.trim());
    const isOutOfRange = ticks !== null && (ticks < min || ticks > max);
    const rangeError = isOutOfRange ? `Expected ${format(min)} to ${format(max)}.` : "";
    const error = "error" in parsed && !isOmitted ? parsed.error : rangeError;
    const validate = (/** @type {Element | undefined} */ input) => {
      if (input instanceof HTMLInputElement) input.setCustomValidity(error);
    };
    const rewrite = (/** @type {Event} */ { target }) => {
      const time = parseTime(/** @type {HTMLInputElement} */ (target).value);
      if ("value" in time) this.fill({ [name]: format(Number(time.value)) });
    };
    return html`<label class="narrow"><span>${label}</span>
      <input name=${name} type="text" autocapitalize="off" autocomplete="off" spellcheck="false" ${ref(validate)}
        placeholder=${placeholder} .value=${live(typed)} @input=${this.#remember} @change=${rewrite} />
    </label>`;
  }

  /** @param {string} name of a `time` field @returns {number | null} null unless it holds a time */
  ticks(name) {
    const parsed = parseTime(this.values[name]);
    return "value" in parsed ? Number(parsed.value) : null;
  }
}

/**
 * A form with one button, which starts the job and then stops it.
 * @param {unknown} fields
 * @param {{ verb: string, isRunning: boolean, start: () => void, stop: () => void, error: string | undefined }} job
 */
export function jobForm(fields, { verb, isRunning, start, stop, error }) {
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    if (isRunning) stop();
    else start();
  };
  return html`<form @submit=${submit}>
    ${fields}
    <div class="start"><button class=${isRunning ? "" : "main"} ?formnovalidate=${isRunning}>${isRunning ? "Stop" : verb}</button></div>
    ${error ? html`<p role="alert">${error}</p>` : nothing}
  </form>`;
}
