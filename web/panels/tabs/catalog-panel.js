/** Base of the panels that list the engine's rules, settings or invariants: a filter box and collapsible topics. */

import { css, html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { byTopic } from "../../pure/filter.js";
import { Panel } from "../panel.js";

export const catalogStyles = css`
  :host {
    padding: 0 18px 24px;
  }
  .filter {
    position: sticky;
    top: 0;
    z-index: 1;
    padding: 10px 0 8px;
    background: var(--paper);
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
    scroll-margin-top: 56px;
  }
  .lead {
    margin-bottom: 10px;
    color: var(--soft);
  }
  .follows {
    margin: 8px 0;
    padding: 2px 0 2px 12px;
    border-left: 3px solid var(--edge);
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

export class CatalogPanel extends Panel {
  query = "";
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
    if (this.app.now.isBusy && this.isConnected) requestAnimationFrame(() => this.requestUpdate());
  }

  /**
   * @param {string} label
   * @param {boolean} hasMatches
   */
  filterBox(label, hasMatches) {
    const type = (/** @type {Event} */ event) => {
      this.query = /** @type {HTMLInputElement} */ (event.target).value.trim();
      this.requestUpdate();
    };
    return html`<div class="filter"><input type="search" aria-label=${label} placeholder=${label} @input=${type} /></div>
      ${hasMatches || this.query === "" ? nothing : html`<p class="soft" role="status">Nothing matches this filter.</p>`}`;
  }

  /**
   * Topics start collapsed, and open while a filter is set.
   * @template {{ topic: string }} T
   * @param {T[]} entries
   * @param {(entries: T[]) => unknown} render
   * @param {(entries: T[]) => unknown} note shown next to the topic
   */
  topics(entries, render, note = ({ length }) => length) {
    return repeat(
      byTopic(entries),
      ([topic]) => topic,
      ([topic, group]) => html`<details aria-label=${topic} .open=${this.query !== ""}>
        <summary>${topic} <span class="soft small num">${note(group)}</span></summary>
        ${render(group)}
      </details>`,
    );
  }
}
