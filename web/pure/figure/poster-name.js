/** The file name of a poster, which changes with what it shows, so that an author can tell when to save it again. */

/** @param {string} view @param {string} shown everything that decides the picture */
export function posterName(view, shown) {
  // FNV-1a.
  const hash = new TextEncoder().encode(shown).reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5);
  return `vsr-${view}-${(hash >>> 0).toString(16).padStart(8, "0")}.svg`;
}
