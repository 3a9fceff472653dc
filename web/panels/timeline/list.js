/** The one event list: what the timeline draws, or all events with their filters. */

import { css, html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { secondsText } from "../../pure/format.js";
import { LEVELS } from "../../pure/routes.js";
import { listOf } from "../../pure/strip/spans.js";
import { inTimeOrder, isMajor } from "../../pure/timeline/targets.js";
import { wholeStrip } from "../../state/strip.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import { Panel, shared } from "../panel.js";
import { drawn } from "./drawn.js";
import "./events.js";

/** @import { State } from "../panel.js" */

/** @typedef {{ key: string, tick: number, text: string, isBold: boolean, press: () => unknown }} Row */

const TABS = { list: { label: "On the timeline" }, events: { label: "All events" } };
const PAGE_ROWS = 300;

const styles = css`
  :host {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    height: 100%;
  }
  [role="tablist"] {
    justify-self: start;
    margin: 2px 18px 4px;
  }
  .rows {
    overflow: auto;
  }
  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  p {
    padding: 4px 18px;
  }
  li button {
    display: grid;
    grid-template-columns: minmax(46px, auto) minmax(0, 1fr);
    gap: 8px;
    width: 100%;
    padding: 5px 18px;
    border: 0;
    border-radius: 0;
    font-size: 14px;
    text-align: left;
    white-space: normal;
    overflow-wrap: anywhere;
    outline-offset: -2px;
  }
`;

export class TimelineList extends Panel {
  /** @override */
  static styles = [shared, segmentStyles, styles];

  #limit = PAGE_ROWS;
  /** During playback, the list keeps its own slower pace. */
  #onDrawn = () => this.state.playback.isPlaying || this.requestUpdate();

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    drawn.addEventListener("change", this.#onDrawn);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    drawn.removeEventListener("change", this.#onDrawn);
  }

  /** @override */
  get restMs() {
    return 250;
  }

  /** @override @param {Readonly<State>} state */
  watched({ route, run, playback }) {
    return [route, run.frame, run.seeking === null, playback.isPlaying];
  }

  /** @override */
  render() {
    const { app } = this;
    const tab = this.state.route.panel === "events" ? "events" : "list";
    return html`${tabList("Events to list", TABS, tab, (name) => app.store.route.showPanel(name))}
      ${tab === "events" ? html`<vsr-events .app=${app}></vsr-events>` : this.#list()}`;
  }

  #list() {
    const { level } = this.state.route;
    const rows = [...this.#spanRows(), ...this.#targetRows()].sort((a, b) => a.tick - b.tick);
    const hasUnlisted = level === "overview" && Boolean(wholeStrip(this.app)?.brief_faults.length);
    const showMore = () => {
      this.#limit += PAGE_ROWS;
      this.requestUpdate();
    };
    return html`<div class="rows">
      <ol aria-label="${LEVELS[level].label} as a list" @keydown=${moveFocus}>
        ${repeat(rows.slice(0, this.#limit), ({ key }) => key, item)}
      </ol>
      ${rows.length === 0 && drawn.viewport?.drawing ? html`<p class="soft">Nothing happens in this range.</p>` : nothing}
      ${rows.length > this.#limit ? html`<p><button @click=${showMore}>Show more</button></p>` : nothing}
      <p class="soft small" ?hidden=${!hasUnlisted}>Brief random faults, such as lost packets, are not listed.</p>
    </div>`;
  }

  /** Overview lists the outages, faults and primaries of the whole run, whatever its range. @returns {Row[]} */
  #spanRows() {
    const { store } = this.app;
    const strip = this.state.route.level === "overview" && wholeStrip(this.app);
    return (strip ? listOf(strip) : []).map(({ kind, from: tick, text, inspected }, index) => {
      const press = () => {
        store.takeOver();
        store.selection.inspect(inspected);
      };
      return { key: `span ${index}`, tick, text, isBold: kind === "outage", press };
    });
  }

  /** @returns {Row[]} */
  #targetRows() {
    const { viewport } = drawn;
    if (!viewport?.drawing) return [];
    const isOverview = viewport.name === "overview";
    const targets = viewport.drawing.targets.filter(({ selection }) => !(isOverview && "isOpen" in selection));
    return inTimeOrder(targets).map((target) => ({
      key: target.key,
      tick: target.position.tick,
      text: target.text,
      isBold: viewport.name === "messages" && isMajor(target),
      press: () => viewport.press(target),
    }));
  }
}

/** @param {Row} row @param {number} index */
function item({ tick, text, isBold, press }, index) {
  return html`<li><button tabindex=${index === 0 ? 0 : -1} @click=${press}>
    <span class="soft num">${secondsText(tick)}</span> <span>${isBold ? html`<b>${text}</b>` : text}</span>
  </button></li>`;
}

/** The list is one tab stop. @param {KeyboardEvent} event */
function moveFocus(event) {
  const buttons = [.../** @type {Element} */ (event.currentTarget).querySelectorAll("button")];
  const index = buttons.indexOf(/** @type {HTMLButtonElement} */ (event.target));
  const next = { ArrowUp: index - 1, ArrowDown: index + 1, Home: 0, End: buttons.length - 1 }[event.key];
  if (next === undefined) return;
  event.preventDefault();
  buttons[next]?.focus();
}

customElements.define("vsr-timeline-list", TimelineList);
