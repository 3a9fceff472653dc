/** The screen of a run without a story: a picture, a sentence, the fault tools, the timeline and at most one card. */

import { html, nothing } from "lit";
import { classMap } from "lit/directives/class-map.js";
import { LOGS } from "../../pure/table/choice.js";
import { openCard, showsGroups } from "../../state/store.js";
import { isShared } from "../../state/what-happened/shown.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import "../data/requests.js";
import { cardSheet } from "../details/sheet.js";
import { shared } from "../panel.js";
import "../settings/run-controls.js";
import { Screen } from "../shell/screen.js";
import { freePlay, logTable, pair } from "../shell/secondary.js";
import { RENDER } from "../shell/views.js";
import "../stage/active-faults.js";
import "../stage/disabled-rules.js";
import "../stage/fault-tools.js";
import "../stage/narration.js";
import "../stage/tool-prompt.js";
import "./headline.js";
import { Side, sideStyles } from "./side.js";
import { freePlayStyles } from "./styles.js";
import { TimeSection, timeSectionStyles } from "./time-section.js";
import "./undo.js";
import { watchCaption, watchCaptionStyles } from "./watch-caption.js";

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
  static styles = [shared, segmentStyles, freePlayStyles, timeSectionStyles, sideStyles, watchCaptionStyles];

  #time = new TimeSection(this);
  #side = new Side(this);
  /** @type {{ isArmed: boolean, hasLanes: boolean } | null} */
  #rendered = null;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const { route, run, jobs } = state;
    const { isOpen, sharedLink, watch } = state.whatHappened;
    const side = [isOpen, sharedLink, watch, isShared(state), this.#side.isBesideCard, this.#side.isReading];
    const picture = [pictureOf(state), showsGroups(state), this.#hasLogs, run.beside];
    return [openCard(state), ...picture, ...side, this.#time.hasLanes, state.selection.tool !== null, route, jobs.estimate === null];
  }

  /** Logs and Disks give way to the cluster while a tool asks for its target. */
  get #hasLogs() {
    return pictureOf(this.state) !== "cluster" && this.state.selection.tool === null;
  }

  /** @override */
  render() {
    const { state } = this;
    const hasCard = openCard(state) !== null && !this.#side.isReading;
    const classes = {
      screen: true,
      "with-card": hasCard,
      "with-given-card": this.#side.isBesideCard,
      editing: openCard(state) === "edit",
      "with-pair": state.run.beside !== null,
      "with-lanes": this.#time.hasLanes,
      "with-charts": state.route.charts,
      "with-steps": state.whatHappened.sharedLink !== null,
      reading: this.#side.isReading,
      watching: state.whatHappened.watch !== null,
    };
    return html`<div class=${classMap(classes)}>
      ${this.#side.page()} ${watchCaption(state)}
      ${this.#picture()} ${this.#side.tabs()} ${hasCard ? this.#card() : nothing} ${this.#time.render()}
    </div>`;
  }

  /** @override */
  updated() {
    this.#side.keepFocus();
    const before = this.#rendered;
    const [isArmed, hasLanes] = [this.state.selection.tool !== null, this.#time.hasLanes];
    this.#rendered = { isArmed, hasLanes };
    if (!before || this.size !== "upright") return;
    // On a small phone, an armed tool's targets or the opened lanes may be out of sight.
    const reveal = (/** @type {string} */ selector) => this.renderRoot.querySelector(selector)?.scrollIntoView({ block: "nearest" });
    if (isArmed && !before.isArmed) reveal(".scene");
    else if (hasLanes && !before.hasLanes) reveal(".time");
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
}

customElements.define("vsr-free-play", FreePlay);
