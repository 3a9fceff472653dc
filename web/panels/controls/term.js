/**
 * A protocol word that explains itself on hover and focus. Must never be needed to understand what happens.
 */

import { css, html, LitElement } from "lit";
import { onDemand } from "../../pure/on-demand.js";

let terms = 0;
/** The first screen has no terms, so the first one downloads the definitions. @type {Record<string, string>} */
let definitions = {};
/** @type {(term: string) => string} */
let termUrl = () => "docs/glossary.html";

/** `<vsr-term word="view">view</vsr-term>` */
export class Term extends LitElement {
  /** @override */
  static properties = { word: { type: String } };

  /** @override */
  static styles = css`
    :host {
      display: inline;
    }
    button {
      font: inherit;
      color: inherit;
      background: none;
      border: 0;
      padding: 0;
      text-decoration-line: underline;
      text-decoration-style: dotted;
      text-decoration-color: var(--edge);
      text-decoration-thickness: 1.2px;
      text-underline-offset: 3px;
      cursor: help;
      text-align: left;
    }
    button:focus-visible {
      outline: 2px solid var(--accent);
      outline-offset: 2px;
    }
    a {
      color: var(--v0);
    }
    [popover] {
      position: fixed;
      inset: auto;
      margin: 0;
      max-width: 280px;
      padding: 9px 12px;
      border: 1px solid var(--rule);
      border-radius: 8px;
      background: var(--sheet);
      color: var(--ink);
      font: 400 14px/1.4 var(--sans);
      box-shadow: var(--shadow);
      white-space: normal;
    }
  `;

  constructor() {
    super();
    this.word = "";
    terms += 1;
    this.#id = `term-${terms}`;
  }

  #id;

  /** If the download fails, the tip still links to the manual. @override */
  async firstUpdated() {
    const glossary = await onDemand("the glossary", () => import("../../pure/help/glossary.js")).catch(() => null);
    definitions = glossary?.GLOSSARY ?? definitions;
    termUrl = glossary?.termUrl ?? termUrl;
    this.requestUpdate();
  }

  /** @override */
  render() {
    // Safari does not focus a pressed button or link. The tip keeps the focus on the button, so that it stays open for a click.
    return html`<span
      @pointerenter=${this.#show}
      @pointerleave=${(/** @type {PointerEvent} */ event) => (event.pointerType === "mouse" || !this.matches(":focus-within")) && this.#hide()}
      @focusin=${this.#show}
      @focusout=${(/** @type {FocusEvent} */ { relatedTarget }) => (relatedTarget instanceof Node && this.renderRoot.contains(relatedTarget)) || this.#hide()}
      @keydown=${(/** @type {KeyboardEvent} */ event) => event.key === "Escape" && this.#hide()}
      ><button type="button" aria-describedby=${this.#id} @click=${() => this.renderRoot.querySelector("button")?.focus()}><slot>${this.word}</slot></button
      ><span popover="manual" @mousedown=${(/** @type {Event} */ event) => event.preventDefault()}
        ><span id=${this.#id} role="tooltip">${definitions[this.word] ?? ""}</span> <a href=${termUrl(this.word)} target="_blank">Read more</a></span
      ></span
    >`;
  }

  get #tip() {
    return /** @type {HTMLElement} */ (this.renderRoot.querySelector("[popover]"));
  }

  #show() {
    const tip = this.#tip;
    tip.showPopover();
    const box = this.getBoundingClientRect();
    const size = tip.getBoundingClientRect();
    const left = Math.max(8, Math.min(box.left, window.innerWidth - size.width - 8));
    const isBelow = box.bottom + size.height + 12 < window.innerHeight;
    tip.style.setProperty("left", `${left}px`);
    tip.style.setProperty("top", `${isBelow ? box.bottom : box.top - size.height}px`);
  }

  #hide() {
    const tip = this.#tip;
    if (tip.matches(":popover-open")) tip.hidePopover();
  }
}

/** Words explained in running text; each once, where it stands first. */
const IN_TEXT = /\b(views?|primary|quorum|logs?(?! in\b)|heartbeats?|commits?|committed|nacks?|superblock|page cache|fsync|power cut|kill -9)\b/;

/** @type {Record<string, string>} */
const WORD_OF = { views: "view", logs: "log", heartbeats: "heartbeat", commits: "commit", committed: "commit", nacks: "nack" };

/**
 * @param {string} text
 * @param {Set<string>} seen the words that were explained before it
 * @returns {unknown} the text, with protocol words that explain themselves
 */
export function explain(text, seen = new Set()) {
  const parts = text.split(new RegExp(IN_TEXT.source));
  return parts.map((part, index) => {
    const word = WORD_OF[part] ?? part;
    if (index % 2 === 0 || seen.has(word)) return part;
    seen.add(word);
    // The mark behind a word must not begin the next line.
    const [, mark = ""] = /^([,;.:)]*)/.exec(parts[index + 1] ?? "") ?? [];
    parts[index + 1] = (parts[index + 1] ?? "").slice(mark.length);
    return html`<span class="keep"><vsr-term word=${word}>${part}</vsr-term>${mark}</span>`;
  });
}

customElements.define("vsr-term", Term);
