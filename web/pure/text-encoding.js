/** Decodes a text file by the same rules as the CLI. */

/**
 * UTF-8, UTF-16 or Windows-1252. Other legacy encodings have long runs of high bytes; they decode to U+FFFD, which the
 * story parser reports.
 * @param {Uint8Array} bytes
 * @param {() => void} onLegacy called if the text is read as Windows-1252, which is a guess
 * @returns {string}
 */
export function decodeText(bytes, onLegacy = () => {}) {
  const decode = (/** @type {string} */ encoding) => new TextDecoder(encoding).decode(bytes);
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return decode("utf-16le");
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return decode("utf-16be");
  const oddZeros = bytes.subarray(0, 1024).reduce((sum, byte, index) => (byte === 0 ? sum + (index % 2 ? 1 : -1) : sum), 0);
  if (oddZeros !== 0) return decode(oddZeros > 0 ? "utf-16le" : "utf-16be");
  const utf8 = decode("utf-8");
  if (!utf8.includes("\ufffd") || /[\u0080-\ufffc]/.test(utf8)) return utf8;
  const legacy = decode("windows-1252");
  if (/[\u0080-\uffff]{4}|ï¿½|[\u0081\u008d\u008f\u0090\u009d]/.test(legacy)) return utf8;
  onLegacy();
  return legacy;
}
