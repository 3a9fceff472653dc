/** Compares versions of a draft, to decide which to keep and how to label them. */

/** A version is minor, and may be dropped, if the next one loses at most this many characters and this fraction of its text. */
const MINOR = { length: 80, share: 0.1 };

/** @param {string} text */
export const titleOf = (text) => /^(?:#|title:)[ \t]+(.{1,80})/imu.exec(text)?.[1].replaceAll("\\", "") ?? "Untitled story";

/**
 * @param {string} before
 * @param {string} after
 * @returns {number} the number of characters that were replaced, treating the change as a single edit
 */
export function removedLength(before, after) {
  const shorter = Math.min(before.length, after.length);
  let [start, end] = [0, 0];
  while (start < shorter && before[start] === after[start]) start += 1;
  while (start + end < shorter && before.at(-1 - end) === after.at(-1 - end)) end += 1;
  return before.length - start - end;
}

/** @param {string} older @param {string} newer @returns {number} the total length of the words that only `older` has */
function lostLength(older, newer) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const word of older.split(/\s+/)) counts.set(word, (counts.get(word) ?? 0) + 1);
  for (const word of newer.split(/\s+/)) counts.set(word, (counts.get(word) ?? 0) - 1);
  const lost = [...counts].reduce((sum, [word, count]) => sum + Math.max(0, count) * word.length, 0);
  return Math.min(lost, removedLength(older, newer));
}

/** @param {string} older @param {string} newer */
export function isMinorLoss(older, newer, lost = lostLength(older, newer)) {
  return lost <= Math.min(MINOR.length, older.length * MINOR.share) && titleOf(newer).startsWith(titleOf(older));
}

/**
 * @template {{ text: string, savedAt: number }} Version
 * @param {Version[]} history newest first
 * @returns {Version | undefined} the minor version that loses the least text if dropped; on a tie, the shortest-lived one
 */
export function leastNeeded(history) {
  const minor = history.slice(1).flatMap((version, index) => {
    const next = history[index];
    const lost = lostLength(version.text, next.text);
    return isMinorLoss(version.text, next.text, lost) ? [{ version, lost, age: next.savedAt - version.savedAt }] : [];
  });
  return minor.sort((a, b) => a.lost - b.lost || a.age - b.age)[0]?.version;
}

/** @param {string} text @param {string} newer @returns {string} how `text` differs from the version that followed it */
export function describeDifference(text, newer) {
  const only = (/** @type {string} */ from, /** @type {string} */ other) => {
    const lines = new Set(other.split("\n"));
    return from
      .split("\n")
      .find((line) => line.trim() !== "" && !lines.has(line))
      ?.trim()
      .slice(0, 80);
  };
  const [had, lacked] = [only(text, newer), only(newer, text)];
  return had ? `Has “${had}”` : lacked ? `Lacks “${lacked}”` : "";
}
