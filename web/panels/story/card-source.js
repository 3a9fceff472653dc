/** What a story, a challenge or the dare supplies to the card, and the pieces that they share. */

import { html, nothing } from "lit";
import { proseOf } from "./prose.js";

/** @import { TextLanguage } from "../../pure/story/language.js" */
/** @import { Span, Telling } from "../../pure/types.js" */
/** @import { Caption } from "../../state/slices/story.js" */
/** @import { Panel } from "../panel.js" */

/** @typedef {{ spans: Span[] }[]} Formatted */

/**
 * @typedef {object} CardButton
 * @property {string} label
 * @property {() => unknown} work
 * @property {string | undefined} [hint] its tooltip
 * @property {boolean} [isMain]
 * @property {boolean} [isOff]
 * @property {boolean} [isGuarded] it ignores presses for a moment, but keeps the focus
 * @property {"choice"} [kind] one of a story's predictions
 * @property {TextLanguage} [language] of a label that the story's author wrote
 */

/**
 * @typedef {object} CardContent
 * @property {unknown} [head] a small line above the headline, which a small screen leaves out
 * @property {unknown} headline
 * @property {boolean} [isInMotion] the run is not at the headline's tick, so it is not a heading
 * @property {unknown} [text]
 * @property {TextLanguage | undefined} [language] of the headline, text and body
 * @property {unknown} [body] under the text
 * @property {unknown} [spacers] from `spacer`
 * @property {CardButton[]} buttons the first is the widest
 * @property {unknown} [note] beside the buttons
 */

const FOCUS_RING_PX = 4;

export class CardSource {
  /** The least time between two renders while the run plays. */
  restMs = 0;

  /** @param {Panel} card */
  constructor(card) {
    this.card = card;
    this.app = card.app;
  }

  get state() {
    return this.card.state;
  }

  /** @returns {unknown[]} what the content depends on, besides what the card watches */
  watched() {
    return [];
  }

  /** @param {Telling} story @param {Caption} _caption @returns {CardContent} */
  content(story, _caption) {
    return { headline: story.title, buttons: [] };
  }

  /** Runs after the card has rendered. */
  updated() {}

  /** Scrolls the text alone, so that the cluster and an embed's host stay in place. @param {"start" | "end"} edge */
  scrollTo(edge) {
    const stack = this.card.renderRoot.querySelector(".stack");
    const last = stack?.querySelector(".words > :last-child");
    if (!stack || !last) return;
    if (edge === "start") stack.scrollTo(0, 0);
    else stack.scrollBy(0, last.getBoundingClientRect().bottom - stack.getBoundingClientRect().bottom + FOCUS_RING_PX);
  }
}

/** @param {CardButton[]} buttons @returns {CardButton[]} with the first as the main one */
export function withMain(buttons) {
  return buttons.map((button, index) => ({ ...button, isMain: index === 0 }));
}

/**
 * @param {string} text one paragraph per line
 * @param {Formatted} formatted
 * @param {Set<string> | null} seen as for `proseOf`
 * @param {TextLanguage} [language] if it is not that of their parent
 */
export function paragraphs(text, formatted, seen, language) {
  const { lang = nothing, dir = nothing } = language ?? {};
  const lines = text.split("\n").filter(Boolean);
  return lines.map((line) => html`<p lang=${lang} dir=${dir}>${proseOf(line, formatted, seen)}</p> `);
}

/**
 * An invisible copy of something that the card may show. The card is as tall as the tallest, so the cluster keeps its place.
 * Its text is in `data-text`, which a search of the page does not find.
 * @param {string} headline
 * @param {string} text one paragraph per line
 * @param {unknown} [body]
 */
export function spacer(headline, text, body) {
  const lines = text.split("\n").map((line) => html`<p data-text=${line}></p> `);
  return html`<div class="spacer" dir="auto"><div class="title" data-text=${headline}></div> ${lines} ${body}</div>`;
}
