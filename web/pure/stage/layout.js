/** Positions replicas and clients in the cluster drawing: in one ring, or in one box per side of a network partition. */

import { isClient, nodeNames, sideOf } from "./sides.js";

/**
 * @typedef {import("./geometry.js").Point} Point
 * @typedef {{ x: number, y: number, width: number, height: number }} Rect
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {number} radius a replica's radius, including its timer ring
 * @property {Point} client half the width and height of a client's box
 * @property {Record<string, Point>} nodes centres, by node name
 * @property {import("./sides.js").Split | null} split
 * @property {Rect[]} regions one per side, or without a split, per region of the cluster
 * @property {number[]} walls the x coordinate of each wall between two sides
 * @property {number} scale the scale of fault icons, from 0.6 in a thumbnail to 1.2
 * @property {number} footer height of a region's quorum label
 * @property {Map<string, number>} bends cache of how far each link curves
 * @property {Layout} [target] during a transition, the final layout, for which links are routed
 */

/** The minimum radius at which a replica shows its role, its log cells and its view. */
export const DETAIL = { role: 15, cells: 21, view: 27 };
const RADIUS = { min: 7, max: 50 };

/** @param {number} value @param {number} min @param {number} max */
const clamp = (value, min, max) => Math.max(min, Math.min(max, value));

/** @param {number} radius @returns {number} height of the cells and label under a replica */
export const captionHeight = (radius) => (radius >= DETAIL.cells ? 28 : radius >= DETAIL.role ? 17 : 0);

/**
 * @param {{ width: number, height: number }} size
 * @param {number} replicaCount
 * @param {number} clientCount
 * @param {import("./sides.js").Split | null} split
 * @returns {Layout}
 */
export function layoutOf({ width, height }, replicaCount, clientCount, split) {
  const room = Math.min(width, height * 1.7);
  const scale = clamp(room / 500, 0.6, 1.2);
  const margin = clamp(room / 50, 4, 16);
  const innerWidth = Math.min(1100, width - 2 * margin);
  const area = { x: (width - innerWidth) / 2, y: margin, width: innerWidth, height: Math.max(40, height - 2 * margin) };
  const client = room > 480 && clientCount <= 4 ? { x: 36, y: 19 } : room > 280 ? { x: 17, y: 13 } : { x: 13, y: 9 };
  /** @type {Layout} */
  const layout = { width, height, radius: 0, client, nodes: {}, split, regions: [], walls: [], scale, footer: area.height > 215 ? 44 : 22, bends: new Map() };
  const [replicas, clients] = [nodeNames(replicaCount), nodeNames(clientCount, "c")];
  if (split) placeSides(layout, area, replicas, clients, split);
  else placeRing(layout, area, replicas, clients);
  return layout;
}

/** @param {Layout} layout @param {Rect} area @param {string[]} replicas @param {string[]} clients */
function placeRing(layout, area, replicas, clients) {
  const { client, nodes } = layout;
  const columns = Math.ceil(clients.length / Math.max(1, Math.floor(area.height / (2 * client.y + 6))));
  const rows = Math.ceil(clients.length / columns);
  const step = 2 * client.x + 8;
  const aside = columns * step + clamp((area.width - 300) / 5, 8, 120);
  const box = { ...area, x: area.x + aside, width: area.width - aside };
  layout.radius = Math.min(largestRadius(box, replicas.length), Math.max(DETAIL.role, Math.floor(Math.min(area.width / 10, area.height / 7))));
  const points = arrange(box, replicas.length, layout.radius) ?? [];
  for (const [id, point] of points.entries()) nodes[id] = point;
  const left = Math.max(area.x, Math.min(...points.map(({ x }) => x)) - layout.radius - aside - 20);
  clients.forEach((name, index) => {
    const y = ((index % rows) - (rows - 1) / 2) * Math.min(area.height / rows, client.y * 4.4);
    nodes[name] = { x: left + client.x + 3 + Math.floor(index / rows) * step, y: area.y + area.height / 2 + y - (rows > 1 ? 0 : area.height / 9) };
  });
}

/** @param {Layout} layout @param {Rect} area @param {string[]} replicas @param {string[]} clients @param {import("./sides.js").Split} split */
function placeSides(layout, area, replicas, clients, split) {
  const { client, nodes, regions, walls, scale } = layout;
  const { sides, bridge, isDraft } = split;
  const step = { x: 2 * client.x + 16 * scale, y: 2 * client.y + 10 * scale };
  /** Centres clients in rows, and returns the height used. @param {string[]} names @param {number} middle @param {number} y @param {number} width */
  const placeClients = (names, middle, y, width) => {
    const perRow = clamp(Math.floor(width / step.x), 1, names.length);
    names.forEach((name, index) => {
      nodes[name] = { x: middle + ((index % perRow) - (perRow - 1) / 2) * step.x, y: y + client.y + Math.floor(index / perRow) * step.y };
    });
    return Math.ceil(names.length / perRow) * step.y;
  };
  // While a partition is being edited, every replica has a slot on both sides, so that moving one does not shift the others.
  const slots = sides.map((side) => (isDraft ? replicas : side.filter((node) => !isClient(node))));
  const gap = bridge ? 90 * scale : Math.min(48 * scale, area.width / (4 * sides.length));
  const unit = (area.width - gap * (sides.length - 1)) / slots.reduce((sum, { length }) => sum + length + 3, 0);
  // Clients that reach every side are drawn above the sides. A single one sits on the wall between them.
  const shared = clients.filter((name) => sideOf(split, name) < 0);
  const isOnWall = shared.length === 1;
  const band = placeClients(shared, area.x + (isOnWall ? unit * ((slots[0]?.length ?? 0) + 3) + gap / 2 : area.width / 2), area.y, area.width);
  const y = area.y + (isOnWall ? client.y * (layout.footer > 30 ? 1.6 : 0.5) : band);
  const pad = clamp(area.height / 22 - 4, 2, 16);
  let { x } = area;
  const boxes = slots.map((names, index) => {
    const region = { x, y, width: unit * (names.length + 3), height: area.y + area.height - y };
    regions.push(region);
    if (index > 0) walls.push(x - gap / 2);
    x += region.width + gap;
    const rows = placeClients(sides[index]?.filter(isClient) ?? [], region.x + region.width / 2, y + pad + 3, region.width);
    const head = pad + (rows && rows + 2 * pad);
    return { names, x: region.x + region.width * 0.04, y: y + head, width: region.width * 0.92, height: region.height - head - layout.footer - pad };
  });
  layout.radius = Math.min(bridge ? gap * 0.45 : RADIUS.max, ...boxes.map((box) => largestRadius(box, box.names.length)));
  boxes.forEach((box, index) => {
    arrange(box, box.names.length, layout.radius)?.forEach((point, slot) => {
      const name = box.names[slot] ?? "";
      if (sideOf(split, name) === index) nodes[name] = point;
    });
  });
  if (bridge) nodes[bridge] = { x: walls[0] ?? 0, y: area.y + area.height / 2 };
}

/** @param {Rect} box @param {number} count */
function largestRadius(box, count) {
  let radius = RADIUS.max;
  while (!arrange(box, count, radius)) radius -= 1;
  return radius;
}

/**
 * Fits replicas into a box: clockwise on a ring if possible, else in rows.
 * @param {Rect} box
 * @param {number} count
 * @param {number} radius
 * @returns {Point[] | undefined} undefined if they do not fit; at the minimum radius, the best attempt
 */
function arrange(box, count, radius) {
  const caption = captionHeight(radius);
  const cell = { x: Math.max(2 * radius + 5, caption && 62), y: 2 * radius + caption + 4 };
  const [width, height] = [Math.max(0, box.width - cell.x), Math.max(0, box.height - cell.y)];
  const isLast = radius <= RADIUS.min;
  if (!isLast && !(width && height)) return undefined;
  /** @param {Point[]} points @param {number} wide @param {number} high */
  const stretch = (points, wide, high) => {
    const unit = (/** @type {Point} */ point, /** @type {"x" | "y"} */ axis) => {
      const values = points.map((each) => each[axis]);
      const [min, max] = [Math.min(...values), Math.max(...values)];
      return max - min < 0.01 ? 0 : (point[axis] - min) / (max - min) - 0.5;
    };
    return points.map((point) => ({ x: box.x + box.width / 2 + unit(point, "x") * wide, y: box.y + (box.height - caption) / 2 + unit(point, "y") * high }));
  };
  const ids = [...Array(count).keys()];
  const options = (radius > DETAIL.view + 5 ? [1.8] : [1.8, 2.6, 5]).map((aspect) => {
    const high = Math.min(height, count > 2 ? width * 1.8 : 260, 460);
    const wide = Math.min(width, high * aspect);
    // Evens out the spacing along an ellipse.
    const skew = (0.3 * (wide - high)) / (wide + high || 1);
    const angles = ids.map((id) => (2 * Math.PI * (count === 4 ? id - 0.5 : id)) / count).map((angle) => angle - skew * Math.sin(2 * angle));
    return stretch(
      angles.map((angle) => ({ x: Math.sin(angle), y: -Math.cos(angle) })),
      wide,
      high,
    );
  });
  for (let columns = 1; columns <= count && (radius < DETAIL.cells - 2 || count === 2); columns += 1) {
    options.push(
      stretch(
        ids.map((id) => ({ x: id % columns, y: Math.floor(id / columns) })),
        Math.min(width, (columns - 1) * cell.x * 2),
        height,
      ),
    );
  }
  // Keep large replicas far enough apart that packets are visible on the links between them.
  const apart = Math.max(2 * radius, 5 * radius - 45);
  const clearance = (/** @type {Point[]} */ points) =>
    Math.min(
      ...points.flatMap((a, index) =>
        points
          .slice(0, index)
          .map((b) => Math.min(Math.hypot(a.x - b.x, a.y - b.y) / apart, Math.max(Math.abs(a.x - b.x) / cell.x, Math.abs(a.y - b.y) / cell.y))),
      ),
    );
  return isLast ? options.sort((a, b) => clearance(b) - clearance(a))[0] : options.find((points) => clearance(points) >= 1);
}
