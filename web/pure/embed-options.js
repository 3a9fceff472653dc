/** The values of an embed's `show` and `controls` options. Unknown names are ignored, as in HTML's own token lists. */

/** The views in layout order. `panels/embed/views.js` has an entry for each. */
export const VIEWS = /** @type {const} */ (["cluster", "compare", "messages", "charts", "executor", "experiment", "logs"]);
export const CONTROLS = /** @type {const} */ (["crash", "restart", "partition", "clog", "heal", "send", "reset"]);

/** @typedef {(typeof VIEWS)[number]} View */
/** @typedef {(typeof CONTROLS)[number]} Control */

/**
 * @template {string} Name
 * @param {readonly Name[]} names
 * @param {string} list separated by spaces or commas
 */
function namesIn(names, list) {
  return names.filter((name) => list.toLowerCase().split(/\W+/).includes(name));
}

/**
 * @param {string | null} show
 * @param {boolean} hasSecondRun
 * @returns {View[]} `compare` is the second cluster, so it always comes with the first
 */
export function viewsIn(show, hasSecondRun) {
  const views = namesIn(VIEWS, `${show} ${hasSecondRun ? "compare" : ""}`.replace(/compare/i, "cluster $&"));
  return views.length > 0 ? views : ["cluster"];
}

/**
 * @param {{ step: string } | null} card the current story card
 * @param {boolean} isCompared
 * @returns {boolean} whether no story or comparison is in progress
 */
export function isFreeRun(card, isCompared) {
  return card === null ? !isCompared : ["end", "over", "aside", "challenge"].includes(card.step);
}

/**
 * @param {string | null} controls
 * @param {boolean} isOnByDefault
 * @returns {Control[]}
 */
export function controlsIn(controls, isOnByDefault) {
  const list = controls ?? (isOnByDefault ? "all" : "none");
  return /^(|all|controls|true|yes|1)$/i.test(list.trim()) ? [...CONTROLS] : namesIn(CONTROLS, list);
}
