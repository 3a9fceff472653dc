/** Line breaking for SVG, which does not wrap text by itself. Widths are generous estimates, since the viewer's fonts are unknown. */

const WIDE = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\u3000-\u30ff\uff00-\uffef]/u;
const UNSPACED = /[\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]/u;

/** Older Firefox has no segmenter, and breaks between code points. @param {string} text @param {"word" | "grapheme"} granularity */
export const segments = (text, granularity) =>
  Intl.Segmenter ? Array.from(new Intl.Segmenter(undefined, { granularity }).segment(text), ({ segment }) => segment) : [...text];

/** @param {string} character @returns {number} in em */
function characterWidth(character) {
  if (/[\p{Mn}\p{Cf}]/u.test(character)) return 0;
  if (/\p{Extended_Pictographic}/u.test(character)) return 1.3;
  if (WIDE.test(character) || /[MW@%—…]/.test(character)) return 1;
  if (/[ ijlftr.,:;'’!()]/.test(character)) return 0.32;
  if (/[mw\p{Lu}]/u.test(character)) return 0.8;
  return character < "\u0250" ? 0.54 : 0.68;
}

/** @param {string} text */
const widthOf = (text) => [...text].reduce((sum, character) => sum + characterWidth(character), 0);

/** @param {string} text @returns {string[]} the pieces between which a line may break */
export function unbreakables(text) {
  /** @type {string[]} */
  const pieces = [];
  for (const word of segments(text, "word")) {
    const last = pieces.at(-1) ?? " ";
    const isGlued = /^[ \p{Pe}\p{Pf}\p{Po}]/u.test(word) || /[\p{Ps}\p{Pi}]$/u.test(last);
    if (last.endsWith(" ") || (!isGlued && (WIDE.test(word + last.slice(-1)) || UNSPACED.test(word)))) pieces.push(word);
    else pieces[pieces.length - 1] += word;
  }
  return pieces;
}

/**
 * @param {string} text
 * @param {number} width in em
 * @param {number} linesMax longer text ends in an ellipsis
 * @returns {string[]}
 */
export function wrapText(text, width, linesMax) {
  const pieces = unbreakables(text.trim().replace(/[^\S\u00a0]+/g, " ")).flatMap((piece) => (widthOf(piece) > width ? segments(piece, "grapheme") : [piece]));
  /** @type {string[]} */
  const lines = [];
  let used = Number.POSITIVE_INFINITY;
  for (const piece of pieces) {
    if (used + widthOf(piece.trimEnd()) > width) {
      lines.push("");
      used = 0;
    }
    lines[lines.length - 1] += piece;
    used += widthOf(piece);
  }
  return lines.slice(0, linesMax).map((line, index) => line.trimEnd() + (index === linesMax - 1 && lines.length > linesMax ? "…" : ""));
}
