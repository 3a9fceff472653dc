/** Opens the history that a story card names with `Follow:`, and closes it when the story moves on. */

import { cuedFollow } from "../../pure/analysis/history.js";
import { branchOf } from "../store.js";

/**
 * @param {Readonly<import("../store.js").State>} state
 * @returns {string | null} the op or invariant that the current card's `Follow:` line names
 */
export function cardFollow(state) {
  return cuedFollow(branchOf(state)?.telling?.cues, state.story.caption);
}

/** @param {Readonly<import("../store.js").State>} state @returns {boolean} whether the story opened the card */
export function isCued(state) {
  return state.selection.follow !== null && state.selection.follow === cardFollow(state);
}

/** @param {import("../store.js").Store} store */
export function openCuedHistories(store) {
  /** @type {string | null} */
  let cued = null;
  /** @type {number | undefined} */
  let card;
  store.subscribe((state) => {
    const [before, isSameCard] = [cued, card === state.story.caption?.told.number];
    [cued, card] = [cardFollow(state), state.story.caption?.told.number];
    if (cued === before && (isSameCard || cued === null)) return;
    // A share URL can open a history before its card is known. The URL's choice then takes precedence.
    const isChosen = state.selection.follow !== null && state.selection.follow !== before;
    if (!isChosen || (cued !== null && state.selection.followedAt !== state.run.shown.tick)) store.selection.showHistory(cued);
  });
}
