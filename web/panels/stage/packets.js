/**
 * Paints packets under way on a canvas above the stage: where virtual time puts them, waiting behind a clog, or bursting
 * where they were lost. It also says which packet is near a point. Must never change the state.
 */

import { hasPacketNames, OBSTACLE, packetPoint, packetSize, placeName, placeOf, takenBoxes } from "../../pure/stage/geometry.js";
import { isShown } from "../../pure/groups.js";
import { hueIndex } from "../../pure/stage/palette.js";
import { packetPath } from "../../pure/stage/shapes.js";
import { onTheirWay } from "../../pure/stage/in-flight.js";
import { classOf, isAboutOp, isAnswer, packetText } from "../../pure/message-kinds.js";

/** @typedef {import("../../pure/types.js").Packet} Packet */
/** @typedef {import("../../pure/stage/geometry.js").Point} Point */
/** @typedef {{ packet: Packet, x: number, y: number, isQueued: boolean, isOther: boolean }} Placed isQueued: behind another one; isOther: of another group */

const BURST_MS = 900;
/** Slower than this, packets carry their names. */
const LABEL_PACE = 12;
const LABELS_MAX = 9;
const NAME_HEIGHT = 15;
/** How much of a packet is left to see that belongs to another group, or to another op than the one pointed at. */
const FAINT = { group: 0.28, op: 0.22 };

/** Paints onto one canvas. */
export class PacketPainter {
  #canvas;
  #context;
  /** @type {string[]} */
  #hues = [];
  #ink = "";
  #halo = "";
  /** @type {Placed[]} */
  #placed = [];
  /** Where losses burst: where the packet was last seen. @type {WeakMap<object, Point>} */
  #spots = new WeakMap();
  #font = "";
  /** The inputs of the last paint, or null if the canvas must be repainted. @type {unknown[] | null} */
  #painted = null;
  /** Areas occupied in the current frame; labels are added as they are placed. @type {import("../../pure/stage/geometry.js").Box[]} */
  #taken = [];
  /** On which side of its packet each name stands, so that it stays there. @type {Map<string, number>} */
  #sides = new Map();
  /** @type {Map<string, Path2D>} */
  #paths = new Map();

  /** @param {HTMLCanvasElement} canvas */
  constructor(canvas) {
    this.#canvas = canvas;
    this.#context = canvas.getContext("2d");
    canvas.addEventListener("contextrestored", () => this.resize(canvas.clientWidth, canvas.clientHeight));
  }

  /** Takes the theme's colours anew. */
  readColours() {
    const style = getComputedStyle(this.#canvas);
    this.#hues = [0, 1, 2, 3, 4, 5, 6, 7].map((hue) => style.getPropertyValue(`--v${hue}`).trim());
    this.#ink = style.getPropertyValue("--ink").trim();
    this.#halo = style.getPropertyValue("--stage").trim();
    this.#font = `12px ${style.fontFamily}`;
    this.#painted = null;
  }

  /**
   * @param {number} width
   * @param {number} height
   * @param {number} magnification
   */
  resize(width, height, magnification = 1) {
    const ratio = Math.min(3, (window.devicePixelRatio || 1) * magnification);
    this.#canvas.width = Math.round(width * ratio);
    this.#canvas.height = Math.round(height * ratio);
    this.#context?.setTransform(ratio, 0, 0, ratio, 0, 0);
    this.#painted = null;
  }

  /**
   * @param {Point} point
   * @param {number} reach
   * @returns {Packet | null}
   */
  near(point, reach) {
    let best = null;
    let bestDistance = reach;
    for (const { packet, x, y, isOther } of this.#placed) {
      // What is faint is no target: it would stand before the link that it is on.
      if (isOther) continue;
      const distance = Math.hypot(x - point.x, y - point.y);
      if (distance < bestDistance) [best, bestDistance] = [packet, distance];
    }
    return best;
  }

  /**
   * @param {object} scene
   * @param {import("../../pure/stage/layout.js").Layout} scene.layout
   * @param {Packet[]} scene.packets
   * @param {import("../../pure/types.js").Wire[]} scene.links
   * @param {{ row: import("../../pure/types.js").EventRow, at: number }[]} scene.bursts
   * @param {number} scene.now virtual time in ticks
   * @param {number} scene.time of the page, for bursts
   * @param {number} scene.pace
   * @param {string | null} scene.selected
   * @param {string} scene.group the shown one
   * @param {number | null} scene.lit op that is pointed at
   */
  paint({ layout, packets, links, bursts, now, time, pace, selected, group, lit }) {
    const context = this.#context;
    if (!context) return;
    // Any drawing makes the browser composite the canvas again, which would keep a paused page busy.
    const isEmpty = packets.length === 0 && bursts.length === 0;
    const inputs = isEmpty ? [] : [layout, links, now, pace, selected, group, lit, document.fonts.size, bursts.length > 0 && time, ...packets];
    if (this.#painted?.length === inputs.length && this.#painted.every((value, index) => value === inputs[index])) return;
    this.#painted = inputs;
    context.clearRect(0, 0, layout.width, layout.height);
    const shown = { group };
    const seen = bursts.filter(({ row }) => isShown(row, shown));
    for (const burst of seen) this.#locate(layout, burst);
    this.#placed = place(layout, packets, links, now).map((each) => ({ ...each, isOther: !isShown(each.packet, shown) }));
    const size = packetSize(layout);
    const isNamed = pace <= LABEL_PACE;
    const isRoomy = hasPacketNames(layout);
    this.#taken = takenBoxes(layout);
    const sides = this.#sides;
    this.#sides = new Map();
    /** @type {number[]} */
    const named = [];
    // Packets that had a name come first, so that it does not jump to another of their kind.
    const inOrder = [...this.#placed].sort((a, b) => Number(sides.has(b.packet.key)) - Number(sides.has(a.packet.key)));
    for (const { packet, x, y, isQueued, isOther } of inOrder) {
      const isLit = lit !== null && packet.op === lit && !isOther && isAboutOp(packet.kind);
      const isSelected = packet.key === selected || isLit;
      const strength = isSelected ? 1 : isOther ? FAINT.group : lit !== null ? FAINT.op : 1;
      this.#drawPacket(context, packet, x, y, size, isSelected, strength);
      const namesAll = isRoomy && classOf(packet.kind) !== "heartbeat" && !packet.isHeld && named.length < LABELS_MAX;
      if (!isSelected && !(isNamed && strength === 1 && !isQueued && (namesAll || !named.includes(packet.kind)))) continue;
      const isLeftwards = placeOf(layout, packet.to).x < placeOf(layout, packet.from).x - layout.radius;
      const before = sides.get(packet.key) ?? (isLeftwards ? 1 : 0);
      const side = this.#name(context, layout, packetText(packet.kind, packet.op), { x, y, reach: size + 6 }, before);
      if (side === null) continue;
      this.#sides.set(packet.key, side);
      named.push(packet.kind);
    }
    // Of several losses at one place only the last is named: names on names cannot be read.
    const keyOf = (/** @type {(typeof seen)[number]} */ { row }) => (isRoomy ? `${row.fate}${row.to}` : row.kind);
    const last = new Map(seen.map((burst) => [keyOf(burst), burst]));
    for (const burst of seen) {
      const isLast = last.get(keyOf(burst)) === burst;
      this.#drawBurst(context, layout, burst, time, isNamed && isLast);
    }
  }

  /**
   * @param {import("../../pure/stage/layout.js").Layout} layout
   * @param {{ row: import("../../pure/types.js").EventRow }} burst
   */
  #locate(layout, burst) {
    const { row } = burst;
    if (this.#spots.has(burst) || row.from === null || row.to === null) return;
    const seen = this.#placed.find(({ packet }) => packet.key === row.packet);
    const isAtEnd = row.fate === "target-down" || row.fate === "inbox-full";
    const isAtWall = row.fate === "cut" || row.fate === "partitioned" || row.fate === "filtered";
    this.#spots.set(burst, seen && !isAtEnd && !isAtWall ? seen : packetPoint(layout, row.from, row.to, isAtEnd ? 0.98 : OBSTACLE));
  }

  /**
   * @param {CanvasRenderingContext2D} context
   * @param {Packet} packet
   * @param {number} x
   * @param {number} y
   * @param {number} size
   * @param {boolean} isSelected
   * @param {number} strength 0 to 1
   */
  #drawPacket(context, packet, x, y, size, isSelected, strength) {
    const kind = classOf(packet.kind);
    const colour = packet.from.startsWith("c") ? this.#ink : (this.#hues[hueIndex(packet.view)] ?? this.#ink);
    context.globalAlpha = strength * (kind === "heartbeat" ? 0.5 : 1);
    context.fillStyle = colour;
    context.strokeStyle = colour;
    context.lineWidth = 1.8;
    context.translate(x, y);
    const path = this.#pathOf(kind, size);
    const isHollow = kind === "client" || kind === "repair" || isAnswer(packet.kind);
    if (isHollow) context.fillStyle = this.#halo;
    context.fill(path);
    if (isHollow) context.stroke(path);
    context.translate(-x, -y);
    context.globalAlpha = 1;
    if (!isSelected) return;
    context.strokeStyle = this.#ink;
    context.lineWidth = 1.5;
    context.beginPath();
    context.arc(x, y, size + 6, 0, 2 * Math.PI);
    context.stroke();
  }

  /**
   * @param {import("../../pure/message-kinds.js").PacketClass} kind
   * @param {number} size
   * @returns {Path2D}
   */
  #pathOf(kind, size) {
    const known = this.#paths.get(`${kind}${size}`);
    const path = known ?? new Path2D(packetPath(kind, size));
    if (!known) this.#paths.set(`${kind}${size}`, path);
    return path;
  }

  /**
   * Sets a name beside a mark, unless it would cover a replica, a client or another name.
   * @param {CanvasRenderingContext2D} context
   * @param {import("../../pure/stage/layout.js").Layout} layout
   * @param {string} text
   * @param {Point & { reach: number }} mark
   * @param {number} before the side where it was
   * @returns {number | null} the side where it stands now
   */
  #name(context, layout, text, mark, before) {
    context.font = this.#font;
    const width = Math.ceil(context.measureText(text).width);
    const place = placeName(layout, this.#taken, mark, { width, height: NAME_HEIGHT }, before);
    if (!place) return null;
    const { box, side } = place;
    this.#taken.push(box);
    context.textAlign = "left";
    context.textBaseline = "middle";
    context.lineJoin = "round";
    context.strokeStyle = this.#halo;
    context.lineWidth = 4;
    context.strokeText(text, box.left, box.top + NAME_HEIGHT / 2);
    context.fillStyle = this.#ink;
    context.fillText(text, box.left, box.top + NAME_HEIGHT / 2);
    return side;
  }

  /**
   * @param {CanvasRenderingContext2D} context
   * @param {import("../../pure/stage/layout.js").Layout} layout
   * @param {{ row: import("../../pure/types.js").EventRow, at: number }} burst
   * @param {number} time
   * @param {boolean} isNamed
   */
  #drawBurst(context, layout, burst, time, isNamed) {
    const { row, at } = burst;
    const age = (time - at) / BURST_MS;
    const spot = this.#spots.get(burst);
    if (age >= 1 || !spot) return;
    const { x, y } = spot;
    const inner = 4 + age * 5;
    const outer = 8 + age * 9;
    context.globalAlpha = 1 - age;
    context.strokeStyle = this.#ink;
    context.lineWidth = 1.8;
    context.lineCap = "round";
    context.beginPath();
    for (let ray = 0; ray < 8; ray += 1) {
      const angle = (ray * Math.PI) / 4;
      context.moveTo(x + inner * Math.cos(angle), y + inner * Math.sin(angle));
      context.lineTo(x + outer * Math.cos(angle), y + outer * Math.sin(angle));
    }
    context.stroke();
    if (isNamed && row.kind !== null && row.kind !== "Commit") {
      this.#name(context, layout, `${row.kind}${row.op === null ? "" : ` ${row.op}`} lost`, { x, y, reach: 18 }, 0);
    }
    context.globalAlpha = 1;
  }
}

/**
 * @param {import("../../pure/stage/layout.js").Layout} layout
 * @param {Packet[]} packets
 * @param {import("../../pure/types.js").Wire[]} links
 * @param {number} now
 * @returns {Omit<Placed, "isOther">[]}
 */
function place(layout, packets, links, now) {
  return onTheirWay(packets, links, now).map(({ packet, part, isQueued }) => ({ packet, ...packetPoint(layout, packet.from, packet.to, part), isQueued }));
}
