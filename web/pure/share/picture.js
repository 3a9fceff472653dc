/**
 * Draws the cluster as one SVG document, for posters, thumbnails and exported images. Only numbers and fixed words get into the markup, so
 * it is safe to insert even if it came from an untrusted `still=` code.
 */

import { drawLinks, drawRegions, drawWalls } from "../stage/draw-network.js";
import { drawCells, drawClient, drawReplica, drawTimer, drawWarnings } from "../stage/draw-nodes.js";
import { hasPacketNames, packetPoint, packetSize, placeName, placeOf, takenBoxes } from "../stage/geometry.js";
import { layoutOf } from "../stage/layout.js";
import { PALETTES } from "../stage/palette.js";
import { drawRegionBoxes, drawRegionLetters, frameLayout } from "../stage/regions.js";
import { packetPath } from "../stage/shapes.js";
import { splitOf, splitText } from "../stage/sides.js";
import { at, halo, tag, text } from "../stage/svg.js";
import { classOf, isAnswer, packetText } from "../message-kinds.js";

/** @typedef {import("../stage/layout.js").Layout} Layout */
/** @typedef {import("../stage/palette.js").Palette} Palette */
/** @typedef {import("./still.js").Still} Still */

const FONTS = "'Source Sans 3','Segoe UI','Helvetica Neue',system-ui,sans-serif";
const NAMES_MAX = 9;

/** Everything but the packets. `layersOf` yields the same markup in pieces. @param {Still} still @param {Layout} layout @param {Palette} colours */
function drawCluster(still, layout, colours) {
  const { radius } = layout;
  const { lines, marks, labels } = drawLinks(still, layout, colours);
  const replicas = still.replicas.map((replica, id) =>
    [drawCells, drawReplica, drawTimer, drawWarnings].map((draw) => at(placeOf(layout, `${id}`), draw(replica, radius, colours, id))).join(""),
  );
  const clients = still.clients.map((client, id) => at(placeOf(layout, `c${id}`), drawClient(client, id, layout.client, colours)));
  return drawRegions(still, layout, colours) + lines + drawWalls(layout) + marks + replicas.join("") + clients.join("") + labels;
}

/**
 * @param {Still} still
 * @param {{ width: number, height: number, look: import("../stage/palette.js").Look }} form
 * @returns {string} a complete SVG document
 */
export function pictureOf(still, { width, height, look }) {
  const colours = PALETTES[look];
  const layout = layoutOf({ width, height }, still.replicas.length, still.clients.length, splitOf(still));
  return documentOf(layout, colours, drawCluster(still, layout, colours) + drawPackets(still, layout, colours));
}

/**
 * Like `pictureOf`, but adds the regions and packet labels. Posters omit them to keep their script small.
 * @param {import("../types.js").Frame} frame
 * @param {Still} still
 * @param {Parameters<typeof pictureOf>[1]} form
 */
export function detailedPictureOf(frame, still, form) {
  const colours = PALETTES[form.look];
  const layout = frameLayout(form, frame, splitOf(still));
  const cluster = drawRegionBoxes(frame, layout, colours) + drawCluster(still, layout, colours) + drawRegionLetters(frame, layout, colours);
  return documentOf(layout, colours, cluster + drawPackets(still, layout, colours) + drawPacketNames(still, layout, colours));
}

/** @param {Layout} layout @param {Palette} colours @param {string} content */
function documentOf({ width, height }, { stage }, content) {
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
    still.replicas.map(({ role, view }, id) => `Replica ${id}: ${role}, view ${view}.`).join(" ") + (split ? ` Network partition: ${splitText(split)}.` : "")
  );
}

/** @param {Still} still @param {Layout} layout @param {Palette} colours */
function drawPackets({ packets }, layout, { stage, ink, views }) {
  const marks = packets.map(({ from, to, kind, hue, part }) => {
    const shape = classOf(kind);
    const colour = from.startsWith("c") ? ink : (views[hue] ?? ink);
    const isHollow = shape === "client" || shape === "repair" || isAnswer(kind);
    const paint = isHollow ? { fill: stage, stroke: colour, "stroke-width": 1.8 } : { fill: colour, "fill-opacity": shape === "heartbeat" && 0.5 };
    return at(packetPoint(layout, from, to, part), tag("path", { d: packetPath(shape, packetSize(layout)), ...paint }));
  });
  return marks.join("");
}

/** @param {Still} still @param {Layout} layout @param {Palette} colours */
function drawPacketNames({ packets }, layout, { stage, ink }) {
  if (!hasPacketNames(layout)) return "";
  const taken = takenBoxes(layout);
  const named = packets.filter(({ kind, isQueued }) => classOf(kind) !== "heartbeat" && !isQueued).slice(0, NAMES_MAX);
  const names = named.map(({ from, to, kind, op, part }) => {
    const name = packetText(kind, op);
    const box = placeName(
      layout,
      taken,
      { ...packetPoint(layout, from, to, part), reach: packetSize(layout) + 4 },
      { width: name.length * 6, height: 15 },
    )?.box;
    if (!box) return "";
    taken.push(box);
    return at({ x: (box.left + box.right) / 2, y: box.top }, text(7, name, 12, ink, halo(stage)));
  });
  return names.join("");
}
