/** The screen of a run without a story: a picture, a sentence, the fault tools, the timeline and at most one card. */

import { html, nothing } from "lit";
import { classMap } from "lit/directives/class-map.js";
import { LEVELS } from "../../pure/routes.js";
import { LOGS } from "../../pure/table/choice.js";
import { openCard, showsGroups } from "../../state/store.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import "../data/requests.js";
import { cardSheet } from "../details/sheet.js";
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
import { Grip } from "./grip.js";
import "./playback.js";
import "./headline.js";
import { freePlayStyles } from "./styles.js";
import "./undo.js";

/** @import { Level } from "../../pure/routes.js" */
/** @import { State } from "../panel.js" */

/** @type {Record<string, { label: string, table: import("../../pure/table/choice.js").TableChoice | null }>} */
const PICTURES = {
  cluster: { label: "Cluster", table: null },
  logs: { label: "Logs", table: LOGS },
  disks: { label: "Disks", table: { mode: "disk", view: null, ops: null } },
};

/** @param {Readonly<State>} state */
function pictureOf({ selection: { table } }) {
  if (table === null) return "cluster";
  return table.mode === "disk" ? "disks" : "logs";
}

export class FreePlay extends Screen {
  /** @override */
  static styles = [shared, segmentStyles, freePlayStyles];

  #grip = new Grip(this);
  /** On a short screen, Overview's lanes take the place of the sentence, so they open only on request. */
  #wantsLanes = false;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const { route, run, jobs } = state;
    return [openCard(state), pictureOf(state), showsGroups(state), this.#hasLogs, this.#hasLanes, route, run.beside, jobs.estimate === null];
  }

  /** Logs and Disks give way to the cluster while a tool asks for its target. */
  get #hasLogs() {
    return pictureOf(this.state) !== "cluster" && this.state.selection.tool === null;
  }

  /** Where room is short, the whole-run bar stands in for the lanes. */
  get #hasLanes() {
    const { level, charts } = this.state.route;
    return this.size === "wide" || level !== "overview" || charts || this.#wantsLanes;
  }

  /** @param {Level} level */
  #zoom(level) {
    const { route } = this.app.store;
    this.#wantsLanes = true;
    route.zoom(level);
    if (level !== "overview" && !this.#hasLanes) route.closePanel();
  }

  #toggleLanes() {
    const { route, selection } = this.app.store;
    this.#wantsLanes = !this.#hasLanes;
    selection.clear();
    route.closePanel();
    route.setCharts(false);
  }

  /** @override */
  render() {
    const { state } = this;
    const hasCard = openCard(state) !== null;
    const classes = {
      screen: true,
      "with-card": hasCard,
      "with-pair": state.run.beside !== null,
      "with-lanes": this.#hasLanes,
      detailed: this.#hasLanes && state.route.level !== "overview",
    };
    return html`<div class=${classMap(classes)}>
      ${this.#picture()} ${this.#tryThis()} ${hasCard ? this.#card() : nothing} ${this.#timeline()}
    </div>`;
  }

  #tryThis() {
    const isCompact = this.size !== "wide";
    return html`<div class="goals"><vsr-try-this ?compact=${isCompact} .app=${this.app}></vsr-try-this></div>`;
  }

  #card() {
    return this.size === "upright" ? cardSheet(this.app) : html`<vsr-details .app=${this.app}></vsr-details>`;
  }

  /** @param {unknown} drawing */
  #scene(drawing) {
    return html`<section class="scene" aria-label="Cluster">${drawing}</section>`;
  }

  #picture() {
    const { app, state } = this;
    const choose = (/** @type {string} */ name) => app.store.selection.showTable(PICTURES[name].table);
    const tabs = html`<div class="pictures">${tabList("Picture", PICTURES, pictureOf(state), choose)}</div>`;
    if (state.run.beside) return html`${tabs}${this.#scene(pair(RENDER.compare(app, null)))}`;
    const logs = html`<div class="scene logs">${logTable(html`<vsr-logs switched .app=${app}></vsr-logs>`)}</div>`;
    // The tools come first in tab order, as in a story: the cluster has many stops.
    return html`<vsr-headline .app=${app}></vsr-headline>
      <vsr-narration headlined .app=${app}></vsr-narration>
      <div class="toolbar">
        <vsr-fault-tools .app=${app}></vsr-fault-tools>
        <vsr-undo .app=${app}></vsr-undo>
        <div class="send">${freePlay(html`<vsr-send .app=${app}></vsr-send>`)}</div>
      </div>
      ${tabs} ${this.#hasLogs ? logs : this.#scene(RENDER.cluster(app, null))}
      <vsr-tool-prompt .app=${app}></vsr-tool-prompt>
      <div class="status">
        <vsr-active-faults .app=${app}></vsr-active-faults>
        <vsr-disabled-rules .app=${app}></vsr-disabled-rules>
        <vsr-latest-requests .app=${app} .hasWrites=${true} .hasCluster=${!this.#hasLogs}></vsr-latest-requests>
      </div>`;
  }

  #timeline() {
    const { app, state } = this;
    const { route } = app.store;
    const { level, panel } = state.route;
    const isListed = panel === "list" || panel === "events";
    const toggleList = () => (isListed ? route.closePanel() : route.showPanel("list"));
    const groups = showsGroups(state) ? freePlay(html`<vsr-groups .app=${app}></vsr-groups>`) : nothing;
    // A small screen has no room for the groups beside the level's controls, so they take the place of the totals.
    const isDetailed = level !== "overview" || pictureOf(state) !== "cluster";
    const isGroupsTitle = this.size !== "wide" && isDetailed && showsGroups(state);
    const verb = this.#hasLanes ? "Hide" : "Show";
    const toggle = html`<button class="quiet lanes" @click=${this.#toggleLanes}>${verb} lanes</button>`;
    const extras = [isGroupsTitle ? nothing : groups, this.size !== "wide" && level === "overview" ? toggle : nothing];
    const lanes = html`<vsr-timeline .app=${app}>${extras}</vsr-timeline>`;
    return html`<section class="time" aria-label="Time">
      ${this.#hasLanes ? this.#grip.render() : nothing}
      <vsr-playback .app=${app} ?keeps-title=${isGroupsTitle}>
        <div slot="title">${isGroupsTitle ? groups : freePlay(html`<vsr-totals .app=${app}></vsr-totals>`)}</div>
        <div slot="end" class="levels">
          ${tabList("Timeline level", LEVELS, level, (name) => this.#zoom(name))}
          <button class="quiet" aria-expanded=${isListed} title="List the events" @click=${toggleList}>As a list</button>
        </div>
        ${state.jobs.estimate ? probability(html`<vsr-probability-strip .app=${app}></vsr-probability-strip>`) : nothing}
      </vsr-playback>
      ${this.#hasLanes ? lanes : html`<div class="track"><vsr-run-bar .app=${app}></vsr-run-bar>${extras}</div>`}
    </section>`;
  }
}

customElements.define("vsr-free-play", FreePlay);
