/** What a drag in the cluster drawing means: a line across it, or a node dropped somewhere else. */

import { leftOf, placeOf } from "../stage/geometry.js";
import { isClient, nodeLabel, sideOf } from "../stage/sides.js";
import { distance } from "../stage/stage-motion.js";
import { mean, replicasIn } from "./order.js";

/** @import { Point } from "../draw/place.js" */
/** @import { Layout } from "../stage/layout.js" */
/** @import { IsCut, Split } from "../stage/sides.js" */

/**
 * @typedef {object} Drop
 * @property {"isolate" | "move"} kind
 * @property {string} node
 * @property {string} label such as `isolate R0`
 * @property {Split} split the sides afterwards. A single one means no partition
 * @property {number} [side] the drawn side that it joins
 */

/** In pixels: how far a node must be dragged, and how much farther from the others a replica must end up. */
const [DRAG_MIN, AWAY_MIN] = [32, 20];
/** Within this many pixels, a node is on a wall or on the edge of a side. */
const EDGE = 14;

/** @param {Layout} layout @param {string[]} nodes @returns {Point} */
function centreOf(layout, nodes) {
  const points = nodes.map((node) => placeOf(layout, node));
  return { x: mean(points.map(({ x }) => x)), y: mean(points.map(({ y }) => y)) };
}

/** @param {Layout} layout */
const sidesOf = ({ split, nodes }) => split?.sides ?? [replicasIn(Object.keys(nodes))];

/** @param {Layout} layout @param {string} node */
const sidesWithout = (layout, node) => sidesOf(layout).map((side) => side.filter((other) => other !== node));

/**
 * Splits the whole cluster, or each side that the line crosses. Clients stay with the larger part of their side.
 * @param {Layout} layout
 * @param {Point} from
 * @param {Point} to
 * @returns {Split | null} null if the line separates no replicas
 */
export function cutAlong(layout, from, to) {
  const left = leftOf(layout, from, to);
  const before = sidesOf(layout);
  const sides = before.flatMap((side, index) => {
    const box = layout.split && layout.regions[index];
    const isCrossed = !box || (Math.max(from.x, to.x) > box.x && Math.min(from.x, to.x) < box.x + box.width);
    const halves = [true, false].map((isLeft) => replicasIn(side).filter((node) => left.includes(node) === isLeft));
    const [smaller, larger] = halves.sort((a, b) => a.length - b.length);
    if (!isCrossed || smaller.length === 0) return [side];
    const parts = [smaller, side.filter((node) => !smaller.includes(node))];
    return centreOf(layout, smaller).x > centreOf(layout, larger).x + 1 ? parts.reverse() : parts;
  });
  return sides.length > before.length ? { sides, flow: "both" } : null;
}

/**
 * @param {Layout} layout with the node still in its place
 * @param {string} node
 * @param {Point} point where it is dropped
 * @param {IsCut} isCut
 * @returns {Drop | null} null if it just goes back
 */
export function dropAt(layout, node, point, isCut) {
  if (!layout.nodes[node] || distance(layout.nodes[node], point) < DRAG_MIN) return null;
  return isClient(node) ? dropClient(layout, node, point, isCut) : dropReplica(layout, node, point);
}

/** @param {Layout} layout @param {Point} point */
const sideAt = ({ walls }, { x }) => walls.filter((wall) => wall < x).length;

/** @param {Layout} layout @param {string} node @param {Point} point */
function dropReplica(layout, node, point) {
  const side = sideAt(layout, point);
  if (layout.split && side !== sideOf(layout.split, node)) return move(layout, node, side);
  const peers = replicasIn(sidesWithout(layout, node)[side]);
  if (peers.length === 0) return null;
  const [home, centre] = [placeOf(layout, node), centreOf(layout, peers)];
  const [dx, dy] = [point.x - home.x, point.y - home.y];
  const isBoundForWall = Math.abs(dx) > Math.abs(dy) && layout.walls.some((wall) => (wall - home.x) * dx > 0);
  const isAway = distance(point, centre) > distance(home, centre) + AWAY_MIN;
  return isAway && !isBoundForWall ? isolate(layout, node, point.x > centre.x + layout.radius ? side + 1 : side) : null;
}

/** A client stands apart already, so what counts is whether it lands among the replicas. @type {typeof dropAt} */
function dropClient(layout, node, point, isCut) {
  const { split, regions, walls, radius } = layout;
  const replicas = replicasIn(Object.keys(layout.nodes));
  const isCutOff = replicas.every((replica) => isCut(node, replica) && isCut(replica, node));
  const isolated = isCutOff ? null : isolate(layout, node, 0);
  if (!split) {
    const centre = centreOf(layout, replicas);
    const reach = Math.max(...replicas.map((replica) => distance(placeOf(layout, replica), centre))) + radius;
    if (distance(point, centre) > Math.min(reach, distance(placeOf(layout, node), centre))) return isolated;
    return isCutOff ? move(layout, node, 0) : null;
  }
  const [first, last] = [regions[0], regions[walls.length]];
  const isPastEnd = point.x < first.x + EDGE || point.x > last.x + last.width - EDGE;
  if (isPastEnd || point.y < first.y || point.y > first.y + first.height - EDGE) return isolated;
  const side = walls.some((wall) => Math.abs(wall - point.x) < EDGE) ? -1 : sideAt(layout, point);
  return side !== sideOf(split, node) || isCutOff ? move(layout, node, side) : null;
}

/** @param {Layout} layout @param {string} node @param {number} index of its new side @returns {Drop} */
function isolate(layout, node, index) {
  const sides = sidesWithout(layout, node).toSpliced(index, 0, [node]);
  return { kind: "isolate", node, label: `isolate ${nodeLabel(node)}`, split: { sides, flow: "both" } };
}

/** @param {Layout} layout @param {string} node @param {number} side -1 for all sides @returns {Drop} */
function move(layout, node, side) {
  const others = sidesWithout(layout, node);
  const moved = others.map((nodes, index) => (index === side ? [...nodes, node].sort() : nodes));
  const sides = moved.filter((nodes) => replicasIn(nodes).length > 0);
  const name = nodeLabel(node);
  const label = side < 0 || sides.length === 1 ? `rejoin ${name}` : `move ${name} to R${others[side][0]}’s side`;
  return { kind: "move", node, label, side, split: { sides, flow: layout.split?.flow ?? "both" } };
}
