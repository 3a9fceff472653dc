/**
 * Keeps the address bar and the browser's history in step with the page.
 *
 * A visit is one run on one screen. It has a history entry, and one more for each layer that opens on top, so that Back closes the layer.
 * Moving between the entries of a visit never changes the run. A page cannot delete an entry, so Back and Forward skip those whose layer was closed.
 */

import { runOf, valueIn } from "../pure/link.js";
import { PANEL_NAMES, upgradeViews } from "../pure/routes.js";
import { showsFinale } from "../pure/rule/exercise.js";
import { noteIn, withNote } from "../pure/share/note.js";
import { toldUntilIn, withToldUntil } from "../pure/share/told-range.js";
import { queryForm } from "../pure/share/url-forms.js";
import { hasPendingRule, withPendingRule } from "../state/challenge/solution.js";
import { openLayers } from "../state/navigation/layers.js";
import { pausedCard } from "../state/navigation/places.js";
import { receivedNote } from "../state/slices/notes.js";
import { branchOf } from "../state/store.js";
import { goToCard } from "../state/story/moves.js";
import { untilToShare } from "../state/what-happened/arrivals.js";
import { sharedUntil } from "../state/what-happened/shown.js";
import { currentUrl } from "./current-url.js";
import { pageUrl, showExtras, showRoute, showView, viewQuery } from "./view-query.js";

/** @import { App } from "../state/parts.js" */
/** @import { State } from "../state/store.js" */

/**
 * @typedef {object} Entry what the URL of a history entry does not say. An earlier release may have written it, with other fields
 * @property {string} visit
 * @property {number} depth the number of open layers that it stands for
 * @property {boolean} isFirst of its visit
 * @property {State["route"]["panel"]} panel
 * @property {State["selection"]["target"]} [target]
 * @property {number | null} pausedCard
 * @property {string | null} words the text of a story that is too long for the URL
 */

/** Safari throws after a hundred changes in thirty seconds. */
const WRITE_MS = 500;

/** Reloads the page as it is shown. Writes to the address are throttled, so a plain reload could lose the latest action or view. */
export function reloadPage() {
  dispatchEvent(new Event("vsr-reload"));
  location.reload();
}

/** For the history, the editor is a layer on its run's screen, and the finale is a screen. @param {State} state */
function screenOf(state) {
  if (showsFinale(state)) return "finale";
  return state.route.screen === "editor" ? state.route.runScreen : state.route.screen;
}

/** “Review another” stays on the finale's screen. @param {State} previous @param {State} state */
function leavesReview(previous, state) {
  const { review } = previous.jobs.exercise;
  return showsFinale(previous) && Boolean(review) && review !== state.jobs.exercise.review;
}

const newVisit = () => ({ visit: Math.random().toString(36).slice(2), depth: 0, isFirst: true });

export class Address {
  #app;
  /** The state before the latest change, which is what a history entry that is being left must keep. */
  #previous;
  #position = newVisit();
  /** The entry that the visitor last navigated to. */
  #visited = this.#position;
  /** The URL, its run and the entry, as last opened or written. */
  #known = { href: "", hash: "", entry: "" };
  /** The number of history entries that are being opened. */
  #restoring = 0;
  #timer = 0;
  #writtenAt = 0;

  /** @param {App} app */
  constructor(app) {
    this.#app = app;
    this.#previous = app.store.state;
  }

  /** Opens the current URL, and follows the page from then on. @param {() => void} onOpened @returns {() => void} stops it */
  follow(onOpened) {
    const listeners = new AbortController();
    const { signal } = listeners;
    // Entries that differ in their query or state fire only popstate.
    for (const type of ["popstate", "hashchange"]) addEventListener(type, () => this.#navigated(type), { signal });
    addEventListener("vsr-reload", () => this.#write(), { signal });
    const unsubscribe = this.#app.store.subscribe((state) => this.#changed(state));
    void this.#restore(false).then((isShown) => isShown && onOpened());
    return () => {
      listeners.abort();
      unsubscribe();
      clearTimeout(this.#timer);
    };
  }

  /** The bare address stays bare while the opening plays, since a visitor may want to copy or bookmark it. @param {State} state */
  #linkOf(state) {
    const { run, story } = state;
    const { hash } = this.#known;
    // Back at the cover, the address must not keep the position of a later card.
    const isReading = hash !== "" && story.caption !== null && (story.caption.told.number > 0 || valueIn(hash, "at") !== null);
    return run.hasActed || isReading || hasPendingRule(state) ? this.#app.now.link() : hash;
  }

  /** A URL that was rejected keeps its note while it is being corrected. @param {State} state */
  #noteOf(state) {
    const isRejected = !state.run.hasActed && state.notices.broken?.link === this.#known.hash.slice(1);
    return isRejected ? noteIn(currentUrl().search) : receivedNote(state);
  }

  /** The note of the URL that is being opened. An edit of the run in the address bar leaves the last run's note behind it. */
  #arrivingNote() {
    const { href, hash } = this.#known;
    const { run, notices } = this.#app.store.state;
    const url = currentUrl();
    const note = url.hash === "" ? "" : noteIn(url.search);
    const isCorrected = notices.broken !== null && !notices.broken.isRunKept && !run.hasActed;
    const isOtherRun = href !== "" && history.state === null && runOf(url.hash) !== runOf(hash) && !isCorrected;
    return isOtherRun && note === noteIn(new URL(queryForm(href)).search) ? "" : note;
  }

  /** @param {State} state */
  #changed(state) {
    const previous = this.#previous;
    this.#previous = state;
    const { given, earlier } = state.run;
    if (given && given !== previous.run.given) {
      if (!earlier && this.#restoring === 0) this.#leave(previous);
      this.#position = newVisit();
      // The new entry gets its query once its run is shown.
      const url = pageUrl(given.link, "");
      this.#put(url === location.href ? "replaceState" : "pushState", state, url);
    }
    if (this.#restoring > 0) return;
    const depth = openLayers(state).length;
    if (state.run.isOpening || earlier) {
      if (this.#position.isFirst) this.#position.depth = depth;
    } else if (screenOf(state) !== screenOf(previous) || leavesReview(previous, state)) {
      this.#push(previous, state, { ...newVisit(), depth });
    } else if (depth > this.#position.depth) {
      this.#push(previous, state, { ...this.#position, depth, isFirst: false });
    } else if (this.#position.isFirst) {
      this.#position.depth = depth;
    }
    // An action, a new run or another rule to write must survive a reload or Back that follows at once.
    const isRunChanged = branchOf(state)?.acts !== branchOf(previous)?.acts || state.run.hasActed !== previous.run.hasActed;
    const isStepChanged = state.story.isFixing !== previous.story.isFixing;
    const isRuleChanged = hasPendingRule(state) !== hasPendingRule(previous);
    const isUrgent = isRunChanged || isStepChanged || isRuleChanged || state.jobs.exercise !== previous.jobs.exercise;
    if (isUrgent) this.#writtenAt = -WRITE_MS;
    if (isUrgent || this.#timer === 0) this.#writeIn(this.#writtenAt + WRITE_MS - performance.now());
  }

  /** @param {number} ms */
  #writeIn(ms) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#write(), Math.max(0, ms));
  }

  /** @param {State} previous @param {State} state @param {ReturnType<typeof newVisit>} position */
  #push(previous, state, position) {
    this.#leave(previous);
    this.#position = position;
    this.#put("pushState", state);
  }

  /** Without a pending rule, so that Back returns to its editor and not to its replay. @param {State} state */
  #leave(state) {
    this.#put("replaceState", state, this.#urlOf(state, this.#linkOf(state)));
  }

  /** @param {State} state @param {string} link */
  #urlOf(state, link) {
    const note = this.#noteOf(state);
    // Until the visitor takes over, the address keeps the position that it came with.
    const until = state.run.hasActed ? untilToShare(state, state.run.shown.tick, note) : sharedUntil(state);
    return withNote(withToldUntil(pageUrl(link, viewQuery(state)), until), note);
  }

  #write() {
    clearTimeout(this.#timer);
    this.#timer = 0;
    const { store, now } = this.#app;
    const { trap, earlier, phase } = store.state.run;
    // If the run differs, the visitor has navigated, and the browser is about to say so.
    if (currentUrl().hash !== this.#known.hash || this.#restoring > 0 || now.isBusy || trap || phase === "failed") return;
    this.#writtenAt = performance.now();
    // The query of an archived run, such as an experiment's keys, is for the build in the frame.
    const archived = earlier && withNote(new URL(`#${earlier.now}`, currentUrl()).href, receivedNote(store.state));
    this.#put("replaceState", store.state, archived ?? undefined);
  }

  /** @param {"pushState" | "replaceState"} method @param {State} state @param {string} url */
  #put(method, state, url = this.#urlOf(state, withPendingRule(state, this.#linkOf(state)))) {
    /** @type {Entry} */
    const entry = {
      ...this.#position,
      panel: state.route.panel,
      target: state.selection.target,
      pausedCard: pausedCard(state),
      words: branchOf(state)?.telling?.words || null,
    };
    if (method === "replaceState" && url === location.href && JSON.stringify(entry) === JSON.stringify(history.state)) return;
    try {
      history[method](entry, "", url);
    } catch {
      // A sandbox may refuse, and so may a browser that counts changes. Share still has the URL.
    }
    this.#accept();
  }

  #accept() {
    this.#known = { href: location.href, hash: currentUrl().hash, entry: JSON.stringify(history.state) };
  }

  /** @param {string} type of the event. One navigation may fire both */
  #navigated(type) {
    // The same URL may be entered again before the page has opened it and written its entry.
    const isEntered = type === "popstate" && history.state === null;
    if (!isEntered && location.href === this.#known.href && JSON.stringify(history.state) === this.#known.entry) return;
    const { store, commands, now } = this.#app;
    const isSettled = this.#restoring === 0 && !commands.hasPendingOpen && !store.state.run.isOpening && !store.state.run.earlier;
    if (isSettled && history.state?.visit === this.#position.visit) return this.#moveWithinVisit(history.state);
    const isSameRun =
      isSettled && commands.isIdle && history.state !== null && currentUrl().hash === (store.state.run.hasActed ? `#${now.link()}` : this.#known.hash);
    const restored = this.#restore(isSameRun);
    store.route.showDialog(null);
    store.route.closeEditor();
    return restored;
  }

  /** @param {Entry} entry */
  #moveWithinVisit({ visit, depth, isFirst, panel, target }) {
    const { store } = this.#app;
    const isBack = depth < this.#position.depth;
    const layers = openLayers(store.state);
    this.#position = { visit, depth, isFirst };
    this.#accept();
    store.batch(() => {
      if (isBack) for (const layer of layers.slice(0, Math.max(0, layers.length - depth))) layer.close(this.#app);
      else if (panel) store.route.showPanel(panel);
      else if (target) store.selection.select(target);
    });
    this.#put("replaceState", store.state);
    if (openLayers(store.state).length !== layers.length) return;
    // A write could cancel the traversal.
    this.#writeIn(WRITE_MS);
    history.go(isBack ? -1 : 1);
  }

  /**
   * What cancelled the download of a URL may itself open nothing. The address must then return to the shown run.
   * @param {ReturnType<typeof newVisit>} position
   * @param {string} link
   */
  async #leaveIfCancelled(position, link) {
    const { store, commands } = this.#app;
    await commands.idle();
    // A rejected URL stays, so that it can be corrected.
    if (this.#position === position && store.state.notices.broken?.link !== link) store.run.setActed(true);
  }

  /** Shows the current history entry. @param {boolean} isSameRun whether its run is already loaded @returns whether it was shown */
  async #restore(isSameRun) {
    const { store, commands } = this.#app;
    /** @type {Partial<Entry> | null} */
    const entry = history.state;
    const { href } = location;
    const { hash, searchParams } = currentUrl();
    const query = upgradeViews(searchParams);
    const link = hash.slice(1);
    const note = this.#arrivingNote();
    const position = entry?.visit ? { visit: entry.visit, depth: entry.depth ?? 0, isFirst: entry.isFirst ?? true } : newVisit();
    this.#position = position;
    this.#visited = position;
    this.#accept();
    this.#restoring += 1;
    const panel = PANEL_NAMES.find((name) => name === entry?.panel);
    const onShown = () => {
      // A command that went first, during the download, may have added an entry.
      if (this.#position !== position && this.#visited === position) {
        this.#position = position;
        this.#put("pushState", store.state, href);
      }
      showRoute(this.#app, query, entry === null && valueIn(link, "at") === null);
    };
    const showEntry = async (/** @type {import("../state/run/commands.js").Controls} */ controls) => {
      const branch = branchOf(store.state);
      if (isSameRun && branch) store.notes.attach(branch, note);
      if (isSameRun) onShown();
      if (panel) store.route.showPanel(panel);
      else if (entry) store.route.closePanel();
      if (entry?.pausedCard && store.state.story.caption) await goToCard(controls, entry.pausedCard);
      await showView(controls, query);
      return true;
    };
    try {
      const given = { words: entry?.words ?? null, note, toldUntil: toldUntilIn(href) };
      const how = { isCalm: store.state.preferences.isCalm, reusesBranch: true, ...given, onShown };
      if (!(await (isSameRun ? commands.send("edit", showEntry) : commands.open(link, how, showEntry)))) {
        void this.#leaveIfCancelled(position, link);
        return false;
      }
      await showExtras(this.#app, query);
      // A history in the URL has taken the place of the panel that was open over it.
      if (panel && query.has("follow")) store.route.showPanel(panel);
      if (entry?.target?.kind === "verdict") store.selection.select(entry.target);
      return true;
    } finally {
      this.#restoring -= 1;
      // What the URL itself opened has no entry of its own, or Back could not leave the page.
      position.depth = Math.max(position.depth, openLayers(store.state).length);
      this.#changed(store.state);
    }
  }
}
