/** An embed's "Open in the playground" link, which opens the run at the current tick. */

import { css, html, svg } from "lit";
import { FRONT_PAGE, isEmbedsOnly } from "../../browser/site.js";
import { openInNewTab } from "../../browser/new-tab.js";
import { viewQuery } from "../../browser/view-query.js";
import { cursorOf } from "../../pure/analysis/poll-cursor.js";
import { parseView } from "../../pure/routes.js";
import { screenQuery } from "../../pure/share/embed-views.js";
import { showsTable } from "../../state/store.js";
import { shared, Panel } from "../panel.js";
import { fragmentForm } from "../../pure/share/url-forms.js";

/** @import { ViewName } from "../../pure/share/embed-views.js" */

/** Its `href` is computed only when the link is about to be used. */
export class OpenInPlayground extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      a {
        display: inline-flex;
        gap: 6px;
        align-items: center;
        min-height: 32px;
        padding: 0 4px;
        color: var(--soft);
        font-size: 14px;
        text-underline-offset: 3px;
        white-space: nowrap;
      }
      a:hover {
        color: var(--ink);
      }
      svg {
        width: 14px;
        height: 14px;
      }
      input {
        width: 9em;
      }
      @media (max-width: 640px) {
        span {
          position: absolute;
          inline-size: 1px;
          block-size: 1px;
          overflow: hidden;
          clip-path: inset(50%);
        }
        a {
          min-width: 28px;
          justify-content: center;
        }
      }
    `,
  ];

  /** What the embed shows. @type {ViewName[]} */
  views = ["cluster"];

  /** @override */
  render() {
    const updateHref = (/** @type {Event} */ event) => this.#updateHref(/** @type {HTMLAnchorElement} */ (event.currentTarget));
    return html`<a href=${FRONT_PAGE} ?hidden=${isEmbedsOnly} target="_blank" rel="noopener" title="Open in the playground"
      @pointerdown=${updateHref} @focus=${updateHref} @keydown=${updateHref} @contextmenu=${updateHref} @click=${(/** @type {MouseEvent} */ event) => {
        updateHref(event);
        openInNewTab(event);
      }}><span>Open in the playground</span>${svg`<svg viewBox="0 0 16 16" aria-hidden="true"><path d="M6.5 3H3v10h10V9.5M9.5 2.5h4v4M13.2 2.8L7.6 8.4" fill="none" stroke="currentColor" stroke-width="1.5"/></svg>`}</a>`;
  }

  /** Points the link at the current tick and view. @param {HTMLAnchorElement} link */
  #updateHref(link) {
    const { state } = this;
    const screen = screenQuery(this.views);
    // A table in the URL would override the ones that a story's cards ask for.
    if (showsTable(state, true)) screen.delete("table");
    const hasPoll = this.views.includes("executor") && cursorOf(state) !== null;
    const view = hasPoll ? "executor" : (parseView(screen.get("view")) ?? "overview");
    const parameters = new URLSearchParams(viewQuery(state, view));
    for (const [key, value] of screen) if (!parameters.has(key)) parameters.set(key, value);
    link.href = fragmentForm(`${FRONT_PAGE}?${parameters}#${this.app.now.link()}`);
  }
}

customElements.define("vsr-leave", OpenInPlayground);
