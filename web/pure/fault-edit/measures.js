/** The rows of a fault's card. Each can be plotted as its curve. */

import { countText, secondsText } from "../format.js";

/** @import { RunOutcome } from "../types.js" */

/**
 * @typedef {object} Measure
 * @property {string} label
 * @property {(outcome: RunOutcome) => number | null} of null if it is not known
 * @property {(outcome: RunOutcome) => string} text
 * @property {boolean} [isTime]
 * @property {boolean} [isHarm] any amount is red
 */

/** @type {Measure[]} */
export const MEASURES = [
  {
    label: "Longest wait for a reply",
    of: ({ wait }) => wait,
    text: ({ wait, is_waiting: isWaiting }) => `${isWaiting ? "at least " : ""}${secondsText(wait)}`,
    isTime: true,
  },
  { label: "Writes acknowledged", of: ({ writes }) => writes, text: ({ writes }) => countText(writes) },
  { label: "Ops lost", of: ({ lost_ops: lost }) => lost, text: ({ lost_ops: lost }) => (lost === null ? "not counted" : countText(lost)), isHarm: true },
  { label: "View changes", of: ({ view_changes: count }) => count, text: ({ view_changes: count }) => countText(count) },
];

/** @param {RunOutcome} outcome */
export const isHarmed = ({ violation, lost_ops: lost }) => violation !== null || Boolean(lost);
