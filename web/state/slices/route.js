/** Which screen is shown, and what is open on it. */

import { SCREENS, VIEW_ROUTES } from "../../pure/routes.js";
import { Slice } from "./slice.js";

/** @import { BugTask, Level, PanelName, Screen, UrlView } from "../../pure/routes.js" */
/** @import { Range } from "../../pure/timeline/types.js" */

/**
 * @typedef {object} RouteState
 * @property {Screen} screen
 * @property {"guided" | "free"} runScreen the screen of the current run, also while another one is shown
 * @property {Level} level what the timeline shows
 * @property {Range | null} range the ticks that it shows; null follows the playhead
 * @property {{ span: Range | null } | null} opening set until the level has found the range to show
 * @property {boolean} charts whether Overview has its throughput and latency lanes
 * @property {BugTask} task the tab of Find bugs, or a choice within Fuzz this run
 * @property {"stories" | "topics" | "challenges"} section the course alone, or the list that is open under it
 * @property {PanelName | null} panel
 * @property {"share" | "keys" | "members" | null} dialog
 * @property {"link" | "command" | "image" | "clip" | "post" | "figure"} shareTab the part of Share that is shown
 * @property {import("../editor/session.js").EditorRequest | null} editor what the story editor was asked to open; null while it is closed
 * @property {boolean} isPresenting
 */

/** @returns {RouteState} */
const initial = () => ({
  screen: "free",
  runScreen: "free",
  level: "overview",
  range: null,
  opening: null,
  charts: false,
  task: "bug",
  section: "stories",
  panel: null,
  dialog: null,
  shareTab: "link",
  editor: null,
  isPresenting: false,
});

/** @extends {Slice<RouteState>} */
export class RouteSlice extends Slice {
  #store;

  /** @param {() => void} onChange @param {import("../store.js").Store} store */
  constructor(onChange, store) {
    super(initial(), onChange);
    this.#store = store;
  }

  /** Leaving a screen closes what was open on it. @param {Partial<RouteState> & { screen: Screen }} route */
  #go(route) {
    const isOther = route.screen !== this.value.screen;
    const { hasRun } = SCREENS[route.screen];
    this.#store.batch(() => {
      if (isOther) this.set({ panel: null, editor: null, isPresenting: hasRun && this.value.isPresenting });
      this.set(route);
      if (!hasRun) this.#store.playback.pause();
    });
  }

  /** Shows the current run, unless this screen already does. */
  showRun() {
    if (!SCREENS[this.value.screen].hasRun) this.#go({ screen: this.value.runScreen });
  }

  /** @param {boolean} isGuided whether a story or a challenge narrates the current run */
  setGuided(isGuided) {
    const runScreen = isGuided ? "guided" : "free";
    const { screen } = this.value;
    this.#go({ runScreen, screen: screen === this.value.runScreen ? runScreen : screen });
  }

  /** @param {Level} level */
  setLevel(level) {
    if (level !== this.value.level) this.set({ level, range: null, opening: null });
  }

  /**
   * Opens a level on the nearest activity: in the span, else of the selection, else near the playhead.
   * @param {Level} level
   * @param {Range | null} span pauses the run, which would leave it
   */
  zoom(level, span = null) {
    this.#store.batch(() => {
      if (span) this.#store.takeOver();
      this.showRun();
      this.set({ level, range: null, opening: { span } });
    });
  }

  /** @param {Range | null} range */
  setRange(range) {
    this.set({ range, opening: null });
  }

  /** @param {boolean} charts */
  setCharts(charts) {
    this.set({ charts });
  }

  /** @param {UrlView} view */
  showView(view) {
    const route = VIEW_ROUTES[view];
    if ("screen" in route) return this.#go(route);
    this.#store.batch(() => {
      this.showRun();
      this.setLevel(route.level);
      this.set(route);
    });
  }

  /** A panel takes the card's place. The selection stays only if the panel uses it. @param {PanelName} panel */
  showPanel(panel) {
    const { target, follow } = this.#store.state.selection;
    const isList = panel === "events" || panel === "list";
    const usesSelection = (panel === "faults" && target.kind === "replicas") || (isList && follow !== null);
    this.#store.batch(() => {
      if (!usesSelection) this.#store.selection.clear();
      this.set({ panel, isPresenting: false });
    });
  }

  /** @param {PanelName} panel */
  togglePanel(panel) {
    if (panel === this.value.panel) this.closePanel();
    else this.showPanel(panel);
  }

  closePanel() {
    if (this.value.panel !== null) this.set({ panel: null });
  }

  /** @param {RouteState["dialog"]} dialog */
  showDialog(dialog) {
    if (dialog === "share") this.share("link");
    else this.set({ dialog });
  }

  /** Pauses, so that every way to share shows the same moment. @param {RouteState["shareTab"]} shareTab */
  share(shareTab) {
    this.#store.playback.pause();
    this.set({ dialog: "share", shareTab });
  }

  /** @param {NonNullable<RouteState["editor"]>} editor */
  openEditor(editor) {
    this.#store.playback.pause();
    this.#go({ screen: "editor", editor, dialog: null, panel: null });
  }

  closeEditor() {
    if (this.value.screen === "editor") this.#go({ screen: this.value.runScreen });
  }

  /** @param {boolean} isPresenting */
  setPresenting(isPresenting) {
    if (isPresenting) this.showRun();
    this.set({ isPresenting, panel: isPresenting ? null : this.value.panel });
  }
}
