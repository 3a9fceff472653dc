/** Says what the check of an opened run's hash compared. */

import { secondsText } from "./format.js";

/**
 * @typedef {object} Proof
 * @property {"verified" | "differs"} is
 * @property {number} tick of the hash
 * @property {boolean} isHashComputed the input was a command without a hash, so the page ran it to get one
 */

/** @param {Proof} proof @returns {string} */
export function proofText({ is, tick, isHashComputed }) {
  const at = secondsText(tick);
  if (is === "differs") return `The hash at ${at} does not match the URL.`;
  if (isHashComputed) return `Verified: this page ran the command twice, with the same hash at ${at}.`;
  return `Verified: the hash at ${at} matches the URL.`;
}
