/**
 * The cluster on an embed's poster, before Play. The poster's budget of 20 kB has no room for the search that fits readable logs, so
 * this places the same figures by a fixed rule, with each log as a strip. Only numbers and fixed words get into the markup.
 */

import { captionHeight, clamp, divide, emptyLayout } from "../stage/areas.js";
import { drawLinks, drawRegions, drawWalls } from "../stage/draw-network.js";
import { drawClient, drawReplica, drawTimer, drawWarnings } from "../stage/draw-nodes.js";
import { placeOf } from "../stage/geometry.js";
import { PALETTES } from "../stage/palette.js";
import { nodeNames, splitOf, splitText } from "../stage/sides.js";
import { at, tag } from "../stage/svg.js";
import { isSpareRole } from "../replica-state.js";
import { shortViewText } from "../views.js";

/** @typedef {import("../stage/layout.js").Layout} Layout */
/** @typedef {import("../stage/layout.js").Rect} Rect */
/** @typedef {import("../stage/palette.js").Palette} Palette */
/** @typedef {import("./still.js").Still} Still */

const FONTS = "'Source Sans 3','Segoe UI','Helvetica Neue',system-ui,sans-serif";
/** The height under a replica for its role and its strip. */
const BELOW = 28;

/**
 * @param {Still} still
 * @param {{ width: number, height: number, look: import("../stage/palette.js").Look }} form
 * @returns {string} a complete SVG document
 */
export function sketchOf(still, form) {
  const colours = PALETTES[form.look];
  const layout = sketchLayout(still, form);
  const { radius } = layout;
  const { lines, marks, labels } = drawLinks(still, layout, colours);
  const replicas = still.replicas.map((replica, id) =>
    at(placeOf(layout, `${id}`), [drawStrip, drawReplica, drawTimer, drawWarnings].map((draw) => draw(replica, radius, colours, id)).join("")),
  );
  const clients = still.clients.map((client, id) => at(placeOf(layout, `c${id}`), drawClient(client, id, layout.client, colours)));
  return documentOf(layout, colours, [drawRegions(still, layout, colours), lines, drawWalls(layout), marks, ...replicas, ...clients, labels].join(""));
}

/** @param {Still} still @param {{ width: number, height: number }} size */
function sketchLayout(still, size) {
  const [replicas, clients, split] = [nodeNames(still.replicas.length), nodeNames(still.clients.length, "c"), splitOf(still)];
  const { layout, area } = emptyLayout(size, replicas.length, clients.length, split);
  const { client, nodes } = layout;
  const rows = clamp(Math.floor(area.height / (2 * client.y + 12)), 1, clients.length);
  const step = 2 * client.x + 12;
  clients.forEach((name, index) => {
    nodes[name] = { x: area.x + step * (Math.floor(index / rows) + 0.5), y: area.y + (area.height * ((index % rows) + 0.5)) / rows };
  });
  const aside = step * Math.ceil(clients.length / rows);
  const boxes = split ? divide(layout, area, replicas, clients, split).boxes : [{ ...area, x: area.x + aside, width: area.width - aside, names: replicas }];
  for (layout.radius = clamp(area.height >> 3, 15, 40); layout.radius > 6 && !boxes.every((box) => placeRing(layout, box)); layout.radius -= 1);
  if (layout.radius === 6) for (const box of boxes) placeRing(layout, box);
  return layout;
}

/** @param {Layout} layout @param {Rect & { names: string[] }} box @returns {boolean} whether the replicas are apart */
function placeRing({ nodes, radius }, { x, y, width, height, names }) {
  const below = captionHeight(radius) && BELOW;
  const cell = { x: Math.max(2 * radius + 8, below && 70), y: 2 * radius + below + 4 };
  // An odd ring has no replica at its bottom, so it is stretched to fill the box.
  const lowest = names.length % 2 ? Math.cos(Math.PI / names.length) : 1;
  const high = Math.max(0, height - cell.y);
  const wide = clamp(width - cell.x, 0, 3 * height);
  const points = names.map((name, index) => {
    const angle = (2 * Math.PI * index) / names.length;
    const down = names.length > 1 ? (1 - Math.cos(angle)) / (1 + lowest) : 0.5;
    nodes[name] = { x: x + (width + wide * Math.sin(angle)) / 2, y: y + radius + 2 + high * down };
    return nodes[name];
  });
  return high > 0 && wide > 0 && points.every((a, index) => points.slice(0, index).every((b) => Math.abs(a.x - b.x) > cell.x || Math.abs(a.y - b.y) > cell.y));
}

/** @param {import("./still.js").StillReplica} replica @param {number} radius @param {Palette} colours */
function drawStrip({ cells, role }, radius, { stage, rule, views }) {
  const strip = cells.map(({ state, hue }, index) =>
    tag("rect", { x: index * 7 - 27, y: radius + 21, width: 5, height: 6, fill: state === "done" ? views[hue] : stage, stroke: state ? views[hue] : rule }),
  );
  return captionHeight(radius) && !isSpareRole(role) ? strip.join("") : "";
}

/** @param {Layout} layout @param {Palette} colours @param {string} content */
export function documentOf({ width, height }, { stage }, content) {
  return tag(
    "svg",
    { xmlns: "http://www.w3.org/2000/svg", width, height, viewBox: `0 0 ${width} ${height}`, "font-family": FONTS, direction: "ltr" },
    tag("rect", { width, height, fill: stage }) + content,
  );
}

/** @param {Still} still @returns {string} alternative text */
export function pictureText(still) {
  const split = splitOf(still);
  return (
    still.replicas.map(({ role, view }, id) => `Replica ${id}: ${role}, view ${shortViewText(view)}.`).join(" ") +
    (split ? ` Network partition: ${splitText(split)}.` : "")
  );
}
