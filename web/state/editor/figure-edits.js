/** What an author has chosen for a figure. It is kept in session storage, because a redeploy reloads the page. */

import { actsOf, mergeLink, runOf } from "../../pure/link.js";

/**
 * @import { Scale } from "../../pure/figure/ranges.js"
 * @import { Format } from "../../pure/figure/snippet.js"
 * @import { Step } from "../../pure/figure/steps.js"
 * @typedef {object} Edits
 * @property {Partial<Record<Scale, Step[]>>} steps only those that the author has changed
 * @property {string} subject the question for What happened; empty to let the engine choose
 * @property {boolean} isViewProposed whether Share chose the view, and may choose again when the run changes
 * @property {boolean} hasSteps whether the figure rests on each
 * @property {boolean} keepsStory whether the cards of an open story are the steps
 * @property {Record<string, string>} options the element's attributes, apart from those of the range
 * @property {Record<string, string>} posters by view, the name of the file that was last saved
 * @property {Format} format
 */

/** A later build reads what this one wrote, so an incompatible `Edits` needs another key. */
const KEY = "vsr-figure";

/** @returns {Edits} */
export function newEdits() {
  const options = { show: "", caption: "" };
  const choices = { subject: "", isViewProposed: false, hasSteps: true, keepsStory: true };
  return { steps: {}, ...choices, options, posters: {}, format: "element" };
}

/** @param {string} link of the run @param {Edits} edits */
export function saveEdits(link, edits) {
  try {
    sessionStorage.setItem(KEY, JSON.stringify({ link, edits }));
  } catch {
    // Storage is blocked or full, so the figure lasts only as long as the page.
  }
}

/**
 * @param {string} link
 * @returns {{ link: string, edits: Edits } | null} those of that run, and its URL then: it may have gained actions since
 */
export function loadEdits(link) {
  try {
    const saved = JSON.parse(sessionStorage.getItem(KEY) ?? "");
    const acts = actsOf(link);
    const isSameCluster = mergeLink(runOf(saved.link), { act: null }) === mergeLink(runOf(link), { act: null });
    const isSameRun = isSameCluster && actsOf(saved.link).every((act) => acts.includes(act));
    return isSameRun ? { link: saved.link, edits: { ...newEdits(), ...saved.edits } } : null;
  } catch {
    return null;
  }
}
