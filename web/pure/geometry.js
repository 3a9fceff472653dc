/**
 * Where things stand on the stage: the ring, the clients' column, links with a lane for each direction, walls, timer
 * arcs, and packets under way. Pure numbers: must never know the DOM or the store.
 */

/**
 * @typedef {{ x: number, y: number }} Point
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {Point} center of the ring
 * @property {number} radius of a replica's disc
 * @property {Point[]} replicas
 * @property {Point[]} clients
 * @property {number} clientSize half the height of a client's box
 * @property {number} packetSize
 * @property {boolean} isCrowded clients' links that carry nothing are left out
 * @property {boolean} hasViews a disc has room for its view; else its hue tells it
 * @property {boolean} hasNames there is room for the names of packets
 * @property {boolean} isLow no words fit below a replica
 * @property {boolean} isSmall words below many replicas would lie on each other
 */

/** What a figure keeps free around its stage: above it, a line of words. */
export const FIGURE_MARGIN = { left: 8, right: 8, top: 46, bottom: 8 };

/** A smaller disc has room for its number alone. */
const VIEW_RADIUS_MIN = 24;
const CLIENT_LINES_MAX = 12;
/** Height that a client takes in its column; where all do not fit, there is another column. */
const CLIENT_ROOM = 28;
/** From one column of clients to the next. */
const CLIENT_COLUMN = 66;
/** More replicas than this leave no room for the names of packets. */
const NAMED_MAX = 5;
/** More of them need the width of a small stage. */
const FEW = 3;
/** Lower, a stage has no room for words below a replica. */
const ROLE_HEIGHT_MIN = 150;

/** Distance of a direction's lane from the middle of its link. */
const LANE = 5;

/**
 * @param {number} width
 * @param {number} height
 * @param {number} replicaCount
 * @param {number} clientCount
 * @param {{ left: number, right: number, top: number, bottom: number }} margin kept free for what lies above the stage
 * @returns {Layout}
 */
export function layoutOf(width, height, replicaCount, clientCount, margin) {
  const left = margin.left;
  const right = Math.max(left + 200, width - margin.right);
  const top = margin.top;
  const bottom = Math.max(top + 100, height - margin.bottom);
  const isSmall = right - left < 480;
  const perColumn = isSmall ? clientCount : Math.max(1, Math.min(clientCount, Math.floor((bottom - top) / CLIENT_ROOM)));
  const columnCount = Math.ceil(clientCount / perColumn);
  const column = isSmall ? 44 : 76 + (columnCount - 1) * CLIENT_COLUMN;
  const isLow = bottom - top < ROLE_HEIGHT_MIN;
  const crowd = replicaCount > 6 ? (isSmall ? 0.62 : 0.72) : replicaCount > 4 ? 0.84 : 1;
  const room = Math.min(right - left - column, (bottom - top) * 1.15);
  const radius = isLow ? Math.max(17, Math.min(22, (bottom - top) / 6.5)) : Math.max(17, Math.min(46, (room / (isSmall ? 8.6 : 10)) * crowd));
  const label = isLow ? 14 : 30;
  const ringLeft = left + column + radius + 26;
  const ringRight = right - radius - 26;
  const height2 = (bottom - top - 2 * radius - label - 16) / 2;
  const radiusY = Math.max(isLow ? 20 : 30, height2);
  // On a low stage those below stand beside the one on top.
  // Those at the sides stand beside those below, where there is no room above them.
  const isFlat = replicaCount > FEW && (isSmall || radiusY * 1.1 < 2 * radius + label + 16);
  const radiusX = Math.max(46, Math.min((ringRight - ringLeft) / 2, isFlat ? radius * Math.max(7.5, 1.6 * replicaCount) : Math.max(radiusY * 1.5, radius * (isSmall ? 4.6 : 3.9))));
  const center = { x: (ringLeft + ringRight) / 2, y: top + radius + 8 + radiusY };
  const replicas = replicaCount === 1 ? [center] : replicaCount === 3 ? triangleOf(center, radiusX, radiusY) : ringOf(center, radiusX, radiusY, replicaCount);
  const inColumn = Math.ceil(clientCount / columnCount);
  const clientSize = Math.max(12, Math.min(20, (bottom - top) / (inColumn * 2.6)));
  const clientX = Math.max(left + (isSmall ? 22 : 38), center.x - radiusX - radius - (isSmall ? 42 : 190 + (columnCount - 1) * CLIENT_COLUMN));
  const columnHeight = Math.min(bottom - top - 2 * clientSize, (inColumn - 1) * clientSize * 3.4);
  const reach = columnHeight / 2 + clientSize;
  const middle = Math.max(top + reach, Math.min(bottom - reach, center.y));
  const clients = Array.from({ length: columnCount }, (_, index) =>
    columnOf(clientX + index * CLIENT_COLUMN, middle, columnHeight, Math.min(inColumn, clientCount - index * inColumn)),
  ).flat();
  return {
    width,
    height,
    center,
    radius,
    replicas,
    clients,
    clientSize,
    packetSize: Math.max(3.4, Math.min(5.6, radius / 7.5)),
    isCrowded: clientCount * replicaCount > CLIENT_LINES_MAX,
    hasViews: radius >= VIEW_RADIUS_MIN,
    hasNames: width > 520 && replicaCount <= NAMED_MAX,
    isLow,
    isSmall,
  };
}

/**
 * @param {Layout} layout
 * @param {string} role
 * @returns {boolean} whether a replica says what it is, beside its badge
 */
export function hasRoleName({ isLow, isSmall, replicas }, role) {
  const isCrowded = replicas.length > NAMED_MAX;
  if (isLow || (isSmall && isCrowded)) return false;
  if (isSmall && replicas.length > FEW) return role === "primary" || role === "stale primary";
  return !((role === "backup" || role === "crashed") && isCrowded);
}

/**
 * Three on a ring would leave the lower quarter of it empty: these fill its height.
 * @param {Point} center
 * @param {number} radiusX
 * @param {number} radiusY
 * @returns {Point[]} places clockwise from the top
 */
function triangleOf(center, radiusX, radiusY) {
  const aside = radiusX * Math.sin(Math.PI / 3);
  const below = center.y + radiusY;
  return [{ x: center.x, y: center.y - radiusY }, { x: center.x + aside, y: below }, { x: center.x - aside, y: below }];
}

/** Steps in which the way around a ring is measured. */
const RING_STEPS = 120;

/**
 * @param {Point} center
 * @param {number} radiusX
 * @param {number} radiusY
 * @param {number} count
 * @returns {Point[]} places clockwise from the top, each as far along the oval from the next; the next primary is the next place
 */
function ringOf(center, radiusX, radiusY, count) {
  const at = (/** @type {number} */ step) => {
    const angle = (step / RING_STEPS) * 2 * Math.PI;
    return { x: center.x + radiusX * Math.sin(angle), y: center.y - radiusY * Math.cos(angle) };
  };
  const steps = Array.from({ length: RING_STEPS }, (_, step) => {
    const [a, b] = [at(step), at(step + 1)];
    return Math.hypot(b.x - a.x, b.y - a.y);
  });
  const around = steps.reduce((sum, step) => sum + step, 0);
  /** @type {Point[]} */
  const places = [];
  let before = 0;
  for (const [index, length] of steps.entries()) {
    const next = (places.length / count) * around;
    if (places.length < count && next < before + length) places.push(at(index + (next - before) / length));
    before += length;
  }
  return places;
}

/**
 * @param {number} x
 * @param {number} middle
 * @param {number} height
 * @param {number} count
 * @returns {Point[]}
 */
function columnOf(x, middle, height, count) {
  return Array.from({ length: count }, (_, index) => ({
    x,
    y: count === 1 ? middle : middle - height / 2 + (height * index) / (count - 1),
  }));
}

/**
 * @param {Layout} layout
 * @param {string} name `0` or `c0`
 * @returns {Point}
 */
export function placeOf(layout, name) {
  const point = name.startsWith("c") ? layout.clients[Number(name.slice(1))] : layout.replicas[Number(name)];
  return point ?? layout.center;
}

/**
 * @param {number} index a process's dense number: replicas from 0, clients from 9
 * @returns {string} `0` or `c0`
 */
export function nameOf(index) {
  return index < 9 ? String(index) : `c${index - 9}`;
}

/**
 * One direction of a link, moved to its own side so that two directions never lie on each other, cut at the rims.
 * @param {Layout} layout
 * @param {string} from
 * @param {string} to
 * @returns {{ a: Point, b: Point }}
 */
export function laneOf(layout, from, to) {
  const start = placeOf(layout, from);
  const end = placeOf(layout, to);
  const length = Math.hypot(end.x - start.x, end.y - start.y) || 1;
  const unit = { x: (end.x - start.x) / length, y: (end.y - start.y) / length };
  const rim = (/** @type {string} */ name) => (name.startsWith("c") ? layout.clientSize + 8 : layout.radius + 9);
  const side = { x: -unit.y * LANE, y: unit.x * LANE };
  const head = rim(from);
  const tail = rim(to);
  return {
    a: { x: start.x + unit.x * head + side.x, y: start.y + unit.y * head + side.y },
    b: { x: end.x - unit.x * tail + side.x, y: end.y - unit.y * tail + side.y },
  };
}

/**
 * @param {Point} a
 * @param {Point} b
 * @param {number} part 0 to 1
 * @returns {Point}
 */
export function between(a, b, part) {
  return { x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part };
}

/** Where a clog, a wall or a filter sits on a lane. */
export const OBSTACLE = 0.5;

/**
 * How far a packet has come. Virtual time alone decides: it leaves at `sent` and arrives at `due`.
 * @param {number} sent
 * @param {number} due
 * @param {number} now in ticks, with a fraction
 * @returns {number} 0 to 1
 */
export function progressOf(sent, due, now) {
  if (due <= sent) return 1;
  return Math.min(1, Math.max(0, (now - sent) / (due - sent)));
}

/**
 * A packet that may not pass stands before the obstacle, in a queue.
 * @param {number} progress
 * @param {boolean} isStopped
 * @param {number} place in the queue, 0 is the first
 * @returns {number}
 */
export function behindObstacle(progress, isStopped, place) {
  return isStopped ? Math.min(progress, Math.max(0.06, OBSTACLE - 0.07 - place * 0.045)) : progress;
}

/**
 * @param {Point} center
 * @param {number} radius
 * @param {number} part of the full circle, 0 to 1
 * @returns {string} an SVG path, clockwise from the top
 */
export function arcPath(center, radius, part) {
  // An arc that ends where it began is none: it stops a third of a pixel short, which rounding leaves.
  const full = Math.min(1 - 0.05 / radius, Math.max(0, part));
  const angle = full * 2 * Math.PI;
  const x = center.x + radius * Math.sin(angle);
  const y = center.y - radius * Math.cos(angle);
  return `M${round(center.x)} ${round(center.y - radius)}A${round(radius)} ${round(radius)} 0 ${full > 0.5 ? 1 : 0} 1 ${round(x)} ${round(y)}`;
}

/**
 * Groups of replicas that no frame crosses, either way.
 * @param {number} count
 * @param {(from: number, to: number) => boolean} isCut
 * @returns {number[][]} one group if there is no wall
 */
export function islandsOf(count, isCut) {
  /** @type {number[]} */
  const group = Array.from({ length: count }, (_, index) => index);
  for (let a = 0; a < count; a += 1) {
    for (let b = a + 1; b < count; b += 1) {
      if (isCut(a, b) && isCut(b, a)) continue;
      const [keep, drop] = [group[a] ?? a, group[b] ?? b];
      for (let index = 0; index < count; index += 1) if (group[index] === drop) group[index] = keep;
    }
  }
  const names = [...new Set(group)];
  return names.map((name) => group.flatMap((value, index) => (value === name ? [index] : [])));
}

/**
 * @param {number[][]} islands
 * @returns {number[][]} those that get a wall: of two, the smaller one, which parts both
 */
export function wallsOf(islands) {
  if (islands.length < 2) return [];
  const largest = islands.reduce((best, island) => (island.length > best.length ? island : best));
  return islands.filter((island) => island !== largest || islands.length > 2 || island.length === 1);
}

/**
 * The wall that parts a stretch of neighbours on the ring from the rest.
 * @param {Layout} layout
 * @param {number[]} island
 * @returns {string | null} an SVG path, or nothing where the island is not one stretch
 */
export function wallPath(layout, island) {
  const count = layout.replicas.length;
  const isInside = (/** @type {number} */ index) => island.includes(((index % count) + count) % count);
  const starts = island.filter((index) => !isInside(index - 1));
  const first = starts[0];
  if (starts.length !== 1 || first === undefined || island.length === count) return null;
  const last = first + island.length - 1;
  const edge = (/** @type {number} */ a, /** @type {number} */ b) => {
    const middle = between(at(layout, a), at(layout, b), 0.5);
    return awayFrom(middle, layout.center, layout.radius * 1.1 + (count === 3 ? 16 : 30));
  };
  const from = edge(first - 1, first);
  const to = edge(last, last + 1);
  const island2 = middleOf(island.map((index) => at(layout, index)));
  const rest = layout.replicas.flatMap((point, index) => (isInside(index) ? [] : [point]));
  const bend = between(island2, middleOf(rest), island.length === 1 ? 0.62 : 0.5);
  return `M${round(from.x)} ${round(from.y)}Q${round(bend.x)} ${round(bend.y)} ${round(to.x)} ${round(to.y)}`;
}

/**
 * Which replicas lie on the left of a drawn line, if it crosses the ring.
 * @param {Layout} layout
 * @param {Point} a
 * @param {Point} b
 * @returns {number[]}
 */
export function leftOf(layout, a, b) {
  return layout.replicas.flatMap((point, index) =>
    (b.x - a.x) * (point.y - a.y) - (b.y - a.y) * (point.x - a.x) < 0 ? [index] : [],
  );
}

/**
 * @param {Layout} layout
 * @param {number} index may run past either end
 * @returns {Point}
 */
function at(layout, index) {
  const count = layout.replicas.length;
  return layout.replicas[((index % count) + count) % count] ?? layout.center;
}

/**
 * @param {Point[]} points
 * @returns {Point}
 */
function middleOf(points) {
  const sum = points.reduce((total, point) => ({ x: total.x + point.x, y: total.y + point.y }), { x: 0, y: 0 });
  return { x: sum.x / Math.max(1, points.length), y: sum.y / Math.max(1, points.length) };
}

/**
 * @param {Point} point
 * @param {Point} center
 * @param {number} distance
 * @returns {Point} pushed outwards
 */
function awayFrom(point, center, distance) {
  const length = Math.hypot(point.x - center.x, point.y - center.y) || 1;
  return {
    x: point.x + ((point.x - center.x) / length) * distance,
    y: point.y + ((point.y - center.y) / length) * distance,
  };
}

/**
 * @param {number} value
 * @returns {number} a tenth of a pixel is enough for SVG
 */
export function round(value) {
  return Math.round(value * 10) / 10;
}

/** Room that a name keeps from what it must not cover. */
const CLEAR = 3;

/** @typedef {{ left: number, top: number, right: number, bottom: number }} Box */

/**
 * What no name may lie on: a replica with its ring, its cells and its role, and a client.
 * @param {Layout} layout
 * @returns {Box[]}
 */
export function takenBoxes({ replicas, radius, clients, clientSize, width }) {
  const half = clientSize + (width < 520 ? 6 : 14) + CLEAR;
  return [
    ...replicas.map(({ x, y }) => ({ left: x - radius - 10, top: y - radius - 10, right: x + radius + 10, bottom: y + radius + 40 })),
    ...clients.map(({ x, y }) => ({ left: x - half, top: y - clientSize - CLEAR, right: x + half, bottom: y + clientSize + CLEAR })),
  ];
}

/**
 * @param {Box} a
 * @param {Box} b
 * @returns {boolean}
 */
function overlap(a, b) {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}

/**
 * Finds a name its place beside a mark: on the side where it was, if that is still free, else on another one.
 * @param {Layout} layout
 * @param {Box[]} taken
 * @param {Point & { reach: number }} mark reach: from its middle to where a name may begin
 * @param {{ width: number, height: number }} size of the name
 * @param {number} [before] the side where it was
 * @returns {{ box: Box, side: number } | null} nothing where it would cover something
 */
export function placeName(layout, taken, { x, y, reach }, { width, height }, before = 0) {
  const corners = [
    [x + reach, y - height / 2],
    [x - reach - width, y - height / 2],
    [x - width / 2, y - reach - height],
    [x - width / 2, y + reach],
  ];
  const order = [before, ...corners.keys()];
  for (const side of order) {
    const [left = 0, top = 0] = corners[side] ?? [];
    const box = { left, top, right: left + width, bottom: top + height };
    const isInside = left >= 0 && top >= 0 && box.right <= layout.width && box.bottom <= layout.height;
    if (isInside && !taken.some((other) => overlap(box, other))) return { box, side };
  }
  return null;
}
