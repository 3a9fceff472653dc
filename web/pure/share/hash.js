/** A short hash of a text. Shared stories and the names of posters have it, so it must not change. */

/** FNV-1a. @param {string} text @returns {number} 32 bits */
export function hashText(text) {
  const bytes = new TextEncoder().encode(text);
  return bytes.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5) >>> 0;
}
