/** Places and draws a decision as a pill beside its replica. Its label is escaped, since it can quote a user's message. */

import { clamp } from "../stage/areas.js";
import { linkBoxes } from "../stage/draw-network.js";
import { bestSpot, isFree } from "../draw/place.js";
import { arcPath, placeOf, round } from "../stage/geometry.js";
import { hueIndex } from "../stage/palette.js";
import { at, BOLD, fitted, line, tag, textWidth } from "../draw/svg.js";

/** @import { Still } from "../share/still.js" */
/** @import { Box, Point } from "../stage/geometry.js" */
/** @import { Layout } from "../stage/layout.js" */
/** @import { Palette } from "../stage/palette.js" */
/** @import { Pill } from "./choice.js" */

/** @typedef {{ lines: string[], size: number, icons: number, width: number, height: number }} Shape size: of the font */

const FONT = { min: 11, max: 16 };
/** In em. */
const [ICON_WIDTH, PADDING, LINE_HEIGHT] = [1.05, 0.6, 1.15];
/** A tally counts replicas. */
const DOTS_MAX = 9;
/** A narrower drawing is a thumbnail. */
const WIDTH_MIN = 160;
/** The distances from the replica's rim that are tried, in pixels. */
const GAPS = [8, 14, 22, 32, 44, 58, 76, 100, 130, 170, 220];
/** In radians, from the upper right outwards. */
const ANGLES = /* @__PURE__ */ Array.from({ length: 32 }, (_, index) => ((-1) ** index * Math.ceil(index / 2) - 4) * (Math.PI / 16));
/** From the middle of a wall. */
const WALL_MARGIN = 16;
/** What each flaw of a place is worth, in pixels of distance. */
const COSTS = { onLink: 40, onBusyLink: 160, nearOther: 50, beyondWall: 120, smallerShape: 18, thirdLine: 80 };

/** @param {Pick<Pill, "kind" | "tally">} pill @returns {number} how many icons precede its label */
function iconCount({ kind, tally }) {
  if (tally) return Math.min(DOTS_MAX, Math.max(tally.have, tally.need));
  return kind === "truncation" ? 0 : 1;
}

/** @param {string[]} lines @param {number} size @param {number} icons @returns {Shape} */
function shapeOf(lines, size, icons) {
  // The estimate is on the wide side, and `fitted` condenses a wider font.
  const words = 0.98 * Math.max(...lines.map((each) => textWidth(each, size)));
  const width = words + size * (2 * PADDING + icons * ICON_WIDTH + (icons > 0 ? 0.2 : 0));
  return { lines, size, icons, width, height: size * (lines.length * LINE_HEIGHT + (size > FONT.min ? 0.7 : 0.35)) };
}

/** @param {string} label @returns {string[]} broken at the space that is nearest to its middle */
function twoLines(label) {
  const offCentre = (/** @type {number} */ index) => Math.abs(index - label.length / 2);
  const [space] = [...label.matchAll(/ (?!\d)/g)].map(({ index }) => index).sort((a, b) => offCentre(a) - offCentre(b));
  return space === undefined ? [label] : [label.slice(0, space), label.slice(space + 1)];
}

/** @param {Pill} pill @param {Layout} layout @returns {Shape[]} best first. All have every word */
function shapesOf(pill, { radius }) {
  const size = clamp(radius * 0.36, FONT.min + 1, FONT.max);
  const [icons, whole, broken] = [iconCount(pill), [pill.label], twoLines(pill.label)];
  const compact = pill.tally ? shapeOf(whole, FONT.min, icons) : shapeOf(broken, size, icons);
  const bare = [whole, broken, broken.flatMap(twoLines)].map((lines) => shapeOf(lines, FONT.min, 0));
  return [shapeOf(whole, size, icons), compact, ...bare];
}

/** @param {Box} box @param {Point} point */
const gapBetween = ({ left, top, right, bottom }, { x, y }) => Math.hypot(x - clamp(x, left, right), y - clamp(y, top, bottom));

/**
 * @param {Pill} pill
 * @param {Still} still
 * @param {Layout} layout
 * @param {Box[]} taken
 * @returns {(Shape & Point) | undefined} the best place that covers nothing
 */
export function placePill(pill, still, layout, taken) {
  if (layout.width < WIDTH_MIN) return undefined;
  const centre = placeOf(layout, `${pill.replica}`);
  const others = Object.values(layout.nodes).filter((node) => node !== centre);
  const links = linkBoxes(still, layout);
  // A focused card draws its own arrows, which are taken. Elsewhere, a message can be anywhere on a link.
  const onLink = still.focus ? COSTS.onLink : COSTS.onBusyLink;
  /** @param {number} wall @param {Box} box */
  const isAtOrBeyond = (wall, { left, right }) => (wall < centre.x ? left - wall : wall - right) < WALL_MARGIN;
  /** @param {Box} box */
  const penaltyOf = (box) =>
    onLink * Number(!isFree(layout, links, box)) +
    COSTS.nearOther * Number(others.some((other) => gapBetween(box, other) < gapBetween(box, centre))) +
    COSTS.beyondWall * Number(layout.walls.some((wall) => isAtOrBeyond(wall, box)));
  const best = bestSpot(layout, taken, spotsOf(shapesOf(pill, layout), centre, layout), penaltyOf);
  return best && { ...best.shape, x: best.x, y: best.y };
}

/** @param {Shape[]} shapes @param {Point} centre of the replica @param {Layout} layout */
function* spotsOf(shapes, centre, layout) {
  for (const [rank, shape] of shapes.entries()) {
    const half = { x: shape.width / 2 + 2, y: shape.height / 2 + 2 };
    for (const gap of GAPS) {
      const cost = gap + rank * COSTS.smallerShape + COSTS.thirdLine * Number(shape.lines.length > 2);
      /** @type {(unit: number, extent: number) => number} */
      const along = (unit, extent) => unit * (layout.radius + gap) + clamp(1.5 * unit, -1, 1) * extent;
      for (const angle of ANGLES) {
        const x = clamp(centre.x + along(Math.cos(angle), half.x), half.x, layout.width - half.x);
        const y = clamp(centre.y + along(Math.sin(angle), half.y), half.y, layout.height - half.y);
        yield { x, y, width: shape.width + 2, height: shape.height + 2, cost, shape };
      }
    }
  }
}

/**
 * A dot of a tally, a timer's ring or the sign of a refusal, centred on the origin.
 * @param {Pick<Pill, "kind" | "tally">} pill
 * @param {number} index of the dot
 * @param {number} r
 * @param {string} colour
 */
export function drawIcon({ kind, tally }, index, r, colour) {
  const isFilled = tally !== null && index < tally.have;
  const circle = tag("circle", { r, fill: isFilled ? colour : "none", stroke: colour, "stroke-width": 1.6 });
  if (tally) return circle;
  if (kind === "timer") return line(`${arcPath({ x: 0, y: 0 }, r, 0.8)}M0 0V${-round(r)}`, colour, 1.6);
  const reach = round(r * 0.7);
  return circle + line(`M${-reach} ${reach}L${reach} ${-reach}`, colour, 1.6);
}

/**
 * @param {Pill} pill
 * @param {Shape & Point} place
 * @param {Still} still
 * @param {Layout} layout
 * @param {Palette} colours
 * @returns {{ stem: string, body: string }} stem: the line to its replica, which belongs under the nodes
 */
export function drawPill(pill, place, still, layout, { sheet, ink, views }) {
  const { lines, size, icons, width, height } = place;
  const colour = pill.tally || pill.kind === "timer" ? views[hueIndex(still.replicas[pill.replica].view)] : ink;
  const left = size * PADDING - width / 2;
  const indent = icons > 0 ? size * (icons * ICON_WIDTH + 0.2) : 0;
  const rx = Math.min(height / 2, size);
  const outline = tag("rect", { x: -width / 2, y: -height / 2, width, height, rx, fill: sheet, stroke: colour, "stroke-width": 1.3 });
  const marks = Array.from({ length: icons }, (_, index) =>
    at({ x: left + size * ICON_WIDTH * (index + 0.45), y: 0 }, drawIcon(pill, index, size * 0.35, colour)),
  );
  const words = lines.map((each, row) => {
    const y = (row - (lines.length - 1) / 2) * size * LINE_HEIGHT;
    return fitted(y, each, size, -2 * left - indent, colour, BOLD);
  });
  const from = placeOf(layout, `${pill.replica}`);
  const endX = clamp(from.x, place.x - width / 2 + rx, place.x + width / 2 - rx);
  return {
    stem: line(`M${round(from.x)} ${round(from.y)}L${round(endX)} ${round(place.y)}`, colour, 2),
    body: at(place, outline + marks.join("") + at({ x: indent / 2, y: 0 }, words.join(""))),
  };
}
