/**
 * Free play's two tabs, What happened and Try this. A wide screen has a column for them. A small one has a line with
 * both, and What happened then takes the place of the controls.
 */

import { css, html, nothing } from "lit";
import { SITE_LINE } from "../../pure/help/site-line.js";
import { openCard } from "../../state/store.js";
import { isCardGiven } from "../../state/what-happened/arrivals.js";
import { isShared } from "../../state/what-happened/shown.js";
import { focusedElement } from "../controls/focus.js";
import { short, upright, wide } from "../controls/sizes.js";
import { tabList } from "../controls/tab-list.js";
import { freePlay } from "../shell/secondary.js";
import "../what-happened/what-happened.js";

/** @import { Screen } from "../shell/screen.js" */

const TABS = { told: { label: "What happened" }, goals: { label: "Try this" } };

export const sideStyles = css`
  @media ${wide} {
    .goals {
      display: grid;
      grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    }
    .goals [role="tablist"] {
      gap: 18px;
      margin-inline: 16px;
      padding: 0;
      border-bottom: 1px solid var(--rule);
      border-radius: 0;
      background: none;
    }
    .goals button[role="tab"] {
      min-height: 36px;
      margin-bottom: -1px;
      padding: 0;
      border: 0;
      border-bottom: 2px solid transparent;
      border-radius: 0;
      color: var(--soft);
      font-size: 15px;
      font-weight: 600;
    }
    .goals button[role="tab"][aria-selected="true"] {
      border-color: var(--ink);
      color: var(--ink);
    }
    [role="tabpanel"] {
      padding: 8px 16px;
      overflow: hidden auto;
      outline-offset: -2px;
      scrollbar-width: thin;
    }
    /* The card that came with a shared URL shares the column. */
    .screen.with-given-card > .goals {
      align-self: start;
      height: calc(58% - 14px);
      visibility: visible;
    }
    .screen.with-given-card > vsr-details {
      align-self: end;
      height: calc(42% - 14px);
    }
  }
  @media ${upright}, ${short} {
    .goals {
      display: flex;
      gap: 12px;
    }
    .goals > button.quiet {
      flex: none;
      min-height: 24px;
      padding: 0;
      outline-offset: -2px;
      color: var(--ink);
    }
    .goals > vsr-try-this {
      min-width: 0;
    }
    .told {
      display: none;
      outline: none;
    }
    .screen.reading {
      & > :not(.told, .scene, .leave) {
        display: none;
      }
      .told {
        grid-area: told;
        display: block;
        padding: 6px 12px;
        background: var(--sheet);
      }
      .leave {
        grid-area: leave;
        padding: 5px 12px;
        border-top: 1px solid var(--rule);
        background: var(--paper);
      }
      .leave button {
        width: 100%;
        min-height: 36px;
        font-weight: 600;
      }
    }
    .site {
      margin-bottom: 4px;
      color: var(--soft);
      font-size: 13px;
    }
  }
  @media ${upright} {
    .screen.reading:not(.with-pair) {
      grid-template: "told" auto "picture" minmax(170px, 1fr) "leave" auto / minmax(0, 1fr);
      height: auto;
      min-height: 100%;
      .told {
        border-bottom: 1px solid var(--rule);
      }
      .leave {
        position: sticky;
        bottom: 0;
        z-index: 5;
      }
    }
  }
  @media ${short} {
    .screen.reading:not(.with-pair) {
      grid-template: "picture told" minmax(0, 1fr) "leave told" auto / minmax(0, 1fr) 66%;
      .told {
        overflow: hidden auto;
        border-left: 1px solid var(--rule);
      }
    }
  }
`;

/** @param {Screen["state"]} state @returns {boolean} whether the open card has What happened in it */
function hasOwnSteps(state) {
  const card = openCard(state);
  return card === "outage" || card === "write" || (card === "verdict" && state.selection.follow !== null);
}

export class Side {
  #screen;
  #wasReading = false;

  /** @param {Screen} screen */
  constructor(screen) {
    this.#screen = screen;
  }

  /** The card that came with a shared URL covers the tab only if it shows the same, with the same room. */
  get isBesideCard() {
    const { state, size } = this.#screen;
    return openCard(state) !== null && isCardGiven(state) && !(size === "wide" && hasOwnSteps(state));
  }

  get #isUnderCard() {
    return openCard(this.#screen.state) !== null && !this.isBesideCard;
  }

  /** Whether What happened fills a small screen. It gives way to whatever needs the cluster. */
  get isReading() {
    const { state, size } = this.#screen;
    const { isOpen } = state.whatHappened;
    const isNeeded = state.selection.tool || state.run.beside || this.#isUnderCard;
    return size !== "wide" && isOpen && !isNeeded;
  }

  /** The column, or on a small screen the line that opens either tab. */
  tabs() {
    const { app, state, size } = this.#screen;
    const goals = freePlay(html`<vsr-try-this ?compact=${size !== "wide"} .app=${app}></vsr-try-this>`);
    const { isOpen } = state.whatHappened;
    const open = (/** @type {boolean} */ opens) => app.store.whatHappened.setOpen(opens);
    if (size !== "wide") {
      return html`<div class="goals">
        <button class="quiet" @click=${() => open(true)}>${TABS.told.label} <span aria-hidden="true">›</span></button>
        ${goals}
      </div>`;
    }
    const tab = isOpen ? "told" : "goals";
    return html`<div class="goals">
      ${tabList("Side panel", TABS, tab, (chosen) => open(chosen === "told"))}
      <div role="tabpanel" tabindex="0" aria-label=${TABS[tab].label}>
        ${isOpen ? this.#whatHappened(this.#isUnderCard) : goals}
      </div>
    </div>`;
  }

  /** What happened on a small screen. */
  page() {
    const { app, state, size } = this.#screen;
    if (size === "wide" || !state.whatHappened.isOpen) return nothing;
    const site = html`<p class="site">${SITE_LINE}</p>`;
    const close = () => app.store.whatHappened.setOpen(false);
    const leave = html`<div class="leave"><button class="main" @click=${close}>Show the controls</button></div>`;
    // After Watch the cluster stays, so that the touch which ends it does not land on a step.
    return html`<div class="told" tabindex="-1" @watch=${close}>
        ${isShared(state) ? site : nothing}${this.#whatHappened(!this.isReading)}
      </div>
      ${this.isReading ? leave : nothing}`;
  }

  /** @param {boolean} isCovered */
  #whatHappened(isCovered) {
    return html`<vsr-what-happened .app=${this.#screen.app} .isCovered=${isCovered}></vsr-what-happened>`;
  }

  /** Call this after each render. The button that opens or closes the page disappears, so the focus moves on. */
  keepFocus() {
    const { isReading } = this;
    const { renderRoot, state } = this.#screen;
    if (isReading === this.#wasReading) return;
    this.#wasReading = isReading;
    const focused = focusedElement();
    const isLost = focused === document.body || focused?.getClientRects().length === 0;
    if (!isLost || !navigator.userActivation?.hasBeenActive || openCard(state) !== null) return;
    /** @type {HTMLElement | null} */ (renderRoot.querySelector(isReading ? ".told" : ".goals > button"))?.focus();
  }
}
