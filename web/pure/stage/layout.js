/** Positions replicas, their logs and clients in the cluster drawing: in one ring, or in one box per side of a network partition. */

import { captionHeight, captionWidth, clamp, clientSize, DETAIL, divide, emptyLayout, PHONE_WIDTH } from "./areas.js";
import { nodeNames } from "./sides.js";

/**
 * @typedef {import("./geometry.js").Point} Point
 * @typedef {{ x: number, y: number, width: number, height: number }} Rect
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {number} radius a replica's radius, including its timer ring
 * @property {Point} client half the width and height of a client's box
 * @property {import("./areas.js").OwnBox} [own] the same for the visitor's own client
 * @property {Record<string, Point>} nodes centres, by node name
 * @property {(LogSize & { packet: LogSize }) | null} log null if there is no room for logs. packet: the size of entries in flight
 * @property {Record<string, Point>} logs the centre of each replica's log, from the replica's centre
 * @property {import("./sides.js").Split | null} split
 * @property {Rect[]} regions one per side, or without a split, per region of the cluster
 * @property {number[]} walls the x coordinate of each wall between two sides
 * @property {number} scale the scale of fault icons, from 0.6 in a thumbnail to 1.2
 * @property {number} footer height of a region's quorum label
 * @property {Map<string, number>} bends cache of how far each link curves
 * @property {boolean} [isFocused] whether it has room for the tiles and clients of `pure/focus/`
 * @property {boolean} [keepsShape] whether a change of height only scales it, as long as its replicas stay legible
 * @property {number} [sideBase] the width of an empty side, in replicas
 * @property {Layout} [target] during a transition, the final layout, for which links are routed
 */

/**
 * @typedef {object} LogSize
 * @property {number} width
 * @property {number} height
 * @property {{ width: number, height: number }} cell
 * @property {{ width: number, height: number } | undefined} [tile] the op that the picture is about
 * @property {number} gap between cells, and around them
 * @property {number} radius the smallest replica that it may stand beside
 * @property {LogSize} [smaller] for an entry in flight that finds no room
 */

/** @typedef {{ points: Point[], logs: Point[] }} Arrangement */

const RADIUS = { min: 7, legible: 10, max: 50 };
/** The space between a replica and its log. */
const LOG_GAP = 5;
/** The width of a side from which two replicas stand next to each other. */
const PAIR_WIDTH = 290;
/** A narrower side has no room for two logs next to each other. */
const RING_WIDTH = 165;

/** A strip has room for the label of an op that the reader is told about. @type {(width: number, radius: number) => LogSize} */
const stripSize = (width, radius) => ({ width: 8 * (width + 2) + 2, height: 18, cell: { width, height: 10 }, gap: 2, radius });

const STRIPS = [stripSize(7, 15), stripSize(5, 11)];

/** @param {number} width @param {number} height of the tile @param {number} cell @param {number} count of other ops @param {number} radius @returns {LogSize} */
function tileSize(width, height, cell, count, radius) {
  const gap = 3;
  return { width: width + count * (cell + gap) + 2 * gap, height: height + gap, cell: { width: cell, height: cell }, tile: { width, height }, gap, radius };
}

/** Without a story. The first that fits is used. Each has room for one tile, so sending a word moves nobody. */
const LOG_SIZES = [
  tileSize(72, 44, 26, 4, 40),
  tileSize(64, 38, 24, 4, 32),
  tileSize(60, 32, 22, 3, 27),
  tileSize(50, 30, 20, 2, 20),
  tileSize(44, 19, 19, 2, 15),
  tileSize(44, 19, 19, 1, 15),
  ...STRIPS,
];
const TILE_SIZES = [
  tileSize(88, 54, 24, 4, 46),
  tileSize(80, 50, 22, 3, 38),
  tileSize(70, 42, 20, 2, 28),
  tileSize(60, 34, 20, 2, 20),
  tileSize(56, 30, 20, 1, 15),
  tileSize(48, 18, 16, 1, 12),
  tileSize(42, 15, 15, 0, RADIUS.min),
];
/** The followed write in flight, from the largest size. */
const FLYING_TILES = [tileSize(64, 40, 0, 0, 38), tileSize(46, 28, 0, 0, 20), tileSize(34, 18, 0, 0, 0)].map((size, _, all) => ({ ...size, smaller: all[2] }));

/** A clip asks for the same layout in every frame, and finding one takes milliseconds. @type {Map<string, Layout>} */
const layouts = new Map();
const LAYOUTS_MAX = 64;

/**
 * @param {{ width: number, height: number, hasStrips?: boolean, isGuided?: boolean } & import("./areas.js").OwnOptions} size hasStrips: keep the logs small, because they are
 *   shown elsewhere; isGuided: each log has a tile for the followed write
 * @param {number} replicaCount
 * @param {number} clientCount
 * @param {import("./sides.js").Split | null} split
 * @returns {Layout}
 */
export function layoutOf({ width, height, hasStrips = false, isGuided = false, hasOwnClient = false, canSend = false }, replicaCount, clientCount, split) {
  const size = { width, height, hasStrips, isGuided, hasOwnClient, canSend };
  const key = JSON.stringify([size, replicaCount, clientCount, split]);
  if (layouts.size > LAYOUTS_MAX) layouts.clear();
  const layout = layouts.get(key) ?? search(size, replicaCount, clientCount, split);
  layouts.set(key, layout);
  return layout;
}

/** @type {typeof layoutOf} */
function search(size, replicaCount, clientCount, split) {
  const { hasStrips, isGuided, hasOwnClient } = size;
  const { layout, area } = emptyLayout(size, replicaCount, clientCount, split);
  const [replicas, clients] = [nodeNames(replicaCount), nodeNames(clientCount, "c")];
  const plain = hasStrips && !hasOwnClient ? STRIPS : LOG_SIZES;
  const sizes = isGuided && !hasOwnClient ? TILE_SIZES : plain;
  layout.keepsShape = sizes === LOG_SIZES && (size.width > PHONE_WIDTH || replicaCount <= 5);
  if (split) placeSides(layout, area, clients, split, sizes);
  else placeRing(layout, area, replicas, clients, sizes);
  return layout;
}

/**
 * Sets the largest logs, and then the largest radius, at which `place` succeeds.
 * @param {Layout} layout
 * @param {LogSize[]} sizes
 * @param {number} radiusMax
 * @param {(radius: number, log: LogSize | null) => boolean} place must succeed without logs at the minimum radius
 */
function fit(layout, sizes, radiusMax, place) {
  for (const log of [...sizes, null]) {
    const least = Math.ceil(log ? Math.min(log.radius, Math.max(DETAIL.role, radiusMax * 0.8)) : RADIUS.min);
    // A tile is never much larger than its replica.
    if (log?.tile && log.tile.height > 2 * radiusMax) continue;
    if (least > radiusMax || !place(least, log)) continue;
    for (let radius = Math.floor(radiusMax); radius >= least; radius -= radius > least + 8 ? 2 : 1) {
      if (!place(radius, log)) continue;
      layout.radius = radius;
      layout.log = log && { ...log, packet: packetSizeFor(log, layout) };
      return;
    }
  }
}

/** @param {LogSize} log @param {Layout} layout @returns {LogSize} the size of an entry in flight */
export function packetSizeFor(log, { radius }) {
  return (log.tile && FLYING_TILES.find((size) => size.radius <= radius)) ?? log;
}

/** @param {Layout} layout @param {Rect} area @param {string[]} replicas @param {string[]} clients @param {LogSize[]} sizes */
export function placeRing(layout, area, replicas, clients, sizes) {
  const { client, nodes } = layout;
  const columns = Math.ceil(clients.length / Math.max(1, Math.floor(area.height / (2 * client.y + 12))));
  const rows = Math.ceil(clients.length / columns);
  const step = 2 * client.x + 12;
  const aside = columns * step + clamp((area.width - 300) / 10, 4, 70);
  const radiusMax = clamp(Math.min(area.width / 10, area.height / 7), DETAIL.role, RADIUS.max);
  const set = (/** @type {Arrangement} */ { points, logs }) => {
    for (const [id, point] of points.entries()) [nodes[id], layout.logs[id]] = [point, logs[id]];
    return true;
  };

  /** A single client stands in the corner that the ring leaves empty. @param {number} radius @param {LogSize | null} log */
  const inCorner = (radius, log) => {
    const ring = clients.length === 1 && replicas.length > 2 && log && arrange(area, replicas.length, radius, log, layout);
    if (!ring) return false;
    const { points, logs } = ring;
    const x = Math.max(area.x + client.x + 2, Math.min(...points.map((point) => point.x)) - 2 * radius);
    const corner = { x, y: Math.max(area.y + client.y + 4, points[0].y - (replicas.length > 3 ? radius : 0)) };
    const box = { ...corner, width: 2 * client.x + 24, height: 2 * client.y + 24 };
    const isClose = (/** @type {Point} */ point, /** @type {number} */ id) =>
      Math.hypot(point.x - x, point.y - corner.y) < radius + client.x + (id === 0 ? (log.tile ? 56 : log.cell.width + 20) : 20) ||
      footprint(point, logs[id], radius, log).some((part) => collide(part, box));
    if (points.some(isClose)) return false;
    nodes.c0 = corner;
    return set(ring);
  };

  /** @param {number} radius @param {LogSize | null} log */
  const inColumns = (radius, log) => {
    const ring = arrange({ ...area, x: area.x + aside, width: area.width - aside }, replicas.length, radius, log, layout);
    if (!ring) return false;
    const edges = ring.points.flatMap((point, id) => footprint(point, ring.logs[id], radius, log).map(({ x, width }) => x - width / 2));
    const left = Math.max(area.x, Math.min(...edges) - aside - 40);
    const spacing = Math.min(area.height / rows, client.y * 4.4);
    clients.forEach((name, index) => {
      const y = ((index % rows) - (rows - 1) / 2) * spacing;
      nodes[name] = { x: left + client.x + 3 + Math.floor(index / rows) * step, y: area.y + area.height / 2 + y - (area.height - rows * spacing) / 4 };
    });
    return set(ring);
  };

  /**
   * The own client keeps the top left corner whatever the logs' size, so that its field does not move. The others stand under it.
   * @param {number} radius
   * @param {LogSize | null} log
   */
  const besideOwn = (radius, log) => {
    const own = clientSize(layout, clients[0]);
    const pitch = 2 * client.y + 8;
    const top = area.y + 2 * own.y + 20;
    const perColumn = Math.max(1, Math.floor((area.y + area.height - top) / pitch));
    const boxes = clients.map((name, id) => {
      const half = clientSize(layout, name);
      const corner = id === 0 ? { x: 0, y: area.y + 4 } : { x: Math.floor((id - 1) / perColumn) * step, y: top + ((id - 1) % perColumn) * pitch };
      nodes[name] = { x: area.x + 2 + corner.x + half.x, y: corner.y + half.y };
      return { ...nodes[name], width: 2 * half.x + 8, height: 2 * half.y + 8 };
    });
    // A request needs room on its way.
    boxes[0].width += 2 * radius;
    const reach = Math.max(...boxes.map(({ x, width }) => x + width / 2)) - area.x;
    return [0, reach / 3, reach].some((inset) => {
      const ring = arrange({ ...area, x: area.x + inset, width: area.width - inset }, replicas.length, radius, log, layout);
      const parts = ring?.points.flatMap((point, id) => footprint(point, ring.logs[id], radius, log));
      const isClear = inset === reach || !parts?.some((part) => boxes.some((box) => collide(part, box)));
      return ring && isClear && set(ring);
    });
  };
  fit(layout, sizes, radiusMax, layout.own ? besideOwn : (radius, log) => inCorner(radius, log) || inColumns(radius, log));
}

/** @param {Layout} layout @param {Rect} area @param {string[]} clients @param {import("./sides.js").Split} split @param {LogSize[]} sizes */
export function placeSides(layout, area, clients, split, sizes) {
  const { nodes } = layout;
  const { bridge } = split;
  const { boxes, gap, unit } = divide(layout, area, clients, split);
  fit(layout, sizes, bridge ? Math.max(RADIUS.min, gap * 0.45) : RADIUS.max, (radius, log) => {
    // A bridge's log must fit between the sides.
    if (bridge && log && log.width > gap + unit * 0.3) return false;
    const rings = [];
    for (const box of boxes) {
      const ring = arrange(box, box.names.length, radius, log, layout);
      if (!ring) return false;
      rings.push(ring);
    }
    rings.forEach(({ points, logs }, index) => {
      for (const [slot, name] of boxes[index].names.entries()) {
        [nodes[name], layout.logs[name]] = [points[slot], logs[slot]];
      }
    });
    if (bridge) layout.logs[bridge] = logOffset("below", radius, log);
    return true;
  });
}

/** @param {"above" | "below" | "left" | "right"} side @param {number} radius @param {LogSize | null} log @returns {Point} */
export function logOffset(side, radius, log) {
  const [x, y] = [captionWidth(radius) / 2 + (log?.width ?? 0) / 2 + 1, radius + (log?.height ?? 0) / 2];
  // A log that is lower than its replica clears the role label, so it can stand closer.
  const across = (log?.height ?? 0) <= 2 * radius ? radius + LOG_GAP + (log?.width ?? 0) / 2 : x;
  if (side === "above") return { x: 0, y: -y - LOG_GAP };
  return side === "below" ? { x: 0, y: y + Math.max(3, captionHeight(radius) + 1) } : { x: side === "left" ? -across : across, y: 0 };
}

/**
 * @param {Point} centre
 * @param {Point} offset of its log
 * @param {number} radius
 * @param {LogSize | null} log
 * @returns {Rect[]} the areas of a replica and of its log, each given by its centre
 */
function footprint({ x, y }, offset, radius, log) {
  const caption = captionHeight(radius);
  const replica = { x, y: y + caption / 2, width: captionWidth(radius), height: 2 * radius + caption + 4 };
  return log ? [replica, { x: x + offset.x, y: y + offset.y, width: log.width + 10, height: log.height + 6 }] : [replica];
}

/** @param {Rect} a @param {Rect} b both given by their centres */
const collide = (a, b) => Math.abs(a.x - b.x) < (a.width + b.width) / 2 && Math.abs(a.y - b.y) < (a.height + b.height) / 2;

/**
 * Fits replicas into a box: clockwise on a ring if possible, with their logs outside it, else in rows.
 * @param {Rect} box
 * @param {number} count
 * @param {number} radius
 * @param {LogSize | null} log
 * @param {Layout} layout
 * @returns {Arrangement | undefined} undefined if they do not fit; without logs at the minimum radius, the best attempt
 */
function arrange(box, count, radius, log, layout) {
  if (count === 0) return { points: [], logs: [] };
  const ids = [...Array(count).keys()];
  const isLast = !log && radius <= RADIUS.min;
  /**
   * Scales a shape to the room that its replicas and logs leave in the box, and centres it.
   * @param {Point[]} shape
   * @param {(unit: Point) => Parameters<typeof logOffset>[0]} sideAt the side of the log of a replica at this point, from -0.5 to 0.5
   * @param {(width: number, height: number) => [number, number]} extent how much of the room to use
   */
  const stretch = (shape, sideAt, extent) => {
    const [xs, ys] = [unitRange(shape.map(({ x }) => x)), unitRange(shape.map(({ y }) => y))];
    const logs = ids.map((id) => logOffset(sideAt({ x: xs[id], y: ys[id] }), radius, log));
    const parts = logs.map((offset) => footprint({ x: 0, y: 0 }, offset, radius, log));
    const across = spread(xs, parts, "x", "width", box.width);
    const down = spread(ys, parts, "y", "height", box.height);
    if (!isLast && (across.room < 0 || down.room < 0)) return undefined;
    const [wide, high] = extent(Math.max(0, across.room), Math.max(0, down.room));
    const [x, y] = [box.x + across.centre(wide), box.y + down.centre(high)];
    return { points: ids.map((id) => ({ x: x + xs[id] * wide, y: y + ys[id] * high })), logs };
  };
  /** @type {Parameters<typeof stretch>[1]} */
  const stacked = ({ y }) => (y < -0.05 ? "above" : "below");
  /** @type {Parameters<typeof stretch>[1]} */
  const outward = ({ x, y }) => (x < -0.01 ? "left" : count > 5 && x < 0.01 ? (y < 0 ? "above" : "below") : "right");
  const options = [];
  for (const aspect of radius > DETAIL.view + 5 ? [1.6, 2.6] : [1.6, 2.6, 5]) {
    // Evens out the spacing along an ellipse.
    const skew = (0.3 * (Math.min(aspect, box.width / box.height) - 1)) / (aspect + 1);
    const angles = ids.map((id) => (2 * Math.PI * (count === 4 ? id - 0.5 : id)) / count).map((angle) => angle - skew * Math.sin(2 * angle));
    const ring = angles.map((angle) => ({ x: Math.sin(angle), y: -Math.cos(angle) }));
    for (const sideAt of !log ? [stacked] : count > 4 ? [outward, stacked] : [stacked, outward]) {
      options.push(() =>
        stretch(ring, sideAt, (width, height) => {
          const high = Math.min(height, count > 2 ? width * 1.8 : 260, 460);
          return [Math.min(width, high * aspect), high];
        }),
      );
    }
  }
  const hasRoomForRing = count === 2 || box.width >= RING_WIDTH;
  const isFixed = layout.keepsShape && hasRoomForRing && radius > RADIUS.legible;
  const pairColumns = box.width < PAIR_WIDTH ? 1 : 2;
  // A ring of two is a column.
  if (isFixed && count === 2 && pairColumns === 2) options.length = 0;
  const isSmall = radius < 19 && (count <= 4 || !log || (log.tile ?? log.cell).height < 24);
  for (let columns = 1; columns <= count; columns += 1) {
    const isAllowed = isFixed ? count === 2 && columns === pairColumns : count === 2 || isSmall;
    if (!isAllowed) continue;
    const grid = ids.map((id) => ({ x: id % columns, y: Math.floor(id / columns) }));
    const cell = Math.max(captionWidth(radius), log?.width ?? 0);
    for (const side of /** @type {("below" | "right")[]} */ (log && columns === 1 ? ["below", "right"] : ["below"])) {
      options.push(() =>
        stretch(
          grid,
          () => side,
          (width, height) => [Math.min(width, (columns - 1) * cell * 2), height],
        ),
      );
    }
  }
  // Keep replicas far enough apart that packets are visible on the links between them.
  const entry = log?.tile ?? log?.cell;
  const apart = Math.max(2 * radius + (entry && entry.height > 24 && count <= 5 ? entry.width * (count === 3 ? 2 : 1.5) : 0), 5 * radius - 45);
  const closest = (/** @type {Arrangement} */ { points }) =>
    Math.min(...points.flatMap((a, index) => points.slice(0, index).map((b) => Math.hypot(a.x - b.x, a.y - b.y))));
  if (isLast) return options.flatMap((option) => option() ?? []).sort((a, b) => closest(b) - closest(a))[0];
  let [best, least] = /** @type {[Arrangement | undefined, number]} */ ([undefined, apart]);
  for (const option of options) {
    const found = option();
    if (!found || closest(found) < least) continue;
    const parts = found.points.map((point, id) => footprint(point, found.logs[id], radius, log));
    if (parts.some((own, id) => parts.slice(0, id).some((other) => own.some((a) => other.some((b) => collide(a, b)))))) continue;
    // A later option must have clearly longer links.
    [best, least] = [found, closest(found) * 1.2];
    if (count === 1 || least > 300) break;
  }
  return best;
}

/** @param {number[]} values @returns {number[]} scaled to the range from -0.5 to 0.5 */
function unitRange(values) {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  return values.map((value) => (max - min < 0.01 ? 0 : (value - min) / (max - min) - 0.5));
}

/**
 * Spreads replicas along one axis.
 * @param {number[]} units their positions, from -0.5 to 0.5
 * @param {Rect[][]} parts their footprints around the origin
 * @param {"x" | "y"} axis
 * @param {"width" | "height"} extent
 * @param {number} length available
 * @returns {{ room: number, centre: (distance: number) => number }} room: the greatest distance between the outermost two, negative if
 *   they do not fit; centre: where position 0 must be to centre them all
 */
function spread(units, parts, axis, extent, length) {
  const lows = parts.map((own) => Math.min(...own.map((part) => part[axis] - part[extent] / 2)));
  const highs = parts.map((own) => Math.max(...own.map((part) => part[axis] + part[extent] / 2)));
  let room = length;
  for (const [a, high] of highs.entries()) {
    for (const [b, low] of lows.entries()) {
      const [spare, between] = [length - (high - low), units[a] - units[b]];
      if (between > 0.001) room = Math.min(room, spare / between);
      else if (spare < 0 && between > -0.001) room = -1;
    }
  }
  const centre = (/** @type {number} */ distance) =>
    (length - Math.min(...lows.map((low, id) => low + units[id] * distance)) - Math.max(...highs.map((high, id) => high + units[id] * distance))) / 2;
  return { room, centre };
}
