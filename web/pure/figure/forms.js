/** What the pictures of figures share: their size and colours, and the range of Overview. */

/** @typedef {{ width: number, height: number, colours: import("../strip/marks.js").Colours }} Form */
/**
 * @typedef {{ from: number, to: number, isOnePage?: boolean, isFollowing?: boolean, isShort?: boolean }} Range in ticks.
 *   isOnePage: Tasks follows one write; isFollowing: Tasks and Messages follow the write that each step marks;
 *   isShort: Tasks has read all of it
 */

/** The least length of a strip without an end. */
const OPEN_TICKS = 1000;

/** @param {Range} range @param {number} now @returns {Range} with an end that is not before `now`, and never at its start */
export const stripRange = ({ from, to }, now) => ({ from, to: Math.max(from + 1, now, Number.isFinite(to) ? to : from + OPEN_TICKS) });
