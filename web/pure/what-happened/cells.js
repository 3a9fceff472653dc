/** Draws the cells of What happened and their key as SVG, with the marks of the cluster drawing. */

import { at, line, tag } from "../draw/svg.js";
import { segments } from "../share/wrap.js";
import { FAULT, hueIndex } from "../stage/palette.js";
import { badgePath, crossPath } from "../stage/shapes.js";
import { shortViewText } from "../views.js";
import { drawParagraph, drawText, widthIn } from "./paragraph.js";
import { keyOf, MARKS, markOf, viewNote } from "./table.js";

/** @import { CellEntry, NarratedStep, ReplicaCell } from "../types.js" */
/** @import { Colours } from "../strip/marks.js" */
/** @import { Attributes } from "../draw/svg.js" */
/** @import { Style } from "./paragraph.js" */
/** @import { KeyItem, Mark } from "./table.js" */

const ROLE_HEIGHT = 14;
const TILE_HEIGHT = 18;
const GAP = 2;
const ICON_WIDTH = 11;
const LABEL_SIZE = 11.5;
const LABEL_SIZE_MIN = 10;
/** The frame of a replica that is cut off. `inset` is the room that a cell with words gives up for it, on each side. */
const FENCE = { width: 3, inset: 1.5, rise: 2 };
/** A narrower cell has marks without words. */
export const WORDED_WIDTH_MIN = 34;
const KEY = { size: 12.5, line: 19, gap: 12, tile: { width: 18, height: 12 } };

/** @param {boolean} hasTiles */
export const cellHeight = (hasTiles) => ROLE_HEIGHT + (hasTiles ? GAP + TILE_HEIGHT : 0);

/** @param {string} content @param {Style} style centred on the origin */
export const centred = (content, style) => drawText(content, style, -widthIn(content, style) / 2, 0);

/** @param {number} width @param {number} height @param {Attributes} look */
const box = (width, height, look) => tag("rect", { x: -width / 2, y: -height / 2, width, height, ...look });

/** @param {Mark} mark @param {string} colour @returns {string} centred on the origin; empty if it has none */
function iconOf(mark, colour) {
  if (mark === "down") return tag("circle", { r: 5.2, fill: colour }) + line(crossPath(2), FAULT.fill, 1.4);
  const badge = badgePath(MARKS[mark].badge ?? "", 4.6);
  if (!badge) return "";
  return badge.isOpen ? line(badge.d, colour, 1.5) : tag("path", { d: badge.d, fill: colour });
}

/**
 * @param {Mark} mark
 * @param {string} hue
 * @param {Colours} colours
 * @returns {{ colour: string, pill?: Attributes }}
 */
function lookOf(mark, hue, { on, soft }) {
  if (mark === "primary") return { colour: on, pill: { fill: hue } };
  if (mark === "stale-primary") return { colour: hue, pill: { fill: "none", stroke: hue, "stroke-dasharray": "3 2" } };
  if (mark === "abdicated") return { colour: soft, pill: { fill: "none", stroke: soft } };
  if (mark === "down" || mark === "paused") return { colour: FAULT.ink, pill: { fill: FAULT.fill } };
  return { colour: mark === "recovering" || mark === "spare" ? soft : hue };
}

/** @param {{ width: number, height: number }} size */
function drawFence({ width, height }) {
  const frame = (/** @type {Attributes} */ look) => box(width, height, { rx: 4, fill: "none", ...look });
  const dashes = frame({ stroke: FAULT.ink, "stroke-width": 1, "stroke-dasharray": "3 3" });
  return frame({ stroke: FAULT.fill, "stroke-width": FENCE.width }) + dashes;
}

/**
 * @param {ReplicaCell} cell
 * @param {{ width: number, isWorded: boolean }} form
 * @param {Colours} colours
 * @param {boolean} [hasWord]
 */
function drawRole(cell, { width: room, isWorded }, colours, hasWord = true) {
  const mark = markOf(cell);
  const { hasView, word = "" } = MARKS[mark];
  const { colour, pill } = lookOf(mark, colours.views[hueIndex(cell.view)], colours);
  const style = { size: LABEL_SIZE, colour, isBold: mark !== "backup" && mark !== "spare" };
  const [icon, view] = [iconOf(mark, colour), shortViewText(cell.view)];
  const padding = pill ? 6 : 0;
  const prefix = isWorded ? "v" : "";
  const withViews = [prefix + view, view].map((label) => ({ icon, label }));
  const withWords = hasWord ? [icon, ""].map((each) => ({ icon: each, label: word })) : [];
  const forms = [...(hasView ? withViews : withWords), { icon, label: "" }];
  /** @param {(typeof forms)[number]} form */
  const widthOf = (form) => (form.icon ? ICON_WIDTH : 0) + widthIn(form.label, style);
  // The view says more than the pill's padding does, but marks without a pill must not touch.
  const slackOf = (/** @type {string} */ label) => (label === view ? Number(!pill) * GAP : padding);
  const form = forms.find((each) => widthOf(each) + slackOf(each.label) <= room) ?? forms[forms.length - 1];
  const left = -widthOf(form) / 2;
  const width = Math.min(room, widthOf(form) + padding);
  const parts = [
    pill ? box(width, ROLE_HEIGHT - 1, { rx: Math.min(6.5, width / 4), ...pill }) : "",
    form.icon && at({ x: left + ICON_WIDTH / 2, y: 0 }, form.icon),
    form.label && drawText(form.label, style, left + (form.icon ? ICON_WIDTH : 0), 0),
  ];
  return { markup: parts.join(""), width };
}

/** @param {string} label @param {number} width of a cell @returns {boolean} whether its tile can show all of it */
export function fitsTile(label, width) {
  return widthIn(label, { size: LABEL_SIZE_MIN, colour: "", isBold: true }) <= width - GAP - 2 * FENCE.inset - 4;
}

/** @param {string} label @param {Style} style @param {number} room */
function shortened(label, style, room) {
  const letters = segments(label, "grapheme");
  let shown = label;
  while (letters.length > 0 && widthIn(shown, style) > room) {
    letters.pop();
    shown = `${letters.join("")}…`;
  }
  return shown;
}

/**
 * @param {CellEntry | null} entry
 * @param {{ width: number, height: number, isWorded?: boolean }} form
 * @param {Colours} colours
 */
function drawTile(entry, { width, height, isWorded = false }, colours) {
  const outline = (/** @type {Attributes} */ look) => box(width - 1.5, height - 1.5, { rx: 3.5, ...look });
  if (!entry) return outline({ fill: "none", stroke: colours.edge, "stroke-dasharray": "1 2" });
  const hue = colours.views[hueIndex(entry.view)];
  const [isCommitted, isLost] = [entry.holding === "committed", entry.holding === "lost"];
  const opacity = { stored: 0.12, committed: 1, lost: 0 }[entry.holding];
  const border = { stroke: hue, "stroke-width": 1.5, "stroke-dasharray": isLost && "3 2" };
  const look = { fill: hue, "fill-opacity": opacity, ...border };
  const style = { size: LABEL_SIZE, colour: isCommitted ? colours.on : hue, isBold: true };
  const words = (entry.is_rival ? "≠" : "") + (isWorded ? entry.label : "");
  // Smaller type is better than a number that is cut short.
  if (widthIn(words, style) > width - 4) style.size = LABEL_SIZE_MIN;
  const isOpClipped = words === `op ${entry.op}` && widthIn(words, style) > width - 4;
  const label = words && centred(shortened(isOpClipped ? `${entry.op}` : words, style, width - 4), style);
  return outline(look) + label + (isLost ? line(`M${2 - width / 2} 0H${width / 2 - 2}`, hue, 1) : "");
}

/**
 * @param {ReplicaCell[]} cells
 * @param {{ width: number, hasTiles: boolean, colours: Colours }} form width: of one cell
 * @returns {string} with its top left corner at the origin
 */
export function drawCells(cells, { width, hasTiles, colours }) {
  const isWorded = width >= WORDED_WIDTH_MIN;
  const height = cellHeight(hasTiles);
  const fence = drawFence({ width, height: height + 2 * FENCE.rise });
  // Fences are drawn first, so that none covers a neighbour.
  const fences = cells.map((cell, id) => (cell.is_cut_off ? at({ x: (id + 0.5) * width, y: height / 2 }, fence) : ""));
  const drawn = cells.map((cell, id) => {
    const x = (id + 0.5) * width;
    const inset = cell.is_cut_off && isWorded ? FENCE.inset : 0;
    const tile = { width: width - GAP - 2 * inset, height: TILE_HEIGHT, isWorded };
    const role = at({ x, y: ROLE_HEIGHT / 2 }, drawRole(cell, tile, colours).markup);
    if (!hasTiles) return role;
    return role + at({ x, y: ROLE_HEIGHT + GAP + TILE_HEIGHT / 2 }, drawTile(cell.entry, tile, colours));
  });
  return [...fences, ...drawn].join("");
}

/** @param {KeyItem} item @param {Colours} colours */
function drawExample(item, colours) {
  if ("cell" in item) return drawRole(item.cell, { width: Number.POSITIVE_INFINITY, isWorded: true }, colours, false);
  if ("entry" in item) return { markup: drawTile(item.entry, KEY.tile, colours), width: KEY.tile.width };
  return { markup: drawFence(KEY.tile), width: KEY.tile.width + FENCE.width };
}

/** @param {NarratedStep[]} steps @param {number} width @param {Colours} colours its top left corner is at the origin */
export function drawKey(steps, width, colours) {
  const style = { size: KEY.size, colour: colours.soft };
  let [markup, x, row] = ["", 0, 0];
  for (const item of keyOf(steps)) {
    const mark = drawExample(item, colours);
    const itemWidth = mark.width + 4 + widthIn(item.meaning, style);
    if (x > 0 && x + itemWidth > width) [x, row] = [0, row + 1];
    const y = (row + 0.5) * KEY.line;
    markup += at({ x: x + mark.width / 2, y }, mark.markup) + drawText(item.meaning, style, x + mark.width + 4, y);
    x += itemWidth + KEY.gap;
  }
  const [note, height] = [viewNote(steps), (row + 1) * KEY.line];
  if (!note) return { markup, height };
  if (x + widthIn(note, style) <= width) {
    return { markup: markup + drawText(note, style, x, height - KEY.line / 2), height };
  }
  const below = drawParagraph([{ text: note, style }], { x: 0, y: height + 1, width });
  return { markup: markup + below.markup, height: height + 1 + below.height };
}
