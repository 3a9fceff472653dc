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
const CHECKS = { top: 24, row: 34, button: 40 };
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
export function drawExercise(info, expression, { width, height, colours }) {
  const [{ question, lead, names }, { ink, soft, sheet }] = [info, colours];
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
  const y = POSTER.names + names.length * POSTER.row + CHECKS.top;
  const checks = at({ x: 0, y }, drawChecks(info, room, height - y, colours));
  return at({ x: (width - room) / 2, y: 0 }, [...parts, ...rows, checks].join(""));
}

/**
 * @param {RuleInfo} info
 * @param {number} width
 * @param {number} height
 * @param {Pick<Palette, "ink" | "soft" | "sheet">} colours
 * @returns {string} what a check will run, and its button, if they fit
 */
function drawChecks({ cases, seeds }, width, height, { ink, soft, sheet }) {
  const names = [...cases, `${seeds} random seeds`];
  const bottom = (names.length + 1) * CHECKS.row;
  if (bottom + CHECKS.button > height) return "";
  const rows = names.map((name, index) => {
    const ring = tag("circle", { cx: -19, r: 8, fill: "none", stroke: soft });
    return at({ x: 28, y: (index + 1) * CHECKS.row }, ring + fitted(0, name, 15, width - 28, ink, LEFT));
  });
  return [
    fitted(0, "The simulator tries to break it in these runs:", 15, width, soft, LEFT),
    ...rows,
    tag("rect", { y: bottom, width, height: CHECKS.button, rx: 8, fill: ink }),
    at({ x: width / 2, y: bottom + CHECKS.button / 2 }, fitted(0, "Check my rule", 15, width, sheet, BOLD)),
  ].join("");
}
