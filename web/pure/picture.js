/**
 * The one drawing of the cluster, as SVG markup. The live stage, posters, thumbnails and exported images all use it.
 * Only numbers and fixed words get into the markup, so it is safe to insert whatever `still=` code it came from.
 */

import { drawLinks, drawRegions, drawWalls } from "./draw-network.js";
import { drawCells, drawClient, drawReplica, drawTimer, drawWarnings } from "./draw-nodes.js";
import { hasPacketNames, packetPoint, packetSize, placeName, placeOf, takenBoxes } from "./geometry.js";
import { layoutOf } from "./layout.js";
import { PALETTES } from "./palette.js";
import { packetPath } from "./shapes.js";
import { splitOf, splitText } from "./sides.js";
import { at, halo, tag, text } from "./svg.js";
import { classOf, isAnswer, packetText } from "./words.js";

/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./palette.js").Palette} Palette */
/** @typedef {import("./still.js").Still} Still */

const FONTS = "'Source Sans 3','Segoe UI','Helvetica Neue',system-ui,sans-serif";
const NAMES_MAX = 9;

/**
 * Everything but the packets, in small layers so that the live stage can replace only those that changed.
 * @param {Still} still
 * @param {Layout} layout
 * @param {Palette} colours
 * @param {import("./memo.js").Memo} [memo] skips a layer whose inputs are as they were in the last call
 * @returns {string[]} from the bottom up
 */
export function layersOf(still, layout, colours, memo = (_, draw) => draw()) {
  const { radius } = layout;
  const { replicas, clients, lanes } = still;
  const { lines, marks, labels } = memo([lanes, replicas.map(({ role }) => role), clients.map(({ target }) => target)], () => drawLinks(still, layout, colours));
  const node = (/** @type {string | number} */ name, /** @type {unknown} */ inputs, /** @type {() => string} */ draw) => memo(inputs, () => at(placeOf(layout, `${name}`), draw()));
  return [
    drawRegions(still, layout, colours),
    lines,
    memo(0, () => drawWalls(layout)),
    marks,
    ...replicas.flatMap((replica, id) => [
      node(id, [replica.role, replica.cells], () => drawCells(replica, radius, colours)),
      node(id, [replica.role, replica.view], () => drawReplica(replica, id, radius, colours)),
      // The ring is redrawn when it has moved by about three pixels.
      node(id, [Math.ceil(replica.wait * radius * 2), replica.view], () => drawTimer({ ...replica, wait: Math.ceil(replica.wait * radius * 2) / radius / 2 }, radius, colours)),
      node(id, [replica.hasDiskTrouble, replica.isClockOff, replica.isBroken], () => drawWarnings(replica, radius, colours)),
    ]),
    ...clients.map((client, id) => node(`c${id}`, client, () => drawClient(client, id, layout.client, colours))),
    labels,
  ];
}

/**
 * @param {Still} still
 * @param {{ width: number, height: number, look: import("./palette.js").Look }} form
 * @param {typeof drawPacketNames} [overlay] passed in so that the poster, which has a size budget, can do without it
 * @returns {string} a complete SVG document
 */
export function pictureOf(still, { width, height, look }, overlay) {
  const colours = PALETTES[look];
  const layout = layoutOf({ width, height }, still.replicas.length, still.clients.length, splitOf(still));
  const content = tag("rect", { width, height, fill: colours.stage }) + layersOf(still, layout, colours).join("") + drawPackets(still, layout, colours);
  return tag("svg", { xmlns: "http://www.w3.org/2000/svg", width, height, viewBox: `0 0 ${width} ${height}`, "font-family": FONTS, direction: "ltr" }, content + (overlay?.(still, layout, colours) ?? ""));
}

/** @param {Still} still @returns {string} alternative text */
export function pictureText(still) {
  const split = splitOf(still);
  return still.replicas.map(({ role, view }, id) => `Replica ${id}: ${role}, view ${view}.`).join(" ") + (split ? ` Network partition: ${splitText(split)}.` : "");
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
export function drawPacketNames({ packets }, layout, { stage, ink }) {
  if (!hasPacketNames(layout)) return "";
  const taken = takenBoxes(layout);
  const named = packets.filter(({ kind, isQueued }) => classOf(kind) !== "heartbeat" && !isQueued).slice(0, NAMES_MAX);
  const names = named.map(({ from, to, kind, op, part }) => {
    const name = packetText(kind, op);
    const box = placeName(layout, taken, { ...packetPoint(layout, from, to, part), reach: packetSize(layout) + 4 }, { width: name.length * 6, height: 15 })?.box;
    if (!box) return "";
    taken.push(box);
    return at({ x: (box.left + box.right) / 2, y: box.top }, text(7, name, 12, ink, halo(stage)));
  });
  return names.join("");
}
