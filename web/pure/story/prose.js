/** Parses inline Markdown (emphasis and code). Stories are untrusted, so it returns text spans and never markup. */

/** @typedef {{ kind: "text" | "em" | "strong" | "code", text: string }} Piece */

const MARKS = /`([^`]+)`|\*\*([^*]+)\*\*|\*([^*\s][^*]*)\*|(?<!\w)_([^_\s][^_]*)_(?!\w)|\[([^\]]+)\]\([^)\s]*\)/;
/** What the groups of `MARKS` are; of a link stays what it says. */
const KINDS = /** @type {const} */ (["code", "strong", "em", "em", "text"]);

/**
 * @param {string} text
 * @returns {Piece[]}
 */
export function piecesOf(text) {
  /** @type {Piece[]} */
  const pieces = [];
  let rest = text;
  for (;;) {
    const found = MARKS.exec(rest);
    if (!found) break;
    const group = found.slice(1).findIndex((part) => part !== undefined);
    if (found.index > 0) pieces.push({ kind: "text", text: rest.slice(0, found.index) });
    pieces.push({ kind: KINDS[group] ?? "text", text: found[group + 1] ?? "" });
    rest = rest.slice(found.index + found[0].length);
  }
  return rest === "" ? pieces : [...pieces, { kind: "text", text: rest }];
}
