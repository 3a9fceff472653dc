/**
 * Paints the packets in flight on a canvas in the stage, and a burst where one is lost. It also finds the packet at a point. The figures
 * and their places come from `pure/stage/draw-packets.js`, as in exported images.
 */

import { wake } from "../../browser/animation.js";
import { compileSvg } from "../../browser/clip/paint.js";
import { isShown } from "../../pure/groups.js";
import { isAboutOp } from "../../pure/message-kinds.js";
import { stillPacket } from "../../pure/share/still.js";
import { placeLabel, placeNames, placePackets } from "../../pure/stage/draw-packets.js";
import { hasPacketNames, OBSTACLE, packetPoint } from "../../pure/stage/geometry.js";
import { onTheirWay } from "../../pure/stage/in-flight.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { tag } from "../../pure/draw/svg.js";

/** @typedef {import("../../pure/types.js").Packet} Packet */
/** @typedef {import("../../pure/stage/geometry.js").Point} Point */
/** @typedef {import("../../pure/stage/layout.js").Layout} Layout */
/** @typedef {import("../../pure/stage/draw-packets.js").Sprite} Sprite */
/** @typedef {{ row: import("../../pure/types.js").EventRow, at: number }} Burst */
/** @typedef {import("../../pure/share/still.js").StillPacket & { source: Packet, isOther: boolean }} LivePacket isOther: of another group */

/**
 * @typedef {object} Scene
 * @property {Layout} layout
 * @property {import("../../pure/types.js").Frame} frame
 * @property {import("../../pure/share/still.js").Still} still
 * @property {import("../../pure/stage/geometry.js").Box[]} taken what packets must not cover
 * @property {Packet[]} packets
 * @property {import("../../pure/share/figure.js").Figure["shows"] | undefined} shows which packets a figure shows
 * @property {Burst[]} bursts
 * @property {number} now virtual time in ticks
 * @property {number} time of the page, for bursts
 * @property {number} pace in ticks a second
 * @property {string | null} selected
 * @property {number | null} lit the op that is pointed at
 */

export const BURST_MS = 900;
/** Up to this pace, packets have names. */
const LABEL_PACE = 12;
/** Above this pace, a packet crosses its link in a frame or two, and its entry would only flash. */
const ENTRY_PACE = 60;
/** The opacity of a packet of another group, or of another op than the one pointed at. */
const FAINT = { group: 0.28, op: 0.22 };
const FIGURES_MAX = 300;

export class PacketPainter {
  #canvas;
  /** Made for the first packet, since it gives the browser a bitmap to composite. @type {CanvasRenderingContext2D | null} */
  #context = null;
  #ratio = 1;
  #colours = PALETTES.light;
  #font = "";
  /** @type {import("../../pure/stage/draw-packets.js").Placed<LivePacket>[]} */
  #placed = [];
  /** Where each lost packet was last seen. @type {WeakMap<Burst, Point>} */
  #spots = new WeakMap();
  /** The inputs of the last paint, or null if the canvas must be repainted. @type {unknown[] | null} */
  #painted = null;
  /** The side of its packet on which each name stands, so that it stays there. @type {Map<string, number>} */
  #sides = new Map();
  /** @type {Map<string, ReturnType<typeof compileSvg>>} */
  #figures = new Map();

  /** @param {HTMLCanvasElement} canvas */
  constructor(canvas) {
    this.#canvas = canvas;
    canvas.addEventListener("contextrestored", () => this.resize(canvas.clientWidth, canvas.clientHeight));
  }

  /** @param {import("../../pure/stage/palette.js").Look} look */
  setLook(look) {
    this.#colours = PALETTES[look];
    this.#font = getComputedStyle(this.#canvas).fontFamily.replaceAll('"', "'");
    this.#figures.clear();
    this.#painted = null;
  }

  /** @param {number} width @param {number} height @param {number} magnification */
  resize(width, height, magnification = 1) {
    const ratio = Math.min(3, (window.devicePixelRatio || 1) * magnification);
    this.#canvas.width = Math.round(width * ratio);
    this.#canvas.height = Math.round(height * ratio);
    this.#ratio = ratio;
    this.#painted = null;
    wake();
  }

  /** The packets that were last painted. */
  get shown() {
    return this.#placed.map(({ packet }) => packet);
  }

  /** @param {Point} point @param {number} reach from a mark's centre @returns {Packet | null} */
  near(point, reach) {
    let [best, least] = /** @type {[Packet | null, number]} */ ([null, reach]);
    for (const { packet, sprite } of this.#placed) {
      // A faint packet is no target, since it would be in the way of its link.
      if (packet.isOther) continue;
      const [dx, dy] = [Math.abs(sprite.x - point.x), Math.abs(sprite.y - point.y)];
      const isInside = dx < sprite.width / 2 && dy < sprite.height / 2;
      const distance = isInside ? Math.min(Math.hypot(dx, dy), reach / 2) : Math.hypot(dx, dy);
      if (distance < least) [best, least] = [packet.source, distance];
    }
    return best;
  }

  /** @param {Scene} scene */
  paint(scene) {
    const { layout, frame, still, packets, bursts, now, time, pace, selected, lit } = scene;
    const isEmpty = packets.length === 0 && bursts.length === 0;
    if (!isEmpty) this.#context ??= this.#canvas.getContext("2d");
    const context = this.#context;
    if (!context) return;
    // Any drawing makes the browser composite the canvas again, which would keep a paused page busy.
    const inputs = isEmpty ? [] : [layout, frame, still, now, pace, selected, lit, document.fonts.size, bursts.length > 0 && time, ...packets];
    if (this.#painted?.length === inputs.length && this.#painted.every((value, index) => value === inputs[index])) return;
    this.#painted = inputs;
    context.setTransform(this.#ratio, 0, 0, this.#ratio, 0, 0);
    context.clearRect(0, 0, layout.width, layout.height);
    // In a guided frame, only the loss of the followed write is news.
    const seen = bursts.filter(({ row }) => isShown(row, frame) && (!still.subject || still.subject.own || (row.op === still.subject.op && row.fate !== "target-down")));
    for (const burst of seen) this.#locate(layout, burst);
    const taken = [...scene.taken];
    const live = onTheirWay(packets, frame.links, now).map((position) => ({
      ...stillPacket(frame, position),
      ...(pace > ENTRY_PACE && { cells: undefined }),
      source: position.packet,
      isOther: !isShown(position.packet, frame),
    }));
    const placed = placePackets(scene.shows ? live.filter(scene.shows) : live, layout, taken, still);
    this.#placed = placed;
    const isSelected = (/** @type {LivePacket} */ { source, op, kind, isOther }) => source.key === selected || (op === lit && !isOther && isAboutOp(kind));
    const opacityOf = (/** @type {LivePacket} */ packet) => (isSelected(packet) ? 1 : packet.isOther ? FAINT.group : lit !== null ? FAINT.op : 1);
    for (const { packet, sprite, arrow } of placed) {
      if (arrow) this.#draw(context, arrow, opacityOf(packet));
      this.#draw(context, sprite, opacityOf(packet));
      if (isSelected(packet)) this.#outline(context, sprite);
    }
    const isNamed = pace <= LABEL_PACE && !still.hidesNames;
    const worthNaming = placed.filter(({ packet }) => isSelected(packet) || (isNamed && opacityOf(packet) === 1));
    const names = placeNames(worthNaming, layout, taken, { isAlwaysNamed: isSelected, sideOf: ({ source }) => this.#sides.get(source.key) });
    this.#sides = new Map(names.map(({ packet, side }) => [packet.source.key, side]));
    for (const { sprite } of names) this.#draw(context, sprite, 1);
    // Of several losses at one place, only the last is named.
    const keyOf = (/** @type {Burst} */ { row }) => (hasPacketNames(layout) ? `${row.fate}${row.to}` : row.kind);
    const last = new Map(seen.map((burst) => [keyOf(burst), burst]));
    for (const burst of seen) {
      const { row, at } = burst;
      const [spot, age] = [this.#spots.get(burst), (time - at) / BURST_MS];
      if (!spot || age >= 1) continue;
      this.#drawBurst(context, spot, age);
      if (!isNamed || last.get(keyOf(burst)) !== burst || row.kind === null || row.kind === "Commit") continue;
      const name = placeLabel(still.subject && !still.subject.own ? "dropped" : `${row.message ?? row.kind}${row.op === null ? "" : ` ${row.op}`} lost`, { ...spot, width: 28, height: 28 }, layout, taken, 0);
      if (name) this.#draw(context, name.sprite, 1 - age);
    }
  }

  /** @param {Layout} layout @param {Burst} burst */
  #locate(layout, burst) {
    const { row } = burst;
    if (this.#spots.has(burst) || row.from === null || row.to === null) return;
    const seen = this.#placed.find(({ packet }) => packet.source.key === row.packet)?.sprite;
    const isAtEnd = row.fate === "target-down" || row.fate === "inbox-full";
    const isAtWall = row.fate === "cut" || row.fate === "partitioned" || row.fate === "filtered";
    this.#spots.set(burst, seen && !isAtEnd && !isAtWall ? seen : packetPoint(layout, row.from, row.to, isAtEnd ? 0.98 : OBSTACLE));
  }

  /** @param {CanvasRenderingContext2D} context @param {Sprite} sprite @param {number} opacity */
  #draw(context, { key, draw, x, y, angle = 0, opacity: own = 1 }, opacity) {
    if (this.#figures.size > FIGURES_MAX) this.#figures.clear();
    const figure = this.#figures.get(key) ?? compileSvg(tag("g", { "font-family": this.#font }, draw(this.#colours)));
    this.#figures.set(key, figure);
    context.save();
    context.globalAlpha = opacity * own;
    context.translate(x, y);
    context.rotate((angle * Math.PI) / 180);
    figure(context);
    context.restore();
  }

  /** @param {CanvasRenderingContext2D} context @param {Sprite} sprite */
  #outline(context, { x, y, width, height }) {
    this.#stroke(context, 1.5, () => context.roundRect(x - width / 2 - 5, y - height / 2 - 5, width + 10, height + 10, 11));
  }

  /** @param {CanvasRenderingContext2D} context @param {Point} centre @param {number} age from 0 to 1 */
  #drawBurst(context, { x, y }, age) {
    const [inner, outer] = [4 + age * 5, 8 + age * 9];
    context.globalAlpha = 1 - age;
    this.#stroke(context, 1.8, () => {
      for (let ray = 0; ray < 8; ray += 1) {
        const angle = (ray * Math.PI) / 4;
        context.moveTo(x + inner * Math.cos(angle), y + inner * Math.sin(angle));
        context.lineTo(x + outer * Math.cos(angle), y + outer * Math.sin(angle));
      }
    });
    context.globalAlpha = 1;
  }

  /** @param {CanvasRenderingContext2D} context @param {number} lineWidth @param {() => void} trace */
  #stroke(context, lineWidth, trace) {
    Object.assign(context, { strokeStyle: this.#colours.ink, lineWidth, lineCap: "round" });
    context.setLineDash([]);
    context.beginPath();
    trace();
    context.stroke();
  }
}
