/** The actions that a search found, and the buttons that copy its result or a shrunk run. */

import { css, html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { copyText } from "../../browser/clipboard.js";

export const stepStyles = css`
  ol {
    max-height: 220px;
    margin: 0;
    padding: 8px 12px 8px 38px;
    overflow: auto;
    border: 1px solid var(--rule);
    border-radius: 10px;
    background: var(--sheet);
  }
  li::marker {
    color: var(--soft);
  }
  .bad {
    color: var(--bad);
  }
`;

/** @param {string} name accessible @param {string[]} steps */
export function stepList(name, steps) {
  return html`<ol class="num" tabindex="0" aria-label=${name} ?hidden=${steps.length === 0}>
    ${steps.map((step) => html`<li>${step}</li>`)}
  </ol>`;
}

/** @param {string} link @param {string | null} test Rust source */
export function copyButtons(link, test = null) {
  const copy = (/** @type {string} */ text) => async (/** @type {Event} */ event) => {
    const button = /** @type {HTMLElement} */ (event.currentTarget);
    const output = button.parentElement?.querySelector("output");
    const isCopied = await copyText(text, /** @type {ShadowRoot} */ (button.getRootNode()));
    if (output) output.value = isCopied ? "Copied." : "The browser blocked clipboard access.";
  };
  return html`<button @click=${copy(`${location.href.split(/[?#]/)[0]}#${link}`)}>Copy URL</button>
    ${test && html`<button @click=${copy(test)}>Copy Rust test</button>`} ${keyed(link, html`<output></output>`)}`;
}
