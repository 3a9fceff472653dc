/**
 * Draws packets in flight. One that carries an op is drawn as that entry, and any other as an arrowhead. Entries and names are placed so that they
 * cover no label; an entry that finds no room becomes an arrowhead too.
 */

import { classOf, isAnswer, packetText } from "../message-kinds.js";
import { drawEntry, entrySize } from "./draw-log.js";
import { boxAround, isFree } from "../draw/place.js";
import { curveOf, hasPacketNames, OBSTACLE, packetPoint, packetSize, placeName } from "./geometry.js";
import { packetPath } from "./shapes.js";
import { shownPacket, tileWord } from "./subject.js";
import { at, escaped, halo, tag, text, textWidth } from "../draw/svg.js";

/** @typedef {import("./geometry.js").Box} Box */
/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./palette.js").Palette} Palette */
/** @typedef {import("../share/still.js").StillPacket} Packet */
/** @typedef {{ width: number, height: number }} Size */
/** @typedef {{ key: string, draw: (colours: Palette) => string }} Figure markup centred on the origin. Figures with equal keys look the same */
/** @typedef {Figure & Point & Size & { angle?: number, opacity?: number }} Sprite angle: in degrees */
/** @template P @typedef {{ packet: P & ReturnType<typeof shownPacket>, sprite: Sprite, arrow?: Sprite }} Placed arrow: leads an entry */

const NAMES_MAX = 9;
const NAME = { size: 12, height: 15 };
/** More entries than this cannot be followed by eye. */
const ENTRIES_MAX = 8;
/** The places along a link at which an entry may wait for room. They are fixed, so that it does not jitter. */
const STOPS = 24;
/** The opacity of a routine packet, and of one that cannot arrive. */
const FAINT = { mark: 0.35, entry: 0.6 };

/**
 * @template {Packet} P
 * @param {P[]} packets those that come first get room first
 * @param {Layout} layout
 * @param {Box[]} taken what must stay uncovered. The entries are added to it
 * @param {Pick<import("../share/still.js").Still, "kept" | "mentions" | "subject" | "replicas" | "focus">} still
 * @returns {Placed<P>[]} marks first, since they lie under the entries
 */
export function placePackets(packets, layout, taken, still) {
  const isKept = (/** @type {import("./logs.js").CarriedCell} */ { op, request }) => still.kept.includes(op) || Boolean(request?.text);
  const rank = (/** @type {Packet} */ { cells, isQueued, isLost }) => (cells?.some(isKept) ? 0 : 3) + Number(isQueued) + Number(isLost ?? false);
  const [marks, entries] = /** @type {Placed<P>[][]} */ ([[], []]);
  let attempts = 2 * ENTRIES_MAX;
  for (const packet of packets
    .map((each) => shownPacket(each, still))
    .filter(({ isHidden }) => !isHidden)
    .sort((a, b) => rank(a) - rank(b))) {
    const [{ log }, cell, mark] = [layout, packet.cells?.[0], markSprite(packet, layout, packet.isFaint)];
    const place = (/** @type {import("./layout.js").LogSize | undefined} */ size) => {
      const figure = size && cell && entryFigure(cell, size, isKept(cell));
      const point = figure && findRoom(packet, figure, layout, taken);
      return figure && point && { ...figure, ...point, opacity: packet.isFaint ? FAINT.entry : 1 };
    };
    const isTried = log && cell && entries.length < ENTRIES_MAX && attempts-- > 0;
    // Generated load travels as the same small number that the logs show.
    const isQuiet = isTried && !isKept(cell) && (!still.subject || still.subject.own);
    const sprite = isTried && (isQuiet ? place({ ...log, tile: undefined }) : (place(log.packet) ?? place(log.packet.smaller)));
    if (sprite) {
      const arrow = ahead(mark, sprite);
      taken.push(boxAround(sprite, sprite.width + 3, sprite.height + 3), boxAround(arrow, arrow.width, arrow.height));
      entries.push({ packet, sprite, arrow });
    } else {
      // The followed write keeps its word, as a name.
      marks.push({ packet: still.subject && cell ? { ...packet, name: tileWord(cell, cell.op) } : packet, sprite: mark });
    }
  }
  return [...marks, ...entries];
}

/** @param {Sprite} mark @param {Sprite} entry @returns {Sprite} the mark, just outside the entry's leading edge */
function ahead(mark, { x, y, width, height }) {
  const angle = ((mark.angle ?? 0) * Math.PI) / 180;
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  const reach = Math.min(width / Math.abs(cos), height / Math.abs(sin)) / 2 + mark.width / 2;
  return { ...mark, x: x + cos * reach, y: y + sin * reach };
}

/**
 * An entry is larger than a point, so near either end of its link it waits at the first place where it covers nothing.
 * @param {Packet} packet
 * @param {Size} size
 * @param {Layout} layout
 * @param {Box[]} taken
 */
function findRoom({ from, to, part, isStopped }, { width, height }, layout, taken) {
  const step = part < OBSTACLE && !isStopped ? 1 : -1;
  const first = step > 0 ? Math.ceil(part * STOPS) : Math.floor(part * STOPS);
  const stops = Array.from({ length: STOPS / 2 }, (_, index) => (first + step * index) / STOPS).filter((stop) => stop > 0 && stop < 1);
  for (const stop of [part, ...stops]) {
    const point = packetPoint(layout, from, to, stop);
    if (isFree(layout, taken, boxAround(point, width, height))) return point;
  }
  return undefined;
}

/**
 * @param {import("./logs.js").CarriedCell} cell
 * @param {import("./layout.js").LogSize} log
 * @param {boolean} isKept
 * @returns {(Figure & Size) | undefined} nothing if the entry would have no label
 */
function entryFigure(cell, log, isKept) {
  const size = log.tile ?? entrySize(log, cell.op, isKept, Boolean(cell.request?.text));
  const notes = { op: cell.op, tile: log.tile && { word: tileWord(cell, cell.op), status: "" } };
  const hasLabel = log.tile || (size.height > 12 && (cell.op > 0 || isKept));
  return hasLabel ? { key: JSON.stringify([cell, size, notes]), ...size, draw: (colours) => drawEntry(cell, size, colours, notes) } : undefined;
}

/** Answers are hollow. @param {Packet} packet @param {Layout} layout @param {boolean} isFaint @returns {Sprite} */
function markSprite({ from, to, kind, hue, part }, layout, isFaint) {
  const [size, isClient, isHollow] = [packetSize(layout) * (isFaint ? 0.7 : 1), from.startsWith("c"), isAnswer(kind)];
  const draw = (/** @type {Palette} */ { stage, ink, views }) => {
    const colour = isClient ? ink : (views[hue] ?? ink);
    return tag("path", {
      d: packetPath(size),
      ...(isHollow ? { fill: stage, stroke: colour, "stroke-width": 1.6, "stroke-linejoin": "round" } : { fill: colour }),
    });
  };
  const pose = { ...packetPoint(layout, from, to, part), angle: curveOf(layout, from, to).angle, opacity: isFaint ? FAINT.mark : 1 };
  return { key: `${isHollow} ${isClient || hue} ${size}`, width: 2 * size, height: 2 * size, draw, ...pose };
}

/**
 * Names packets: all but heartbeats where there is room, and otherwise one of each kind.
 * @template {Packet} P
 * @param {Placed<P>[]} placed
 * @param {Layout} layout
 * @param {Box[]} taken the names are added to it
 * @param {object} [options]
 * @param {(packet: P) => boolean} [options.isAlwaysNamed]
 * @param {(packet: P) => number | undefined} [options.sideOf] the side on which its name was, to keep it there
 * @returns {{ packet: P, sprite: Sprite, side: number }[]}
 */
export function placeNames(placed, layout, taken, { isAlwaysNamed = () => false, sideOf = () => undefined } = {}) {
  const isRoomy = hasPacketNames(layout);
  // A packet that had a name keeps it, so that the name does not jump to another of its kind.
  const rank = (/** @type {(typeof placed)[number]} */ { packet, arrow }) => Number(sideOf(packet) === undefined) + Number(!arrow) * 2;
  /** @type {{ packet: P, sprite: Sprite, side: number }[]} */
  const names = [];
  const arrowheads = placed.filter(({ arrow }) => !arrow);
  taken.push(...arrowheads.map(({ sprite }) => boxAround(sprite, sprite.width, sprite.height)));
  for (const { packet, sprite, arrow } of [...placed].sort((a, b) => rank(a) - rank(b))) {
    const { kind, message } = packet;
    const namesAll = isRoomy && classOf(kind) !== "heartbeat" && !packet.isStopped && names.length < NAMES_MAX;
    const isFirst = names.every((other) => other.packet.kind !== kind || other.packet.message !== message);
    if (!isAlwaysNamed(packet) && (packet.name === "" || packet.isQueued || !(namesAll || isFirst))) continue;
    // Beside a steep link and above a flat one, so that the name does not lie on it.
    const isSteep = Math.abs(Math.abs((arrow ?? sprite).angle ?? 0) - 90) < 60;
    const name = placeLabel(packet.name || packetText(kind, packet.op, packet.to, message), sprite, layout, taken, sideOf(packet) ?? (isSteep ? 0 : 2));
    if (name) names.push({ packet, ...name });
  }
  return names;
}

/**
 * Puts a label beside something, unless it would cover anything that is taken.
 * @param {string} label
 * @param {Point & Size} beside
 * @param {Layout} layout
 * @param {Box[]} taken the label is added to it
 * @param {number} side the one to try first
 * @returns {{ sprite: Sprite, side: number } | undefined}
 */
export function placeLabel(label, { x, y, width, height }, layout, taken, side) {
  const size = { width: textWidth(label, NAME.size), height: NAME.height };
  const place = placeName(layout, taken, { x, y, reach: width / 2 + 5, rise: height / 2 + 3 }, size, side);
  if (!place) return undefined;
  const { box } = place;
  taken.push(box);
  const draw = (/** @type {Palette} */ { ink, stage }) => text(0, escaped(label), NAME.size, ink, halo(stage));
  return { sprite: { key: label, x: (box.left + box.right) / 2, y: (box.top + box.bottom) / 2, ...size, draw }, side: place.side };
}

/** @param {{ sprite: Sprite, arrow?: Sprite }[]} placed @param {Palette} colours */
export function drawSprites(placed, colours) {
  const sprites = placed.flatMap(({ sprite, arrow }) => (arrow ? [arrow, sprite] : [sprite]));
  const draw = (/** @type {Sprite} */ { draw, opacity = 1 }) => (opacity < 1 ? tag("g", { opacity }, draw(colours)) : draw(colours));
  return sprites.map((sprite) => at(sprite, draw(sprite), sprite.angle ? `rotate(${sprite.angle})` : "")).join("");
}

/** Every packet as an arrowhead, for pictures of `still=` codes, which hold no payloads. @param {Packet[]} packets @param {Layout} layout @param {Palette} colours */
export const drawMarks = (packets, layout, colours) =>
  drawSprites(
    packets.map((packet) => ({ sprite: markSprite(packet, layout, classOf(packet.kind) === "heartbeat") })),
    colours,
  );
