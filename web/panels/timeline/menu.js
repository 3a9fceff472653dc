/** The menu at the end of free play's playback row, with the rarer controls of the timeline and of playback. */

import { css, html, nothing } from "lit";
import { otherRepliesText } from "../../pure/strip/spans.js";
import { WHOLE_RUN } from "../../pure/timeline/range.js";
import { showsGroups } from "../../state/store.js";
import { drawn } from "./drawn.js";

/** @import { Transport } from "./transport.js" */

const WIDTH = 220;

export const timelineMenuStyles = css`
  #options > button {
    display: block;
    width: 100%;
    min-height: 32px;
    color: var(--ink);
    text-align: left;
  }
  #options > [aria-pressed="true"] {
    border-color: var(--edge);
    background: var(--press);
  }
  #options hr {
    margin: 4px 0;
    border: solid var(--rule);
    border-width: 1px 0 0;
  }
  #options > p {
    padding: 2px 12px;
  }
`;

export class TimelineMenu {
  #host;
  #isOpen = false;
  #totals = "";

  /** @param {Transport} host */
  constructor(host) {
    this.#host = host;
  }

  render() {
    const host = this.#host;
    const toggled = (/** @type {ToggleEvent} */ { newState }) => {
      this.#isOpen = newState === "open";
      host.requestUpdate();
    };
    const place = (/** @type {Event} */ event) => host.placeMenu(event, WIDTH);
    return html`<button class="icon quiet options" aria-label="Timeline options" title="Timeline options"
        popovertarget="options" @click=${place} @keydown=${host.keepEscape}>•••</button>
      <div id="options" popover role="group" aria-label="Timeline options"
        @beforetoggle=${toggled} @keydown=${host.keepEscape}>${this.#isOpen ? this.#items() : nothing}</div>`;
  }

  /** Zooming and stepping leave the menu open, since they are repeated. */
  #items() {
    const { app, state } = this.#host;
    const { route } = app.store;
    const isOverview = state.route.level === "overview";
    const hasCharts = isOverview && state.route.charts;
    const isWhole = isOverview && state.route.range === WHOLE_RUN;
    const inOverview = (/** @type {() => void} */ change) => () => {
      route.setLevel("overview");
      change();
    };
    const toggleCharts = inOverview(() => route.setCharts(!hasCharts));
    const toggleWhole = inOverview(() => route.setRange(isWhole ? null : WHOLE_RUN));
    const hidesMetadata = !showsGroups(state) && state.run.frame?.groups.length === 2;
    const stepTick = html`<button class="quiet" @click=${() => app.commands.stepTicks(1)}>Step one tick</button>`;
    return html`${this.#item("As a list", () => route.showPanel("list"))}
      ${this.#item("Charts", toggleCharts, hasCharts)}
      ${hidesMetadata ? this.#item("Metadata group", () => app.now.showGroup("meta")) : nothing}
      <hr />
      <button class="quiet" title="Key: +" @click=${() => drawn.viewport?.zoom(0.5)}>Zoom in</button>
      <button class="quiet" title="Key: −" @click=${() => drawn.viewport?.zoom(2)}>Zoom out</button>
      ${this.#item("Whole run", toggleWhole, isWhole)}
      <hr />
      ${state.route.level === "executor" ? nothing : stepTick} ${this.#host.runUntilButton("text")} ${this.#replies()}`;
  }

  /** @param {string} name @param {() => void} choose @param {boolean} [isPressed] */
  #item(name, choose, isPressed) {
    const press = () => {
      this.#host.closeMenus();
      choose();
    };
    return html`<button class="quiet" aria-pressed=${isPressed ?? nothing} @click=${press}>${name}</button>`;
  }

  /** The engine cannot be read during a seek, so the last totals stay. */
  #replies() {
    const headline = this.#host.app.now.strip(0, 0, 1)?.headline;
    if (headline) {
      const explanation = headline.refusals && " (the workload sends some invalid requests on purpose)";
      this.#totals = [headline.acknowledged, otherRepliesText(headline)].filter(Boolean).join(", ") + explanation;
    }
    return html`<hr /><p class="soft small num">${this.#totals}</p>`;
  }
}
