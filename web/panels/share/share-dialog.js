/** The Share dialog: three tabs of two parts each. It hangs from the top and only its body scrolls, so the tabs never move. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { shownPuzzle } from "../../browser/puzzle.js";
import { SCREENS } from "../../pure/routes.js";
import { Dialog } from "../controls/dialog.js";
import { tabList, tabStyles } from "../controls/tab-list.js";
import { shared } from "../panel.js";
import { PARTS, partsOf, TABS } from "./share-tab.js";

/** @import { State } from "../panel.js" */

export class ShareDialog extends Dialog {
  /** @override */
  static styles = [
    shared,
    Dialog.dialogStyles,
    tabStyles,
    css`
      dialog[open] {
        --gap: clamp(8px, 10vh - 48px, 64px);
        --side: clamp(14px, 4vw, 22px);
        display: flex;
        flex-direction: column;
        max-width: none;
        max-height: calc(100dvh - 2 * var(--gap));
        margin-top: var(--gap);
        padding: min(18px, 2vh) 0 0;
      }
      @media (min-width: 960px) {
        dialog:has(.figure) {
          width: min(1320px, 100vw - 48px);
        }
        [role="tablist"] {
          align-self: center;
          width: 558px;
        }
      }
      .top {
        margin: 0 var(--side);
      }
      [role="tablist"] {
        flex: none;
        padding: 0 var(--side);
        border-bottom: 1px solid var(--rule);
      }
      [role="tab"] {
        flex: 1;
      }
      [role="tabpanel"] {
        padding: 14px var(--side) 20px;
        overflow: auto;
        overscroll-behavior: contain;
        /* A focused field must clear the sticky Copy button. */
        scroll-padding-bottom: 50px;
      }
    `,
  ];

  /** Whether the visitor has chosen to share their answer, and not the puzzle. Each opening forgets it. */
  #isOwn = false;

  /** @override */
  get dialogName() {
    return /** @type {const} */ ("share");
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.route.shareTab];
  }

  /** @override */
  render() {
    const { dialog, screen, shareTab } = this.state.route;
    const title = SCREENS[screen].hasRun && !shownPuzzle(this.state) ? "Share this run" : "Share";
    if (dialog !== "share") {
      this.#isOwn = false;
      return this.frame(title, nothing);
    }
    const { route } = this.app.store;
    const { tab } = PARTS[shareTab];
    const tabs = tabList("Ways to share", TABS, tab, (next) => next !== tab && route.share(partsOf(next)[0][0]));
    const body = html`<vsr-share-tab class=${shareTab === "figure" ? "figure" : ""} role="tabpanel"
      aria-label=${TABS[tab].label} .app=${this.app} .isOwn=${this.#isOwn} @choose=${this.#choose}></vsr-share-tab>`;
    // A new body starts scrolled to its top.
    return this.frame(title, html`${tabs}${keyed(tab, body)}`);
  }

  /** @param {CustomEvent<boolean>} event */
  #choose({ detail: isOwn }) {
    this.#isOwn = isOwn;
    this.requestUpdate();
  }

  /** @override */
  updated() {
    const wasOpen = this.renderRoot.querySelector("dialog")?.open;
    super.updated();
    if (!wasOpen) /** @type {HTMLElement | null} */ (this.renderRoot.querySelector("vsr-share-tab"))?.focus();
  }
}

customElements.define("vsr-share-dialog", ShareDialog);
