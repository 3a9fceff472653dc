/** Draws the logs of a rule's decision, and the poster of the editor. */

import { at, BOLD, fitted, tag } from "../draw/svg.js";
import { GAP, wordsIn } from "../logs/tiles.js";
import { drawEntry } from "../stage/draw-log.js";
import { hueIndex } from "../stage/palette.js";
import { shortViewText } from "../views.js";

/** @import { Cell } from "../stage/logs.js" */
/** @import { Palette } from "../stage/palette.js" */
/** @import { RuleInfo, RuleTile } from "../types.js" */

/** The gap leaves room for the outline of a lost entry. */
const TILE = { widthMax: 96, gap: 7 };
const MORE_WIDTH = 32;
const POSTER = { margin: 14, widthMax: 560, field: 76, names: 138, row: 40 };
const LEFT = { "text-anchor": "start" };
const CODE = { ...LEFT, "font-family": "ui-monospace,monospace" };

/**
 * @param {(RuleTile | null)[]} tiles one for each op
 * @param {{ width: number, height: number, colours: Palette }} form
 * @param {number | null} more how many ops follow the last tile; null to leave no room for that
 */
export function drawRuleTiles(tiles, { width, height, colours }, more) {
  const pitch = Math.min(TILE.widthMax, (more === null ? width : width - MORE_WIDTH) / tiles.length);
  const size = { width: pitch - TILE.gap, height: height - TILE.gap };
  const box = { left: -size.width / 2, right: size.width / 2, top: -size.height / 2, bottom: size.height / 2 };
  const drawn = tiles.map((tile, index) => {
    const words = (/** @type {string} */ face) => wordsIn(box, linesOf(tile), 15, face, tile ? BOLD : {});
    return at({ x: (index + 0.5) * pitch, y: height / 2 }, drawEntry(cellOf(tile), size, colours, { op: 0, words }));
  });
  if (more) {
    const lines = [`+${more}`, "more"].map((text, line) => fitted(line * 14 - 7, text, 12, MORE_WIDTH, colours.ink));
    drawn.push(at({ x: tiles.length * pitch + MORE_WIDTH / 2, y: height / 2 }, lines.join("")));
  }
  return drawn.join("");
}

/** @param {RuleTile | null} tile @returns {Cell} */
function cellOf(tile) {
  if (!tile) return GAP;
  const hue = tile.view === null ? -1 : hueIndex(tile.view);
  return { ...GAP, state: tile.is_committed ? "done" : "known", hue, isBroken: tile.is_lost };
}

/** @param {RuleTile | null} tile */
function linesOf(tile) {
  if (!tile) return ["empty"];
  const view = tile.view === null ? "" : shortViewText(tile.view);
  if (tile.text) return [tile.text, `op ${tile.op}${view && ` v${view}`}`];
  return [`op ${tile.op}`, view && `view ${view}`];
}

/** @param {(RuleTile | null)[]} tiles @returns {string} alternative text */
export function tilesText(tiles) {
  const described = tiles.flatMap((tile) => {
    if (!tile) return [];
    return [...linesOf(tile), tile.is_committed && "committed", tile.is_lost && "lost"].filter(Boolean).join(", ");
  });
  return described.join("; ") || "None of these ops";
}

/**
 * @param {RuleInfo} info
 * @param {string} expression
 * @param {{ width: number, height: number, colours: Pick<Palette, "ink" | "soft" | "sheet"> }} form
 */
export function drawExercise({ question, lead, names }, expression, { width, height, colours: { ink, soft, sheet } }) {
  const room = Math.min(POSTER.widthMax, width - 2 * POSTER.margin);
  const listed = POSTER.names + names.length * POSTER.row <= height ? names : [];
  const rows = listed.map(({ name, meaning }, index) => {
    const y = POSTER.names + index * POSTER.row;
    return fitted(y, name, 14, room, ink, CODE) + fitted(y + 17, meaning, 14, room, soft, LEFT);
  });
  const parts = [
    fitted(26, question, 19, room, ink, { ...LEFT, ...BOLD }),
    fitted(POSTER.field - 16, lead, 15, room, soft, LEFT),
    tag("rect", { y: POSTER.field, width: room, height: 42, rx: 8, fill: sheet, stroke: ink }),
    at({ x: 12, y: POSTER.field + 21 }, fitted(0, expression, 16, room * 0.8, ink, CODE)),
  ];
  return at({ x: (width - room) / 2, y: 0 }, [...parts, ...rows].join(""));
}
