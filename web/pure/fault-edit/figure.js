/** Draws a figure with `adjust`: its sentence, the lanes of the run at the slider's value, and the curve of all values. */

import { at, BOLD, fitted, tag } from "../draw/svg.js";
import { wrapText } from "../share/wrap.js";
import { drawOverview, overviewHeight } from "../strip/draw.js";
import { label } from "../strip/marks.js";
import { curveTitle, faultsText, nameOf, sentenceOf, outageText } from "./adjust.js";
import { drawCurve } from "./curve.js";
import { sliderGrid, valueText } from "./grid.js";
import { drawHandle, lookOf } from "./handle.js";
import { isHarmed } from "./measures.js";

/** @import { Form } from "../figure/forms.js" */
/** @import { CurvePoint, FaultHandle, FigureSlider, RunOutcome, Strip } from "../types.js" */
/** @import { AdjustOptions } from "./adjust.js" */
/** @import { Area } from "./handle.js" */

/**
 * @typedef {{ value: number, fault: FaultHandle | null, strip: Strip, outcome: RunOutcome }} Replay
 * @typedef {object} Adjusting
 * @property {FigureSlider} slider
 * @property {string} seed
 * @property {number} value of the slider
 * @property {FaultHandle | null} fault at that value; null for a setting
 * @property {Replay} replay the latest, which may be of an earlier value
 * @property {CurvePoint[]} points
 * @property {number} [rows] for outages, so that the lanes keep their places in a drag
 */

/** The columns of the run's summary. */
export const LANE_COLUMNS = 700;
/** Where there is room. */
export const LANE_HEIGHT = 22;
const FOOTER_HEIGHT = 24;

const TITLE = { size: 18, line: 23 };
const SMALL = { size: 12.5, line: 16 };
const NOTE = { size: 13.5, line: 18 };
/** A narrower figure has two lines for each part of its sentence. */
const WIDE = 620;
const PANEL = { gap: 10, padding: 8, heading: 26, least: 170 };
/** For the key, and the tags of faults. */
const LANE_EXTRAS = 40;
/** Of the longest sentences about a timeout, on one line. */
const TIMEOUT_TEXT_WIDTH = 980;
const START = { "text-anchor": "start" };

/**
 * @param {Adjusting} adjusting
 * @param {AdjustOptions} options
 * @param {Form} form
 * @returns {{ layers: string[], valueAt: (x: number) => number, panel: { top: number, bottom: number }, grips: Area[], ticksPerPixel: number }}
 */
export function drawAdjustFigure(adjusting, { from, to, measure }, { width, height, colours }) {
  const { slider, value, fault, replay, points, rows, seed } = adjusting;
  const words = drawWords(sentenceOf(slider, replay, measure), faultsText(replay.strip), isHarmed(replay.outcome), { width, colours });
  const faults = replay.strip.faults.map((each) => (each.icon === "down" || each.links.length > 0 ? each : { ...each, word: nameOf(each) }));
  const runs = [{ strip: { ...replay.strip, faults }, edited: replay.fault?.acts ?? [], ...(rows !== undefined && { rows }) }];
  const bottom = height - FOOTER_HEIGHT;
  const free = bottom - words.height - PANEL.gap - PANEL.least;
  // The curve stays where it is, however many rows the outages need.
  const plain = [{ ...runs[0], rows: 1 }];
  const timeout = drawTimeout(outageText(replay.strip), free - overviewHeight(plain) - LANE_EXTRAS, { width, colours });
  const lanesHeight = Math.max(overviewHeight(plain), Math.min(free - timeout.height, overviewHeight(plain, LANE_HEIGHT) + LANE_EXTRAS));
  const hasKey = lanesHeight >= overviewHeight(runs) + LANE_EXTRAS;
  const lanes = drawOverview({ runs, range: { from, to } }, { width: width - 1, height: lanesHeight, colours, hasKey });
  const look = fault && lookOf({ fault, preview: replay.fault && { strip: replay.strip, fault: replay.fault } });
  const parts = /** @type {const} */ ([slider.is_length ? "end" : "move"]);
  const handle = fault && look && drawHandle({ fault, look, ghost: null, dragged: null, parts }, lanes, { width, colours });

  const top = words.height + lanesHeight + timeout.height + PANEL.gap;
  const origin = { x: PANEL.padding, y: top + PANEL.heading };
  const title = `${slider.label}: ${valueText(slider.unit, value)}`;
  const curve = drawCurve(
    { points, grid: sliderGrid(slider), measure, title, value, current: replay, isAlone: true },
    { width: width - 2 * PANEL.padding, height: bottom - origin.y - 2, colours },
  );
  const heading = curveTitle(slider, measure);
  const frame = [
    tag("rect", { x: 0.5, y: top, width: width - 1, height: bottom - top, rx: 8, fill: colours.sheet, stroke: colours.rule }),
    at({ x: PANEL.padding, y: top + 16 }, fitted(0, heading, NOTE.size, width - 2 * PANEL.padding, colours.ink, { ...BOLD, ...START })),
    label(0, height - FOOTER_HEIGHT / 2, `${width < WIDE ? "Seed" : "Each point is a run with seed"} ${seed}. Other seeds may differ.`, 12, colours.soft),
  ];
  const underWords = (/** @type {string} */ markup) => at({ x: 0, y: words.height }, markup);
  const [left, right] = [from, to].map((tick) => lanes.xOf({ tick, step: 0 }));
  return {
    layers: [
      frame.join("") + at(origin, curve.layers[0]),
      words.markup + underWords(lanes.markup + label(0, lanes.bottom + 9, "time", 11.5, colours.soft) + at({ x: 0, y: lanesHeight }, timeout.markup)),
      underWords(handle?.markup ?? "") + at(origin, curve.layers[1]),
    ],
    valueAt: (x) => curve.valueAt(x - origin.x),
    panel: { top, bottom },
    grips: (handle?.areas ?? []).map((area) => ({ ...area, top: area.top + words.height, bottom: area.bottom + words.height })),
    ticksPerPixel: (to - from) / (right - left),
  };
}

/** The fonts of a figure are narrower than `wrapText` assumes. @param {string} text @param {number} width @param {number} count */
const noteLines = (text, width, count, size = NOTE.size) => wrapText(text, width / (0.93 * size), count);

/**
 * Its height depends on the width alone.
 * @param {ReturnType<typeof sentenceOf>} sentence @param {string} faults @param {boolean} isBad @param {Omit<Form, "height">} form
 */
function drawWords({ subject, result, rest }, faults, isBad, { width, colours }) {
  const count = width < WIDE ? 2 : 1;
  const titles = count === 2 ? [subject, result] : [`${subject} ${result}`];
  const noteAt = (/** @type {number} */ row) => count * TITLE.line + (row + 0.5) * NOTE.line;
  const ofFaults = noteLines(faults, width, count);
  const lines = [
    ...titles.map((text, row) => fitted((row + 0.5) * TITLE.line, text, TITLE.size, width, isBad ? colours.bad : colours.ink, { ...BOLD, ...START })),
    ...ofFaults.map((text, row) => label(0, noteAt(row), text, NOTE.size, colours.ink)),
    ...noteLines(rest, width, count).map((text, row) => label(0, noteAt(row + ofFaults.length), text, NOTE.size, isBad ? colours.bad : colours.soft)),
  ];
  return { markup: lines.join(""), height: count * (TITLE.line + 2 * NOTE.line) + 6 };
}

/** Its height depends on the width alone. A low figure leaves it out. @param {string} text @param {number} room @param {Omit<Form, "height">} form */
function drawTimeout(text, room, { width, colours }) {
  const count = Math.ceil(TIMEOUT_TEXT_WIDTH / width);
  const height = count * SMALL.line + 4;
  if (height > room) return { markup: "", height: 0 };
  const lines = noteLines(text, width, count, SMALL.size).map((line, row) => label(0, 4 + (row + 0.5) * SMALL.line, line, SMALL.size, colours.ink));
  return { markup: lines.join(""), height };
}
