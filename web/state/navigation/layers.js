/** What can be open on top of a screen, in the order in which Back and Escape close it. */

import { SCREENS } from "../../pure/routes.js";
import { openCard } from "../store.js";
import { isCued } from "../story/cued-history.js";

/** @import { App } from "../parts.js" */
/** @import { State, Store } from "../store.js" */

/** Topmost first. @type {{ isOpen: (state: State) => boolean, close: (app: App) => void }[]} */
const LAYERS = [
  { isOpen: ({ route }) => route.dialog !== null, close: ({ store }) => store.route.showDialog(null) },
  { isOpen: hasChosenCard, close: ({ store }) => closeCard(store) },
  { isOpen: ({ route }) => route.isPresenting, close: ({ store }) => store.route.setPresenting(false) },
  { isOpen: (state) => hasRun(state) && state.run.beside !== null, close: ({ beside }) => beside.close() },
  { isOpen: fillsScreenWithSteps, close: ({ store }) => store.whatHappened.setOpen(false) },
  { isOpen: ({ route }) => route.screen === "editor", close: ({ store }) => store.route.closeEditor() },
  { isOpen: isWatchingBug, close: ({ store }) => store.jobs.watchPlanted(null) },
];

/** @param {State} state */
const hasRun = ({ route }) => SCREENS[route.screen].hasRun;

/** @param {State} state */
function isWatchingBug({ route, jobs }) {
  return route.screen === "bugs" && route.task === "bug" && Boolean(jobs.comparison?.watched);
}

/** A small screen shows What happened in place of the controls. @param {State} state */
function fillsScreenWithSteps({ route, preferences, whatHappened }) {
  return route.screen === "free" && !preferences.isWide && whatHappened.isOpen;
}

/** A history that a story opens is part of its step. @param {State} state */
export function hasChosenCard(state) {
  if (state.route.panel !== null) return true;
  return hasRun(state) && openCard(state) !== null && !isCued(state);
}

/** @param {State} state */
export const openLayers = (state) => LAYERS.filter(({ isOpen }) => isOpen(state));

/** Escape: cancels the tool and closes the card, or else What happened. @param {Store} store */
export function closeByKey(store) {
  const { state } = store;
  const isOnTop = state.selection.tool === null && openLayers(state)[0]?.isOpen === fillsScreenWithSteps;
  if (isOnTop) store.whatHappened.setOpen(false);
  else closeCard(store);
}

/** @param {Store} store */
export function closeCard(store) {
  store.batch(() => {
    store.selection.clear();
    store.route.closePanel();
  });
}
