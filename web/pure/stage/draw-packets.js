/**
 * Draws packets in flight. One that carries an op is drawn as that entry, a DoViewChange or StartView as the end of its log, and any other
 * as a small mark. Entries and names are placed so that they cover no label; an entry that finds no room becomes a mark.
 */

import { classOf, isAnswer, KINDS, packetText } from "../message-kinds.js";
import { drawEntry, drawTray, entrySize, trayWidth } from "./draw-log.js";
import { boxAround, hasPacketNames, isFree, OBSTACLE, packetPoint, packetSize, placeName, placeOf } from "./geometry.js";
import { packetPath } from "./shapes.js";
import { at, BOLD, fitted, halo, tag, text, textWidth } from "./svg.js";

/** @typedef {import("./geometry.js").Box} Box */
/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./palette.js").Palette} Palette */
/** @typedef {import("../share/still.js").StillPacket} Packet */
/** @typedef {{ width: number, height: number }} Size */
/** @typedef {{ key: string, draw: (colours: Palette) => string }} Figure markup centred on the origin. Figures with equal keys look the same */
/** @typedef {Figure & Point & Size} Sprite */

const NAMES_MAX = 9;
const NAME = { size: 12, height: 15 };
/** More entries than this cannot be followed by eye. */
const ENTRIES_MAX = 8;
/** The places along a link at which an entry may wait for room. They are fixed, so that it does not jitter. */
const STOPS = 24;
/** The height of the line that says whose log a packet carries. */
const HEADING = 14;

/**
 * @template {Packet} P
 * @param {P[]} packets those that come first get room first
 * @param {Layout} layout
 * @param {Box[]} taken what must stay uncovered. The entries are added to it
 * @param {Pick<import("../share/still.js").Still, "kept" | "mentions">} still
 * @returns {{ packet: P, sprite: Sprite, isEntry: boolean }[]} marks first, since they lie under the entries
 */
export function placePackets(packets, layout, taken, { kept, mentions }) {
  const isKept = (/** @type {import("./logs.js").CarriedCell} */ { op, request }) => kept.includes(op) || Boolean(request?.text);
  const rank = (/** @type {P} */ { cells, isQueued }) => (cells?.some(isKept) ? 0 : 2) + Number(isQueued);
  const [marks, entries] = /** @type {{ packet: P, sprite: Sprite, isEntry: boolean }[][]} */ ([[], []]);
  let attempts = 2 * ENTRIES_MAX;
  for (const packet of [...packets].sort((a, b) => rank(a) - rank(b))) {
    const isNamed = mentions?.kinds.includes(packet.kind) ?? false;
    const { log } = layout;
    const place = (/** @type {import("./layout.js").LogSize | undefined} */ size) => {
      const figure = size && entryFigure(packet, size, isKept, isNamed, mentions?.ops ?? []);
      const point = figure && findRoom(packet, figure, layout, taken);
      return figure && point && { ...figure, ...point };
    };
    const isTried = log && packet.cells && entries.length < ENTRIES_MAX && attempts-- > 0;
    const sprite = isTried && (place(log.packet) ?? place(log.packet.smaller));
    if (sprite) {
      taken.push(boxAround(sprite, sprite.width + 3, sprite.height + 3));
      entries.push({ packet, sprite, isEntry: true });
    } else {
      marks.push({ packet, sprite: { ...markFigure(packet, layout, isNamed), ...packetPoint(layout, packet.from, packet.to, packet.part) }, isEntry: false });
    }
  }
  return [...marks, ...entries];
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
 * @param {Packet} packet
 * @param {import("./layout.js").LogSize} log
 * @param {(cell: import("./logs.js").CarriedCell) => boolean} isKept
 * @param {boolean} isNamed
 * @param {number[]} namedOps
 * @returns {(Figure & Size) | undefined} nothing if the entry would have no label
 */
function entryFigure({ from, kind, cells = [] }, log, isKept, isNamed, namedOps) {
  const isLog = classOf(kind) === "view-change";
  const shown = cells.slice(log.cell.height > 24 ? -2 : -3).map((cell) => ({
    cell,
    ...entrySize(log, cell.op, isLog || isKept(cell), Boolean(cell.request?.text)),
    notes: { op: cell.op, isNamed: namedOps.includes(cell.op) || (isNamed && !isLog) },
  }));
  const key = JSON.stringify([isLog && from, isNamed, shown]);
  if (!isLog) {
    const [{ cell, width, height, notes }] = shown;
    const hasLabel = height > 12 && (cell.op > 0 || height > 24 || isKept(cell));
    return hasLabel ? { key, width, height, draw: (colours) => drawEntry(cell, { width, height }, colours, notes) } : undefined;
  }
  const row = trayWidth(shown, log);
  const size = { width: Math.max(48, row), height: HEADING + log.gap + Math.max(0, ...shown.map((each) => each.height)) };
  const draw = (/** @type {Palette} */ colours) => {
    let left = log.gap - row / 2;
    const entries = shown.map((each) => {
      left += each.width + log.gap;
      return at({ x: left - log.gap - each.width / 2, y: (HEADING - log.gap) / 2 }, drawEntry(each.cell, each, colours, each.notes));
    });
    const heading = fitted(HEADING / 2 - size.height / 2, `R${from}’s log`, 11, size.width - 4, colours.ink, BOLD);
    return drawTray(size, { ...colours, rule: isNamed ? colours.ink : colours.edge }) + heading + entries.join("");
  };
  return { key, ...size, draw };
}

/** @param {Packet} packet @param {Layout} layout @param {boolean} isNamed @returns {Figure & Size} */
function markFigure({ from, kind, hue }, layout, isNamed) {
  const [shape, size, isClient] = [classOf(kind), packetSize(layout), from.startsWith("c")];
  const draw = (/** @type {Palette} */ { stage, ink, views }) => {
    const colour = isClient ? ink : (views[hue] ?? ink);
    const isHollow = shape === "client" || shape === "repair" || isAnswer(kind);
    const paint = isHollow ? { fill: stage, stroke: colour, "stroke-width": 1.8 } : { fill: colour, "fill-opacity": shape === "heartbeat" && 0.5 };
    return (isNamed ? tag("circle", { r: size + 5, fill: ink, "fill-opacity": 0.16 }) : "") + tag("path", { d: packetPath(shape, size), ...paint });
  };
  return { key: `${kind} ${isClient || hue} ${size} ${isNamed}`, width: 2 * size, height: 2 * size, draw };
}

/**
 * Names packets: all but heartbeats where there is room, and otherwise one of each kind.
 * @template {Packet} P
 * @param {{ packet: P, sprite: Sprite, isEntry: boolean }[]} placed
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
  const rank = (/** @type {(typeof placed)[number]} */ { packet, isEntry }) => Number(sideOf(packet) === undefined) + Number(!isEntry) * 2;
  /** @type {{ packet: P, sprite: Sprite, side: number }[]} */
  const names = [];
  for (const { packet, sprite, isEntry } of [...placed].sort((a, b) => rank(a) - rank(b))) {
    const { kind, from, to } = packet;
    const namesAll = isRoomy && classOf(kind) !== "heartbeat" && !packet.isStopped && names.length < NAMES_MAX;
    if (
      !isAlwaysNamed(packet) &&
      (packet.isQueued || !(namesAll || names.every((other) => other.packet.kind !== kind || other.packet.message !== packet.message)))
    )
      continue;
    const isLeftwards = placeOf(layout, to).x < placeOf(layout, from).x - layout.radius;
    const name = placeLabel(
      isEntry ? KINDS[kind] : packetText(kind, packet.op, to, packet.message),
      sprite,
      layout,
      taken,
      sideOf(packet) ?? (isEntry ? 2 : Number(isLeftwards)),
    );
    if (name) names.push({ packet, ...name });
  }
  return names;
}

/**
 * Puts a label beside something, unless it would cover anything that is taken.
 * @param {string} label fixed words and numbers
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
  const draw = (/** @type {Palette} */ { ink, stage }) => text(0, label, NAME.size, ink, halo(stage));
  return { sprite: { key: label, x: (box.left + box.right) / 2, y: (box.top + box.bottom) / 2, ...size, draw }, side: place.side };
}

/** @param {{ sprite: Sprite }[]} placed @param {Palette} colours */
export const drawSprites = (placed, colours) => placed.map(({ sprite }) => at(sprite, sprite.draw(colours))).join("");

/** Every packet as a small mark, for pictures of `still=` codes, which hold no payloads. @param {Packet[]} packets @param {Layout} layout @param {Palette} colours */
export const drawMarks = (packets, layout, colours) =>
  packets.map((packet) => at(packetPoint(layout, packet.from, packet.to, packet.part), markFigure(packet, layout, false).draw(colours))).join("");
