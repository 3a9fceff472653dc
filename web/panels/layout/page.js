/** Lays out the page: header, current view, side column and timeline. */

import { html, nothing } from "lit";
import { toggleExplore } from "../../browser/explore.js";
import { SCREENS, scenes, screenOf, VIEWS, viewOf } from "../../pure/screens.js";
import { plantedBugOf } from "../../pure/story/library.js";
import { LIST } from "../../pure/strip/spans.js";
import { tableCues } from "../../pure/table/choice.js";
import { branchOf, hidesRun, inspectedOf, showsGroups, showsTable } from "../../state/store.js";
import { hasUsedEditor } from "../editor/authoring.js";
import { guidedScreen, guidedStyles, scrubber } from "../guided/screen.js";
import { dockStyles, historyDock } from "../history/dock.js";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import "../data/writes.js";
import "../stage/active-faults.js";
import "../stage/fault-tools.js";
import "../stage/narration.js";
import "../stage/tool-prompt.js";
import "../story/card.js";
import "../timeline/timeline.js";
import "../timeline/transport.js";
import "./dialog-host.js";
import { editingStyles } from "./editing-styles.js";
import "./header.js";
import "./overlays.js";
import { pageStyles } from "./page-styles.js";
import { freePlay, probability } from "./secondary.js";
import "./side.js";
import { short, wide } from "./sizes.js";
import { tabList, tabStyles } from "./tab-list.js";
import { RENDER } from "./views.js";

const storyEditor = lazy("the story editor", () => import("../editor/editor.js"));

const logTable = lazy("the log table", () => import("../stage/matrix.js"));

const pair = lazy("the side-by-side view", () => import("./pair.js"));

const presenter = lazy("presenter mode", () => import("../presenter/presenter.js"));

const TABS = Object.fromEntries(scenes().filter((scene) => !VIEWS[viewOf(scene)].isScreen).map((scene) => [scene, { label: VIEWS[viewOf(scene)].tab ?? VIEWS[viewOf(scene)].label }]));

export class Page extends Panel {
  /** @override */
  static styles = [shared, tabStyles, pageStyles, editingStyles, dockStyles, guidedStyles];

  #wide = matchMedia(wide.cssText);
  #short = matchMedia(short.cssText);
  /** Whether the guided screen's bar fits into one row beside the side column. */
  #roomy = matchMedia("(width >= 1240px)");
  #wasEditing = false;
  #wasPanelOpen = false;
  #resized = () => this.requestUpdate();

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    for (const query of [this.#wide, this.#short, this.#roomy]) query.addEventListener("change", this.#resized);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    for (const query of [this.#wide, this.#short, this.#roomy]) query.removeEventListener("change", this.#resized);
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [this.#hasColumn, this.#hasSheet, state.areEventsOpen, state.phase, state.isPresenting, state.isExploring, showsGroups(state), this.#hasTable, this.#hasDock, branchOf(state)?.telling, state.editor === null, state.isDrawerOpen, state.caption === null, state.caption?.step, state.beside, !state.odds, state.scene, state.frame?.replica_count, disabledRules(state).join()];
  }

  /** @override */
  render() {
    const { app } = this;
    const { phase, isDrawerOpen, isExploring, editor } = this.state;
    if (phase === "failed") return html`<section class="document" role="alert"><h2>The playground cannot start.</h2><p>${this.state.failure}</p><button class="link" @click=${() => location.reload()}>Reload</button></section>`;
    if (phase !== "ready") return nothing;
    if (this.state.isPresenting) return presenter(html`<vsr-presenter .app=${app}></vsr-presenter>`);
    const screen = screenOf(this.state);
    if (screen === "search") {
      return html`<vsr-header .app=${app}></vsr-header>
        <vsr-banners .app=${app}></vsr-banners>
        <main class="search">${RENDER.bug(app, null)}<vsr-notices .app=${app}></vsr-notices></main>
        <vsr-dialog-host .app=${app}></vsr-dialog-host>`;
    }
    // In every layout the story card precedes the cluster in the DOM, so that Next is an early tab stop.
    return html`
      <vsr-header .app=${app} ?compact=${this.#isCompact}></vsr-header>
      <vsr-banners .app=${app}></vsr-banners>
      <main class="${screen} ${this.#hasSheet ? "panel-open" : ""} ${this.#hasColumn ? "" : "no-column"} ${editor ? "editing" : ""} ${this.#isCompact ? "compact" : ""} ${isExploring ? "exploring" : ""}">
        <aside aria-label="Details">
          ${this.#wide.matches && this.#hasColumn && !isDrawerOpen && hasUsedEditor() ? html`<vsr-authoring .app=${app}></vsr-authoring>` : nothing}
          <vsr-side .app=${app} .isSheet=${!this.#wide.matches || editor !== null}></vsr-side>
        </aside>
        ${screen === "guided" ? this.#guided() : this.#workspace(screen)}
        <vsr-notices .app=${app}></vsr-notices>
      </main>
      <vsr-dialog-host .app=${app}></vsr-dialog-host>
    `;
  }

  #guided() {
    const { app } = this;
    const { scene, beside, caption } = this.state;
    const isChallenge = caption?.step === "challenge";
    const hasTools = scene === "stage" && beside === null;
    const hasTable = hasTools && this.#hasTable;
    const isWide = this.#wide.matches && (!this.#hasColumn || this.#roomy.matches);
    return guidedScreen(app, isWide ? "wide" : this.#short.matches ? "short" : "upright", {
      picture: this.#scene(beside !== null, hasTable),
      table: hasTable ? html`<div class="guided-table">${logTable(html`<vsr-matrix .app=${app}></vsr-matrix>`)}</div>` : nothing,
      status: html`<vsr-active-faults class=${isNarrated(this.state) ? "narrated" : ""} .app=${app}></vsr-active-faults><vsr-narration .app=${app}></vsr-narration>
        <vsr-writes .app=${app} .only=${"read"}></vsr-writes>${this.#context(true)}${this.#authoring()}`,
      tools: hasTools
        ? html`<vsr-fault-tools .app=${app}></vsr-fault-tools>${isChallenge ? freePlay(html`<vsr-send .app=${app}></vsr-send>`) : nothing}`
        : nothing,
      steps: html`<vsr-transport .app=${app} .isBrief=${!isChallenge || !isWide}>${scrubber(app)}<div slot="end" class="explore">${this.#explore()}</div></vsr-transport>`,
    });
  }

  /** Free play and Explore. @param {"free" | "workbench"} screen */
  #workspace(screen) {
    const { app } = this;
    const { isDrawerOpen, editor } = this.state;
    // A phone in landscape has no room for the lanes.
    const hasLanes = SCREENS[screen].hasLanes && !this.#short.matches;
    return html`${this.#isCompact && this.#short.matches && !isDrawerOpen ? this.#card() : nothing}
      ${this.#switcher()} ${this.#view()}
      ${editor ? html`<div class="editor">${storyEditor(html`<vsr-editor .app=${app}></vsr-editor>`)}<button @click=${() => app.store.closeEditor()}>Cancel</button></div>` : nothing}
      <section class="time" aria-label="Time">
        <vsr-transport .app=${app} .hasLanes=${hasLanes}>
          ${screen === "free" ? html`<div slot="title">${freePlay(html`<vsr-totals .app=${app}></vsr-totals>`)}</div>` : nothing}
          ${this.state.odds ? probability(html`<vsr-odds .app=${app}></vsr-odds>`) : nothing}
          <vsr-timeline .app=${app} .hasLanes=${hasLanes} ?compact=${this.#isCompact}></vsr-timeline>
          <div slot="end" class="explore">${screen === "free" ? this.#lists(hasLanes) : nothing}${this.#explore()}</div>
        </vsr-transport>
      </section>`;
  }

  /** Each screen has its own button, so the focus is passed on. */
  #explore() {
    const toggle = async () => {
      toggleExplore(this.app.store);
      await this.updateComplete;
      await /** @type {Panel | null} */ (this.renderRoot.querySelector("vsr-transport"))?.updateComplete;
      /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(".explore [aria-expanded]"))?.focus({ preventScroll: true });
    };
    return html`<button aria-expanded=${this.state.isExploring} title="Show or hide the other views and the settings" @click=${toggle}>Explore</button>`;
  }

  /** @param {boolean} isPair @param {boolean | undefined} hasTable */
  #scene(isPair, hasTable) {
    const { app } = this;
    const { scene } = this.state;
    return html`<section class="scene ${this.#short.matches && this.state.caption ? "crowded" : ""}" aria-label=${TABS[scene].label}>
      ${isPair ? pair(RENDER.compare(app, null)) : RENDER[viewOf(scene)](app, null, hasTable)} ${this.#hasDock ? historyDock(app) : nothing}
    </section>`;
  }

  /** Closing the editor returns the focus to the button that opens it. @override */
  updated() {
    this.style.setProperty("--replicas", String(this.state.frame?.replica_count ?? 3));
    const isEditing = this.state.editor !== null;
    if (this.#wasEditing && !isEditing) /** @type {HTMLElement | null} */ (this.renderRoot.querySelector("vsr-authoring"))?.focus();
    this.#wasEditing = isEditing;
    // Closing a panel uncovers the cluster, so the history that the Invariants panel showed must not cover it again.
    const { isDrawerOpen, follow, scene, tab } = this.state;
    if (this.#wasPanelOpen && this.#hasDock && tab === "checks" && scene === "stage" && follow?.startsWith("I")) this.app.store.showHistory(null);
    this.#wasPanelOpen = isDrawerOpen;
  }

  /** Whether a story shares a small screen with Explore's views, the logs and the timeline. */
  get #isCompact() {
    const { caption, editor, scene, isExploring } = this.state;
    return caption !== null && isExploring && editor === null && !hidesRun(scene) && !this.#wide.matches;
  }

  /** On a small screen, nothing may move under the finger. */
  get #hasTable() {
    return showsTable(this.state, !this.#wide.matches);
  }

  /** Whether the history is inside the view, for lack of a side column. */
  get #hasDock() {
    const { follow, editor, isDrawerOpen, scene } = this.state;
    return follow !== null && !isDrawerOpen && VIEWS[viewOf(scene)].hasLogs === true && (!this.#wide.matches || editor !== null);
  }

  /** Whether a story, not a challenge, fills a small screen. The faults and the narration then go inside its card, so that they move nothing. */
  get #isStoryScreen() {
    return this.#isCompact && this.state.caption?.step !== "challenge";
  }

  #card() {
    const hasReaction = this.#isStoryScreen && this.state.scene === "stage" && this.state.beside === null;
    return html`<vsr-card class=${isNarrated(this.state) ? "narrated" : ""} .app=${this.app}>${hasReaction ? this.#reaction() : nothing}</vsr-card>`;
  }

  #reaction() {
    return html`<div class="reaction"><vsr-active-faults .app=${this.app}></vsr-active-faults><vsr-narration .app=${this.app}></vsr-narration></div>`;
  }

  /** Whether the side column has anything to show. A selection alone does not open it, since that would move the replica under the pointer. */
  get #hasColumn() {
    const { isDrawerOpen, areEventsOpen, follow } = this.state;
    const screen = screenOf(this.state);
    return SCREENS[screen].hasColumn || isDrawerOpen || (areEventsOpen && screen === "free") || follow !== null || inspectedOf(this.state) !== null;
  }

  /** Whether a panel or a card covers part of a small screen. */
  get #hasSheet() {
    return this.state.isDrawerOpen || (!this.#wide.matches && inspectedOf(this.state) !== null);
  }

  /** Free play's buttons for the event list, and for the list of spans where the strip has no room for its own. @param {boolean} hasLanes */
  #lists(hasLanes) {
    const { store } = this.app;
    const isOpen = this.state.areEventsOpen;
    if (this.#wide.matches) return html`<button class="quiet small" @click=${() => store.setEventsOpen(!isOpen)}>${isOpen ? "Hide events" : "Show events"}</button>`;
    return hasLanes ? nothing : html`<button class="quiet" aria-label="List outages, faults and primaries" @click=${() => store.inspect(LIST)}>List</button>`;
  }

  #switcher() {
    const { store } = this.app;
    const { scene, isDrawerOpen } = this.state;
    const isWide = this.#wide.matches;
    if (!this.state.isExploring) return nothing;
    const toggle = () => (isDrawerOpen ? store.closeDrawer() : store.showTab(this.state.selection.kind === "none" ? "events" : "inspector"));
    return html`<div class="views">
      ${tabList("Views", TABS, scene, (id) => {
        store.showScene(id);
        if (isWide) return;
        store.closeDrawer();
        // On a small screen, the history would cover the cluster.
        if (id === "stage") store.showHistory(null);
      })}
      ${isWide ? this.#context(true) : html`<button class="quiet" aria-expanded=${isDrawerOpen} @click=${toggle}>Details</button>`}
    </div>`;
  }

  /** The disabled rules, and the replication group on show. @param {boolean} hasGroups */
  #context(hasGroups) {
    const rules = disabledRules(this.state);
    const story = branchOf(this.state)?.telling;
    const label = story?.isBrokenRun && plantedBugOf(story) ? `Bug: ${story.title}` : `${rules.length === 1 ? "Rule" : "Rules"} disabled: ${rules.join(", ")}`;
    return html`<div class="context">
      ${rules.length === 0 ? nothing : html`<button class="disabled-rules" title=${label} @click=${() => this.app.store.showTab("protocol")}>${label}</button>`}
      ${hasGroups ? this.#groups() : nothing}
    </div>`;
  }

  #groups() {
    return showsGroups(this.state) ? freePlay(html`<vsr-groups .app=${this.app}></vsr-groups>`) : nothing;
  }

  #view() {
    const { app } = this;
    const { scene, beside, caption, editor } = this.state;
    const view = VIEWS[viewOf(scene)];
    const isWide = this.#wide.matches;
    const isPair = beside !== null && view.canCompare;
    const hasTools = view.hasTools && !isPair;
    const hasLogs = view.hasLogs && !isPair && (isWide || hasTools);
    const isChallenge = caption?.step === "challenge";
    const isSendOnTop = isWide || isChallenge;
    // A challenge's card and tools leave no room for the logs.
    const areLogsBelow = editor !== null || (this.#isCompact && isChallenge);
    const send = freePlay(html`<vsr-send .app=${app}></vsr-send>`);
    // What a card may refer to stays on its screen: the result of a read, and which group is shown.
    const isStoryScreen = this.#isStoryScreen;
    const writes = (/** @type {"read" | "writes" | null} */ only) => html`<vsr-writes .app=${app} .only=${only}></vsr-writes>`;
    const hasTable = hasLogs && this.#hasTable;
    const beneath = hasLogs && isWide ? writes(null) : hasLogs && isStoryScreen ? writes("read") : nothing;
    const logs = hasTable ? html`<div class="logs">${logTable(html`<vsr-matrix .app=${app}></vsr-matrix>`)}${beneath}</div>` : isWide ? nothing : beneath;
    const reaction = hasTools && !isStoryScreen ? this.#reaction() : nothing;
    const data = hasLogs && !isWide ? html`<div class="data">${isSendOnTop ? nothing : send}${writes(isStoryScreen ? "writes" : null)}</div>` : nothing;
    const story = branchOf(this.state)?.telling;
    // Without the row of tabs, the context goes into the toolbar.
    const context = isWide && !this.state.isExploring ? this.#context(true) : nothing;
    return html`<div class="work">
      <div class="screen ${isChallenge ? "challenge" : ""} ${tableCues(story?.cues).length > 0 ? "tables" : ""}">
        ${this.#isCompact && !this.#short.matches ? this.#card() : nothing}
        ${hasTools ? html`<div class="toolbar"><vsr-fault-tools .app=${app}></vsr-fault-tools>${isSendOnTop ? send : nothing}${context}</div>` : context}
        ${isStoryScreen ? this.#groups() : nothing}
        ${this.#scene(Boolean(isPair), hasTable)}
        ${hasTools ? html`<vsr-tool-prompt .app=${app}></vsr-tool-prompt>` : nothing}
        ${editor && caption ? this.#card() : nothing}
        ${isWide && hasLogs ? html`<div class="status ${hasTable ? "" : "with-writes"}">${reaction}${hasTable ? nothing : beneath}</div>` : reaction}
        ${this.#isCompact ? nothing : data}
        ${areLogsBelow ? nothing : logs}
      </div>
      ${this.#isCompact ? data : nothing}
      ${areLogsBelow ? logs : nothing}
      ${isWide ? nothing : this.#context(!isStoryScreen)}
      ${hasTools && !editor ? this.#authoring() : nothing}
    </div>`;
  }

  /** The buttons that lead back to the editor, unless the side column has them. */
  #authoring() {
    return (!this.#wide.matches || !this.#hasColumn) && hasUsedEditor() ? html`<vsr-authoring .app=${this.app}></vsr-authoring>` : nothing;
  }
}

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @returns {string[]} their ids
 */
function disabledRules({ frame }) {
  return frame?.mutations.filter(({ on }) => on).map(({ id }) => id) ?? [];
}

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @returns {boolean} whether the story explains the run, so that a phone does without the active faults and the narration
 */
function isNarrated({ caption }) {
  return caption !== null && ["card", "way", "end", "stuck"].includes(caption.step);
}

customElements.define("vsr-page", Page);
