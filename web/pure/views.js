/**
 * Prints view numbers, and reads those in URLs and poster codes, which are drawn without an engine. What a view means for a run, such as its
 * members and its primary, comes from the engine in `frame.views`.
 *
 * Once a run has spares, one number holds the configuration (bits 25–29), its members (bits 16–24) and the view within it (bits 0–15).
 */

const MEMBERS_SHIFT = 16;
const CONFIGURATION_SHIFT = 25;

/** @param {number} view */
const isPacked = (view) => view >> CONFIGURATION_SHIFT > 0;

/** @param {number} view @returns {number} 1 until the members first change */
export const configurationOf = (view) => view >> CONFIGURATION_SHIFT || 1;

/** @param {number} view @returns {number} its number within its configuration */
export const viewCount = (view) => (isPacked(view) ? view & 0xffff : view);

/** @param {number} view @returns {string} `3`, or after a change of members `3 of configuration 2` */
export const viewText = (view) => viewCount(view) + (configurationOf(view) > 1 ? ` of configuration ${configurationOf(view)}` : "");

/** @param {number} view @returns {string} `3`, or `2.3` for view 3 of configuration 2 */
export const shortViewText = (view) => (configurationOf(view) > 1 ? `${configurationOf(view)}.` : "") + viewCount(view);

/** @param {number} configuration @param {number} count @param {number[]} members */
export const packView = (configuration, count, members = []) =>
  members.reduce((view, id) => view | (1 << (MEMBERS_SHIFT + id)), (configuration << CONFIGURATION_SHIFT) | count);

/** @param {number} view @returns {number} a view with the same text and order, which is a plain count until the members first change */
export const withoutMembers = (view) => (configurationOf(view) > 1 ? packView(configurationOf(view), viewCount(view)) : viewCount(view));

/** @param {number} view @param {number} id a machine */
export const isMemberOf = (view, id) => !isPacked(view) || ((view >> (MEMBERS_SHIFT + id)) & 1) === 1;

/**
 * Finds the view that a URL or a story names, since neither gives its members.
 * @param {number[]} views ascending
 * @param {number} named a plain count means the first configuration, or else the newest that has such a view
 * @returns {number} `named` if there is none
 */
export function findView(views, named) {
  return views.find((view) => withoutMembers(view) === named) ?? views.findLast((view) => viewCount(view) === named) ?? named;
}
