/** Places a grid's rows, columns and notes in a box, which grows taller if they cannot fit. */

import { clamp } from "../stage/areas.js";
import { textWidth } from "../draw/svg.js";
import { chooseColumns } from "./columns.js";
import { TWO_LINES } from "./tiles.js";

/** @import { Box, Grid, LogsData, Side } from "./types.js" */
/** @typedef {ReturnType<typeof layOut>} Layout */

/** Below this width, the columns beside the tiles are abbreviated. */
export const NARROW = 600;
export const TITLE_HEIGHT = 26;
export const HEADING_HEIGHT = 15;
export const KEY_HEIGHT = 22;

/** The height of a row with the space around it. */
const ROW = { least: 18, wanted: 24, roomy: 44, labelled: 76, most: 170 };
/** `textWidth` overestimates running text. */
const PROSE_WIDTH = 0.95;
const COLUMNS_MAX = 16;
/** The role under a disc takes this much. */
const CAPTION = { width: 72, height: 22 };

/** @param {Grid} grid @param {LogsData} data @param {{ width: number, height: number }} form */
export function layOut(grid, data, { width, height }) {
  const margin = width < NARROW ? 8 : 16;
  const count = grid.rows.length;
  // Without notes, the labels between the rows matter more than the title and the key.
  const isBare = Boolean(data.focus.isBrief) && data.mode !== "view-change" && height < count * ROW.labelled + TITLE_HEIGHT + KEY_HEIGHT;
  const head = (isBare ? 0 : TITLE_HEIGHT) + HEADING_HEIGHT;
  const free = height - head;
  const footer = footerOf(grid, width - 2 * margin, isBare ? 0 : free);
  const pitch = Math.floor(clamp((free - footer.height) / Math.max(1, count), ROW.least, ROW.most));
  const tileHeight = Math.round(clamp(pitch * 0.5, Math.min(pitch - 3, 32), width < NARROW ? 40 : 58));
  const spare = free - footer.height - count * pitch;
  const top = head + Math.max(0, Math.floor(spare / 2));
  const hasCaptions = grid.hasRoles && (width >= NARROW || grid.heading !== undefined) && pitch >= 34 + CAPTION.height;
  const plainRadius = Math.min(pitch / 2 - 0.5, width < NARROW ? 15 : 24);
  const radius = hasCaptions ? Math.min(36, (pitch - CAPTION.height) / 2) : plainRadius;
  const gutter = hasCaptions ? CAPTION.width + 14 : Math.max(28, 2 * radius + 6);
  const across = placeColumns(grid, data, { width, margin, gutter, tileHeight });
  const rowTop = (/** @type {number} */ row) => top + row * pitch + Math.floor((pitch - tileHeight) / 2);
  const compact = footerOf(grid, width - 2 * margin, 0);
  return {
    ...across,
    footer,
    isBare,
    width,
    margin,
    top,
    bottom: top + count * pitch,
    height: height + Math.max(0, Math.ceil(-spare)),
    wantedHeight: TITLE_HEIGHT + HEADING_HEIGHT + count * (count > 6 ? ROW.least : ROW.wanted) + compact.height,
    gap: pitch - tileHeight,
    isTall: tileHeight >= TWO_LINES,
    size: clamp(Math.min(tileHeight * 0.4, (across.columnWidth / grid.pitch) * 12.5), width < NARROW ? 11 : 12, 17),
    radius,
    hasCaptions,
    /** @type {(row: number, column: { left: number, right: number }) => Box} */
    boxOf: (row, { left, right }) => ({ left, right, top: rowTop(row), bottom: rowTop(row) + tileHeight }),
  };
}

/**
 * @param {Grid} grid
 * @param {LogsData} data
 * @param {{ width: number, margin: number, gutter: number, tileHeight: number }} sizes
 */
function placeColumns(grid, data, { width, margin, gutter, tileHeight }) {
  const widthOf = (/** @type {Side[]} */ sides) => sides.reduce((sum, side) => sum + side.width, 0);
  const room = width - 2 * margin - gutter - widthOf(grid.before) - widthOf(grid.after);
  const fitsUnfolded = (grid.last - grid.starts[0] + 1) * grid.pitch <= room;
  const least = grid.pitch * (width < NARROW || fitsUnfolded ? 1 : clamp(tileHeight / 42, 1.1, 1.25));
  const spans = chooseColumns(grid, data, clamp(Math.floor(room / least), 3, COLUMNS_MAX));
  const columnWidth = Math.floor(clamp(room / Math.max(1, spans.length), 28, grid.pitch + 50));
  const used = Math.max(data.focus.isBrief ? 1 : 3, spans.length) * columnWidth;
  const left = margin + Math.max(0, Math.floor((room - used) / 2));
  let x = left;
  const take = (/** @type {number} */ length, padding = 0) => {
    x += length;
    return { left: x - length + padding, right: x - padding };
  };
  const names = take(gutter);
  const before = grid.before.map((side) => ({ ...side, ...take(side.width) }));
  const tilesLeft = x;
  const columns = spans.map((span) => ({ ...span, ...take(columnWidth, columnWidth > 64 ? 3 : 1.5) }));
  const after = grid.after.map((side) => ({ ...side, ...take(side.width) }));
  return { left, right: x, tilesLeft, names, sides: [...before, ...after], columns, columnWidth };
}

/**
 * The notes, and as much of the key and the hints as the rows can spare.
 * @param {Grid} grid
 * @param {number} width
 * @param {number} free
 */
function footerOf({ rows, notes, hints }, width, free) {
  const isRoomy = free >= rows.length * ROW.roomy + 120;
  const size = isRoomy && width >= NARROW ? 15 : 12.5;
  const lineHeight = Math.round(size * 1.25);
  const wrap = (/** @type {string} */ text) => wrapWords(text, size, Math.min(width, 1000));
  const lines = notes.flatMap(({ text, isStrong }) => wrap(text).map((words) => ({ words, isStrong, isHint: false })));
  const spare = () => free - rows.length * ROW.wanted - lines.length * lineHeight - 4;
  const hasKey = spare() >= KEY_HEIGHT;
  for (const hint of hints) {
    const more = wrap(hint).map((words) => ({ words, isStrong: false, isHint: true }));
    const fits = spare() - KEY_HEIGHT >= more.length * lineHeight;
    if (fits && lines.length + more.length <= 3) lines.push(...more);
  }
  // Two lines are reserved, so that the rows stay put when a repair begins.
  const reserved = Math.max(lines.length, isRoomy && notes.length > 0 ? 2 : 0);
  const padding = isRoomy ? 14 : 2;
  const height = padding + reserved * lineHeight + (hasKey ? KEY_HEIGHT : 0) + 2;
  return { lines, size, lineHeight, hasKey, padding, height };
}

/**
 * The notes are English and are wrapped for every frame, for which `wrapText` is too slow.
 * @param {string} text
 * @param {number} size
 * @param {number} room
 */
function wrapWords(text, size, room) {
  /** @type {string[]} */
  const lines = [];
  let used = Number.POSITIVE_INFINITY;
  for (const word of text.split(" ").filter(Boolean)) {
    const width = textWidth(` ${word}`, size) * PROSE_WIDTH;
    const fits = used + width <= room;
    lines.push(fits ? `${lines.pop()} ${word}` : word);
    used = fits ? used + width : width;
  }
  return lines;
}
