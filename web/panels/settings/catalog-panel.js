/** Base of a panel that lists the engine's rules and settings: the catalog, and a search box. */

import { css, html, nothing } from "lit";
import { Panel } from "../panel.js";

export const catalogStyles = css`
  :host {
    padding: 0 18px 24px;
  }
  .filter {
    position: sticky;
    top: 0;
    z-index: 1;
    padding: 4px 0 6px;
    background: var(--sheet);
  }
  .filter input {
    width: 100%;
    min-height: 32px;
    padding: 3px 10px;
    border: 1px solid var(--edge);
    border-radius: 7px;
    background: var(--sheet);
  }
  section {
    margin: 6px 0 18px;
  }
  section * {
    scroll-margin-top: 80px;
  }
  .lead {
    margin-bottom: 10px;
    color: var(--soft);
  }
  details {
    border-top: 1px solid var(--rule);
  }
  details[open] {
    padding-bottom: 8px;
  }
  summary {
    padding: 7px 0;
    font-weight: 600;
    cursor: pointer;
  }
  summary span {
    float: right;
    font-weight: 400;
    line-height: 21px;
  }
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
`;

/** How many of the other panel's matches are named. */
const OTHERS_MAX = 4;

/** The search that the next panel opens with. */
let passedQuery = "";

/** @param {import("../panel.js").App} app @param {"settings" | "faults"} panel @param {string} query */
export function searchIn({ store }, panel, query) {
  passedQuery = query;
  store.route.showPanel(panel);
}

export function takePassedQuery() {
  const query = passedQuery;
  passedQuery = "";
  return query;
}

/**
 * Visitors cannot know whether a thing is a setting or a fault, so each search also names the other panel's matches.
 * @param {Panel & { query: string }} panel
 * @param {"settings" | "faults"} other
 * @param {{ label: string }[]} matches
 */
export function otherMatches(panel, other, matches) {
  if (matches.length === 0) return nothing;
  const labels = matches.slice(0, OTHERS_MAX).map(({ label }) => label);
  const rest = matches.length > OTHERS_MAX ? ` and ${matches.length - OTHERS_MAX} more` : "";
  return html`<section class="small">
    <button class="link" @click=${() => searchIn(panel.app, other, panel.query)}>Matching ${other}</button>: ${labels.join(", ")}${rest}
  </section>`;
}

export class CatalogPanel extends Panel {
  query = takePassedQuery();
  /** @type {import("../../pure/types.js").Catalog} */
  catalog = { rules: [], settings: [], invariants: [] };

  /** @override */
  get restMs() {
    return 250;
  }

  /** The engine cannot be read during a seek, so the last catalog stays until it ends. @override */
  willUpdate() {
    const catalog = this.app.now.catalog();
    if (catalog) this.catalog = catalog;
    this.updateAfterSeek();
  }

  /**
   * @param {string} label
   * @param {boolean} hasMatches
   */
  filterBox(label, hasMatches) {
    return searchBox(this, label, hasMatches);
  }
}

/**
 * @param {Panel & { query: string }} panel
 * @param {string} label
 * @param {boolean} hasMatches
 * @param {unknown} [note] stays in view with the box
 */
export function searchBox(panel, label, hasMatches, note) {
  const type = (/** @type {Event} */ event) => {
    panel.query = /** @type {HTMLInputElement} */ (event.target).value.trim();
    panel.requestUpdate();
    // The best match is the first.
    panel.parentElement?.scrollTo(0, 0);
  };
  return html`<div class="filter"><input type="search" aria-label=${label} placeholder=${label} value=${panel.query} @input=${type} />${note}</div>
    ${hasMatches || panel.query === "" ? nothing : html`<p class="soft" role="status">Nothing matches this filter.</p>`}`;
}
