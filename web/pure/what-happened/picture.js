/** Draws What happened as SVG, for embeds, posters and images. In a small box it shrinks, and cuts nothing. */

import { at, line, tag } from "../draw/svg.js";
import { FAULT, PALETTES } from "../stage/palette.js";
import { cellHeight, centred, drawCells, drawKey, fitsTile, WORDED_WIDTH_MIN } from "./cells.js";
import { drawParagraph, widthIn } from "./paragraph.js";
import { hasEntries, timeLabel, withOpLabels } from "./table.js";

/** @import { NarratedStep, WhatHappened } from "../types.js" */
/** @import { Colours } from "../strip/marks.js" */
/** @import { Span, Style } from "./paragraph.js" */

/**
 * @typedef {{ markup: string, height: number }} Block with its top left corner at the origin
 * @typedef {object} Layout
 * @property {Colours} colours
 * @property {number} width
 * @property {number} size of the sentences
 * @property {number} timeWidth of the column of times; 0 if each time starts its step's first line
 * @property {number} cellWidth
 * @property {number} cellsWidth
 * @property {boolean} hasTiles
 */

const MARGIN = 6;
/** A narrower picture is scaled, and a wider one has margins, since long lines are hard to read. */
const WIDTH = { min: 300, max: 860 };
/** From so much room beside the cells on, the type is larger. */
const ROOMY_WIDTH = 400;
/** Times have a column if that leaves so much for the sentences. */
const SENTENCES_WIDTH_MIN = 250;
const INLINE_TIME_GAP = 5;
const CELL = { share: 0.46, min: 19, max: 58, wordedCountMax: 5 };
const SMALL = 13;
const ROW_INSET = 5;
const COLUMN_GAP = 10;
const ZOOM_STEP = 0.98;
const ZOOM_MIN = 0.05;
const SLIDE_ZOOM_MAX = 1.4;

/** @param {number} height @returns {Block} */
const space = (height) => ({ markup: "", height });

/** @param {Block[]} blocks @returns {Block} */
function stacked(blocks) {
  let [markup, height] = ["", 0];
  for (const block of blocks) {
    if (block.markup) markup += at({ x: 0, y: height }, block.markup);
    height += block.height;
  }
  return { markup, height };
}

/** @param {Layout} layout @returns {Block} */
const rule = ({ width, colours }) => ({ markup: line(`M0 0H${Math.round(width)}`, colours.rule, 1), height: 0 });

/** @param {string} text @param {Style} style @param {number} width */
const paragraph = (text, style, width) => drawParagraph([{ text, style }], { x: 0, y: 0, width });

/** @param {Colours} colours @returns {Style} */
const timeStyle = ({ soft }) => ({ size: SMALL, colour: soft, isBold: true });

/** @param {NarratedStep[]} steps @param {number} width @param {Colours} colours @returns {Layout} */
function layoutOf(steps, width, colours) {
  const count = steps[0]?.cells.length ?? 1;
  const least = count <= CELL.wordedCountMax ? WORDED_WIDTH_MIN : CELL.min;
  const cellWidth = Math.max(least, Math.min(CELL.max, Math.floor((width * CELL.share) / count)));
  const cellsWidth = cellWidth * count;
  const isRoomy = width - cellsWidth >= ROOMY_WIDTH;
  const times = steps.map((step) => widthIn(timeLabel(step), timeStyle(colours)));
  const column = Math.max(0, ...times) + COLUMN_GAP;
  const timeWidth = width - cellsWidth - column >= SENTENCES_WIDTH_MIN ? column : 0;
  return { colours, width, size: isRoomy ? 15 : 14, timeWidth, cellWidth, cellsWidth, hasTiles: hasEntries(steps) };
}

/** The caption, and the names of the replicas. @param {WhatHappened} result @param {Layout} layout @returns {Block} */
function drawColumns({ caption, steps }, { width, cellWidth, cellsWidth, colours }) {
  const left = width - cellsWidth;
  const words = paragraph(caption, { size: SMALL, colour: colours.soft }, left - COLUMN_GAP);
  const style = { size: cellWidth < WORDED_WIDTH_MIN ? 11.5 : SMALL, colour: colours.ink, isBold: true };
  const height = Math.max(words.height, 17);
  const y = height - 8.5;
  const names = steps[0].cells.map((_, id) => at({ x: left + (id + 0.5) * cellWidth, y }, centred(`R${id}`, style)));
  return { markup: words.markup + names.join(""), height: height + 3 };
}

/** @param {string} wait @param {Layout} layout @returns {Block} */
function drawWait(wait, { width, timeWidth, colours }) {
  const x = timeWidth + 4;
  const style = { size: SMALL, colour: colours.soft };
  const { markup, height } = drawParagraph([{ text: wait, style }], { x: x + 9, y: 4, width: width - x - 9 });
  const dots = line(`M${Math.round(x)} 6v${Math.round(height - 2)}`, colours.edge, 2, { "stroke-dasharray": "0 4" });
  return { markup: dots + markup, height: height + 4 };
}

/** @param {NarratedStep["sentences"][number]} sentence @param {Layout} layout @returns {Span} */
function spanOf({ text, kind }, { size, colours }) {
  if (kind === "fault") return { text, style: { size, colour: FAULT.ink, background: FAULT.fill } };
  if (kind === "harm") return { text, style: { size, colour: colours.bad, isBold: true } };
  return { text, style: { size, colour: colours.ink, isBold: kind === "reply" || kind === "decision" } };
}

/** @param {NarratedStep} step @param {Layout} layout @returns {Block} */
function drawStep(step, layout) {
  const { width, timeWidth, cellsWidth, hasTiles, colours } = layout;
  const time = { text: timeLabel(step), style: timeStyle(colours), gap: INLINE_TIME_GAP };
  const spans = step.sentences.map((sentence) => spanOf(sentence, layout));
  const box = { x: timeWidth, y: ROW_INSET, width: width - timeWidth };
  // On a phone, the sentences flow around the cells.
  const corner = { width: cellsWidth + COLUMN_GAP, height: timeWidth ? Infinity : cellHeight(hasTiles) };
  const words = drawParagraph(timeWidth ? spans : [time, ...spans], box, corner);
  const column = timeWidth ? drawParagraph([time], { x: 0, y: ROW_INSET + layout.size - SMALL, width }).markup : "";
  const cells = drawCells(step.cells, { width: layout.cellWidth, hasTiles, colours });
  const markup = column + words.markup + at({ x: width - cellsWidth, y: ROW_INSET + (hasTiles ? 0 : 2) }, cells);
  const row = { markup, height: Math.max(words.height, cellHeight(hasTiles)) + 2 * ROW_INSET };
  return stacked([rule(layout), ...step.waits.map((wait) => drawWait(wait, layout)), row]);
}

/** @param {WhatHappened} result @param {number} fullWidth @param {Colours} colours @returns {Block} */
function drawWhole(result, fullWidth, colours) {
  const { headline, is_harm: isHarm, setup, steps, folded_label: folded } = result;
  const width = Math.min(fullWidth, WIDTH.max) - 2 * MARGIN;
  const layout = layoutOf(steps, width, colours);
  const small = { size: SMALL, colour: colours.soft };
  const title = { size: layout.size + 5, colour: isHarm ? colours.bad : colours.ink, isBold: true };
  const heading = [paragraph(headline, title, width), paragraph(setup.join(" "), small, width)];
  const table = () => [
    space(8),
    drawColumns(result, layout),
    ...withOpLabels(steps, (label) => fitsTile(label, layout.cellWidth)).map((step) => drawStep(step, layout)),
    rule(layout),
    space(4),
    paragraph(folded ? foldedText(folded) : "", small, width),
    drawKey(steps, width, colours),
  ];
  const { markup, height } = stacked([...heading, ...(steps.length > 0 ? table() : [])]);
  return { markup: at({ x: (fullWidth - width) / 2, y: MARGIN }, markup), height: height + 2 * MARGIN };
}

/** @param {string} label the engine's count of the faults that no step names */
export const foldedText = (label) => `Not shown: ${label}.`;

/**
 * @param {WhatHappened} result
 * @param {number} width
 * @param {number} [zoom]
 * @returns {number} the height that its picture needs, in whole pixels
 */
export function whatHappenedHeight(result, width, zoom = 1) {
  const scale = Math.min(zoom, width / WIDTH.min);
  return Math.ceil(scale * drawWhole(result, width / scale, PALETTES.light).height);
}

/**
 * @param {WhatHappened} result
 * @param {{ width: number, height: number, colours: Colours, isSlide?: boolean }} form
 *   isSlide: it also grows, and is centred
 * @returns {string} SVG markup that fits the box
 */
export function drawWhatHappened(result, { width, height, colours, isSlide = false }) {
  let zoom = Math.min(isSlide ? SLIDE_ZOOM_MAX : 1, width / WIDTH.min);
  let whole = drawWhole(result, width / zoom, colours);
  // Smaller type also needs fewer lines, so the scale cannot be computed in one go.
  while (whole.height * zoom > height && zoom > ZOOM_MIN) {
    zoom *= ZOOM_STEP;
    whole = drawWhole(result, width / zoom, colours);
  }
  const look = { direction: "ltr", "text-rendering": "geometricPrecision" };
  const y = isSlide ? (height - whole.height * zoom) / 2 : 0;
  return at({ x: 0, y }, tag("g", look, whole.markup), `scale(${zoom.toFixed(4)})`);
}
