/** The page's screen for a story or a challenge, and the story editor's preview. */

import { css, html, nothing } from "lit";
import { LEVELS, timelineView } from "../../pure/routes.js";
import { OPENING_ID } from "../../pure/story/library.js";
import { isPictureCue } from "../../pure/story/picture-cue.js";
import { branchOf, cardFuzz, challengeOf, openCard, showsCardPicture, showsGroups, showsTable } from "../../state/store.js";
import { isCued } from "../../state/story/cued-history.js";
import { cardExercise } from "../../state/story/exercise.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import { insetClass, insetStyles, isInset } from "../details/inset.js";
import { lazy } from "../lazy.js";
import { shared } from "../panel.js";
import { Screen } from "../shell/screen.js";
import { cards, freePlay, logTable, pair } from "../shell/secondary.js";
import { RENDER } from "../shell/views.js";
import "../stage/active-faults.js";
import "../stage/disabled-rules.js";
import "../stage/fault-tools.js";
import "../stage/narration.js";
import "../timeline/transport.js";
import { guidedScreen, guidedStyles, hasDecision, lessonClass, runBar, scrubber } from "./screen.js";

/** @import { Level } from "../../pure/routes.js" */
/** @import { State } from "../panel.js" */

const interactive = lazy("the tools", () => import("./interactive.js"));

/** The least widths at which the bar fits into one row, and the tools fit beside the card's buttons. */
const ONE_ROW_WIDTH = 1120;
const TWO_ROWS_WIDTH = 660;
/** The least width at which the card fits beside the cluster on a short screen. */
const TWO_COLUMNS_WIDTH = 600;
const VIEWS = { ...LEVELS, overview: { label: "Cluster" } };
/** In these steps the story explains the run, so the active faults are not listed. */
const NARRATED = ["card", "way", "end", "stuck"];

const styles = css`
  :host {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    container-type: size;
  }
  .scene {
    grid-template-columns: minmax(0, 1fr);
  }
  .context {
    display: flex;
    gap: 8px;
    align-items: center;
    min-width: 0;
  }
  vsr-groups {
    min-width: 0;
  }
  :is(.guided-tools, .guided-status, .context, vsr-transport) > [aria-busy="true"] {
    display: none;
  }
  /* A card that is still loading, or has failed to, moves nothing. */
  :is(.guided-screen, .scene) > .lazy:not(:first-child) {
    z-index: 4;
    grid-area: picture;
    place-self: end center;
    background: var(--sheet);
  }
  .scene > .lazy:not(:first-child) {
    grid-area: 1 / 1;
  }
  /* The prompt downloads with the status, which reports a failure. */
  .guided-screen > .lazy:has(+ .guided-status) {
    display: none;
  }
  button[slot="end"] {
    padding-inline: 7px;
  }
  .upright.challenge .guided-status {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    & > :is(vsr-narration, vsr-latest-requests) {
      grid-column: 1 / -1;
    }
    .context {
      grid-area: 1 / 2;
    }
  }
  :has(vsr-stage[has-field]) .guided-tools > vsr-send {
    display: none;
  }
  .guided-tools > vsr-send {
    flex: 1 1 190px;
    min-width: 0;
  }
  .wide vsr-send {
    max-width: 340px;
  }
  :host([preview]) .wide {
    --head-align: start;
    --head-margin: 20px 330px;
  }
  /* The author's controls leave a small window no room for the logs picture, so the preview scrolls. */
  :host([preview="full"]) {
    overflow: hidden auto;
    .upright:has(.guided-table) {
      min-height: 720px;
    }
  }
  /* A preview that shares a phone with the editor has room for the card and its picture. */
  :host([preview="small"]) .upright {
    grid-template: "words" auto "picture" minmax(0, 1fr) "next" auto / minmax(0, 1fr);
    & > :not(vsr-card, vsr-tool-prompt, .guided-picture), &::before, .guided-table {
      display: none !important;
    }
  }
`;

export class Guided extends Screen {
  /** @override */
  static properties = { ...Screen.properties, preview: {} };

  /** @override */
  static styles = [shared, segmentStyles, insetStyles, guidedStyles, styles];

  #width = 0;
  #sizes = new ResizeObserver(([{ contentRect }]) => {
    this.#width = contentRect.width;
    // Rendering at once would resize elements that have observers of their own.
    requestAnimationFrame(() => this.requestUpdate());
  });
  /** The view that this run was shown in. Its tab stays while the visitor looks at the cluster. @type {{ run: unknown, level: Level | "charts" } | null} */
  #otherView = null;
  /** The run, its actions and whether it played, when last rendered. @type {unknown[]} */
  #rendered = [];

  constructor() {
    super();
    /** Set in the editor, whose author can also send, go to any tick and choose any view. @type {"full" | "small" | null} */
    this.preview = null;
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#sizes.observe(this);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#sizes.disconnect();
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const { story, run, route } = state;
    return [
      openCard(state),
      isInset(state),
      isCued(state),
      this.#hasTable,
      this.#isIntroduction,
      showsCardPicture(state),
      cardFuzz(state),
      showsGroups(state),
      branchOf(state)?.telling,
      story.caption?.step,
      hasDecision(state),
      lessonClass(state),
      cardExercise(state)?.id,
      run.beside,
      timelineView(route),
      this.#isArmed,
      ...this.#activity,
    ];
  }

  get #activity() {
    const branch = branchOf(this.state);
    return [branch?.run, branch?.acts.length, this.state.playback.isPlaying];
  }

  get #isArmed() {
    return this.state.selection.tool !== null;
  }

  /** On a small screen, nothing may move under the finger. */
  get #hasTable() {
    return showsTable(this.state, this.size !== "wide");
  }

  /** Whether the first lesson has yet to ask its question, and the visitor has not reached for a tool or a card. */
  get #isIntroduction() {
    const { story, selection, run } = this.state;
    const { number = 0, count = 0 } = story.caption?.told ?? {};
    const isUnused = !selection.tool && openCard(this.state) === null && !run.frame?.data.read;
    return branchOf(this.state)?.telling?.name === OPENING_ID && number < count && isUnused;
  }

  /** @override */
  willUpdate() {
    this.#width ||= this.clientWidth;
    const level = timelineView(this.state.route);
    const { run, telling } = branchOf(this.state) ?? {};
    if (level !== "overview") this.#otherView = { run, level };
    else if (this.#otherView?.run !== run) this.#otherView = telling?.tags.includes("executor") ? { run, level: "executor" } : null;
  }

  /** @override */
  render() {
    const { app, state } = this;
    const { level } = state.route;
    const isPair = state.run.beside !== null;
    const hasTable = !isPair && level !== "executor" && this.#hasTable;
    const hasInset = isInset(state) && (this.size !== "wide" || this.preview !== null);
    const details = cards(html`<vsr-details class=${hasInset ? insetClass(state) : ""} .app=${app}></vsr-details>`);
    const sheet = cards(html`<vsr-sheet .app=${app}><vsr-details floating .app=${app}></vsr-details></vsr-sheet>`);
    const hasCard = openCard(state) !== null && !hasInset;
    const isStoryCard = isCued(state) && state.route.panel === null;
    const width = this.#width;
    const size = width < (this.size === "wide" ? TWO_ROWS_WIDTH : TWO_COLUMNS_WIDTH) ? "upright" : this.size;
    const controlsTime = this.preview !== null || challengeOf(state) !== null;
    const stepping = size === "wide" ? "inline" : "menu";
    const view = isPair ? pair(RENDER.compare(app, null)) : RENDER.cluster(app, null, hasTable);
    const crowded = size === "short" || width < TWO_ROWS_WIDTH ? "crowded" : "";
    const besideLanes = isPair && level !== "overview" ? "beside-lanes" : "";
    return guidedScreen(app, size, {
      isStacked: controlsTime || width < ONE_ROW_WIDTH,
      tabs: this.#tabs(),
      hasTimeline: timelineView(state.route) !== "overview" || (isPair && size === "wide" && !this.#hasTable),
      picture: html`<section class="scene ${crowded} ${besideLanes}" aria-label="Cluster">
        ${view}${hasInset ? details : nothing}
      </section>`,
      table: hasTable ? html`<div class="guided-table">${logTable(html`<vsr-logs .app=${app}></vsr-logs>`)}</div>` : nothing,
      details: hasCard && isStoryCard ? details : null,
      sheet: hasCard && !isStoryCard ? sheet : null,
      prompt: this.#isIntroduction ? nothing : interactive(html`<vsr-tool-prompt .app=${app}></vsr-tool-prompt>`),
      status: this.#status(),
      tools: isPair ? nothing : this.#tools(),
      steps: html`<vsr-transport .app=${app} .stepping=${controlsTime && !lessonClass(state) ? stepping : null}>
        ${controlsTime ? runBar(app) : scrubber(app)}
        <button slot="end" class="quiet" @click=${() => app.audience.openInFreePlay()}>Open in free play</button>
      </vsr-transport>`,
    });
  }

  /** @override */
  updated() {
    // A tool's targets, an action's effect and playback are in the cluster, which may be scrolled out of sight.
    const isActive = this.#activity.some((value, index) => value && value !== (this.#rendered[index] ?? value));
    if (this.#isArmed || isActive) this.renderRoot.querySelector(".upright .guided-picture")?.scrollTo(0, 0);
    this.#rendered = this.#activity;
  }

  #tabs() {
    const other = this.#otherView?.level;
    const overview = branchOf(this.state)?.telling?.cues.some(isPictureCue) ? { label: "Story" } : VIEWS.overview;
    const offered = other && { overview, [other]: other === "charts" ? LEVELS.overview : LEVELS[other] };
    const views = this.preview ? { ...VIEWS, overview } : offered;
    return views && tabList("View", views, timelineView(this.state.route), (view) => this.app.store.route.showView(view));
  }

  #status() {
    const { app, state } = this;
    const isNarrated = NARRATED.includes(state.story.caption?.step ?? "");
    return html`<vsr-active-faults class=${isNarrated ? "narrated" : ""} .app=${app}></vsr-active-faults>
      <vsr-narration .app=${app}></vsr-narration>
      ${this.#isIntroduction ? nothing : interactive(html`<vsr-latest-requests .app=${app}></vsr-latest-requests>`)}
      <div class="context">
        <vsr-disabled-rules .app=${app}></vsr-disabled-rules>
        ${showsGroups(state) ? freePlay(html`<vsr-groups .app=${app}></vsr-groups>`) : nothing}
      </div>`;
  }

  #tools() {
    const { app } = this;
    const hasSend = challengeOf(this.state)?.tools.some((tool) => tool === "send" || tool === "read") ?? this.preview !== null;
    return html`<vsr-fault-tools .app=${app}></vsr-fault-tools>${hasSend ? freePlay(html`<vsr-send .app=${app}></vsr-send>`) : nothing}`;
  }
}

customElements.define("vsr-guided", Guided);
