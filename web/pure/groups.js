/** Groups by name: metadata and the partitions, as frames, rows and packets mean them. Pure: must never know the DOM. */

/** @typedef {import("./types.js").GroupSummary} GroupSummary */

/**
 * @param {string} name `meta`, `g0`
 * @returns {string} `metadata`, `partition 0`
 */
export function groupText(name) {
  return name === "meta" ? "metadata" : name.replace(/^g(?=\d)/, "partition ");
}

/** A figure has no group tabs, so the first topic partition goes without saying. @param {string | null} name */
export const shownGroup = (name) => (name === "g0" ? null : name);

/**
 * The engine's rows and packets name a group by its id; a person by its place among those alive.
 * @param {GroupSummary[]} groups
 * @param {string | number} id
 * @returns {string} its name, or the id of one that is no more
 */
export function groupNameOf(groups, id) {
  return groups.find((group) => String(group.id) === String(id))?.name ?? String(id);
}

/**
 * @param {{ group: string | null }} what a row or a packet
 * @param {{ group: string } | null} frame
 * @returns {boolean} of the group that is shown, or of none
 */
export function isShown({ group }, frame) {
  return group === null || frame === null || group === frame.group;
}
