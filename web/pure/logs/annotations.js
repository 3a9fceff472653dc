/** Draws repairs and remarks between the rows of a grid. A label that finds no room is left to the notes. */

import { counted } from "../format.js";
import { clamp } from "../stage/areas.js";
import { overlap } from "../draw/place.js";
import { BOLD, line, tag, textWidth } from "../draw/svg.js";
import { label } from "../strip/marks.js";
import { HEADING_HEIGHT } from "./layout.js";
import { spanText } from "./repair.js";

/** @import { Palette } from "../stage/palette.js" */
/** @import { Layout } from "./layout.js" */
/** @import { Box, Grid, Remark, Repair, Span } from "./types.js" */
/** @typedef {1 | -1} Direction down or up */

/** The least space between two rows that holds a bracket and its label. */
const LABEL_GAP = 22;

/** @param {Box} box @param {Direction} side */
const edgeOf = (box, side) => (side > 0 ? box.bottom : box.top);

/** @param {Grid} grid @param {Layout} layout @param {Box[]} taken by other labels @param {Palette} colours */
export function drawAnnotations({ repairs, remarks }, layout, taken, colours) {
  const sheet = new Annotations(layout, taken, colours);
  for (const remark of remarks.filter(({ isStrong }) => isStrong)) sheet.remark(remark);
  for (const repair of repairs) sheet.repair(repair);
  for (const remark of remarks.filter(({ isStrong }) => !isStrong)) sheet.remark(remark);
  return sheet.markup;
}

/** @param {Repair} repair @returns {string[]} longest first */
function replyLabels(repair) {
  const { peer, is_snapshot, served, attempts } = repair;
  const ops = spanText(repair.reply);
  if (is_snapshot) return [`state transfer: R${peer}’s snapshot of ${ops}`, `R${peer}’s snapshot`];
  if (served > 1) return [`${ops} sent ${served} times so far`, `sent ${served} times`];
  if (served === 1) return [`repair: ${ops} sent once`, "sent once"];
  return [`repair: asked R${peer} for ${ops}`, attempts > 1 ? `asked ${attempts} times` : `asked R${peer}`];
}

class Annotations {
  markup = "";
  #layout;
  #taken;
  #colours;

  /** @param {Layout} layout @param {Box[]} taken @param {Palette} colours */
  constructor(layout, taken, colours) {
    this.#layout = layout;
    this.#taken = [...taken];
    this.#colours = colours;
  }

  /** @param {Remark} remark */
  remark({ row, labels, isStrong, ...span }) {
    const box = this.#boxOf(row, span);
    if (!box) return;
    const colour = isStrong ? this.#colours.ink : this.#colours.soft;
    const hasNeighbours = !isStrong || this.#layout.sides[0].left < box.left;
    const texts = labels.filter((text) => !hasNeighbours || textWidth(text, this.#size) <= box.right - box.left);
    if (this.#label(texts, box, 1, colour, ["middle", "start", "end"])) this.#bracket(box, 1, colour);
  }

  /** The replies arrive on the side of the peer, and the requests are explained on the other. @param {Repair} repair */
  repair(repair) {
    const { replica, peer, is_snapshot, from, attempts, limit, reply, rest, isLooping } = repair;
    const { ink, soft, bad } = this.#colours;
    const box = this.#boxOf(replica, reply);
    if (!box) return;
    const [near, far] = /** @type {Direction[]} */ (peer !== null && peer > replica ? [1, -1] : [-1, 1]);
    const source = peer === null ? null : this.#boxOf(peer, reply);
    const hasArrows = source !== null && this.#replies(repair, box, source, near);
    if (!hasArrows) this.#bracket(box, 1, ink);
    if (source && hasArrows) this.#frame(source);
    const missed = rest && this.#boxOf(replica, rest);
    if (missed) {
      const [words, colour] = isLooping ? ["never sent", bad] : ["still to fetch", soft];
      const isLabelled = this.#label([words], missed, far, colour, ["middle", "end"]);
      if (isLabelled || isLooping) this.#bracket(missed, isLabelled ? far : 1, colour);
    }
    if (is_snapshot) return;
    const subject = attempts > 1 ? "every repair request" : "the repair request";
    const starts = [`${subject} starts here, at op ${from}`, `${subject} starts here`, `asks from op ${from}`];
    if (this.#label(starts, { ...box, left: box.left + 14 }, far, ink, ["start"])) {
      this.#arrow(box.left + 5, edgeOf(box, far), far, this.#offset + 6, false);
    }
    const holds = [`one reply holds ${counted(limit, "op")}`, `${limit} per reply`];
    const isFull = reply.through - reply.from + 1 === limit;
    if (source && hasArrows && rest && isFull) this.#label(holds, source, near, ink, ["start"]);
  }

  get #size() {
    return clamp(this.#layout.gap * 0.36, 12, this.#layout.size);
  }

  /** From a row's edge to the middle of a label. */
  get #offset() {
    return clamp(this.#layout.gap * 0.28, 13, 22);
  }

  /** @param {number} row @param {Span} span @returns {Box | null} around the columns that have nothing but these ops */
  #boxOf(row, { from, through }) {
    const inside = this.#layout.columns.filter((column) => column.from >= from && column.through <= through);
    if (inside.length === 0) return null;
    return this.#layout.boxOf(row, { left: inside[0].left, right: inside[inside.length - 1].right });
  }

  /** @param {Box} box @returns {boolean} whether it was free */
  #claim(box) {
    const { gap, tilesLeft, width, margin, top, bottom, footer } = this.#layout;
    const fitsAcross = box.left >= tilesLeft && box.right <= width - margin;
    const isInside = fitsAcross && box.top >= top - HEADING_HEIGHT && box.bottom <= bottom + footer.padding;
    if (gap < LABEL_GAP || !isInside || this.#taken.some((other) => overlap(box, other))) return false;
    this.#taken.push(box);
    return true;
  }

  /**
   * @param {string[]} texts longest first
   * @param {Box} box the tiles that it is about
   * @param {Direction} side
   * @param {string} colour
   * @param {("start" | "middle" | "end" | "after" | "before")[]} places best first
   * @returns {boolean} whether one of the texts found room
   */
  #label(texts, box, side, colour, places, offset = this.#offset) {
    const size = this.#size;
    const y = edgeOf(box, side) + side * offset;
    for (const text of texts) {
      const width = textWidth(text, size) + 4;
      const middle = (box.left + box.right - width) / 2;
      const lefts = { start: box.left, middle, end: box.right - width, after: box.right, before: box.left - width };
      for (const place of places) {
        const left = lefts[place];
        if (!this.#claim({ left, right: left + width, top: y - size / 2, bottom: y + size * 0.55 })) continue;
        const style = { ...(colour !== this.#colours.soft && BOLD), "text-anchor": "middle" };
        this.markup += label(left + width / 2, y, text, size, colour, style);
        return true;
      }
    }
    return false;
  }

  /**
   * Arrows from the peer's tiles into the requested ones, dashed until a reply is sent.
   * @param {Repair} repair
   * @param {Box} box
   * @param {Box} source
   * @param {Direction} side
   */
  #replies(repair, box, source, side) {
    const { gap, columns } = this.#layout;
    const isNeighbour = repair.peer === repair.replica + side;
    const length = isNeighbour ? gap - 7 : Math.max(16, gap / 2);
    const edge = edgeOf(box, side);
    const inside = columns.filter(({ left, right }) => left >= box.left && right <= box.right);
    const centres = inside.map(({ left, right }) => (left + right) / 2);
    // An arrow passes behind other rows, at a gutter. One that stopped short would seem to come from the next row.
    // There is only one, since an arrow in every gutter would be miscounted as the ops.
    const gutters = inside.slice(1, 2).map(({ left }) => (inside[0].right + left) / 2);
    const passesRows = !isNeighbour && gutters.length > 0;
    const xs = passesRows ? gutters : centres;
    const reach = passesRows ? Math.abs(edgeOf(source, side === 1 ? -1 : 1) - edge) - 3 : length;
    const ends = [edge, edge + side * length];
    // Many arrows would leave no room for their label.
    const shown = xs.length > columns.length * 0.7 ? xs.slice(0, 1) : xs;
    const across = { left: shown[0] - 12, right: shown[shown.length - 1] + 12 };
    if (!this.#claim({ ...across, top: Math.min(...ends), bottom: Math.max(...ends) })) return false;
    const passed = passesRows ? Math.abs((repair.peer ?? 0) - repair.replica) - 1 : 0;
    const rowAt = (/** @type {number} */ index) => this.#layout.boxOf(repair.replica + side * (index + 1), box);
    const rows = Array.from({ length: passed }, (_, index) => rowAt(index));
    for (const x of shown) this.#arrow(x, edge, side, reach, repair.served === 0, rows);
    const beside = { ...box, left: across.left - 1, right: across.right };
    this.#label(replyLabels(repair), beside, side, this.#colours.ink, ["after", "before"], length / 2 + 3);
    return true;
  }

  /**
   * Points at a row's edge.
   * @param {number} x
   * @param {number} edge
   * @param {Direction} side
   * @param {number} length
   * @param {boolean} isDashed
   * @param {Box[]} rows that it passes behind, nearest first
   */
  #arrow(x, edge, side, length, isDashed, rows = []) {
    const { ink } = this.#colours;
    const dashes = { "stroke-dasharray": isDashed && "2 5" };
    const breaks = rows.map((row) => `V${edgeOf(row, side === 1 ? -1 : 1)}M${x} ${edgeOf(row, side)}`).join("");
    const shaft = line(`M${x} ${edge + side * 10}${breaks}V${edge + side * length}`, ink, 2, dashes);
    this.markup += shaft + tag("path", { d: `M${x} ${edge + side * 3}l4.5 ${side * 9}h-9Z`, fill: ink });
  }

  /** @param {Box} box @param {Direction} side @param {string} colour */
  #bracket(box, side, colour) {
    const depth = this.#layout.gap < LABEL_GAP ? 0 : this.#offset - this.#size / 2 - 4.5;
    const y = edgeOf(box, side) + side * 1.5;
    this.markup += line(`M${box.left + 1} ${y}v${side * depth}H${box.right - 1}V${y}`, colour, 1.6);
  }

  /** @param {Box} box */
  #frame({ left, right, top, bottom }) {
    const outset = 3;
    const size = { width: right - left + 2 * outset, height: bottom - top + 2 * outset };
    const paint = { fill: "none", stroke: this.#colours.ink, "stroke-width": 1.8 };
    this.markup += tag("rect", { x: left - outset, y: top - outset, ...size, rx: outset * 3, ...paint });
  }
}
