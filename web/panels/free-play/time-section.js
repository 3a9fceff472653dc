/** Free play's playback row and timeline. On a small screen, the timeline is one line until it is opened. */

import { css, html, nothing } from "lit";
import { LEVELS } from "../../pure/routes.js";
import { showsGroups } from "../../state/store.js";
import { tabList } from "../controls/tab-list.js";
import { freePlay, probability } from "../shell/secondary.js";
import "../timeline/timeline.js";
import { Grip } from "./grip.js";
import "./playback.js";

/** @import { Level } from "../../pure/routes.js" */
/** @import { Screen } from "../shell/screen.js" */

export const timeSectionStyles = css`
  button[slot="toggle"] {
    display: flex;
    gap: 5px;
    align-items: center;
    min-height: 36px;
    padding: 0 4px;
    color: var(--ink);
    font-size: 14px;
    font-weight: 600;
  }
  [slot="toggle"] svg {
    width: 8px;
    fill: currentColor;
  }
  [slot="toggle"][aria-expanded="true"] svg {
    rotate: 180deg;
  }
`;

export class TimeSection {
  #screen;
  #grip;
  #isOpened = false;

  /** @param {Screen} screen */
  constructor(screen) {
    this.#screen = screen;
    this.#grip = new Grip(screen);
  }

  get #isDetailed() {
    const { level, charts } = this.#screen.state.route;
    return level !== "overview" || charts;
  }

  get hasLanes() {
    return this.#screen.size === "wide" || this.#isOpened || this.#isDetailed || this.#screen.state.selection.target.kind === "edit";
  }

  #toggle = () => {
    const { store } = this.#screen.app;
    store.batch(() => {
      this.#isOpened = !this.hasLanes;
      // A fault is edited on its lanes.
      if (store.state.selection.target.kind === "edit") store.selection.clear();
      store.route.setLevel("overview");
      store.route.setCharts(false);
    });
  };

  render() {
    const { app, state, size } = this.#screen;
    const { hasLanes } = this;
    // A timeline that a URL or a card has opened stays open on the way back to Overview.
    this.#isOpened ||= size !== "wide" && hasLanes;
    const hasGrip = hasLanes && (this.#isDetailed || this.#grip.isUsed);
    const toggle = html`<button slot="toggle" class="quiet" aria-expanded=${hasLanes} @click=${this.#toggle}>
      Timeline <svg viewBox="0 0 8 6" aria-hidden="true"><path d="M0 6h8L4 0Z" /></svg>
    </button>`;
    const estimate = html`<vsr-probability-strip .app=${app}></vsr-probability-strip>`;
    return html`<section class="time" aria-label="Time">
      ${hasGrip ? this.#grip.render() : nothing}
      <vsr-playback .app=${app} .isFolded=${!hasLanes}>
        ${hasLanes ? this.#totalsAndLevels() : html`<vsr-run-bar slot="line" .app=${app}></vsr-run-bar>`}
        ${size === "wide" ? nothing : toggle} ${state.jobs.estimate ? probability(estimate) : nothing}
      </vsr-playback>
      ${hasLanes ? this.#lanes() : nothing}
    </section>`;
  }

  #totalsAndLevels() {
    const { app, state } = this.#screen;
    const open = (/** @type {Level} */ level) => app.store.route.zoom(level);
    return html`<div slot="title">${freePlay(html`<vsr-totals .app=${app}></vsr-totals>`)}</div>
      <div slot="levels" class="levels">${tabList("Timeline level", LEVELS, state.route.level, open)}</div>`;
  }

  #lanes() {
    const { app, state } = this.#screen;
    const groups = showsGroups(state) ? freePlay(html`<vsr-groups .app=${app}></vsr-groups>`) : nothing;
    return html`<vsr-timeline .app=${app} .hasZoom=${false}>${groups}</vsr-timeline>`;
  }
}
