/** The editor for one expression, with buttons for its names and operators. It fires `edit` and `check`. */

import { html, LitElement, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { undoCommandOf } from "../../pure/keyboard.js";
import { changeBetween, deleteToken, insertToken, replaceSelection } from "../../pure/rule/typing.js";
import { shared } from "../panel.js";
import { inputStyles } from "./input-styles.js";

/** @import { Line } from "../../pure/rule/typing.js" */
/** @import { ParsedRule, RuleInfo } from "../../pure/types.js" */

/** The engine's limit, so that a pasted book does not fill the URL. */
const TYPED_MAX = 1000;
const EMPTY = { text: "", start: 0, end: 0 };

export class RuleInput extends LitElement {
  /** @override */
  static properties = { info: { attribute: false }, text: { attribute: false }, error: { attribute: false } };

  /** @override */
  static styles = [shared, inputStyles];

  /** The text that the visitor tried to check. Until then, an error at its end only means that it is unfinished. */
  #rejected = /** @type {string | null} */ (null);

  constructor() {
    super();
    /** @type {RuleInfo | null} */
    this.info = null;
    this.text = "";
    /** @type {Extract<ParsedRule, { kind: "error" }> | null} */
    this.error = null;
  }

  get #input() {
    return /** @type {HTMLInputElement} */ (this.renderRoot.querySelector("input"));
  }

  /** @override */
  focus() {
    if (matchMedia("(pointer: coarse)").matches && !this.#input.matches(":focus")) this.#input.inputMode = "none";
    this.#input.focus({ preventScroll: true });
  }

  selectError() {
    if (!this.error) return;
    this.#rejected = this.text;
    this.#input.setSelectionRange(this.error.start, this.error.end);
    this.focus();
    this.#reveal(this.error.start);
    this.requestUpdate();
  }

  /** @override */
  render() {
    const { info, text, error } = this;
    if (!info) return nothing;
    const isWrong = error !== null && (error.end < text.trimEnd().length || text === this.#rejected);
    const insert = (/** @type {string} */ token) => this.#press((line) => insertToken(line, token));
    const nameKey = (/** @type {RuleInfo["names"][number]} */ { name, meaning }) =>
      html`<button @click=${insert(name)}><code translate="no">${name}</code> <span>${meaning}</span></button>`;
    return html`<div class=${isWrong ? "wrong" : ""} @mousedown=${keepCaret} @keydown=${this.#undoFromButton}>
      <label for="rule">${info.lead}</label>
      <div class="line" translate="no">
        <input id="rule" autocomplete="off" autocapitalize="off" autocorrect="off" spellcheck="false" enterkeyhint="go"
          maxlength=${TYPED_MAX} aria-invalid=${isWrong} aria-describedby="message" .value=${live(text)}
          @input=${this.#edited} @keydown=${this.#checkOnEnter} @scroll=${this.#alignMark}
          @pointerdown=${() => this.#input.removeAttribute("inputmode")} />
        <div class="marks" aria-hidden="true">${this.#marked()}</div>
      </div>
      <div class="message">
        <p id="message" aria-live="polite">${error?.message ?? `${info.note} Press a name to insert it.`}</p>
        ${this.#suggestion()}
      </div>
      <div class="names" role="group" aria-label="Names">${info.names.map(nameKey)}</div>
      <div class="symbols" role="group" aria-label="Operators">
        ${info.symbols.map((symbol) => html`<button translate="no" @click=${insert(symbol)}>${symbol}</button>`)}
        <button class="word" @click=${this.#press(deleteToken)}>Delete</button>
        <button class="word" @click=${this.#press(() => EMPTY)}>Clear</button>
      </div>
    </div>`;
  }

  /** @override */
  firstUpdated() {
    const lengths = this.info?.names.map(({ name }) => name.length) ?? [];
    this.style.setProperty("--name-width", `${Math.max(...lengths)}ch`);
    this.#input.setSelectionRange(this.text.length, this.text.length);
  }

  /** @override */
  updated() {
    this.#alignMark();
  }

  /** An input cannot style a part of its text, so an invisible copy over it carries the underline. */
  #marked() {
    const { text, error } = this;
    if (!error) return nothing;
    return html`<span>${text.slice(0, error.start)}<mark>${text.slice(error.start, error.end) || " "}</mark></span>`;
  }

  #alignMark() {
    this.style.setProperty("--scrolled", `${-this.#input.scrollLeft}px`);
  }

  #suggestion() {
    const { text, error } = this;
    if (!error?.suggestion) return nothing;
    const { start, end, suggestion } = error;
    const accept = () => {
      this.focus();
      this.#apply(replaceSelection({ text, start, end }, suggestion));
    };
    return html`<button @click=${accept}>Use <code translate="no">${suggestion}</code></button>`;
  }

  /** @param {(line: Line) => Line} edit @returns {(event: MouseEvent) => void} */
  #press(edit) {
    return ({ detail: clicks }) => {
      const { value: text, selectionStart, selectionEnd } = this.#input;
      // By keyboard, the focus stays among the buttons.
      if (clicks > 0) this.focus();
      this.#apply(edit({ text, start: selectionStart ?? text.length, end: selectionEnd ?? text.length }));
    };
  }

  /** @param {Line} line */
  #apply({ text, start, end }) {
    const input = this.#input;
    const change = changeBetween(input.value, text);
    if (text !== input.value) {
      this.#inField(() => {
        // A new selection keeps the browser from merging this edit with the one before.
        input.select();
        input.setSelectionRange(change.start, change.end);
        // Unlike setting the value, a command enters the field's undo history.
        document.execCommand(change.text ? "insertText" : "delete", false, change.text);
      });
    }
    if (text !== input.value) input.value = text;
    input.setSelectionRange(start, end);
    this.#reveal(start);
    this.#edited();
  }

  /** An editing command needs the focus, which a button then gets back. @param {() => void} edit */
  #inField(edit) {
    const focused = this.shadowRoot?.activeElement;
    this.focus();
    edit();
    if (focused instanceof HTMLButtonElement) focused.focus({ preventScroll: true });
  }

  /** @param {KeyboardEvent} event */
  #undoFromButton(event) {
    const command = undoCommandOf(event);
    if (!command || event.target === this.#input) return;
    event.preventDefault();
    this.#inField(() => document.execCommand(command));
  }

  /** Scrolls a long rule, whose letters are all equally wide. @param {number} index */
  #reveal(index) {
    const input = this.#input;
    input.scrollLeft = (input.scrollWidth * index) / Math.max(1, input.value.length) - input.clientWidth / 2;
  }

  #edited() {
    this.dispatchEvent(new CustomEvent("edit", { detail: this.#input.value }));
  }

  /** A sandboxed frame may not submit a form. @param {KeyboardEvent} event */
  #checkOnEnter({ key, isComposing, repeat }) {
    if (key === "Enter" && !isComposing && !repeat) this.dispatchEvent(new Event("check"));
  }
}

/** @param {MouseEvent} event */
function keepCaret(event) {
  if (/** @type {Element} */ (event.target).closest("button")) event.preventDefault();
}

customElements.define("vsr-rule-input", RuleInput);
