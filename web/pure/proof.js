/** Says what the check of an opened run's hash compared. */

/**
 * @typedef {object} Proof
 * @property {"verified" | "differs"} is
 * @property {string} at the position of the hash
 * @property {boolean} isHashComputed the input was a command without a hash, so the page ran it to get one
 */

/** @param {Proof} proof @returns {string} */
export function proofText({ is, at, isHashComputed }) {
  if (is === "differs") return `The hash at tick ${at} does not match the URL.`;
  if (isHashComputed) return `Verified: this page ran the command twice, with the same hash at tick ${at}.`;
  return `Verified: the hash at tick ${at} matches the URL.`;
}
