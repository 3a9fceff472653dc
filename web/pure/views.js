/**
 * Reads the engine's view numbers. Once a run has spares or changes its members, one number encodes the configuration (bits 25–29), its
 * members (bits 16–24) and the view within it (bits 0–15). Such numbers sort correctly. Use these functions to print one or find its primary.
 */

const MEMBERS_SHIFT = 16;
const CONFIGURATION_SHIFT = 25;

/** @param {number} view */
export const isPacked = (view) => view >> CONFIGURATION_SHIFT > 0;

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

/** @param {number} view @param {number} machines the replica count, including spares @returns {number[]} ascending */
export function membersOfView(view, machines) {
  return Array.from({ length: machines }, (_, id) => id).filter((id) => isMemberOf(view, id));
}

/** The members take turns, in the order of their ids. @param {number} view @param {number} machines */
export function primaryOfView(view, machines) {
  const members = membersOfView(view, machines);
  return members[viewCount(view) % members.length] ?? 0;
}

/**
 * Finds the view that a URL or a story names, since neither gives its members.
 * @param {number[]} views ascending
 * @param {number} named a plain count means the first configuration, or else the newest that has such a view
 * @returns {number} `named` if there is none
 */
export function findView(views, named) {
  return views.find((view) => withoutMembers(view) === named) ?? views.findLast((view) => viewCount(view) === named) ?? named;
}
