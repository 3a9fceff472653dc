/** Draws a network partition that the visitor has not applied yet, without moving anybody. */

import { bestSpot, boxAround, isFree, spotsAround } from "../draw/place.js";
import { at, pill, pillWidth, tag } from "../draw/svg.js";
import { clamp, DETAIL } from "../stage/areas.js";
import { linkBoxes } from "../stage/draw-network.js";
import { placeOf } from "../stage/geometry.js";
import { FAULT } from "../stage/palette.js";
import { isClient, isWalled, nodeLabel, quorumsBySide } from "../stage/sides.js";
import { halfSize } from "../stage/stage-motion.js";
import { replicasIn } from "./order.js";

/** @import { Box } from "../draw/place.js" */
/** @import { Still, StillLane } from "../share/still.js" */
/** @import { Layout } from "../stage/layout.js" */
/** @import { Palette } from "../stage/palette.js" */
/** @import { Split } from "../stage/sides.js" */
/** @import { Drop } from "./drag.js" */

/** What a label on a link is worth, in pixels of distance. */
const ON_LINK_COST = 100;
const HINT_SIZE = 14;

/** @param {Still} still @param {Split} split @returns {StillLane[]} its lanes, and the links that the split would cut */
export function lanesWith({ lanes }, split) {
  const nodes = split.sides.flat();
  const cuts = nodes.flatMap((from) => nodes.filter((to) => isWalled(split, from, to)).map((to) => ({ from, to })));
  const cut = /** @type {const} */ ({ block: "cut", isClogged: false, waiting: 0, ticksLeft: 0, sign: "", delay: 0 });
  return [...lanes, ...cuts.map((ends) => ({ ...ends, ...cut }))];
}

/** @param {Still} still @returns {{ split: Split, verdicts: ReturnType<typeof quorumsBySide> } | null} */
export function taggedSides(still) {
  if (!still.draft) return null;
  const { split, outlooks } = still.draft;
  return { split, verdicts: quorumsBySide({ ...still, outlooks }, split, still.focus?.quorumTerm) };
}

/** @param {Layout} layout @param {string} node @returns {import("../draw/place.js").Spot} */
function extentOf(layout, node) {
  const half = halfSize(layout, node);
  return { ...placeOf(layout, node), width: 2 * half.x, height: 2 * half.y };
}

/**
 * Tags each node with its side, and says which sides have a quorum.
 * @param {NonNullable<ReturnType<typeof taggedSides>>} sides
 * @param {{ still: Still, layout: Layout, colours: Palette }} scene
 * @param {Box[]} taken
 * @returns {{ markup: string, boxes: Box[] }} boxes: what it covers
 */
export function drawSideTags({ split, verdicts }, { still, layout, colours }, taken) {
  const size = clamp(layout.radius * 0.32, 9.5, 13);
  const links = linkBoxes(still, layout);
  /** @type {Box[]} */
  const boxes = [];
  /** @param {string} words @param {number} fontSize @param {number} side */
  const sidePill = (words, fontSize, side) => {
    const isLast = side === split.sides.length - 1;
    return pill(0, words, fontSize, isLast ? colours.ink : FAULT.fill, isLast ? colours.on : FAULT.ink);
  };
  const tags = split.sides.flatMap((nodes, side) =>
    nodes.map((node) => {
      const { x, y, height } = extentOf(layout, node);
      const words = layout.radius < DETAIL.role ? `${side + 1}` : `side ${side + 1}`;
      const spot = { x, y: Math.max(size * 0.72, y - height / 2 - (isClient(node) ? 3 : 0)) };
      boxes.push(boxAround(spot, pillWidth(words, size), size * 1.44));
      return at(spot, sidePill(words, size, side));
    }),
  );
  const labels = verdicts.map(({ title }, side) => {
    if (!title) return "";
    const words = `side ${side + 1}: ${title}`;
    const label = { width: pillWidth(words, size + 2) + 2, height: (size + 2) * 1.6 };
    const anchors = replicasIn(split.sides[side]).map((node) => extentOf(layout, node));
    const spots = anchors.flatMap((anchor) => [...spotsAround(layout, anchor, label, 0)]);
    const spot = bestSpot(layout, [...taken, ...boxes], spots, (box) => (isFree(layout, links, box) ? 0 : ON_LINK_COST));
    if (!spot) return "";
    boxes.push(spot.box);
    return at(spot, sidePill(words, size + 2, side));
  });
  return { markup: [...tags, ...labels].join(""), boxes };
}

/**
 * Outlines the node that is being dragged and the side that it would join, and says what releasing it does.
 * @param {{ node: string, drop: Drop | null }} drag
 * @param {Layout} layout with the node under the pointer
 * @param {Palette} colours
 */
export function drawDrag({ node, drop }, layout, { ink, on }) {
  const { x, y, width, height } = extentOf(layout, node);
  const outline = { fill: "none", stroke: drop ? FAULT.fill : ink, "stroke-width": drop ? 5 : 2 };
  const ring = { x: x - width / 2 - 4, y: y - height / 2 - 4, width: width + 8, height: height + 8 };
  const side = layout.split && layout.regions[drop?.side ?? -1];
  const advice = `Drag ${nodeLabel(node)} ${layout.split ? "across the wall" : "away from the others"}`;
  const words = drop ? `Release to ${drop.label}` : advice;
  const half = pillWidth(words, HINT_SIZE) / 2;
  // A finger hides what is below it.
  const above = ring.y - 1.5 * HINT_SIZE;
  const spot = { x: clamp(x, half, layout.width - half), y: above > HINT_SIZE ? above : y + height / 2 + 2.5 * HINT_SIZE };
  return [
    side ? tag("rect", { ...side, rx: 16 * layout.scale, ...outline }) : "",
    tag("rect", { ...ring, rx: isClient(node) ? 12 : ring.width / 2, ...outline }),
    at(spot, pill(0, words, HINT_SIZE, drop ? FAULT.fill : ink, drop ? FAULT.ink : on)),
  ].join("");
}
