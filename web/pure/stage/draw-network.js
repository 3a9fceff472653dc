/** Draws the network as SVG markup: links, faults on links, and a network partition as boxes with walls between them. */

import { clientSize } from "./areas.js";
import { isDownRole, isSpareRole } from "../replica-state.js";
import { bestSpot, boxAround } from "../draw/place.js";
import { curveOf, curvePath, OBSTACLE, placeOf, pointOn, round, takenBoxes } from "./geometry.js";
import { FAULT } from "./palette.js";
import { crossPath } from "./shapes.js";
import { cutsOf, isClient, isWalled, nodeLabel, nodeNames, quorumsBySide } from "./sides.js";
import { at, line, pill, pillWidth, tag, text } from "../draw/svg.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./palette.js").Palette} Palette */
/** @typedef {import("../share/still.js").Still} Still */

/** With more faulty links than this, their labels would hide the cluster. */
const LABELS_MAX = 4;
/** With more cut links than this, their crosses are smaller. */
const CUTS_MAX = 8;
/** How many points stand for a link when a label is placed. */
const LANE_STOPS = 12;
/** How many kinds of message the label of a filter names. It counts the rest. */
const KIND_NAMES_MAX = 2;

/** @param {Still} still @param {Layout} layout @param {Palette} colours */
export function drawRegions(still, { split, regions, scale, footer }, { quorum, ink, soft, edge, on }) {
  if (!split) return "";
  const drawn = quorumsBySide(still, split, still.focus?.quorumTerm).map(({ hasQuorum, title, detail }, index) => {
    const region = regions[index];
    if (!region) return "";
    const { x, y, width, height } = region;
    const colour = hasQuorum ? quorum : edge;
    const box = tag("rect", {
      ...region,
      rx: 16 * scale,
      fill: colour,
      "fill-opacity": 0.1,
      stroke: colour,
      "stroke-width": 1.5,
      "stroke-dasharray": !hasQuorum && "6 5",
    });
    if (title === "") return box;
    const label = pill(0, title, Math.min(Math.max(12, 12.5 * scale), width / 6.6), hasQuorum ? quorum : ink, on);
    return (
      box +
      at({ x: x + width / 2, y: y + height - footer + 10 }, label + (footer > 30 && width > 112 ? text(21, detail, Math.min(13, width / 11.5), soft) : ""))
    );
  });
  return drawn.join("");
}

/**
 * A wall has a gap for a bridge, the replica that reaches both sides.
 * @param {import("./sides.js").Split} split
 * @param {import("./layout.js").Rect} region
 * @param {number} radius
 */
const wallHeight = ({ bridge }, { height }, radius) => (bridge ? Math.max(0, height / 2 - radius - 22) : height);

/** @param {Layout} layout */
export function drawWalls({ split, regions: [region], walls, scale, radius }) {
  if (!split || !region) return "";
  const height = wallHeight(split, region, radius);
  const piece = drawWall(height, scale, split.flow);
  const wall = piece + (split.bridge ? at({ x: 0, y: region.height - height }, piece) : "");
  return walls.map((x) => at({ x, y: region.y }, wall)).join("");
}

/**
 * Draws the wall between two sides of a network partition, from the origin downwards.
 * @param {number} height
 * @param {number} scale
 * @param {import("./sides.js").Flow} flow
 */
export function drawWall(height, scale, flow) {
  const w = round(6 * scale);
  let stripes = "";
  for (let top = w; top + 4 * w < height; top += 4 * w) stripes += `M${w} ${round(top)}v${2 * w}l${-2 * w} ${2 * w}v${-2 * w}z`;
  let wall = tag("rect", { x: -w, width: 2 * w, height, rx: 3, fill: FAULT.fill, stroke: FAULT.ink }) + tag("path", { d: stripes, fill: FAULT.ink });
  if (flow !== "both") {
    // Like the arrow on a cut link, it shows the blocked direction and ends at a cross.
    const arrow =
      tag("path", { d: "M-44-4h18v-7l14 11-14 11v-7h-18z", fill: FAULT.fill, stroke: FAULT.ink, "stroke-width": 2 }) + drawObstacle("cut", false, 0, "");
    for (const part of [0.3, 0.7]) wall += at({ x: 0, y: height * part }, arrow, `scale(${round(flow === "left" ? scale : -scale)} ${round(scale)})`);
  }
  return wall;
}

/**
 * A fault on one link, with the sender on the left.
 * @param {"cut" | "clog" | "other"} kind
 * @param {boolean} hasArrow shows the affected direction, ending at the obstacle
 * @param {number} angle the link's angle, so that the cross can stay upright
 * @param {string} ink
 */
export function drawObstacle(kind, hasArrow, angle, ink) {
  const arrow = hasArrow ? line("M-30 0h16m-6-5 6 5-6 5", ink, 2.2) : "";
  if (kind === "cut")
    return arrow + tag("circle", { r: 11, fill: FAULT.fill, stroke: FAULT.ink }) + line(crossPath(4.5), FAULT.ink, 2.6, { transform: `rotate(${-angle})` });
  return arrow + tag("rect", { x: -4, y: -13, width: 8, height: 26, rx: 3, fill: kind === "clog" ? ink : FAULT.fill, stroke: ink });
}

/**
 * A client that is cut from most replicas gets one label, instead of a mark on every link.
 * @param {Still} still
 * @param {Layout} layout
 * @returns {Map<string, string[]>} the replicas that each such client still reaches
 */
function pinnedClients(still, { split }) {
  const isCut = cutsOf(still);
  const pinned = new Map();
  for (const client of nodeNames(still.clients.length, "c")) {
    const near = nodeNames(still.replicas.length).filter((node) => !isWalled(split, client, node) || !isWalled(split, node, client));
    const open = near.filter((node) => !isCut(client, node) || !isCut(node, client));
    if (open.length < 2 && near.length > open.length) pinned.set(client, open);
  }
  return pinned;
}

/**
 * The links to draw. Those that cross a partition's wall are omitted, and a client shows only its current link and any faulty ones.
 * @param {Still} still
 * @param {Layout} layout
 * @returns {{ a: string, b: string, faults: import("../share/still.js").StillLane[] }[]}
 */
export function visibleLinks(still, layout) {
  const { split } = layout;
  const replicas = nodeNames(still.replicas.length);
  const pinned = pinnedClients(still, layout);
  const lanes = new Map(still.lanes.filter(({ from, to }) => !isWalled(split, from, to)).map((lane) => [`${lane.from}-${lane.to}`, lane]));
  const links = [];
  for (const a of [...replicas, ...nodeNames(still.clients.length, "c")]) {
    for (const b of replicas) {
      const faults = [lanes.get(`${a}-${b}`), lanes.get(`${b}-${a}`)].filter((lane) => lane !== undefined);
      const isUsed = !isClient(a) || still.clients[Number(a.slice(1))]?.target === Number(b);
      const isShown = pinned.get(a)?.includes(b) ?? (faults.length > 0 || (isUsed && !isWalled(split, a, b) && !isWalled(split, b, a)));
      if (isShown && (isClient(a) || a < b)) links.push({ a, b, faults });
    }
  }
  return links;
}

/** @param {Still} still @param {Layout} layout @returns {import("./geometry.js").Box[]} roughly where packets travel */
export function linkBoxes(still, layout) {
  const curves = visibleLinks(still, layout).map(({ a, b }) => curveOf(layout, a, b));
  return curves.flatMap((curve) => Array.from({ length: LANE_STOPS }, (_, stop) => boxAround(pointOn(curve, (stop + 0.5) / LANE_STOPS), 16, 16)));
}

/**
 * @param {Still} still
 * @param {Layout} layout
 * @param {Palette} colours
 * @param {import("./geometry.js").Box[]} reserved for other labels
 * @returns {{ lines: string, marks: string, labels: string, taken: import("./geometry.js").Box[] }} layers, from the bottom up, and the areas
 *   of the nodes, faults and labels
 */
export function drawLinks(still, layout, { edge, ink }, reserved) {
  const links = visibleLinks(still, layout);
  const isBusy = links.filter(({ faults }) => !isCutBothWays(faults) && faults.some((lane) => laneText(lane, 0))).length > LABELS_MAX;
  const hasManyCuts = links.filter(({ faults }) => faults.some(({ block }) => block)).length > CUTS_MAX;
  const scale = round(layout.scale * (isBusy || hasManyCuts ? 0.7 : 1));
  const size = Math.max(10, 11.5 * scale);
  let [open, dead, marks, labels] = ["", "", "", ""];
  const taken = [...takenBoxes(layout), ...reserved];
  /** Puts a label at the first of these spots that is free, if any. @type {(label: string, size: number, spots: Point[], isInverted?: boolean) => boolean} */
  const addLabel = (label, size, spots, isInverted) => {
    const [width, height] = [pillWidth(label, size), size * 1.44];
    const sized = spots.map((centre) => ({ ...centre, width, height }));
    const spot = bestSpot(layout, taken, sized);
    if (!spot) return false;
    taken.push(boxAround(spot, width + 2, height + 2));
    labels += at(spot, isInverted ? pill(0, label, size, FAULT.ink, FAULT.fill) : pill(0, label, size, FAULT.fill, FAULT.ink));
    return true;
  };
  addLabel(layout.width > 600 ? "blocked one way" : "blocked", 11.5 * Math.max(0.9, layout.scale), oneWaySpots(layout), true);
  // Text cannot be read on a wall's stripes. Entries do cross a one-way wall.
  const [region] = layout.regions;
  if (layout.split?.flow === "both")
    taken.push(...layout.walls.map((x) => boxAround({ x, y: region.y + region.height / 2 }, 12 * layout.scale, region.height)));
  for (const [client, [only]] of pinnedClients(still, layout)) {
    const label = only ? `${nodeLabel(only)} only` : "cut off";
    const { x, y } = placeOf(layout, client);
    const width = pillWidth(label, size - 1.5);
    const spot = { x: Math.max(width / 2, x), y: y + clientSize(layout, client).y + (layout.client.y > 15 ? 6 : 4) };
    taken.push(boxAround(spot, width, size * 1.44));
    labels += at(spot, pill(0, label, size - 1.5, FAULT.fill, FAULT.ink));
  }
  for (const { a, b, faults } of links) if (faults.length > 0) taken.push(boxAround(pointOn(curveOf(layout, a, b), OBSTACLE), 20 * scale, 20 * scale));
  for (const { a, b, faults } of links) {
    const d = curvePath(curveOf(layout, a, b));
    const isSevered = isCutBothWays(faults);
    if (isSevered || [a, b].map((node) => still.replicas[Number(node)]?.role).some((role) => isDownRole(role) || isSpareRole(role))) dead += d;
    else open += d;
    const waiting = faults.reduce((sum, lane) => sum + lane.waiting, 0);
    if (faults.some(({ isClogged }) => isClogged))
      marks += line(d, FAULT.fill, (isBusy ? 9 : 18) * scale, { "stroke-opacity": waiting > 0 ? 0.4 : 0.2, "stroke-linecap": "butt" });
    for (const lane of isSevered ? faults.slice(1) : faults) {
      const curve = curveOf(layout, lane.from, lane.to);
      const queue = lane.isClogged
        ? line(`M-5 0h${-round(Math.min(curve.length / scale / 2.4, 9 * Math.sqrt(lane.waiting)))}`, FAULT.fill, 18, { "stroke-linecap": "butt" })
        : "";
      const hasArrow = !isSevered && !lane.waiting && !still.subject?.hidesMinor;
      const obstacle = drawObstacle(lane.block ? "cut" : lane.isClogged ? "clog" : "other", hasArrow, curve.angle, ink);
      marks += at(pointOn(curve, OBSTACLE), queue + obstacle, `rotate(${curve.angle})scale(${scale})`);
    }
    if (isBusy || isSevered) continue;
    for (let names = still.hidesNames ? 0 : KIND_NAMES_MAX; names >= 0; names -= 1) {
      const label = [...new Set(faults.map((lane) => laneText({ ...lane, waiting }, names)))].filter(Boolean).join(", ");
      const extent = { width: pillWidth(label, size), height: size * 1.44 };
      if (names > 1 && extent.width > layout.width / 3) continue;
      if (!label || addLabel(label, size, labelSpots(curveOf(layout, a, b), extent, 14 * scale + size))) break;
    }
  }
  return {
    lines: line(open, edge, 1.2, { "stroke-opacity": links.length > 20 ? 0.45 : 0.8 }) + line(dead, edge, 1, { "stroke-dasharray": "1 6" }),
    marks,
    labels,
    taken,
  };
}

/** @param {import("../share/still.js").StillLane[]} faults of one link */
const isCutBothWays = (faults) => faults.filter(({ block }) => block).length === 2;

/** @param {string[][]} links the ends of each @param {Layout} layout */
export function drawIdleClogs(links, layout) {
  const shown = links.filter(([from, to]) => !isWalled(layout.split, from, to));
  return shown.length === 0 ? "" : line(shown.map(([from, to]) => curvePath(curveOf(layout, from, to))).join(""), FAULT.fill, 4, { "stroke-opacity": 0.2 });
}

/** @param {Layout} layout @returns {Point[]} places on a one-way wall, those between its arrows first */
function oneWaySpots({ split, regions: [region], walls: [x], radius }) {
  const height = split && region && split.flow !== "both" ? wallHeight(split, region, radius) : 0;
  return height > 60 ? [0.5, 0.45, 0.55, 0.15, 0.85, 0.08, 0.92].map((part) => ({ x, y: region.y + part * height })) : [];
}

/**
 * @param {import("./geometry.js").Curve} curve
 * @param {{ width: number, height: number }} size of the label
 * @param {number} reach the distance that clears the fault's icon
 * @returns {Point[]} places for the label of a link's fault, best first
 */
function labelSpots(curve, { width, height }, reach) {
  const { x, y } = pointOn(curve, OBSTACLE);
  const around = (/** @type {number} */ dx, /** @type {number} */ dy) => [
    { x: x + dx, y: y + dy },
    { x: x - dx, y: y - dy },
  ];
  const [vertical, beside] = [around(0, reach), around(width / 2 + reach, 0)];
  // Put the label beside a steep link and above a flat one, so that it does not hide the queue.
  const nearest = Math.abs(Math.abs(curve.angle) - 90) < 65 ? [...beside, ...vertical] : [...vertical, ...beside];
  const farther = [0, 0.5, 1, 1.5].flatMap((row) => [0, 0.25, -0.25, 0.5, -0.5, 0.8, -0.8].flatMap((column) => around(column * width, reach + row * height)));
  return [...nearest, ...farther];
}

/** @param {import("../share/still.js").StillLane} lane @param {number} names how many kinds of message to name */
function laneText({ from, to, block, isClogged, waiting, ticksLeft, sign, kinds = [], delay }, names) {
  // A random partition has one label for all its links.
  if (block === "partitioned") return "";
  if (block) return names > 0 ? `${nodeLabel(from)} to ${nodeLabel(to)} blocked` : "blocked";
  const left = ticksLeft ? ` · ${(Math.ceil(ticksLeft / 10) / 10).toFixed(1)} s left` : "";
  if (isClogged) return (waiting ? `${waiting} queued` : "clogged") + left;
  if (names > 0 && kinds.length > 0) return `${sign === "filter" ? "drops" : "holds"} ${kindsText(kinds, names)}`;
  return sign || (delay ? `+${delay * 10} ms` : "");
}

/** @param {string[]} kinds of message @param {number} names */
function kindsText(kinds, names) {
  if (kinds.join() === "Prepare,RepairPrepare") return "Prepares";
  const named = kinds.slice(0, names).join(", ");
  return kinds.length > names ? `${named} +${kinds.length - names}` : named;
}
