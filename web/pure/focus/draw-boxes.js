/** Draws the tiles and the clients of a focused drawing, each centred on the origin. Users' words are escaped. */

import { drawEntry } from "../stage/draw-log.js";
import { round } from "../stage/geometry.js";
import { FAULT } from "../stage/palette.js";
import { at, BOLD, fitted, line, tag, textWidth } from "../draw/svg.js";

/** @import { Point } from "../stage/geometry.js" */
/** @import { Palette } from "../stage/palette.js" */
/** @import { Focus, Tile } from "./types.js" */

/** @typedef {{ width: number, height: number }} Size */

/** A lower tile has its op and its word on one line. */
const THREE_LINES = 40;
/** The same for a tile with two states. */
const FOUR_LINES = 50;
/** A narrower tile has room for one short word in each line. */
const WHOLE_WORDS = 42;
/** Half the size of a client that plays no part. */
const NAME_ONLY = { x: 36, y: 14 };

/** @param {Tile} tile @param {Size} size @param {Palette} colours @param {boolean} isDown whether its replica is */
export function drawTile(tile, size, colours, isDown) {
  const { cell, op } = tile;
  const write = tile.done && size.height >= THREE_LINES ? twoStateText : tileText;
  const words = (/** @type {string} */ face) => write(tile, size, face);
  if (cell.state === "truncated") return drawStruck(tile, size, colours, words);
  if (!cell.isDamaged) return drawEntry(cell, size, colours, { op, isDown, words });
  const hazard = { ...colours, sheet: FAULT.fill, ink: FAULT.ink };
  return drawEntry({ ...cell, state: "memory", hue: -1 }, size, hazard, { op, words });
}

/** @param {Tile} tile @param {Size} size @param {string} face */
function tileText({ op, word, status, shortStatus = status, cell }, { width, height }, face) {
  const small = Math.max(10, height * 0.215);
  const large = Math.max(12, height * 0.34);
  const room = width - 6;
  const weight = cell.state === "" && !word ? {} : BOLD;
  const isTall = height >= THREE_LINES;
  const isNarrow = width < WHOLE_WORDS;
  const hasHeading = isTall && word !== "";
  const short = word ? `${op}: ${word}` : `op ${op}`;
  const name = hasHeading || word === "?" || (isNarrow && word) ? word : short;
  const brief = cell.state === "done" ? "commit" : shortStatus;
  const nameY = status && !hasHeading ? -height * 0.18 : -height * 0.02;
  const reach = round(Math.min(room, textWidth(name, large)) / 2);
  const parts = [
    hasHeading && fitted(-height * 0.31, `op ${op}`, small, room, face),
    fitted(hasHeading && !status ? height * 0.1 : nameY, name, word ? large : small + 2, room, face, weight),
    status && fitted(height * (hasHeading ? 0.3 : 0.22), isNarrow ? brief : status, small, room, face),
    cell.state === "truncated" && line(`M${-reach} ${round(nameY + 1)}H${reach}`, face, 1.4),
  ];
  return parts.filter(Boolean).join("");
}

/** Where an entry is stored, and that it is committed. @param {Tile} tile @param {Size} size @param {string} face */
function twoStateText({ op, word, status, done = "" }, { width, height }, face) {
  const short = word ? `${op}: ${word}` : `op ${op}`;
  const names = word && height >= FOUR_LINES ? [`op ${op}`, word] : [short];
  const lines = [...names, status, done];
  const pitch = (height - 5) / lines.length;
  const texts = lines.map((words, row) => {
    const isName = row === names.length - 1;
    const size = Math.max(10, height * 0.19) * (isName ? 1.25 : 1);
    return fitted((row - (lines.length - 1) / 2) * pitch, words, size, width - 6, face, isName ? BOLD : {});
  });
  return texts.join("");
}

/** @param {Tile} tile @param {Palette} colours */
export const struckColour = ({ isLost, cell }, { bad, views, ink }) => (isLost ? bad : (views[cell.hue] ?? ink));

/** @param {Tile} tile @param {Size} size @param {Palette} colours @param {(face: string) => string} words */
export function drawStruck(tile, { width, height }, colours, words) {
  const colour = struckColour(tile, colours);
  const box = { x: -width / 2, y: -height / 2, width, height, rx: 5 };
  const outline = tag("rect", { ...box, fill: colours.sheet, stroke: colour, "stroke-width": 1.3 });
  return at({ x: 0, y: 0 }, outline + words(colour), "rotate(-6)scale(.94)");
}

/** @param {number} id @param {Focus["clients"][number]} client @param {Point} half its size @param {Palette} colours */
export function drawClientBox(id, { reports, isDimmed }, half, { sheet, ink, bad }) {
  const { x, y } = isDimmed && reports.length === 0 ? NAME_ONLY : half;
  const size = y > 25 ? 14.5 : 12;
  const room = 2 * x - 8;
  const hasTitle = y > 20 || reports.length < 2;
  const lines = reports.map(({ wordings, isHarm }, index) => {
    const choices = wordings.map((wording) => (hasTitle || index > 0 ? wording : `C${id} ${wording}`));
    const words = choices.find((each) => textWidth(each, size) <= room * 1.22) ?? choices[choices.length - 1];
    return { words, colour: isHarm ? bad : ink, isBold: isHarm };
  });
  if (hasTitle) lines.unshift({ words: `Client C${id}`, colour: ink, isBold: true });
  const texts = lines.map(({ words, colour, isBold }, row) => {
    const offset = (row - (lines.length - 1) / 2) * size * 1.16;
    return fitted(offset, words, size, room, colour, isBold ? BOLD : {});
  });
  const isHarmed = reports.some(({ isHarm }) => isHarm);
  const paint = { fill: sheet, stroke: isHarmed ? bad : ink, "stroke-width": isHarmed ? 2 : 1.3 };
  return tag("rect", { x: -x, y: -y, width: 2 * x, height: 2 * y, rx: 9, ...paint }) + texts.join("");
}
