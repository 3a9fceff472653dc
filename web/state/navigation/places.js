/** Moves between Learn, Free play and Find bugs. Learn and Free play each remember their run, also across a reload of the tab. */

import { actsOf, runOf, valueIn } from "../../pure/link.js";
import { freePlayLink } from "../../pure/new-run.js";
import { FREE_PLAY_SEED, SCREENS, timelineView } from "../../pure/routes.js";
import { ALL_RULES, FIRST_EXERCISE, showsFinale } from "../../pure/rule/exercise.js";
import { plantedBugOf } from "../../pure/story/library.js";
import { splitChallenge, withSource } from "../../pure/story/url.js";
import { isFinished } from "../challenge/lesson-result.js";
import { branchOf, linkShown } from "../store.js";
import { goToCard } from "../story/moves.js";

/** @import { BugTask, Place, UrlView } from "../../pure/routes.js" */
/** @import { Now } from "../now.js" */
/** @import { Commands } from "../run/commands.js" */
/** @import { State, Store } from "../store.js" */
/** @import { StoryNavigation } from "../story/navigation.js" */

/**
 * @typedef {object} Bookmark
 * @property {string} link with its position and the text of a custom story
 * @property {string} run the link without those
 * @property {string} title of its story, if any
 * @property {number | null} card
 * @property {UrlView} level
 * @property {boolean} isOwn the visitor has worked on it, and not just opened it
 * @property {boolean} isFixing a lesson's attack has succeeded, and the visitor has gone on to its fix
 */

const STORAGE_KEY = "vsr-places-1";

/** A found bug's replay is a story, but belongs to Find bugs. @param {State} state @returns {Place} */
export function placeOf(state) {
  if (showsFinale(state)) return "learn";
  const { screen } = state.route;
  return screen === "guided" && plantedBugOf(branchOf(state)?.telling) ? "bugs" : SCREENS[screen].place;
}

/**
 * The finale may still hold the rule editor, and Find bugs never leads to it.
 * @param {Store} store
 * @param {BugTask} task
 */
export function openBugTask(store, task) {
  store.batch(() => {
    if (store.state.jobs.exercise.rule === ALL_RULES) store.jobs.openExercise(FIRST_EXERCISE);
    store.route.showView(task);
  });
}

/** Several cards can share a tick, so a position alone does not name one. @param {State} state @returns {number | null} the card at which the story is paused */
export function pausedCard(state) {
  const { caption } = state.story;
  const isPaused = caption?.step === "card" || caption?.step === "end";
  const branch = branchOf(state);
  const isUntouched = branch?.acts.length === (branch?.telling?.given?.length ?? 0);
  return isPaused && isUntouched ? caption.told.number : null;
}

export class Places {
  #app;
  /** By place, and by the id of each unfinished lesson with an attack. @type {Record<string, Bookmark | undefined>} */
  #bookmarks = {};
  /** The last state in which a run was on screen. @type {State | null} */
  #seen = null;
  /** The run of the URL that loaded the page replaces nothing: Back leads to the page before. */
  #isFirstRun = true;

  /** @param {{ store: Store, commands: Commands, now: Now, audience: StoryNavigation }} app */
  constructor(app) {
    this.#app = app;
  }

  /** Starts remembering runs. An embed has no places. @returns {() => void} stops it */
  follow() {
    try {
      this.#bookmarks = { ...JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? "{}") };
    } catch {
      // Storage is blocked or damaged, so each place starts anew.
    }
    return this.#app.store.subscribe((state) => this.#observe(state));
  }

  /** The story that Learn remembers. Only a built-in one has an id. */
  get lastStory() {
    const { title, run, link } = this.#bookmarks.learn ?? {};
    return title ? { title, id: splitChallenge(String(link)).id ?? valueIn(String(run), "story") } : null;
  }

  /** Within Learn, its button leads to the course. @param {Place} place */
  async go(place) {
    const { store } = this.#app;
    const { route, state } = store;
    const wasFinale = state.route.task === "rule" && state.jobs.exercise.rule === ALL_RULES;
    if (place === "bugs") openBugTask(store, wasFinale ? "bug" : state.route.task);
    else if (place === "learn" && (placeOf(state) === "learn" || !this.#bookmarks.learn)) route.showView("stories");
    else await this.resume(place);
  }

  /** Shows a place's run as it was left. @param {"learn" | "free"} place */
  async resume(place) {
    const { store, commands } = this.#app;
    const seen = this.#seen;
    const isLoaded = seen && placeOf(seen) === place && seen.run.branch === store.state.run.branch && seen.route.screen === store.state.route.runScreen;
    if (isLoaded && !commands.hasPendingOpen) this.#show(place, timelineView(seen.route));
    else await this.#open(place, this.#bookmarks[place]);
  }

  /** Opens a built-in challenge. A lesson that was left unfinished has its attempt. @param {string} id */
  async openChallenge(id) {
    const attempt = this.#bookmarks[id];
    await (attempt ? this.#open("learn", attempt) : this.#app.audience.openChallenge(id));
  }

  /** Forgets where these lessons were left. @param {string[]} ids @returns {() => void} restores them */
  forget(ids) {
    const old = this.#bookmarks;
    const keys = ids.includes(this.lastStory?.id ?? "") ? [...ids, "learn"] : ids;
    const keep = (/** @type {typeof old} */ bookmarks) => {
      this.#bookmarks = bookmarks;
      this.#save();
    };
    // The last run would otherwise be remembered again.
    this.#seen = null;
    keep(Object.fromEntries(Object.entries(old).filter(([key]) => !keys.includes(key))));
    return () => keep(old);
  }

  /** @param {Place} place @param {UrlView} level */
  #show(place, level) {
    const { store, audience } = this.#app;
    store.batch(() => {
      if (place === "free") audience.hide();
      else audience.resume();
      store.route.closeEditor();
      store.route.showView(level);
    });
  }

  /** @param {Place} place @param {Bookmark | undefined} bookmark without one, a new cluster opens */
  async #open(place, bookmark) {
    const { store, commands } = this.#app;
    const onShown = () => this.#show(place, bookmark?.level ?? "overview");
    const isOwn = bookmark?.isOwn ?? false;
    const how = { isCalm: store.state.preferences.isCalm, isGiven: true, reusesBranch: true, isOwn, onShown };
    await commands.open(bookmark?.link ?? freePlayLink(FREE_PLAY_SEED), how, async (controls) => {
      if (bookmark?.isOwn) store.run.setActed(true);
      if (bookmark?.isFixing) store.story.setFixing(true);
      if (bookmark?.card) await goToCard(controls, bookmark.card);
    });
  }

  /** A bookmark is written when its run is left or changed, and not for every frame. @param {State} state */
  #observe(state) {
    const branch = branchOf(state);
    if (this.#app.now.isBusy || !branch || state.run.earlier) return;
    const before = this.#seen;
    const isFirstRun = this.#isFirstRun;
    this.#isFirstRun = false;
    if (state.route.screen !== state.route.runScreen) {
      // A URL of Find bugs brings a run that has never been on screen.
      const isUnseen = isFirstRun && state.route.runScreen === "free" && !this.#bookmarks.free?.isOwn;
      if (isUnseen) this.#remember(state, "free");
      if (before) this.#remember(before);
      return;
    }
    this.#seen = state;
    const last = before && branchOf(before);
    const isSameScreen = before?.route.screen === state.route.screen;
    const isSameRun = isSameScreen && last?.run === branch.run;
    if (isSameRun && last.acts === branch.acts && before.run.hasActed === state.run.hasActed) return;
    if (before) this.#remember(before);
    const left = this.#bookmarks.free;
    this.#remember(state);
    if (!isFirstRun && left && !isSameRun) this.#offerReturn(left, isSameScreen);
  }

  /** @param {State} state @param {Place} place */
  #remember(state, place = placeOf(state)) {
    const [story, link] = [branchOf(state)?.telling, linkShown(state)];
    const [run, old] = [runOf(link), this.#bookmarks[place]];
    const isOwn = state.run.hasActed || (old?.run === run && old.isOwn);
    const view = { card: pausedCard(state), level: timelineView(state.route), isFixing: state.story.isFixing };
    const bookmark = { link: withSource(link, story), run, title: story?.title ?? "", ...view, isOwn };
    const stored = JSON.stringify(this.#bookmarks);
    if (story?.lesson && story.name) this.#bookmarks[story.name] = isFinished(state) ? undefined : bookmark;
    this.#bookmarks[place] = bookmark;
    if (JSON.stringify(this.#bookmarks) !== stored) this.#save();
  }

  #save() {
    try {
      sessionStorage.setItem(STORAGE_KEY, JSON.stringify(this.#bookmarks));
    } catch {
      // The runs are then remembered until the next reload.
    }
  }

  /** Says that free play's run was replaced. @param {Bookmark} left @param {boolean} wasOnScreen */
  #offerReturn(left, wasOnScreen) {
    const { run = "" } = this.#bookmarks.free ?? {};
    if (!left.isOwn || left.run === run) return;
    // Choosing another seed or size loses nothing if the actions stay, or if there were none.
    const acts = actsOf(left.run).join();
    if (wasOnScreen && (acts === "" || acts === actsOf(run).join())) return;
    const text = acts === "" ? "This replaced your run in free play." : "This is a new run, without your actions.";
    this.#app.store.notices.notify(text, "plain", { label: "Return to the last run", run: () => this.#open("free", left) });
  }
}
