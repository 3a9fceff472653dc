/** Draws the network as SVG markup: links, faults on links, and a network partition as boxes with walls between them. */

import { isDownRole } from "../replica-state.js";
import { curveOf, curvePath, OBSTACLE, placeOf, pointOn, round } from "./geometry.js";
import { FAULT } from "./palette.js";
import { crossPath } from "./shapes.js";
import { cutsOf, isClient, isWalled, nodeLabel, nodeNames, quorumsBySide } from "./sides.js";
import { at, line, pill, pillWidth, tag, text } from "./svg.js";

/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./palette.js").Palette} Palette */
/** @typedef {import("../share/still.js").Still} Still */

/** With more faulty links than this, their labels would hide the cluster. */
const LABELS_MAX = 4;

/** @param {Still} still @param {Layout} layout @param {Palette} colours */
export function drawRegions(still, { split, regions, scale, footer }, { quorum, ink, soft, edge, on }) {
  if (!split) return "";
  const drawn = quorumsBySide(still, split).map(({ hasQuorum, title, detail }, index) => {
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
    if (split.sides[index]?.length === 0)
      return box + at({ x: x + width / 2, y: y + height / 2 }, text(-9, "Tap or drag", 14, soft) + text(9, "replicas here", 14, soft));
    const label = pill(0, title, Math.min(Math.max(12, 12.5 * scale), width / 6.6), hasQuorum ? quorum : ink, on);
    return (
      box +
      at({ x: x + width / 2, y: y + height - footer + 10 }, label + (footer > 30 && width > 112 ? text(21, detail, Math.min(13, width / 11.5), soft) : ""))
    );
  });
  return drawn.join("");
}

/** @param {Layout} layout */
export function drawWalls({ split, regions: [region], walls, scale, radius }) {
  if (!split || !region) return "";
  // Leave a gap in the wall for a bridge, the replica that reaches both sides.
  const height = split.bridge ? Math.max(0, region.height / 2 - radius - 22) : region.height;
  const piece = drawWall(height, scale, split.flow);
  const wall = tag("g", { opacity: split.isDraft ? 0.5 : 1 }, piece + (split.bridge ? at({ x: 0, y: region.height - height }, piece) : ""));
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
    const arrow = tag("path", { d: "M-26-6H6V-16L28 0 6 16V6H-26z", fill: FAULT.fill, stroke: FAULT.ink, "stroke-width": 2 });
    for (const part of [0.3, 0.7]) wall += at({ x: 0, y: height * part }, arrow, `scale(${round(flow === "left" ? -scale : scale)} ${round(scale)})`);
    if (height > 120) wall += pill(height / 2, "one-way", 11 * Math.max(0.9, scale), FAULT.ink, FAULT.fill);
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

/**
 * @param {Still} still
 * @param {Layout} layout
 * @param {Palette} colours
 * @returns {{ lines: string, marks: string, labels: string }} layers, from the bottom up
 */
export function drawLinks(still, layout, { edge, ink }) {
  const links = visibleLinks(still, layout);
  const isBusy = links.filter(({ faults }) => faults.some(laneText)).length > LABELS_MAX;
  const scale = round(layout.scale * (isBusy ? 0.7 : 1));
  const size = Math.max(10, 11.5 * scale);
  let [open, dead, marks, labels] = ["", "", "", ""];
  /** @type {{ x: number, y: number, half: number }[]} */
  const placed = Object.values(layout.nodes).flatMap(({ x, y }) => [
    ...[-0.5, 0.4, 1.3].map((part) => ({ x, y: y + part * layout.radius, half: layout.radius * 0.8 })),
    // Reserve the space of the role label, under the log cells.
    { x, y: y + layout.radius + 20, half: 2 * size },
  ]);
  for (const { a, b, faults } of links) {
    const d = curvePath(curveOf(layout, a, b));
    const isSevered = faults.filter(({ block }) => block).length === 2;
    if (isSevered || [a, b].some((node) => isDownRole(still.replicas[Number(node)]?.role))) dead += d;
    else open += d;
    if (faults.some(({ isClogged }) => isClogged)) marks += line(d, FAULT.fill, 18 * scale, { "stroke-opacity": 0.4, "stroke-linecap": "butt" });
    for (const lane of isSevered ? faults.slice(1) : faults) {
      const curve = curveOf(layout, lane.from, lane.to);
      const queue = lane.isClogged
        ? line(`M-5 0h${-round(Math.min(curve.length / scale / 2.4, 9 * Math.sqrt(lane.waiting)))}`, FAULT.fill, 18, { "stroke-linecap": "butt" })
        : "";
      const obstacle = drawObstacle(lane.block ? "cut" : lane.isClogged ? "clog" : "other", !isSevered && !lane.waiting, curve.angle, ink);
      marks += at(pointOn(curve, OBSTACLE), queue + obstacle, `rotate(${curve.angle})scale(${scale})`);
    }
    const waiting = faults.reduce((sum, lane) => sum + lane.waiting, 0);
    const label = [...new Set(faults.map((lane) => laneText({ ...lane, waiting })))].filter(Boolean).join(", ");
    if (!label || isBusy || isSevered) continue;
    const middle = pointOn(curveOf(layout, a, b), OBSTACLE);
    const half = pillWidth(label, size) / 2;
    const reach = 14 * scale + size;
    const spots = [
      [0, reach],
      [0, -reach],
      [half + reach, 0],
      [-half - reach, 0],
      [-half, reach],
      [half, reach],
      [half, -reach],
      [-half, -reach],
    ].map(([dx = 0, dy = 0]) => ({
      x: Math.max(half, Math.min(layout.width - half, middle.x + dx)),
      y: Math.max(size, middle.y + dy),
      half,
    }));
    // Put the label beside a steep link and above a flat one, so that it does not hide the queue.
    if (Math.abs(Math.abs(curveOf(layout, a, b).angle) - 90) < 65) spots.push(...spots.splice(0, 2));
    const spot = spots.find(({ x, y }) => placed.every((other) => Math.abs(other.x - x) > other.half + half || Math.abs(other.y - y) > size * 1.6));
    if (spot) placed.push(spot);
    labels += at(spot ?? middle, pill(0, label, size, FAULT.fill, FAULT.ink));
  }
  for (const [client, [only]] of pinnedClients(still, layout)) {
    labels += at(placeOf(layout, client), pill(layout.client.y + 4, only ? `${nodeLabel(only)} only` : "cut off", size - 1.5, FAULT.fill, FAULT.ink));
  }
  return {
    lines: line(open, edge, 1.2, { "stroke-opacity": links.length > 20 ? 0.45 : 0.8 }) + line(dead, edge, 1, { "stroke-dasharray": "1 6" }),
    marks,
    labels,
  };
}

/** @param {import("../share/still.js").StillLane} lane */
function laneText({ isClogged, waiting, ticksLeft, sign, delay }) {
  if (isClogged) return `${waiting} queued${ticksLeft ? ` · ${(Math.ceil(ticksLeft / 10) / 10).toFixed(1)} s` : ""}`;
  return sign || (delay ? `+${delay * 10} ms` : "");
}
