/** Draws the tiles of a grid with the marks of the cluster drawing, and the key to them. */

import { clamp } from "../stage/areas.js";
import { drawEntry } from "../stage/draw-log.js";
import { FAULT } from "../stage/palette.js";
import { at, BOLD, fitted, FONT_MIN, shortened, halo, line, tag, textWidth } from "../draw/svg.js";
import { label } from "../strip/marks.js";
import { shortViewText } from "../views.js";
import { spanNumbers, spanText } from "./repair.js";

/** @import { Cell } from "../stage/logs.js" */
/** @import { Palette } from "../stage/palette.js" */
/** @import { Attributes } from "../draw/svg.js" */
/** @import { Box, Grid, Span, Tile } from "./types.js" */

/** A tile of this height names its own op. Lower ones need a heading above their column. */
export const TWO_LINES = 30;
/** @type {Cell} */
export const GAP = { state: "", hue: -1, isDamaged: false };

const NOT_EQUAL = "M-3.5-1.7h7M-3.5 1.7h7M2-4.5-2 4.5";
/** The room that a crack or the sign of a difference takes from a tile's words. */
const SIGN_WIDTH = 9;

/** @param {Cell} cell */
export const isAbsent = ({ state }) => state === "" || state === "header";

/** @param {Box} box */
export const centreOf = ({ left, right, top, bottom }) => ({ x: (left + right) / 2, y: (top + bottom) / 2 });

/**
 * @param {string[]} texts longest first
 * @param {number} size
 * @param {number} room
 * @returns the first that fits, or the last
 */
export function fitting(texts, size, room) {
  return texts.find((text) => textWidth(text, size) <= room) ?? texts[texts.length - 1];
}

/** @param {Span} span @returns {string[]} longest first */
export const spanLabels = (span) => [spanText(span), spanNumbers(span)];

/**
 * A line of text in the middle of a box, and a smaller one below it if there is room.
 * @param {Box} box
 * @param {string[]} lines
 * @param {number} size
 * @param {string} fill
 * @param {Attributes} [style] of the first line
 */
export function wordsIn(box, [first, second], size, fill, style) {
  const room = box.right - box.left - (box.right - box.left > 34 ? 4 : 1);
  if (!first) return "";
  if (!second || box.bottom - box.top < TWO_LINES) return at(centreOf(box), fitted(0, first, size, room, fill, style));
  const small = Math.max(11, size * 0.84);
  // It keeps clear of the tile's rounded corners, unless it would be cut short for that.
  const lowerRoom = clamp(textWidth(second, small) / 1.4, room - 5, room);
  const lower = fitted(size * 0.6, second, small, lowerRoom, fill);
  return at(centreOf(box), fitted(-size * 0.52, first, size, room, fill, style) + lower);
}

/**
 * @param {Cell} cell
 * @param {Box} box
 * @param {Palette} colours
 * @param {(face: string, inside: Box) => string} words drawn around the origin
 */
function drawMark(cell, box, colours, words, isDown = false) {
  const [width, height] = [box.right - box.left, box.bottom - box.top];
  const crack = cell.isDamaged ? SIGN_WIDTH / 2 : 0;
  const inside = { left: 1 - width / 2, right: width / 2 - 1 - crack, top: -height / 2, bottom: height / 2 };
  // Damage is a fault, and must not pass for a gap. An executed entry stays filled.
  const isYellow = cell.isDamaged && cell.state !== "done";
  const paint = isYellow ? { ...colours, sheet: FAULT.fill, ink: FAULT.ink, views: [] } : { ...colours };
  if (!isYellow && cell.hue < 0) paint.ink = colours.soft;
  if (!isYellow && isAbsent(cell)) paint.sheet = "none";
  if (cell.state === "truncated") {
    // The words stand upright and above the strike, which would make them illegible.
    const tipped = drawEntry(cell, { width, height }, { ...paint, ink: colours.edge }, { op: 0, words: () => "" });
    // A wide tile tips less than in the cluster, to stay in its row.
    const struck = at({ x: 0, y: -height / 12 }, tipped, "rotate(-5)scale(1.08)");
    const face = paint.views[cell.hue] ?? paint.ink;
    return at(centreOf(box), struck + tag("g", halo(paint.sheet, 3), words(face, inside)));
  }
  const notes = { op: 0, isDown: isDown && !isYellow, words: (/** @type {string} */ face) => words(face, inside) };
  return at(centreOf(box), drawEntry(cell, { width, height }, paint, notes));
}

/**
 * @param {Tile} tile
 * @param {Box} box
 * @param {Palette} colours
 * @param {{ span: Span, size: number, namesView: boolean, isDown: boolean }} options
 */
export function drawTile(tile, box, colours, options) {
  const { cell, header, word } = tile;
  const { span, size, isDown } = options;
  if (!cell) return wordsIn(box, [word], Math.min(size, 14), colours.soft);
  const main = { ...box };
  let markup = "";
  if (span.from < span.through) {
    // A fold looks like a stack of tiles.
    const height = box.bottom - box.top;
    const edges = `M${box.right - 3} ${box.top + 2}v${height - 4}m2.5 -2v${8 - height}`;
    markup += line(edges, colours.edge, 1);
    main.right -= 5;
    // A few missing ops must not look like an empty log.
    const width = isAbsent(cell) ? (main.right - main.left) * (tile.held ?? 0) : 0;
    const paint = { fill: colours.soft, "fill-opacity": 0.16 };
    if (width > 0) markup += tag("rect", { x: box.left, y: box.top, width, height, rx: 3, ...paint });
  }
  if (header) {
    const left = main.right - Math.max(11, (box.right - box.left) * 0.18);
    const letter = header.state === "" || header.isDamaged ? "" : "H";
    markup += drawMark(header, { ...main, left }, colours, (face) => letter && fitted(0, letter, 11, 11, face));
    main.right = left - 1;
  }
  return markup + drawMark(cell, main, colours, (face, inside) => tileWords(tile, inside, face, options), isDown);
}

/** For a tile that is too narrow for the word. @type {Record<string, string | undefined>} */
const STATE_SIGNS = { missing: "–", executed: "✓" };

/** @param {Tile} tile @param {Box} inside @param {string} face @param {Parameters<typeof drawTile>[3]} options */
function tileWords(tile, inside, face, { span, size, namesView }) {
  const { cell, word, shortWord = word, differs, header, isPlain } = tile;
  if (isPlain) return wordsIn(inside, [word], 17, face, cell && isAbsent(cell) ? {} : BOLD);
  const box = differs ? { ...inside, left: inside.left + SIGN_WIDTH } : inside;
  const sign = differs ? at({ x: inside.left + 6.5, y: 0 }, line(NOT_EQUAL, face, 1.3)) : "";
  const room = box.right - box.left;
  const name = fitting([word, shortWord], size, room * 1.2);
  const isStateCut = name === tile.kind && shortened(name, FONT_MIN, room - 1) !== name;
  const brief = (isStateCut && STATE_SIGNS[tile.kind]) || name;
  const view = namesView && cell?.view !== undefined ? ` v${shortViewText(cell.view)}` : "";
  if (box.bottom - box.top < TWO_LINES) {
    const text = header ? brief : fitting([word + view, brief], size, room * 1.15);
    return sign + wordsIn(box, [text], size, face, cell?.request?.text ? BOLD : {});
  }
  const names = spanLabels(span);
  const heading = fitting([...names.map((name) => name + view), ...names], size, room * 1.05);
  return sign + wordsIn(box, [word && heading, brief], size, face, cell && isAbsent(cell) ? {} : BOLD);
}

/**
 * Small blocks side by side.
 * @param {{ cell: Cell, word: string }[]} blocks
 * @param {Box} box
 * @param {Palette} colours
 */
export function drawBlocks(blocks, box, colours) {
  const margin = (box.right - box.left) * 0.06;
  const pitch = (box.right - box.left - 2 * margin) / blocks.length;
  const drawn = blocks.map(({ cell, word }, index) => {
    const left = box.left + margin + index * pitch;
    const place = { ...box, left, right: left + pitch - 2 };
    // A block that is too narrow for its word differs by its height instead.
    if (word && pitch < 18) return drawMark(cell, { ...place, top: centreOf(box).y }, colours, () => "");
    return drawMark(cell, place, colours, (face) => word && fitted(0, word, 12, pitch - 6, face));
  });
  return drawn.join("");
}

/**
 * Explains the marks that the tiles use, as far as one line allows.
 * @param {Grid["key"]} meanings
 * @param {Tile[]} tiles
 * @param {Box} box
 * @param {Palette} colours
 */
export function drawKey(meanings, tiles, box, colours) {
  const size = 12.5;
  const { y } = centreOf(box);
  const [top, bottom] = [y - 6, y + 6];
  /** @type {(cell: Cell) => (left: number) => string} */
  const sample = (cell) => (left) => drawMark(cell, { left, right: left + 18, top, bottom }, colours, () => "");
  /** @type {Map<string, (left: number) => string>} */
  const entries = new Map();
  for (const [state, meaning] of Object.entries(meanings)) {
    const cell = tiles.find((tile) => tile.cell?.state === state && !tile.cell.isDamaged)?.cell;
    if (cell) entries.set(meaning, sample({ ...GAP, state: cell.state }));
  }
  const damaged = tiles.find(({ cell }) => cell?.isDamaged)?.cell;
  if (damaged) entries.set("damaged on disk", sample({ ...GAP, state: damaged.state, isDamaged: true }));
  if (tiles.some(({ cell }) => cell?.isBroken)) entries.set("violation", sample({ ...GAP, isBroken: true }));
  if (tiles.some(({ differs }) => differs)) {
    entries.set("differs from the newest log", (left) => at({ x: left + 13, y }, line(NOT_EQUAL, colours.ink, 1.3)));
  }
  const view = tiles.findLast(({ cell }) => cell?.view)?.cell?.view;
  if (view) entries.set(`v${shortViewText(view)}: written in view ${shortViewText(view)}`, () => "");
  if (meanings.done && tiles.some(({ kind }) => kind === "none")) entries.set("no entry", sample(GAP));
  let [markup, used] = ["", 0];
  for (const [meaning, draw] of entries) {
    const mark = draw(used);
    const start = used + (mark ? 23 : 0);
    const end = start + textWidth(meaning, size) * 0.95;
    if (end > box.right - box.left) break;
    markup += mark + label(start, y, meaning, size, colours.soft);
    used = end + 14;
  }
  return at({ x: centreOf(box).x - (used - 14) / 2, y: 0 }, markup);
}
