/** The Rust around one line of the engine. The build writes all excerpts into this module, so load it on demand. */

import { css, html, LitElement, nothing } from "lit";
import { sourceUrl } from "../../browser/site.js";
import { codeRows, joinComments, tokensOf } from "../../pure/help/code.js";
import { shared } from "../panel.js";

/** @import { CodeRow, Excerpt } from "../../pure/help/code.js" */

/** @type {Record<string, Excerpt>} */
const excerpts = JSON.parse(EXCERPTS);

const styles = css`
  figure {
    margin: 0;
    overflow: hidden;
    border: 1px solid var(--rule);
    border-radius: 8px;
    background: var(--stage);
  }
  figcaption,
  p {
    padding: 4px 8px;
    color: var(--soft);
    font-size: 12.5px;
    overflow-wrap: anywhere;
  }
  a {
    color: inherit;
  }
  .lines {
    position: relative;
    max-height: clamp(140px, 100cqh - 260px, 340px);
    padding: 4px 0;
    overflow-y: auto;
    border-top: 1px solid var(--rule);
    outline-offset: -2px;
  }
  p {
    border-top: 1px solid var(--rule);
  }
  /* Long lines wrap with a hanging indent, since a card is half as wide as the source. */
  code {
    display: block;
    min-height: 6px;
    padding: 0 4px 0 calc(5px + var(--depth) * 1.5ch + 2ch);
    margin-left: 3px;
    font: 11.5px/16px var(--mono);
    text-indent: -2ch;
    overflow-wrap: anywhere;
  }
  [aria-current] {
    margin-left: 0;
    border-left: 3px solid var(--ink);
    background: var(--press);
    font-weight: 700;
  }
  .comment {
    color: var(--soft);
    font: 13px/16px var(--sans);
  }
  .keyword {
    color: var(--v0);
  }
  .string {
    color: var(--v1);
  }
`;

export class Code extends LitElement {
  /** @override */
  static properties = { path: {}, line: { type: Number } };

  /** @override */
  static styles = [shared, styles];

  constructor() {
    super();
    this.path = "";
    this.line = 0;
  }

  /** @override */
  render() {
    const { path, line } = this;
    const place = `${path}:${line}`;
    const rows = joinComments(codeRows(excerpts[place]));
    const link = html`<a href="${sourceUrl}${path}#L${line}" target="_blank" rel="noopener noreferrer">${place}</a>`;
    const hasMutation = rows.some(({ text }) => text.includes("Mutation::"));
    return html`<figure>
      <figcaption>${sourceUrl === "" ? place : link}</figcaption>
      <div class="lines" role="group" aria-label="Source code" tabindex="0" @keydown=${keepArrows}>
        ${rows.map((row) => this.#row(row))}
      </div>
      ${hasMutation ? html`<p>A Mutation applies only while its rule is disabled.</p>` : nothing}
    </figure>`;
  }

  /** @param {CodeRow} row */
  #row({ line, depth, text }) {
    // The first line stands for a whole file.
    const isMarked = line === this.line && line > 1;
    const tokens = tokensOf(text).map((token) => html`<span class=${token.kind}>${withBreaks(token.text)}</span>`);
    return html`<code aria-current=${isMarked ? "true" : nothing} .style=${`--depth: ${depth}`}>${tokens}</code>`;
  }

  /** Shows the marked line. `scrollIntoView` would also scroll an embed's host. @override */
  updated() {
    const lines = /** @type {HTMLElement} */ (this.renderRoot.querySelector(".lines"));
    const marked = /** @type {HTMLElement | null} */ (lines.querySelector("[aria-current]"));
    lines.scrollTop = (marked?.offsetTop ?? 0) - lines.clientHeight * 0.6;
  }
}

/** Up and Down scroll the code, even inside the event list, which moves between rows with them. @param {KeyboardEvent} event */
function keepArrows(event) {
  if (event.key === "ArrowUp" || event.key === "ArrowDown") event.stopPropagation();
}

/** Lets a line wrap between names rather than inside one. @param {string} text */
function withBreaks(text) {
  return text
    .replace(/\((?!\))|::|\b(?=\.[a-z])/g, "$&\n")
    .split("\n")
    .map((part, index) => (index === 0 ? part : html`<wbr />${part}`));
}

customElements.define("vsr-code", Code);
