/** What can be open on top of a screen, in the order in which Back and Escape close it. */

import { SCREENS } from "../../pure/routes.js";
import { inspectedOf } from "../store.js";
import { cardFollow } from "../story/cued-history.js";

/** @import { App } from "../parts.js" */
/** @import { State, Store } from "../store.js" */

/** Topmost first. @type {{ isOpen: (state: State) => boolean, close: (app: App) => void }[]} */
const LAYERS = [
  { isOpen: ({ route }) => route.dialog !== null, close: ({ store }) => store.route.showDialog(null) },
  { isOpen: ({ route }) => route.isPresenting, close: ({ store }) => store.route.setPresenting(false) },
  { isOpen: ({ route }) => route.panel !== null, close: ({ store }) => store.route.closePanel() },
  { isOpen: (state) => hasRun(state) && state.run.beside !== null, close: ({ beside }) => beside.close() },
  { isOpen: (state) => hasRun(state) && inspectedOf(state) !== null, close: ({ store }) => store.selection.inspect(null) },
  { isOpen: (state) => hasRun(state) && hasChosenHistory(state), close: ({ store }) => store.selection.showHistory(null) },
  { isOpen: ({ route }) => route.screen === "editor", close: ({ store }) => store.route.closeEditor() },
];

/** @param {State} state */
const hasRun = ({ route }) => SCREENS[route.screen].hasRun;

/** A history that a story's card opens is part of that card. @param {State} state */
const hasChosenHistory = (state) => state.selection.follow !== null && state.selection.follow !== cardFollow(state);

/** @param {State} state */
export const openLayers = (state) => LAYERS.filter(({ isOpen }) => isOpen(state));

/** What Escape does: closes the selection and the panel, or else the run strip's card, or else the history. @param {Store} store */
export function closeCard({ state, route, selection }) {
  if (state.selection.target.kind !== "none" || state.route.panel !== null) {
    selection.clear();
    route.closePanel();
  } else if (inspectedOf(state)) selection.inspect(null);
  else selection.showHistory(null);
}
