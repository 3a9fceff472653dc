/** Places and draws what a focused drawing adds: the reader's badge, struck-out entries and named messages. */

import { clamp } from "../stage/areas.js";
import { bestSpot, boxAround, isFree, overlap, spotsAround } from "../draw/place.js";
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
const TOWARDS = { right: 0, below: 4, left: 8, above: 12 };
/** What each flaw of a place is worth, in pixels of distance. */
const COSTS = { above: 12, onLink: 18, laterForm: 10, onBorder: 40, beyondWall: 60, omitted: 1000 };
const ROW_GAPS = [3, 9, 14, 20];
const ROW_SHIFTS = [6, 12, 20, 32, 46, 60];
const ARROW_POINTS = 10;
const STRUCK_MAX = 3;
const MEDIUM_FONT = 13;
const SMALL_FONT = 11;

/** @param {Layout} layout */
const fontSize = ({ radius }) => clamp(radius * 0.38, 12.5, 17);

/** @param {Layout} layout @param {Box} box @returns {boolean} whether it lies on the outline of a partition's side */
function crossesBorder({ regions }, box) {
  return regions.some(({ x, y, width, height }) => {
    const side = { left: x, top: y, right: x + width, bottom: y + height };
    const isInside = box.left >= x && box.right <= side.right && box.top >= y && box.bottom <= side.bottom;
    return overlap(box, side) && !isInside;
  });
}

/**
 * The rings of `spotsAround` miss the narrow places along a row of tiles.
 * @param {Point & Size} row
 * @param {Size & { cost: number }} note
 */
function spotsAlong(row, { width, height, cost }) {
  const shifts = [0, ...ROW_SHIFTS.flatMap((shift) => [shift, -shift])];
  return ROW_GAPS.flatMap((gap) => {
    const reach = (row.height + height) / 2 + gap;
    return shifts.flatMap((shift) => {
      const below = { x: row.x + shift, y: row.y + reach, width, height, cost: cost + gap + Math.abs(shift) / 4 };
      return [below, { ...below, y: row.y - reach, cost: below.cost + COSTS.above }];
    });
  });
}

/**
 * @param {Note[]} forms of one note, best first
 * @param {Point & Size} anchor
 * @param {number} towards
 * @param {Canvas} canvas
 * @param {number} wallCost of a place on the other side of a partition
 * @returns the nearest place that covers nothing, if there is one
 */
function spotNear(forms, anchor, towards, { layout, taken, links }, wallCost) {
  const spots = forms.flatMap((form, rank) => {
    const note = { ...form, cost: rank * COSTS.laterForm };
    const along = towards === TOWARDS.below ? spotsAlong(anchor, note) : [];
    const near = [...spotsAround(layout, anchor, note, towards), ...along];
    return near.map((spot) => Object.assign(spot, { markup: form.markup }));
  });
  return bestSpot(layout, taken, spots, (box, { x }) => {
    if (layout.walls.some((wall) => box.left < wall && wall < box.right)) return Number.POSITIVE_INFINITY;
    const isBeyondWall = layout.walls.some((wall) => (wall - x) * (wall - anchor.x) < 0);
    const borderCost = crossesBorder(layout, box) ? COSTS.onBorder : 0;
    return COSTS.onLink * Number(!isFree(layout, links, box)) + borderCost + (isBeyondWall ? wallCost : 0);
  });
}

/**
 * @param {Note[]} forms @param {Point & Size} anchor @param {number} towards @param {Canvas} canvas
 * @returns {string} the note at its `spotNear`; empty if there is none
 */
function placeNear(forms, anchor, towards, canvas) {
  const best = spotNear(forms, anchor, towards, canvas, COSTS.beyondWall);
  if (!best) return "";
  canvas.taken.push(best.box);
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

/**
 * All replicas get the same form, so that their values can be compared: the one that fits nearest to their tiles.
 * @param {{ id: number, lines: string[], row: Point & Size }[]} labels each with its replica's tiles
 * @param {Canvas} canvas
 */
export function drawVariables(labels, canvas) {
  const { layout, colours } = canvas;
  const style = { ...BOLD, ...halo(colours.stage) };
  /** @param {string[]} lines @param {{ size: number, isOneRow?: boolean, isShort?: boolean }} format @returns {Note} */
  const formOf = (lines, { size, isOneRow, isShort }) => {
    // A rule accepts a name without its prefix too, but a bare “view” would read as the replica's.
    const names = isShort ? lines.map((each) => each.replace(/^log\.(?!view)/, "").replace(" = ", "=")) : lines;
    const rows = isOneRow ? [names.join(", ").replaceAll(" = ", "=")] : names;
    const width = Math.max(...rows.map((each) => textWidth(each, size)));
    const height = size * (1.2 * rows.length - 0.2);
    const rowY = (/** @type {number} */ index) => size * (1.2 * index + 0.5) - height / 2;
    const markup = rows.map((each, index) => fitted(rowY(index), each, size, width, colours.ink, style)).join("");
    return { width, height, markup };
  };
  const medium = Math.min(fontSize(layout), MEDIUM_FONT);
  const usual = [{ size: fontSize(layout) }, { size: medium }];
  const compact = [
    { size: medium, isOneRow: true },
    { size: SMALL_FONT, isShort: true },
    { size: SMALL_FONT, isShort: true, isOneRow: true },
  ];
  const formats = labels.some(({ lines }) => lines.length > 1) ? [...usual, ...compact] : usual;
  const attempts = formats.map((format, rank) => {
    const trial = { ...canvas, taken: [...canvas.taken] };
    let [markup, cost] = ["", rank * labels.length * COSTS.laterForm];
    for (const { id, lines, row } of labels) {
      // Beyond a wall, they would be read as another replica's.
      const [forms, never] = [[formOf(lines, format)], Number.POSITIVE_INFINITY];
      const replica = { ...placeOf(layout, `${id}`), width: 2 * layout.radius, height: 2 * layout.radius };
      const byTiles = spotNear(forms, row, TOWARDS.below, trial, never);
      const isClear = byTiles && !crossesBorder(layout, byTiles.box);
      const spot = isClear ? byTiles : (spotNear(forms, replica, TOWARDS.above, trial, never) ?? byTiles);
      cost += spot ? Math.hypot(spot.x - row.x, spot.y - row.y) - spot.height / 2 : COSTS.omitted;
      if (!spot) continue;
      if (crossesBorder(layout, spot.box)) cost += COSTS.onBorder;
      trial.taken.push(spot.box);
      markup += at(spot, spot.markup);
    }
    return { markup, cost, boxes: trial.taken.slice(canvas.taken.length) };
  });
  const [best] = attempts.sort((a, b) => a.cost - b.cost);
  canvas.taken.push(...best.boxes);
  return best.markup;
}

/** @param {Tile[]} struck @param {Point & Size} row the replica's tiles @param {Canvas} canvas */
export function drawStruckRow(struck, row, canvas) {
  if (struck.length === 0) return "";
  const size = fontSize(canvas.layout);
  const sizes = size > MEDIUM_FONT ? [size, MEDIUM_FONT] : [size];
  const forms = sizes.flatMap((each) => struckForms(struck, each, canvas.colours));
  return placeNear(forms, row, TOWARDS.below, { ...canvas, links: [] });
}

/** @param {Tile[]} struck @param {number} size @param {Palette} colours @returns {Note[]} */
function struckForms(struck, size, colours) {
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
  return [
    { width: width + room, height, markup: beside },
    { width: Math.max(width, room), height: height + size + 2, markup: stacked },
  ];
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
