/** Sets a paragraph of mixed styles as SVG, which neither wraps text nor gives it a background. */

import { measure } from "../draw/measure.js";
import { escaped, tag } from "../draw/svg.js";
import { segments, unbreakables } from "../share/wrap.js";

/**
 * @typedef {object} Style
 * @property {number} size
 * @property {string} colour
 * @property {boolean} [isBold]
 * @property {string} [background]
 * @typedef {{ text: string, style: Style, gap?: number }} Span gap: more room after it, in pixels
 * @typedef {Span & { x: number, line: number }} Run the part of a span that is on one line
 */

export const LEADING = 1.3;
/** How far a background reaches past its text. */
const BLEED = 3;
/** The space between two spans, in em. */
const SPAN_GAP = 0.28;

/** @param {string} content @param {Style} style */
export const widthIn = (content, { size, isBold }) => measure(content, size, isBold);

/** Keeps a right-to-left write from reordering the words and numbers around it. @param {string} content */
function isolated(content) {
  const isolate = (/** @type {string} */ quote) => `“\u2068${quote.slice(1, -1)}\u2069”`;
  return content.replace(/“[^”]*[\u0590-\u08ff\ufb1d-\ufefc][^”]*”/g, isolate);
}

/** @param {string} text @returns {string[]} the pieces between which a line may break */
function wordsOf(text) {
  const spaced = text.trim().replace(/[^\S\u00a0]+/g, " ");
  // A number stays with the word before it, and a time with its unit.
  return unbreakables(isolated(spaced).replace(/ (?=#?\d+(?!\.?\d| m?s\b))|(?<=\d) (?=m?s\b)/g, "\u00a0"));
}

/**
 * One line that starts at x, with its middle at y. It has the measured width in any font, so nothing can overlap.
 * @param {string} content
 * @param {Style} style
 * @param {number} x
 * @param {number} y
 */
export function drawText(content, style, x, y) {
  const { size, colour, isBold = false, background } = style;
  const width = widthIn(content, style);
  const box = { x: x - BLEED, y: y - size * 0.62, width: width + 2 * BLEED, height: size * 1.24, rx: 3 };
  const font = { "font-size": size, "font-weight": isBold && 600, fill: colour };
  const length = { textLength: width, lengthAdjust: "spacingAndGlyphs" };
  const words = tag("text", { x, y: y + size * 0.32, ...font, ...length }, escaped(content));
  return background ? tag("rect", { ...box, fill: background }) + words : words;
}

/** @param {Span[]} spans @param {(line: number) => number} roomOf @returns {Run[]} */
function breakLines(spans, roomOf) {
  /** @type {Run[]} */
  const runs = [];
  let [x, line] = [0, 0];
  for (const { text, style, gap = 0 } of spans) {
    const bleed = style.background ? BLEED : 0;
    const words = wordsOf(text);
    const isTooLong = (/** @type {string} */ word) => widthIn(word, style) + 2 * bleed > roomOf(0);
    /** @type {Run | null} */
    let run = null;
    x += bleed;
    for (const piece of words.flatMap((word) => (isTooLong(word) ? segments(word, "grapheme") : word))) {
      const end = x + widthIn(piece.trimEnd(), style) + bleed;
      if (x > bleed && end > roomOf(line)) [x, line, run] = [bleed, line + 1, null];
      if (!run) {
        run = { text: "", style, x, line };
        runs.push(run);
      }
      run.text += piece;
      x += widthIn(piece, style);
    }
    x += bleed + gap + SPAN_GAP * style.size;
  }
  return runs;
}

/**
 * @param {Span[]} spans
 * @param {{ x: number, y: number, width: number }} box y is its top
 * @param {{ width: number, height: number }} [corner] the room to leave free at the top right
 * @returns {{ markup: string, height: number }}
 */
export function drawParagraph(spans, box, corner = { width: 0, height: 0 }) {
  const size = Math.max(...spans.map(({ style }) => style.size));
  const pitch = size * LEADING;
  const runs = breakLines(spans, (line) => box.width - (line * pitch < corner.height ? corner.width : 0));
  const markup = runs.map(({ text, style, x, line }) => {
    // Smaller type shares the baseline.
    const y = box.y + (line + 0.5) * pitch + (size - style.size) * 0.32;
    return drawText(text.trimEnd(), style, box.x + x, y);
  });
  return { markup: markup.join(""), height: ((runs.at(-1)?.line ?? -1) + 1) * pitch };
}
