/** Renders a story's text from the spans that the parser found. No text is ever interpreted as HTML. */

import { html } from "lit";
import { explain } from "../controls/term.js";

/** @typedef {import("../../pure/types.js").Span} Span */

/** @type {Record<Span["styles"][number], (content: unknown) => unknown>} */
const STYLES = {
  em: (content) => html`<em>${content}</em>`,
  strong: (content) => html`<strong>${content}</strong>`,
  del: (content) => html`<del>${content}</del>`,
  code: (content) => html`<code>${content}</code>`,
};

/**
 * @param {string} text a heading, paragraph or answer
 * @param {{ spans: Span[] }[]} formatted the formatted texts of its card
 * @param {Set<string> | null} seen glossary terms already explained; null in headings and buttons, which get no tooltips or links
 */
export function proseOf(text, formatted, seen) {
  const found = formatted.find(({ spans }) => spans.map((span) => span.text).join("") === text);
  return (found?.spans ?? [{ text, styles: [], url: null }]).map((span) => {
    /** @type {unknown} */
    let content = span.text;
    if (seen && span.url) content = html`<a href=${span.url} target="_blank" rel="noopener noreferrer">${span.text}</a>`;
    else if (seen && span.styles.length === 0) content = explain(span.text, seen);
    for (const style of span.styles) content = STYLES[style](content);
    return content;
  });
}
