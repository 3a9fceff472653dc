/** Decodes a text file by the same rule as the CLI. */

/** By the first two bytes of a byte order mark. @type {Record<string, string>} */
const ENCODINGS = { "239,187": "utf-8", "255,254": "utf-16le", "254,255": "utf-16be" };

/**
 * A byte order mark decides, or the zero byte of a first character in UTF-16. Any other file is UTF-8 if it is valid
 * as that, and otherwise Windows-1252.
 * @param {Uint8Array} bytes
 * @param {() => void} onLegacy called if the text is read as Windows-1252, which is a guess
 * @returns {string | null} null for a binary or damaged file
 */
export function decodeText(bytes, onLegacy) {
  const marked = ENCODINGS[bytes.subarray(0, 2).join()] ?? ["utf-16be", "utf-16le"][bytes.indexOf(0)];
  try {
    const text = new TextDecoder(marked, { fatal: true }).decode(bytes);
    return text.includes("\0") ? null : text;
  } catch {
    if (marked || bytes.includes(0)) return null;
    onLegacy();
    return new TextDecoder("windows-1252").decode(bytes);
  }
}
