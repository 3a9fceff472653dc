/** The screen of a run without a story: a picture, a sentence, the fault tools, the timeline and at most one card. */

import { html, nothing } from "lit";
import { classMap } from "lit/directives/class-map.js";
import { LEVELS } from "../../pure/routes.js";
import { LIST } from "../../pure/strip/spans.js";
import { LOGS } from "../../pure/table/choice.js";
import { inspectedOf, openCard, showsGroups } from "../../state/store.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import "../data/requests.js";
import "../details/details.js";
import { shared } from "../panel.js";
import "../settings/run-controls.js";
import { Screen } from "../shell/screen.js";
import { freePlay, logTable, pair, probability } from "../shell/secondary.js";
import { RENDER } from "../shell/views.js";
import "../stage/active-faults.js";
import "../stage/disabled-rules.js";
import "../stage/fault-tools.js";
import "../stage/narration.js";
import "../stage/tool-prompt.js";
import "../timeline/timeline.js";
import "../timeline/transport.js";
import { freePlayStyles } from "./styles.js";
import "./undo.js";

/** @import { State } from "../panel.js" */

/** @type {Record<string, { label: string, table: import("../../pure/table/choice.js").TableChoice | null }>} */
const PICTURES = {
  cluster: { label: "Cluster", table: null },
  logs: { label: "Logs", table: LOGS },
  disks: { label: "Disks", table: { mode: "disk", view: null, ops: null } },
};

/** The least height of a window that shows both the cluster and this level. */
const HEIGHT_FOR_BOTH = { messages: 700, charts: 700, executor: 840 };
/** A lower window has no room for a panel above the lanes, or for the log table under the cluster. */
const LOW_HEIGHT = 760;

/** @param {Readonly<State>} state */
function pictureOf({ selection: { table } }) {
  if (table === null) return "cluster";
  return table.mode === "disk" ? "disks" : "logs";
}

export class FreePlay extends Screen {
  /** @override */
  static styles = [shared, segmentStyles, freePlayStyles];

  /** The visitor's choice for the detailed levels, if any. @type {boolean | null} */
  #wantsCluster = null;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const { route, run, jobs } = state;
    return [
      openCard(state),
      pictureOf(state),
      showsGroups(state),
      this.#hasCluster,
      this.#hasTable,
      route.level,
      route.panel,
      run.beside,
      jobs.estimate === null,
    ];
  }

  /** A detailed level takes the whole screen if there is no room for the cluster above it. */
  get #hasCluster() {
    const { route, selection } = this.state;
    if (route.level === "overview" || selection.tool !== null) return true;
    return this.#wantsCluster ?? (this.size === "wide" && innerHeight >= HEIGHT_FOR_BOTH[route.level]);
  }

  /** Whether the cluster and the log table together would push Play out of the window. */
  get #isCramped() {
    return this.size !== "wide" && (innerHeight < LOW_HEIGHT || openCard(this.state) !== null);
  }

  /** Where the table replaces the cluster, it gives way to a tool, and to any card but a history. */
  get #hasTable() {
    const { tool, follow } = this.state.selection;
    const needsCluster = tool !== null || (openCard(this.state) !== null && follow === null);
    return pictureOf(this.state) !== "cluster" && !(this.#isCramped && needsCluster);
  }

  /** @override */
  render() {
    const { app, state } = this;
    const hasCluster = this.#hasCluster;
    const hasCard = openCard(state) !== null;
    const hasPair = hasCluster && state.run.beside !== null;
    const hasTable = !hasPair && this.#hasTable && !this.#isCramped;
    const classes = { screen: true, "with-card": hasCard, "with-pair": hasPair, "with-table": hasTable, "timeline-only": !hasCluster };
    return html`<div class=${classMap(classes)}>
      ${hasCluster ? this.#cluster() : nothing}
      ${hasCard ? html`<vsr-details .app=${app}></vsr-details>` : nothing}
      ${this.#timeline()}
    </div>`;
  }

  #toggleCluster() {
    this.#wantsCluster = !this.#hasCluster;
    this.requestUpdate();
  }

  /** @param {unknown} drawing */
  #scene(drawing) {
    return html`<section class="scene" aria-label="Cluster">${drawing}</section>`;
  }

  #cluster() {
    const { app } = this;
    if (this.state.run.beside) return this.#scene(pair(RENDER.compare(app, null)));
    const picture = pictureOf(this.state);
    const hasTable = this.#hasTable;
    // The tools come first in tab order, as in a story: the cluster has many stops.
    return html`<div class="toolbar">
        <vsr-fault-tools .app=${app}></vsr-fault-tools>
        <vsr-undo .app=${app}></vsr-undo>
        <div class="send">${freePlay(html`<vsr-send .app=${app}></vsr-send>`)}</div>
      </div>
      <div class="pictures">${tabList("Picture", PICTURES, picture, (name) => app.store.selection.showTable(PICTURES[name].table))}</div>
      <div class="picture">
        ${hasTable && this.#isCramped ? nothing : this.#scene(RENDER.cluster(app, null, hasTable))}
        ${hasTable ? html`<div class="logs">${logTable(html`<vsr-matrix .app=${app}></vsr-matrix>`)}</div>` : nothing}
      </div>
      <vsr-tool-prompt .app=${app}></vsr-tool-prompt>
      <div class="status">
        <div class="reaction"><vsr-active-faults .app=${app}></vsr-active-faults><vsr-narration .app=${app}></vsr-narration></div>
        <vsr-disabled-rules .app=${app}></vsr-disabled-rules>
        <vsr-latest-requests .app=${app} .hasWrites=${true} .hasCluster=${!(hasTable && this.#isCramped)}></vsr-latest-requests>
      </div>`;
  }

  #timeline() {
    const { app, state, size } = this;
    const { route, selection } = app.store;
    const { level, panel } = state.route;
    const fitsPanel = size === "wide" && innerHeight >= LOW_HEIGHT;
    const needsRoom = panel !== null || (size === "upright" && openCard(state) !== null && inspectedOf(state) === null);
    const hasLanes = level === "overview" && size !== "short" && (!needsRoom || fitsPanel);
    const spans = html`<button class="quiet" aria-label="List outages, faults and primaries" @click=${() => selection.inspect(LIST)}>Outages</button>`;
    const toggle = html`<button class="quiet" @click=${this.#toggleCluster}>${this.#hasCluster ? "Hide cluster" : "Show cluster"}</button>`;
    return html`<section class="time" aria-label="Time">
      <vsr-transport .app=${app}>
        <div slot="title">${freePlay(html`<vsr-totals .app=${app}></vsr-totals>`)}</div>
        <div slot="end" class="levels">
          ${tabList("Timeline level", LEVELS, level, (name) => route.setLevel(name))}
          <button class="quiet" aria-expanded=${panel === "events"} title="List the events" @click=${() => route.togglePanel("events")}>As a list</button>
        </div>
        ${state.jobs.estimate ? probability(html`<vsr-probability-strip .app=${app}></vsr-probability-strip>`) : nothing}
        <div class="track ${hasLanes ? "lanes" : ""}">
          <vsr-timeline .app=${app} .hasLanes=${hasLanes}></vsr-timeline>
          ${size === "short" && level === "overview" ? spans : nothing}
          ${showsGroups(state) ? freePlay(html`<vsr-groups .app=${app}></vsr-groups>`) : nothing}
          ${level === "overview" ? nothing : toggle}
        </div>
      </vsr-transport>
      ${level === "overview" ? nothing : html`<section class="level ${level}" aria-label=${LEVELS[level].label}>${RENDER[level](app, null)}</section>`}
    </section>`;
  }
}

customElements.define("vsr-free-play", FreePlay);
