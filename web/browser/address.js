/**
 * The address bar: it carries the run once a person did something in it, seldom enough for every browser, and beside it,
 * in the browser's own entry, how the page looked; whatever else is put there is opened. Must never read anything but the
 * fragment and that entry.
 */

import { branchOf } from "../state/store.js";
import { isSearchQuery, pageUrl, viewQuery } from "./view-query.js";

/** Safari throws after a hundred changes in thirty seconds. */
const WRITE_MS = 500;

/** Performs the pending write, while the page follows the address. @type {(() => void) | null} */
let flush = null;
globalThis.addEventListener?.("vsr-reload", () => flush?.());

/** Reloads the page as it is shown. Writes to the address are throttled, so a plain reload could lose the latest action or view. */
export function reloadPage() {
  flush?.();
  location.reload();
}

/**
 * @typedef {object} Look what a link does not say, and a reload or a step back is to show again
 * @property {import("../state/store.js").Tab} tab
 * @property {boolean} isDrawerOpen
 * @property {string | null} group
 * @property {string} view the query that the URL carries
 * @property {boolean} hasCaption
 * @property {number} [card] the story card that is shown, or came last
 * @property {boolean} [isAtCard] whether playback is paused at that card
 * @property {string | null} words of the story that the run is of, where a link does not bring them
 */

/**
 * @param {import("../state/store.js").State} state
 * @returns {Look}
 */
function lookOf(state) {
  const { tab, isDrawerOpen, group, caption } = state;
  const story = { card: caption?.told.number ?? 0, isAtCard: caption?.step === "card" || caption?.step === "end" };
  return { tab, isDrawerOpen, group, view: viewQuery(state), hasCaption: caption !== null, ...story, words: branchOf(state)?.telling?.words || null };
}

/**
 * Shows the page as it was left.
 * @param {import("../state/parts.js").App} app
 * @param {Look} look
 */
export function showLook({ store, now, audience }, { tab, isDrawerOpen, group, hasCaption, card, isAtCard }) {
  if (!hasCaption) audience.hide();
  // Several cards can share the tick that the address names.
  else if (card && isAtCard && branchOf(store.state)?.acts.length === 0) void audience.showCard(card);
  store.change({ tab, isDrawerOpen });
  if (group !== null) now.showGroup(group);
}

/**
 * @param {import("../state/parts.js").App} app
 * @param {(link: string, look: Look | null) => void} open
 * @returns {() => void} lets go of it
 */
export function followAddress({ store, now }, open) {
  let timer = 0;
  let writtenAt = 0;
  let { given } = store.state;
  /** The fragment as it was last opened or written. */
  let known = "";
  let look = "";
  /** Whether the current entry is the search screen, which has an entry of its own. */
  let isSearch = isSearchQuery(location.search);
  const crossesSearch = () => isSearch !== (store.state.scene === "bug");

  /**
   * @param {string | null} link nothing where the fragment stays
   * @param {boolean} isNew a step back leads to what was there
   */
  const put = (link, isNew) => {
    const seen = lookOf(store.state);
    const isSame = !isNew && (link === null || `#${link}` === known) && JSON.stringify(seen) === look;
    if (isSame) return;
    // A new entry gets its query once its run is shown.
    look = isNew ? "" : JSON.stringify(seen);
    try {
      if (isNew) history.pushState(seen, "", pageUrl(link ?? "", ""));
      // The query of an archived run, such as an experiment's keys, is for the build in the frame.
      else if (store.state.earlier) history.replaceState(seen, "", `#${link}`);
      else history[crossesSearch() ? "pushState" : "replaceState"](seen, "", pageUrl(link ?? location.hash, seen.view));
      known = location.hash;
      isSearch = isSearchQuery(location.search);
    } catch {
      // A sandbox may refuse, and a browser that counts changes may be tired of them: the share dialog still has it.
    }
  };
  /** Reading a story counts, unless it is the opening at the bare address, which a visitor may want to copy or bookmark. */
  const hasMovedOn = () => store.state.hasActed || (known !== "" && (store.state.caption?.told.number ?? 0) > 0);
  const write = () => {
    timer = 0;
    writtenAt = performance.now();
    const { trap, earlier } = store.state;
    // Where the fragment is another, somebody went there, and the browser is about to say so.
    if (location.hash !== known || now.isBusy || trap) return;
    if (earlier) put(earlier.now, false);
    else put(hasMovedOn() ? now.link() : null, false);
  };
  flush = () => {
    if (timer === 0) return;
    clearTimeout(timer);
    write();
  };
  const stop = store.subscribe((state) => {
    if (state.given !== given) {
      given = state.given;
      // What is left is to be found again as it was left.
      if (hasMovedOn() && !state.earlier && !crossesSearch()) put(now.link(), false);
      if (given) put(given.link, `#${given.link}` !== location.hash);
    }
    // Back must work at once.
    if (state.scene === "bug" && !isSearch && !now.isBusy && !state.earlier) put(hasMovedOn() ? now.link() : null, false);
    if (timer !== 0 || now.isBusy) return;
    if (!state.hasActed && (state.earlier ? `#${state.earlier.now}` === known : JSON.stringify(lookOf(state)) === look)) return;
    timer = setTimeout(write, Math.max(0, writtenAt + WRITE_MS - performance.now()));
  });
  const changed = () => {
    if (location.hash === known && isSearchQuery(location.search) === isSearch) return;
    known = location.hash;
    isSearch = isSearchQuery(location.search);
    // The search must not get a new entry while the run of this one opens.
    if (!isSearch && store.state.scene === "bug") store.showScene("stage");
    open(known.slice(1), history.state);
  };
  // Entries that differ in their query too fire only popstate.
  window.addEventListener("popstate", changed);
  window.addEventListener("hashchange", changed);
  known = location.hash;
  open(known.slice(1), history.state);
  return () => {
    stop();
    flush = null;
    clearTimeout(timer);
    window.removeEventListener("popstate", changed);
    window.removeEventListener("hashchange", changed);
  };
}
