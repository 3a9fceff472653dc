/** The one label of a random network partition. Its links have only their crosses. */

import { bestSpot, boxAround, isFree } from "../draw/place.js";
import { at, BOLD, fitted, FONT_MIN, pillWidth, tag, textWidth } from "../draw/svg.js";
import { clamp } from "./areas.js";
import { curveOf, OBSTACLE, placeOf, pointOn, takenBoxes } from "./geometry.js";
import { FAULT } from "./palette.js";
import { isClient, nodeLabel } from "./sides.js";

/** @import { Layout } from "./layout.js" */
/** @import { Split } from "./sides.js" */

/** How many places are tried across the drawing. */
const COLUMNS = 75;
const LINE_HEIGHT = 1.14;
/** Beside the label, for a log that is wider than its place. */
const MARGIN = 3;
/** In pixels of distance from the smaller side. */
const COSTS = { shorterText: 120, onFault: 2000, onLink: 60 };

/**
 * @param {Split} split from `randomSplitOf`
 * @param {number} replicaCount a poster's sides can lack a replica, since it knows only that a link is also cut
 * @returns {string[]} what it blocks, longest first
 */
export function randomSplitTexts({ sides, flow }, replicaCount) {
  const larger = sides.flat().length === replicaCount ? sides[Number(sides[1].length >= sides[0].length)] : null;
  const namesWith = (/** @type {string} */ rest) => sides.map((side) => (side === larger && side.length > 2 ? rest : side.map(nodeLabel).join(", ")));
  const [[from, to], short] = [namesWith("other replicas"), namesWith("peers")];
  if (flow === "both") return [`${from} cut off from ${to}`, `${short[0]} cut off`];
  return [`${from} cannot send to ${to}`, `${short.join(" → ")} cut`];
}

/**
 * Its place depends only on the layout, so it stays put while other faults come and go.
 * @param {Split | null} split
 * @param {Layout} layout
 * @param {import("./geometry.js").Box[]} reserved
 * @returns {{ markup: string, boxes: import("./geometry.js").Box[] }} boxes: what it covers
 */
export function drawRandomSplit(split, layout, reserved) {
  if (!split) return { markup: "", boxes: [] };
  const nodes = Object.keys(layout.nodes);
  const curves = nodes.flatMap((a) => nodes.flatMap((b) => (!isClient(b) && a > b ? [{ a, curve: curveOf(layout, a, b) }] : [])));
  const boxOn = (/** @type {import("./geometry.js").Curve} */ curve, /** @type {number} */ part) =>
    boxAround(pointOn(curve, part), 22 * layout.scale, 22 * layout.scale);
  const [left, right] = split.sides;
  const crosses = left.flatMap((a) => right.map((b) => boxOn(curveOf(layout, a, b), OBSTACLE)));
  const walls = layout.walls.map((x) => boxAround({ x, y: layout.height / 2 }, 12, layout.height));
  const avoided = [...crosses, ...walls];
  const links = curves.flatMap(({ a, curve }) => (isClient(a) ? [OBSTACLE] : [0.15, 0.3, OBSTACLE, 0.7, 0.85]).map((part) => boxOn(curve, part)));
  const penaltyOf = (/** @type {import("./geometry.js").Box} */ box) =>
    COSTS.onFault * Number(!isFree(layout, avoided, box)) + COSTS.onLink * Number(!isFree(layout, links, box));
  const spot = bestSpot(layout, [...takenBoxes(layout), ...reserved], spotsOf(split, layout), penaltyOf);
  if (!spot) return { markup: "", boxes: [] };
  const { lines, size } = spot;
  const [width, height] = [spot.width - 2 * MARGIN, spot.height - 2];
  const back = tag("rect", { class: "partition", x: -width / 2, y: -height / 2, width, height, rx: size * 0.72, fill: FAULT.fill });
  const words = lines.map((each, row) =>
    fitted((row - (lines.length - 1) / 2) * size * LINE_HEIGHT, each, size, textWidth(each, size) * 0.98, FAULT.ink, BOLD),
  );
  return { markup: at(spot, back + words.join("")), boxes: [spot.box] };
}

/** @param {Split} split @param {Layout} layout */
function* spotsOf(split, layout) {
  const [smaller] = split.sides.toSorted((a, b) => a.length - b.length);
  const anchors = smaller.map((node) => placeOf(layout, node));
  const pitch = Math.max(6, layout.width / COLUMNS);
  const large = clamp(layout.radius * 0.4, 11, 14);
  const [long, short] = randomSplitTexts(split, Object.keys(layout.nodes).filter((node) => !isClient(node)).length);
  const wrapped = [/\S.{0,16}(?= |$)/g, /\S.{0,9}(?= |$)/g].map((line) => short.match(line) ?? []);
  const forms = [{ lines: [long], size: large }, ...[[long], [short], ...wrapped].map((lines) => ({ lines, size: FONT_MIN }))];
  for (const [rank, { lines, size }] of forms.entries()) {
    const width = Math.max(...lines.map((each) => pillWidth(each, size))) + 2 * MARGIN;
    const height = size * (LINE_HEIGHT * lines.length + 0.3) + 2;
    for (let y = height / 2; y < layout.height; y += pitch / 2) {
      for (let x = width / 2; x < layout.width; x += pitch) {
        const distance = Math.min(...anchors.map((anchor) => Math.hypot(anchor.x - x, anchor.y - y)));
        yield { x, y, width, height, lines, size, cost: rank * COSTS.shorterText + distance };
      }
    }
  }
}
