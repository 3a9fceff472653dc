/**
 * Draws a moment of the stage as an SVG text, with everything in it that it needs: for posts before anything runs, and for
 * slides. It stands where the running figure draws it. Only numbers and words of our own get into it, so that it is safe to show
 * whatever code it came from. Pure: must never know the page.
 */

import { arcPath, between, FIGURE_MARGIN, hasRoleName, islandsOf, laneOf, layoutOf, OBSTACLE, placeName, placeOf, round, takenBoxes, wallPath, wallsOf } from "./geometry.js";
import { hueIndex, PALETTES } from "./palette.js";
import { alarmPaths, badgePath, clockHands, crackPath, diskPaths, LANE_SIGNS, packetPath } from "./shapes.js";
import { CELLS } from "./still.js";
import { classOf, isAnswer, packetText } from "./words.js";

/** @typedef {import("./geometry.js").Layout} Layout */
/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./palette.js").Palette} Palette */
/** @typedef {import("./still.js").Still} Still */
/** @typedef {Record<string, string | number | false>} Attributes */

/**
 * @typedef {object} Form
 * @property {number} width
 * @property {number} height
 * @property {import("./palette.js").Look} look
 * @property {number} [scale] how many pixels of the picture each of the drawing takes: a slide is drawn no finer than a post
 * @property {string} [faces] `@font-face` rules that bring the type along
 */

const TYPE = "'Source Sans 3','Segoe UI','Helvetica Neue',system-ui,sans-serif";
/** Mean width of a letter in a name. */
const LETTER = 6;
const NAME_HEIGHT = 15;
const NAMES_MAX = 9;

/**
 * @param {Still} still
 * @param {Form} form
 * @returns {string}
 */
export function pictureOf(still, { width, height, look, scale = 1, faces = "" }) {
  const colours = PALETTES[look];
  const layout = layoutOf(width, height, still.replicas.length, still.clients.length, FIGURE_MARGIN);
  const content = [
    faces === "" ? "" : tag("style", {}, faces),
    tag("rect", { width, height, fill: colours.stage }),
    linesOf(still, layout, colours),
    ...still.replicas.map((replica, id) => replicaOf(replica, id, layout, colours)),
    ...still.clients.map((client, id) => clientOf(client, id, layout, colours)),
    ...still.lanes.map((lane) => onLane(lane, layout, colours)),
    ...walls(still, layout, colours),
    packetsOf(still, layout, colours),
  ];
  const frame = { xmlns: "http://www.w3.org/2000/svg", width: width * scale, height: height * scale, viewBox: `0 0 ${width} ${height}`, "font-family": TYPE };
  return tag("svg", frame, content.join(""));
}

/**
 * @param {Still} still
 * @returns {string} the same in words
 */
export function pictureText({ replicas }) {
  return replicas.map(({ role, view }, id) => `Replica ${id}: ${role}, view ${view}.`).join(" ");
}

/**
 * @param {string} name
 * @param {Attributes} attributes
 * @param {string} content
 */
function tag(name, attributes, content = "") {
  const written = Object.entries(attributes).map(([key, value]) => (value === false ? "" : ` ${key}="${typeof value === "number" ? round(value) : value}"`));
  return `<${name}${written.join("")}>${content}</${name}>`;
}

/**
 * @param {Point} at
 * @param {string | number} content
 * @param {number} size
 * @param {string} fill
 * @param {Attributes} [more]
 */
function text({ x, y }, content, size, fill, more) {
  return tag("text", { x, y, "font-size": size, fill, "text-anchor": "middle", ...more }, String(content));
}

/**
 * @param {string} d
 * @param {string} stroke
 * @param {number} width
 * @param {Attributes} [more]
 */
function line(d, stroke, width, more) {
  return tag("path", { d, fill: "none", stroke, "stroke-width": width, "stroke-linecap": "round", "stroke-linejoin": "round", ...more });
}

/**
 * @param {Still} still
 * @param {Layout} layout
 * @param {Palette} colours
 */
function linesOf({ replicas, clients, lanes }, layout, { edge }) {
  const isOff = (/** @type {string} */ a, /** @type {string} */ b) => lanes.some(({ from, to, block }) => from === a && to === b && block !== "");
  const draw = (/** @type {string} */ a, /** @type {string} */ b, /** @type {Attributes} */ more) => {
    const there = laneOf(layout, a, b);
    const back = laneOf(layout, b, a);
    const [start, end] = [between(there.a, back.b, 0.5), between(there.b, back.a, 0.5)];
    return line(`M${round(start.x)} ${round(start.y)}L${round(end.x)} ${round(end.y)}`, edge, 1.1, { "stroke-dasharray": isOff(a, b) && isOff(b, a) && "2 6", ...more });
  };
  const asked = clients.flatMap(({ target }, id) =>
    replicas.map((_, to) => (layout.isCrowded && to !== target ? "" : draw(`c${id}`, String(to), { "stroke-opacity": to === target ? 0.85 : 0.38 }))),
  );
  const among = replicas.flatMap((_, a) => replicas.map((_, b) => (a < b ? draw(String(a), String(b), {}) : "")));
  return [...asked, ...among].join("");
}

/** How the rim of a disc is drawn, by what its replica is. @type {Record<string, Attributes>} */
const RIMS = {
  primary: { "stroke-width": 2.8, "fill-opacity": 0.2 },
  "stale primary": { "stroke-width": 2.8, "fill-opacity": 0.2 },
  "view change": { "stroke-width": 2, "stroke-dasharray": "7 4" },
  recovering: { "stroke-width": 2.4, "stroke-dasharray": "1.5 4.5", "stroke-linecap": "round" },
  paused: { "stroke-dasharray": "12 3 3 3", fill: "none" },
  crashed: { "stroke-dasharray": "3 6", fill: "none" },
};

/**
 * @param {import("./still.js").StillReplica} replica
 * @param {number} id
 * @param {Layout} layout
 * @param {Palette} colours
 */
function replicaOf({ role, view, wait, cells, hasDiskTrouble, isClockOff, isBroken }, id, layout, colours) {
  const { stage, ink, soft, faint, rule, bad, views } = colours;
  const { x, y } = placeOf(layout, String(id));
  const r = layout.radius;
  const hue = role === "crashed" ? faint : (views[hueIndex(view)] ?? ink);
  const font = (/** @type {number} */ size) => Math.max(10, size * (r / 46));
  const circle = (/** @type {number} */ radius, /** @type {Attributes} */ more) => tag("circle", { cx: x, cy: y, r: radius, fill: "none", ...more });
  const badge = badgePath(role, Math.max(5, r * 0.2));
  const place = `translate(${round(x)} ${round(y - r * 0.56)})`;
  const rim = RIMS[role === "starting" || role === "rebuilding" ? "recovering" : role] ?? {};
  return [
    circle(r + 8, { fill: stage }),
    isBroken ? circle(r + 14, { stroke: bad, "stroke-width": 3 }) : "",
    circle(r + 4, { stroke: rule, "stroke-width": 3 }),
    wait > 0 ? line(arcPath({ x, y }, r + 4, wait), hue, wait < 0.1 ? 5 : 3.4) : "",
    circle(r - 4, { fill: hue, "fill-opacity": 0.13, stroke: hue, "stroke-width": 1.3, ...rim }),
    badge ? (badge.isOpen ? line(badge.d, hue, 2.2, { transform: place }) : tag("path", { d: badge.d, fill: hue, transform: place })) : "",
    text({ x, y: y + r * (layout.hasViews ? 0.24 : 0.4) }, id, Math.max(14, font(30)), hue, { "font-weight": 600 }),
    layout.hasViews ? text({ x, y: y + r * 0.57 }, `view ${view}`, font(12.5), hue) : "",
    cellsOf(cells, role === "crashed" ? () => faint : (index) => views[index] ?? ink, { x, y: y + r + 13 }, r, colours),
    hasDiskTrouble ? sign(diskPaths(Math.max(6, r * 0.19)), { x: x + r * 0.86, y: y + r * 0.86 }, Math.max(6, r * 0.19), stage, ink) : "",
    isClockOff ? clock({ x: x - r * 0.86, y: y + r * 0.86 }, Math.max(6, r * 0.18), stage, ink) : "",
    isBroken ? alarm({ x: x + r * 0.86, y: y - r * 0.86 }, Math.max(8, r * 0.24), colours) : "",
    hasRoleName(layout, role) ? text({ x, y: y + r + 34 }, role, Math.max(11.5, font(13.5)), soft, halo(stage, 5)) : "",
  ].join("");
}

/**
 * @param {string} stroke
 * @param {number} width
 * @returns {Attributes} keeps what lies below away from letters
 */
function halo(stroke, width) {
  return { stroke, "stroke-width": width, "stroke-linejoin": "round", "paint-order": "stroke" };
}

/**
 * @param {import("./still.js").StillCell[]} cells
 * @param {(hue: number) => string} colourOf
 * @param {Point} at the middle of their upper edge
 * @param {number} r of their replica
 * @param {Palette} colours
 */
function cellsOf(cells, colourOf, { x, y }, r, { stage, ink, rule }) {
  const width = Math.max(3.4, (r * 1.7) / CELLS);
  const start = x - (width * CELLS) / 2;
  const drawn = cells.map(({ state, hue, isDamaged }, index) => {
    const left = start + index * width + 0.7;
    const colour = colourOf(hue);
    const cell = tag("rect", { x: left, y, width: width - 1.4, height: 5, rx: 1, fill: state === "done" ? colour : "none", stroke: state === "" ? rule : colour });
    const crack = isDamaged ? crackPath(left, y - 2, width - 1.4, 9) : "";
    return isDamaged ? cell + line(crack, stage, 3.6) + line(crack, ink, 1.4) : cell;
  });
  return tag("rect", { x: start - 2, y: y - 3, width: width * CELLS + 4, height: 11, fill: stage }) + drawn.join("");
}

/**
 * @param {string[]} paths
 * @param {Point} at
 * @param {number} size
 * @param {string} stage
 * @param {string} ink
 */
function sign(paths, { x, y }, size, stage, ink) {
  const drawn = paths.map((d) => tag("path", { d, fill: stage, stroke: ink, "stroke-width": 1.5 }));
  return tag("g", { transform: `translate(${round(x)} ${round(y)})` }, tag("circle", { r: size * 1.5, fill: stage }) + drawn.join(""));
}

/**
 * @param {Point} at
 * @param {number} size
 * @param {string} stage
 * @param {string} ink
 */
function clock(at, size, stage, ink) {
  const face = `M0 ${-round(size)}A${round(size)} ${round(size)} 0 1 1 -0.1 ${-round(size)}Z`;
  return sign([face, clockHands(size)], at, size, stage, ink);
}

/**
 * @param {Point} at
 * @param {number} size
 * @param {Palette} colours
 */
function alarm({ x, y }, size, { bad, stage, on }) {
  const [triangle, mark] = alarmPaths(size);
  return tag("g", { transform: `translate(${round(x)} ${round(y)})` }, tag("path", { d: triangle, fill: bad, ...halo(stage, 2.5) }) + line(mark, on, 2));
}

/**
 * @param {Point} at
 * @param {number} count
 * @param {Palette} colours
 */
function countOf({ x, y }, count, { ink, on }) {
  return tag("circle", { cx: x, cy: y, r: 9, fill: ink }) + text({ x, y: y + 4 }, count, 11.5, on, { "font-weight": 600 });
}

/**
 * @param {import("./still.js").StillClient} client
 * @param {number} id
 * @param {Layout} layout
 * @param {Palette} colours
 */
function clientOf({ state, request, queued }, id, layout, colours) {
  const { sheet, edge, ink, soft } = colours;
  const { x, y } = placeOf(layout, `c${id}`);
  const s = layout.clientSize;
  const half = s + (layout.width < 520 ? 6 : 14);
  const hasRoom = state !== "idle" && s > 15;
  return [
    tag("rect", { x: x - half, y: y - s, width: half * 2, height: s * 2, rx: 8, fill: sheet, stroke: state === "idle" ? edge : ink, "stroke-width": state === "idle" ? 1.2 : 1.8 }),
    text({ x, y: y + (hasRoom ? -1 : 4.5) }, layout.clients.length === 1 ? "client" : `client ${id}`, layout.width < 520 ? 11.5 : 13, soft),
    hasRoom ? text({ x, y: y + 13 }, state === "registers" ? "registers" : `asks ${request}`, 11, soft) : "",
    queued > 0 ? countOf({ x: x + half - 2, y: y - s + 2 }, queued, colours) : "",
  ].join("");
}

/**
 * @param {import("./still.js").StillLane} lane
 * @param {Layout} layout
 * @param {Palette} colours
 */
function onLane({ from, to, block, isClogged, waiting, sign: kind, delay }, layout, colours) {
  const { stage, ink } = colours;
  const { a, b } = laneOf(layout, from, to);
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const side = { x: (-(b.y - a.y) / length) * 9, y: ((b.x - a.x) / length) * 9 };
  const beside = (/** @type {number} */ part, /** @type {number} */ far) => {
    const { x, y } = between(a, b, part);
    return { x: x + side.x * far, y: y + side.y * far };
  };
  const stroke = (/** @type {Point} */ start, /** @type {Point} */ end) => `M${round(start.x)} ${round(start.y)}L${round(end.x)} ${round(end.y)}`;
  const spot = beside(OBSTACLE + 0.12, 1);
  return [
    block === "" ? "" : line(stroke(beside(OBSTACLE, -0.45), beside(OBSTACLE, 1)), ink, 2.6, { "stroke-dasharray": block === "partitioned" && "2 3.4" }),
    isClogged ? line(stroke(a, between(a, b, OBSTACLE - 0.05)), ink, 7, { "stroke-opacity": 0.3 }) : "",
    waiting > 0 ? countOf(beside(OBSTACLE, 1.4), waiting, colours) : "",
    kind === "" ? "" : tag("path", { d: LANE_SIGNS[kind], transform: `translate(${round(spot.x)} ${round(spot.y)})`, fill: stage, stroke: ink, "stroke-width": 1.6 }),
    delay > 0 ? text(beside(OBSTACLE - 0.2, 1.7), `+${delay * 10} ms`, 11.5, ink) : "",
  ].join("");
}

/**
 * @param {Still} still
 * @param {Layout} layout
 * @param {Palette} colours
 */
function walls({ replicas, lanes }, layout, { ink }) {
  const isCut = (/** @type {number} */ a, /** @type {number} */ b) => lanes.some(({ from, to, block }) => from === String(a) && to === String(b) && block !== "");
  return wallsOf(islandsOf(replicas.length, isCut)).map((island) => {
    const path = wallPath(layout, island);
    return path ? line(path, ink, 2.6, { "stroke-dasharray": "0.1 7" }) : "";
  });
}

/**
 * @param {Still} still
 * @param {Layout} layout
 * @param {Palette} colours
 */
function packetsOf({ packets }, layout, { stage, ink, views }) {
  const size = layout.packetSize;
  const taken = takenBoxes(layout);
  /** @type {string[]} */
  const names = [];
  const marks = packets.map(({ from, to, kind, hue, op, part, isQueued }) => {
    const { a, b } = laneOf(layout, from, to);
    const { x, y } = between(a, b, part);
    const form = classOf(kind);
    const colour = from.startsWith("c") ? ink : (views[hue] ?? ink);
    const isHollow = form === "client" || form === "repair" || isAnswer(kind);
    if (form !== "heartbeat" && !isQueued && layout.hasNames && names.length < NAMES_MAX) {
      const name = packetText(kind, op);
      const before = placeOf(layout, to).x < placeOf(layout, from).x - layout.radius ? 1 : 0;
      const place = placeName(layout, taken, { x, y, reach: size + 6 }, { width: name.length * LETTER + 4, height: NAME_HEIGHT }, before);
      if (place) {
        const { box, side } = place;
        taken.push(box);
        // Letters differ in width: a name begins, or ends, beside its mark.
        const anchor = side === 1 ? "end" : side === 0 ? "start" : "middle";
        const at = side === 1 ? box.right : side === 0 ? box.left : (box.left + box.right) / 2;
        names.push(text({ x: at, y: box.top + 11.5 }, name, 12, ink, { "text-anchor": anchor, ...halo(stage, 4) }));
      }
    }
    const more = isHollow ? { fill: stage, stroke: colour, "stroke-width": 1.8 } : { fill: colour, "fill-opacity": form === "heartbeat" && 0.5 };
    return tag("path", { d: packetPath(form, size), transform: `translate(${round(x)} ${round(y)})`, ...more });
  });
  return [...marks, ...names].join("");
}
