/** Filters and groups the entries of a long panel. */

/** @type {(text: string) => string[]} */
export const wordsOf = (text) => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];

/**
 * Ignores case, punctuation and plurals. An id such as `I1` or `m8` must match whole.
 * @param {string} query
 * @param {string[]} texts
 * @returns {boolean} whether every word of the query starts a word of the texts
 */
export function matches(query, ...texts) {
  const words = wordsOf(texts.join(" "));
  return wordsOf(query).every((wanted) => {
    if (/^[im]\d+$/.test(wanted)) return words.includes(wanted.replace(/^m(\d)$/, "m0$1"));
    const stem = wanted.replace(/^(.{2,}?[^s])e?s$/, "$1");
    return words.some((word) => word.startsWith(stem));
  });
}

/**
 * @template {{ topic: string }} T
 * @param {T[]} entries
 * @returns {[string, T[]][]} in order of first appearance
 */
export function byTopic(entries) {
  return [...new Set(entries.map(({ topic }) => topic))].map((topic) => [topic, entries.filter((entry) => entry.topic === topic)]);
}
