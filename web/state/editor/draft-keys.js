/** What the page needs to know about drafts before the editor is downloaded. */

export const DRAFT_PREFIX = "vsr-draft:";
const OPEN_DRAFT = "vsr-open-draft";

export function hasStoredDrafts() {
  try {
    return Object.keys(localStorage).some((key) => key.startsWith(DRAFT_PREFIX));
  } catch {
    return false;
  }
}

/** @param {string} id the id of the draft that this tab is editing; empty if none */
export function rememberOpenDraft(id) {
  try {
    sessionStorage.setItem(OPEN_DRAFT, id);
  } catch {
    // Storage is blocked, so the editor just stays closed after a reload.
  }
}

/** @returns {string | null} the draft that was open before this tab was reloaded or restored */
export function draftBeforeReload() {
  const [entry] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  try {
    return entry?.type === "navigate" ? null : sessionStorage.getItem(OPEN_DRAFT) || null;
  } catch {
    return null;
  }
}
