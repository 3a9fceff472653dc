/** The slider or seed field of a card's `Input:` line. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { durationText } from "../../pure/format.js";
import { changesOf, inputValue, parseSeed, stopsOf } from "../../pure/story/input.js";
import { markedAt } from "../../pure/story/playback.js";
import { branchOf } from "../../state/store.js";

/** @import { CardInput, CardSlider } from "../../pure/engine-types.js" */
/** @import { Telling } from "../../pure/types.js" */
/** @import { Panel } from "../panel.js" */

export const inputStyles = css`
  .input {
    display: flex;
    gap: 10px;
    align-items: center;
    justify-content: var(--words-align, start);
    height: 40px;
    margin-top: 2px;
    font-size: max(14px, 0.85em);
    font-weight: 600;
    overflow-wrap: normal;
    line-height: 1.1;
  }
  .input [type="range"] {
    flex: 1 1 0;
    min-width: 70px;
    max-width: 300px;
    height: 36px;
    padding: 0;
    accent-color: var(--ink);
    touch-action: pan-y pinch-zoom;
  }
  .input [type="text"] {
    width: 9em;
    font-size: 16px;
  }
  .input .num {
    min-width: 3.6em;
    text-align: start;
  }
  .input [role="alert"] {
    font-size: 13px;
    font-weight: 400;
  }
`;

/** Reserves the control's room in a spacer. @param {Telling} story @param {number} card */
export const inputRoom = (story, card) => (markedAt(story, card).input ? html`<div class="input"></div>` : nothing);

export class InputControl {
  #panel;
  /** What the reader entered, until the run has it or the card changes. */
  #draft = { card: -1, text: "", error: "" };

  /** @param {Panel} panel */
  constructor(panel) {
    this.#panel = panel;
  }

  /** @param {Telling} story @param {number} card -1 if none is shown */
  render(story, card) {
    const { input } = markedAt(story, card);
    if (this.#draft.card !== card) this.#draft = { card: -1, text: "", error: "" };
    if (!input) return nothing;
    const { text, error } = this.#draft;
    const value = this.#draft.card === card ? text : inputValue(input, branchOf(this.#panel.state)?.cluster ?? "");
    const enter = (/** @type {string} */ entered) => this.#enter(input, card, entered);
    return html`<div class="input">
      <label for="input">${input.label}</label>
      ${input.slider ? slider(input.slider, Number(value), enter) : seedField(value, enter)}
      ${error ? html`<span role="alert" lang="en">${error}</span>` : nothing}
    </div>`;
  }

  /** @param {CardInput} input @param {number} card @param {string} text */
  async #enter(input, card, text) {
    const value = input.slider ? text : parseSeed(text);
    const draft = { card, text, error: value === null && text !== "" ? "Type a whole number, of up to 19 digits." : "" };
    this.#draft = draft;
    this.#panel.requestUpdate();
    if (value === null) return;
    const isReached = await this.#panel.app.audience.replayWith(card, changesOf(input, value)).catch(() => false);
    if (isReached === false) draft.error = "With this value, the story never gets here.";
    else if (value === text) draft.card = -1;
    this.#panel.requestUpdate();
  }
}

/** @param {Event} event */
const enteredIn = ({ target }) => /** @type {HTMLInputElement} */ (target).value;

/** @param {CardSlider} range @param {number} value @param {(text: string) => void} enter */
function slider(range, value, enter) {
  const stops = stopsOf(range);
  const position = stops.findLastIndex((stop) => stop <= value);
  const text = range.is_duration ? durationText(value) : String(value);
  const move = (/** @type {Event} */ event) => enter(String(stops[Number(enteredIn(event))]));
  return html`<input id="input" type="range" max=${stops.length - 1} .value=${live(String(position))}
      aria-valuetext=${text} @input=${move} />
    <span class="num" aria-hidden="true">${text}</span>`;
}

/** @param {string} value @param {(text: string) => void} enter */
function seedField(value, enter) {
  return html`<input id="input" type="text" inputmode="numeric" autocomplete="off" .value=${live(value)}
    @input=${(/** @type {Event} */ event) => enter(enteredIn(event))} />`;
}
