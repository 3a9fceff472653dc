/** Remembers across visits whether the visitor opened Explore. An embed has no such button, and hides nothing behind it. */

import { isEmbed } from "./host.js";

const KEY = "vsr-explore";

/** @param {import("../state/store.js").Store} store */
export function restoreExplore(store) {
  try {
    if (isEmbed || localStorage.getItem(KEY) !== null) store.setExploring(true);
  } catch {
    // Storage is blocked, so nothing was saved.
  }
}

/** @param {import("../state/store.js").Store} store */
export function toggleExplore(store) {
  store.setExploring(!store.state.isExploring);
  try {
    if (store.state.isExploring) localStorage.setItem(KEY, "open");
    else localStorage.removeItem(KEY);
  } catch {
    // Storage is blocked, so the choice holds for this visit only.
  }
}
