/**
 * The side column. By default it shows the story card or the run strip's card, and the selection; a panel opened on request takes its
 * full height. On small screens only that panel or the strip's card is shown, as a sheet.
 */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { SCREENS, screenOf } from "../../pure/screens.js";
import { inspectedOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import "../story/card.js";
import { freePlay, historyPanel } from "./secondary.js";
import { tabList, tabStyles } from "./tab-list.js";
import { PANELS } from "./views.js";

export class Side extends Panel {
  /** @override */
  static properties = { ...Panel.properties, isSheet: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    tabStyles,
    css`
      :host {
        display: flex;
        flex-direction: column;
        height: 100%;
      }
      .bar {
        display: flex;
        align-items: center;
        padding: 0 6px;
        border-bottom: 1px solid var(--rule);
      }
      [role="tablist"] {
        flex: 1;
      }
      button[role="tab"] {
        flex: auto;
        padding: 0 2px;
        font-size: 13.5px;
      }
      .close {
        flex: none;
        width: 30px;
        padding: 0;
        font-size: 18px;
      }
      .panel {
        position: relative;
        flex: 2 1 0;
        min-height: 0;
        overflow: auto;
        overscroll-behavior: contain;
        outline-offset: -2px;
      }
      vsr-span-card {
        flex: 1 1 0;
      }
      /* Outside Explore, the column is open on demand, and holds cards. */
      :host(.cards) {
        gap: 10px;
        padding: 12px 16px 12px 0;
      }
      :host(.cards) > * {
        border: 1px solid var(--rule);
        border-radius: 10px;
        background: var(--paper);
      }
      :host(.cards) vsr-span-card {
        flex: 0 1 auto;
      }
      vsr-events {
        height: 100%;
      }
      vsr-card {
        flex: none;
        max-height: calc(100% - 40px);
        border-bottom: 1px solid var(--rule);
      }
      vsr-card:has(+ .selection) {
        max-height: 55%;
      }
      .selection {
        border-bottom: 1px solid var(--rule);
      }
      .selection .close {
        position: absolute;
        top: 7px;
        right: 6px;
      }
      .events {
        position: relative;
        flex: none;
      }
      .events > button {
        margin: 5px 7px;
      }
      .events.open {
        flex: 1 1 0;
        overflow: hidden;
      }
      /* Beside the list's Filter button. */
      .open > button {
        position: absolute;
        right: 56px;
      }
      vsr-history {
        flex: 0 1 auto;
        min-height: 120px;
        border-bottom: 1px solid var(--rule);
      }
      vsr-card:has(~ vsr-history) {
        max-height: 56%;
      }
      .selection:has(~ vsr-history) {
        min-height: 25%;
      }
      vsr-history ~ .open {
        min-height: 130px;
      }
      /* With no room for all three sections, hide the event list, unless it has the focus. */
      :is(vsr-card, .selection) ~ :is(.selection, vsr-history) ~ .open:not(:focus-within) {
        display: none;
      }
    `,
  ];

  #wasOpen = false;
  /** Where the focus returns when the panel closes. @type {Element | null} */
  #trigger = null;

  constructor() {
    super();
    this.isSheet = false;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    const { tab, isDrawerOpen, caption, selection, follow, areEventsOpen, scene } = state;
    return [
      screenOf(state),
      inspectedOf(state) === null,
      scene,
      areEventsOpen,
      tab,
      isDrawerOpen,
      caption === null,
      selection.kind,
      "op" in selection,
      follow === null,
    ];
  }

  /** @override */
  render() {
    const { app } = this;
    const { isDrawerOpen, caption, selection } = this.state;
    if (isDrawerOpen) return this.#panel();
    const screen = screenOf(this.state);
    const [isFree, isInspecting] = [!SCREENS[screen].hasColumn, inspectedOf(this.state) !== null];
    const spans = freePlay(html`<vsr-span-card .app=${app}></vsr-span-card>`);
    if (this.isSheet) return isInspecting ? spans : nothing;
    // The card would narrate a run that is not on screen.
    if (caption && this.state.scene === "fuzz") return this.#events();
    const details = html`<section class="panel selection" tabindex="0" aria-label="Selection">
      <button class="quiet close" aria-label="Clear the selection" @click=${() => app.store.clearSelection()}>×</button>
      ${PANELS.inspector.render(app)}
    </section>`;
    const history = this.state.follow === null ? nothing : historyPanel(html`<vsr-history .app=${app}></vsr-history>`);
    // A log entry's menu says all there is to say.
    const hasDetails = selection.kind !== "none" && !("op" in selection);
    const areEventsOpen = this.state.areEventsOpen && screen !== "guided";
    // The workbench always has its column, which lists the run's spans while there is nothing else to show.
    const hasSpans = isInspecting || (!isFree && !caption && !hasDetails && history === nothing && !areEventsOpen);
    const isOpen = !isFree || isInspecting || areEventsOpen || history !== nothing;
    const events = isFree ? (areEventsOpen ? html`<div class="events open">${PANELS.events.render(app)}</div>` : nothing) : this.#events();
    return html`${caption && !isFree ? html`<vsr-card .app=${app}></vsr-card>` : nothing} ${hasSpans ? spans : nothing} ${hasDetails && isOpen ? details : nothing} ${history} ${events}`;
  }

  /** The button is the same element open and closed, so that it keeps the focus. */
  #events() {
    const isOpen = this.state.areEventsOpen;
    return html`<div class="events ${isOpen ? "open" : ""}">
      <button class="quiet small" @click=${() => this.app.store.setEventsOpen(!isOpen)}>${isOpen ? "Hide events" : "Show events"}</button>
      ${isOpen ? PANELS.events.render(this.app) : nothing}
    </div>`;
  }

  #panel() {
    const { store } = this.app;
    const { tab } = this.state;
    const { label, render } = PANELS[tab];
    return html`<div class="bar">
        ${tabList("Panels", PANELS, tab, (id) => store.showTab(id))}
        <button class="quiet close" aria-label="Close the panel" @click=${() => store.closeDrawer()}>×</button>
      </div>
      ${keyed(tab, html`<div class="panel" role="tabpanel" tabindex="0" aria-label=${label}>${render(this.app)}</div>`)}`;
  }

  /** The panel is far from its triggers in tab order, so the focus follows it. @override */
  updated() {
    const { isDrawerOpen } = this.state;
    this.classList.toggle("cards", !SCREENS[screenOf(this.state)].hasColumn && !isDrawerOpen && !this.isSheet);
    if (isDrawerOpen === this.#wasOpen) return;
    this.#wasOpen = isDrawerOpen;
    let focused = document.activeElement;
    while (focused?.shadowRoot?.activeElement) focused = focused.shadowRoot.activeElement;
    if (isDrawerOpen) this.#trigger = focused;
    const isLost = focused === document.body;
    const target = isDrawerOpen ? !isLost && this.renderRoot.querySelector('[aria-selected="true"]') : isLost && this.#trigger;
    if (target instanceof HTMLElement) target.focus({ preventScroll: true });
  }
}

customElements.define("vsr-side", Side);
