/** Places and draws what a focused drawing adds: the reader's badge, struck-out entries and named messages. */

import { clamp } from "../stage/areas.js";
import { bestSpot, boxAround, isFree, spotsAround } from "../draw/place.js";
import { OBSTACLE, packetPoint, placeOf, round } from "../stage/geometry.js";
import { FAULT } from "../stage/palette.js";
import { packetPath } from "../stage/shapes.js";
import { at, BOLD, fitted, halo, line, pill, pillWidth, tag, textWidth } from "../draw/svg.js";
import { drawStruck, struckColour } from "./draw-boxes.js";

/** @import { Box, Point } from "../stage/geometry.js" */
/** @import { Layout } from "../stage/layout.js" */
/** @import { Palette } from "../stage/palette.js" */
/** @import { Size } from "./draw-boxes.js" */
/** @import { Arrow, Tile } from "./types.js" */

/** @typedef {{ layout: Layout, colours: Palette, taken: Box[], links: Box[] }} Canvas each note adds to `taken` */
/** @typedef {Size & { markup: string }} Note centred on the origin */

/** The first direction to try, in sixteenths of a turn, clockwise from the right. */
const TOWARDS = { right: 0, below: 4, left: 8 };
/** What each flaw of a place is worth, in pixels of distance. */
const COSTS = { onLink: 18, laterForm: 10, beyondWall: 60 };
const ARROW_POINTS = 10;
const STRUCK_MAX = 3;
const SMALL_FONT = 11;

/** @param {Layout} layout */
const fontSize = ({ radius }) => clamp(radius * 0.38, 12.5, 17);

/**
 * @param {Note[]} forms of one note, best first
 * @param {Point & Size} anchor
 * @param {number} towards
 * @param {Canvas} canvas
 * @param {number} wallCost of a place on the other side of a partition
 * @returns {string} the note at the nearest place that covers nothing; empty if there is none
 */
function placeNear(forms, anchor, towards, { layout, taken, links }, wallCost = COSTS.beyondWall) {
  const spots = forms.flatMap((form, rank) => {
    const around = spotsAround(layout, anchor, { ...form, cost: rank * COSTS.laterForm }, towards);
    return Array.from(around, (spot) => Object.assign(spot, { markup: form.markup }));
  });
  const best = bestSpot(layout, taken, spots, (box, { x }) => {
    if (layout.walls.some((wall) => box.left < wall && wall < box.right)) return Number.POSITIVE_INFINITY;
    const isBeyondWall = layout.walls.some((wall) => (wall - x) * (wall - anchor.x) < 0);
    return COSTS.onLink * Number(!isFree(layout, links, box)) + (isBeyondWall ? wallCost : 0);
  });
  if (!best) return "";
  taken.push(best.box);
  return at(best, best.markup);
}

/** @param {number} id of a replica @param {Canvas} canvas */
export function drawYou(id, canvas) {
  const { layout, colours } = canvas;
  const [centre, size, r] = [placeOf(layout, `${id}`), fontSize(layout), layout.radius + 1];
  const markup = pill(0, "you", size, colours.ink, colours.on);
  const badge = { width: pillWidth("you", size), height: size * 1.5, markup };
  const ring = at(centre, tag("circle", { r, fill: "none", stroke: colours.ink, "stroke-width": 2 }));
  return { ring, badge: placeNear([badge], { ...centre, width: 2 * r, height: 2 * r }, TOWARDS.left, canvas) };
}

/** @param {string} label one of the engine's @param {number} id of a replica @param {Canvas} canvas */
export function drawFault(label, id, canvas) {
  const { layout } = canvas;
  const size = fontSize(layout) - 2;
  const markup = pill(0, label, size, FAULT.fill, FAULT.ink);
  const note = { width: pillWidth(label, size), height: size * 1.5, markup };
  const replica = { ...placeOf(layout, `${id}`), width: 2 * layout.radius, height: 2 * layout.radius };
  return placeNear([note], replica, TOWARDS.right, canvas);
}

/** @param {string[]} lines @param {Point & Size} row the replica's tiles @param {Canvas} canvas */
export function drawVariables(lines, row, canvas) {
  const { layout, colours } = canvas;
  const style = { ...BOLD, ...halo(colours.stage) };
  /** @param {string[]} rows @param {number} size @returns {Note} */
  const formOf = (rows, size) => {
    const width = Math.max(...rows.map((each) => textWidth(each, size)));
    const height = 1.2 * size * rows.length;
    const rowY = (/** @type {number} */ index) => 1.2 * size * (index + 0.5) - height / 2;
    const markup = rows.map((each, index) => fitted(rowY(index), each, size, width, colours.ink, style)).join("");
    return { width, height, markup };
  };
  const forms = [formOf(lines, fontSize(layout))];
  // A rule accepts the names without their prefix too.
  const inOneRow = lines.map((each) => each.replace(/^log\./, "").replace(" = ", "=")).join(", ");
  if (lines.length > 1) forms.push(formOf(lines, SMALL_FONT), formOf([inOneRow], SMALL_FONT));
  // Beyond a wall, they would be read as another replica's.
  return placeNear(forms, row, TOWARDS.below, canvas, Number.POSITIVE_INFINITY);
}

/** @param {Tile[]} struck @param {Point & Size} row the replica's tiles @param {Canvas} canvas */
export function drawStruckRow(struck, row, canvas) {
  if (struck.length === 0) return "";
  const { layout, colours } = canvas;
  const size = fontSize(layout);
  const height = size * 1.7;
  const lost = struck.filter(({ isLost }) => isLost);
  const shown = (lost.length > 0 ? lost : struck).slice(0, STRUCK_MAX);
  let [chips, width] = ["", 0];
  for (const tile of shown) {
    const word = tile.word || `op ${tile.op}`;
    const room = round(Math.min(textWidth(word, size), 5 * size));
    const strike = `M${-room / 2} 0h${room}`;
    const words = (/** @type {string} */ face) => fitted(-1, word, size, room, face, BOLD) + line(strike, face, 1.4);
    chips += at({ x: width + room / 2 + 7, y: 0 }, drawStruck(tile, { width: room + 14, height }, colours, words));
    width += room + 16;
  }
  const [{ status }] = shown;
  const room = textWidth(status, size);
  const label = fitted(0, status, size - 1, room, struckColour(shown[0], colours), halo(colours.stage));
  const beside = at({ x: -(width + room) / 2, y: 0 }, chips) + at({ x: width / 2, y: 0 }, label);
  const stacked = at({ x: -width / 2, y: -size / 2 }, chips) + at({ x: 0, y: height / 2 + 1 }, label);
  const forms = [
    { width: width + room, height, markup: beside },
    { width: Math.max(width, room), height: height + size + 2, markup: stacked },
  ];
  return placeNear(forms, row, TOWARDS.below, { ...canvas, links: [] });
}

/** @param {Arrow} arrow @param {Palette} colours */
const colourOf = ({ hue }, { views, ink }) => views[hue] ?? ink;

/** @param {Arrow} arrow @param {Layout} layout @returns {Point[]} from its tail to its head */
function courseOf({ from, to, tip }, layout) {
  const tail = tip < OBSTACLE ? 0.1 : 0.16;
  const partAt = (/** @type {number} */ index) => tail + ((tip - tail) * index) / (ARROW_POINTS - 1);
  return Array.from({ length: ARROW_POINTS }, (_, index) => packetPoint(layout, from, to, partAt(index)));
}

/** @param {Arrow} arrow @param {Canvas} canvas */
export function drawArrow(arrow, { layout, colours, taken }) {
  const points = courseOf(arrow, layout);
  const [before, head] = points.slice(-2);
  const size = clamp(layout.radius / 4.5, 6.5, 10);
  const colour = colourOf(arrow, colours);
  const angle = round((Math.atan2(head.y - before.y, head.x - before.x) * 180) / Math.PI);
  taken.push(...points.map((point) => boxAround(point, size, size)), boxAround(head, 2 * size, 2 * size));
  const shaft = line(`M${points.map(({ x, y }) => `${round(x)} ${round(y)}`).join("L")}`, colour, size / 2.2);
  const across = `M${round(1.5 * size)} ${-round(size)}v${round(2 * size)}`;
  const bar = arrow.fate === "refused" ? line(across, colours.ink, 3) : "";
  return shaft + at(head, tag("path", { d: packetPath(size), fill: colour }) + bar, `rotate(${angle})`);
}

/** @param {Arrow} arrow @param {Canvas} canvas */
export function drawArrowLabel(arrow, canvas) {
  const { layout, colours } = canvas;
  const { name, contents } = arrow;
  // The receiver's pill says that it refused, and why.
  const fate = arrow.fate === "refused" ? "" : arrow.fate;
  /** @param {string[]} lines @param {number} size @returns {Note} */
  const formOf = (lines, size) => {
    const widest = Math.max(...lines.map((each) => textWidth(each, size)), pillWidth(fate, size));
    const width = Math.min(widest, layout.width / 2);
    const height = size * (1.2 * lines.length + (fate ? 1.5 : 0));
    const style = { ...BOLD, ...halo(colours.stage) };
    const rowY = (/** @type {number} */ row) => size * (1.2 * row + 0.55) - height / 2;
    const texts = lines.map((each, row) => fitted(rowY(row), each, size, width, colourOf(arrow, colours), style));
    const sign = fate && pill(height / 2 - size * 0.7, fate, size - 2, FAULT.fill, FAULT.ink);
    return { width, height, markup: texts.join("") + sign };
  };
  const parts = [name, contents.join(", ")].filter(Boolean);
  const size = fontSize(layout);
  const items = [name, ...contents].filter(Boolean);
  const forms = [formOf([parts.join(" ")], size), formOf(parts, size), formOf(items, 11.5)];
  const middle = courseOf(arrow, layout)[ARROW_POINTS / 2];
  return placeNear(forms, { ...middle, width: 8, height: 8 }, TOWARDS.right, canvas);
}
