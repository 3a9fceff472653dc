/** The measures of one run. A fault's card has a row for the first four, and each can be plotted as a curve. */

import { counted, countText, durationText, secondsText, TICK_MS } from "../format.js";

/** @import { RunOutcome } from "../types.js" */

/**
 * @typedef {object} Measure
 * @property {string} name as in a figure's `measure`
 * @property {string} label
 * @property {(outcome: RunOutcome) => number | null} of null if it is not known
 * @property {(outcome: RunOutcome) => string} text its value alone
 * @property {(outcome: RunOutcome) => string} phrase its value and its name, for a sentence
 * @property {boolean} [isTime]
 * @property {boolean} [isHarm] any amount is red
 */

/** @param {RunOutcome} outcome */
const atLeast = ({ is_waiting: isWaiting }) => (isWaiting ? "at least " : "");
/** @param {RunOutcome} outcome */
const perSecond = ({ replies, ticks }) => (1000 * replies) / (ticks * TICK_MS);

/** @type {Measure[]} */
export const MEASURES = [
  {
    name: "longest_wait",
    label: "Longest wait for a reply",
    of: ({ wait }) => wait,
    text: (outcome) => `${atLeast(outcome)}${secondsText(outcome.wait)}`,
    phrase: (outcome) => `the longest wait is ${atLeast(outcome)}${durationText(outcome.wait)}`,
    isTime: true,
  },
  {
    name: "writes",
    label: "Writes acknowledged",
    of: ({ writes }) => writes,
    text: ({ writes }) => countText(writes),
    phrase: ({ writes }) => `${writes ? counted(writes, "write") : "no writes"} acknowledged`,
  },
  {
    name: "lost_ops",
    label: "Ops lost",
    of: ({ lost_ops: lost }) => lost,
    text: ({ lost_ops: lost }) => (lost === null ? "not counted" : countText(lost)),
    phrase: ({ lost_ops: lost, violation }) => (lost === null ? `invariant ${violation} violated` : `${lost ? counted(lost, "op") : "no ops"} lost`),
    isHarm: true,
  },
  {
    name: "view_changes",
    label: "View changes",
    of: ({ view_changes: count }) => count,
    text: ({ view_changes: count }) => countText(count),
    phrase: ({ view_changes: count }) => (count ? counted(count, "view change") : "no view change"),
  },
];

/** @type {Measure[]} */
export const FIGURE_MEASURES = [
  ...MEASURES,
  {
    name: "throughput",
    label: "Replies per second",
    of: perSecond,
    text: (outcome) => perSecond(outcome).toFixed(1),
    phrase: (outcome) => `${perSecond(outcome).toFixed(1)} replies per second`,
  },
];

/** @param {RunOutcome} outcome */
export const isHarmed = ({ violation, lost_ops: lost }) => violation !== null || Boolean(lost);
