/** Draws one measure of a run for each value of a setting, or each start or length of a fault, with the knob of its slider. */

import { BOLD, halo, line, round, tag, textWidth } from "../draw/svg.js";
import { counted, countText, secondsText } from "../format.js";
import { FAULT, hueIndex } from "../stage/palette.js";
import { box, label } from "../strip/marks.js";
import { axisTicks } from "../strip/time.js";
import { onGrid, roundAbove, valueText } from "./grid.js";
import { isHarmed } from "./measures.js";

/** @import { Colours } from "../strip/marks.js" */
/** @import { Point } from "../timeline/types.js" */
/** @import { CurvePoint, RunOutcome } from "../types.js" */
/** @import { Grid } from "./grid.js" */
/** @import { Measure } from "./measures.js" */

/**
 * @typedef {object} Curve
 * @property {CurvePoint[]} points by value; any may be missing yet
 * @property {Grid} grid
 * @property {Measure} measure
 * @property {string} title of the slider's axis
 * @property {number | null} value of the knob; null if the fault never ends
 * @property {{ value: number, outcome: RunOutcome } | null} current the run's own point
 * @property {boolean} [isAlone] whether no table stands beside it, so that it has to label that point, and a heading names its measure
 * @typedef {{ value: number, left: number, right: number, outcome: RunOutcome | null }} Step
 * @typedef {{ left: number, right: number, count: number | undefined, exactStart: number | null }} Region has one
 *   number of view changes. Its start is exact if the tick before it was replayed too
 */

const MARGIN = { left: 40, right: 14, top: 21, bottom: 55 };
/** The slider's track lies this far under the plot, so that its knob covers no value. */
const TRACK_GAP = 13;
const KNOB_RADIUS = 10;
const TEXT_SIZE = 12;
/** This near to the start of a region, the slider snaps to it. */
const EDGE_PIXELS = 5;
/** Above the highest point, for its label. */
const VALUE_ROOM = 20;
const AXIS_LABEL_WIDTH = 70;
const CENTRED = { "text-anchor": "middle" };

/**
 * @param {Curve} curve
 * @param {{ width: number, height: number, colours: Colours }} form
 * @returns {{ layers: string[], valueAt: (x: number) => number }} only the last layer changes in a drag
 */
export function drawCurve({ points, grid, measure, title, value, current, isAlone }, { width, height, colours }) {
  const [left, right, top, base] = [MARGIN.left, width - MARGIN.right, MARGIN.top, height - MARGIN.bottom];
  const span = grid.to - grid.from;
  const x = (/** @type {number} */ ticks) => left + (right - left) * Math.min(1, Math.max(0, (ticks - grid.from) / span));
  const amounts = [...points, current].map((point) => (point?.outcome && measure.of(point.outcome)) ?? 0);
  const step = roundAbove(Math.max(...amounts) / 4);
  const most = step * Math.max(1, Math.ceil(Math.max(...amounts) / step));
  const y = (/** @type {number} */ amount) => base - ((base - top - (isAlone ? VALUE_ROOM : 0)) * amount) / most;
  // Each point holds up to the next, so that a change is drawn at the first value that has it.
  const steps = points.map((point, index) => ({
    value: point.value,
    left: x(point.value),
    right: x(points[index + 1]?.value ?? point.value),
    outcome: point.outcome,
  }));
  const levels = [0, ...(most % 2 === 0 && base - top > 60 ? [most / 2] : []), most].map((amount) => {
    const text = measure.isTime ? `${amount / 100} s` : countText(amount);
    return line(`M${left} ${round(y(amount))}H${right}`, colours.rule, 1) + label(left - 6, y(amount), text, TEXT_SIZE, colours.soft, { "text-anchor": "end" });
  });
  const track = base + TRACK_GAP;
  const marks = axisOf(grid, right - left);
  // An axis that does not start at a round value would seem to start at 0.
  if (!marks[0] || x(marks[0].tick) - left > AXIS_LABEL_WIDTH / 2) marks.unshift({ tick: grid.from, text: valueText(grid.unit, grid.from) });
  const ticks = marks.map(({ tick, text }) => label(x(tick), track + 18, text, TEXT_SIZE, colours.soft, CENTRED));
  const regions = regionsOf(steps);
  const knob = x(value ?? grid.to);
  const plot = [
    drawRegions(regions, isAlone ? (value) => valueText(grid.unit, value) : secondsText, top, base, colours),
    ...levels,
    ...steps.map((it) => (it.outcome && isHarmed(it.outcome) ? drawHarm(it, base, colours) : "")),
    line(pathOf(steps, measure, y), colours.ink, 2, { class: "values" }),
    box({ left, right, y: track, height: 6 }, { fill: colours.rule }),
    ...ticks,
    isAlone ? "" : label(0, track + 33, measure.label, TEXT_SIZE, colours.soft),
  ];
  const point = current && { x: x(current.value), y: y(measure.of(current.outcome) ?? 0) };
  const slider = [
    label(isAlone ? (left + right) / 2 : width, track + 33, title, TEXT_SIZE, colours.ink, { ...BOLD, "text-anchor": isAlone ? "middle" : "end" }),
    box({ left, right: knob, y: track, height: 6 }, { fill: FAULT.fill }),
    point ? drawCurrent(point, track, colours) : "",
    point && isAlone
      ? drawValue(measure.isTime ? valueText("ticks", measure.of(current.outcome) ?? 0) : measure.text(current.outcome), point, { left, right }, colours)
      : "",
    tag("circle", { class: "knob", cx: knob, cy: track, r: KNOB_RADIUS, fill: FAULT.fill, stroke: colours.ink, "stroke-width": 1.5 }),
    line(`M${round(knob - 2.5)} ${track - 3.5}l-3.5 3.5 3.5 3.5m5-7 3.5 3.5-3.5 3.5`, FAULT.ink, 1.5),
  ];
  const valueAt = (/** @type {number} */ place) => {
    const edge = regions.find((region) => Math.abs(region.left - place) <= EDGE_PIXELS && region.exactStart)?.exactStart;
    return edge ?? onGrid(grid, grid.from + (span * (place - left)) / (right - left));
  };
  return { layers: [plot.join(""), slider.join("")], valueAt };
}

/** @param {Grid} grid @param {number} width @returns {{ tick: number, text: string }[]} */
function axisOf({ from, to, unit }, width) {
  if (unit === "ticks") return axisTicks(from, to, width);
  const step = roundAbove(((to - from) * AXIS_LABEL_WIDTH) / width);
  const values = Array.from({ length: Math.floor(to / step) - Math.ceil(from / step) + 1 }, (_, index) => (Math.ceil(from / step) + index) * step);
  return values.map((tick) => ({ tick, text: valueText(unit, tick) }));
}

/** @param {Step[]} steps @param {Measure} measure @param {(amount: number) => number} y */
function pathOf(steps, measure, y) {
  let isDrawing = false;
  const parts = steps.map(({ left, right, outcome }) => {
    const [amount, wasDrawing] = [outcome && measure.of(outcome), isDrawing];
    isDrawing = amount !== null;
    return amount === null ? "" : `${wasDrawing ? "L" : "M"}${round(left)} ${round(y(amount))}H${round(right)}`;
  });
  return parts.join("");
}

/** @param {Step[]} steps @returns {Region[]} */
function regionsOf(steps) {
  /** @type {Region[]} */
  const regions = [];
  for (const [index, { value, left, right, outcome }] of steps.entries()) {
    const last = regions.at(-1);
    if (last && last.count === outcome?.view_changes) last.right = right;
    else regions.push({ left, right, count: outcome?.view_changes, exactStart: steps[index - 1]?.value === value - 1 ? value : null });
  }
  return regions;
}

/** Names each above the plot, where it has room. @param {Region[]} regions @param {(value: number) => string} textOf @param {number} top @param {number} base @param {Colours} colours */
function drawRegions(regions, textOf, top, base, colours) {
  const drawn = regions.map(({ left, right, count, exactStart }, index) => {
    const hue = count === undefined ? colours.soft : colours.views[hueIndex(count)];
    const name = count ? counted(count, "view change") : "no view change";
    const exact = exactStart === null ? [] : [`${name} from ${textOf(exactStart)}`];
    const texts = count === undefined ? ["no room"] : [...exact, name, ...(count ? [String(count)] : [])];
    // The first and the last label may use the margins.
    const [least, most] = [index === 0 ? 0 : left + 3, right + (index === regions.length - 1 ? MARGIN.right : -2)];
    const text = texts.find((it) => textWidth(it, TEXT_SIZE) <= most - least);
    const start = Math.min(left + 3, most - textWidth(text ?? "", TEXT_SIZE));
    const tint = count === 0 ? "" : tag("rect", { x: left, y: top, width: right - left, height: base - top, fill: hue, "fill-opacity": 0.12 });
    const edge = index > 0 ? line(`M${round(left)} ${top - 14}V${base}`, colours.edge, 0.75) : "";
    return tint + edge + (text ? label(start, top - 11, text, TEXT_SIZE, count === undefined ? hue : colours.ink) : "");
  });
  return drawn.join("");
}

/** @param {Step} step @param {number} base @param {Colours} colours */
const drawHarm = ({ left, right }, base, colours) =>
  tag("rect", { class: "harm", x: left, y: base, width: Math.max(2, right - left), height: 5, fill: colours.bad });

/** @param {string} text @param {Point} point @param {{ left: number, right: number }} plot @param {Colours} colours */
function drawValue(text, { x, y }, { left, right }, colours) {
  const half = textWidth(text, TEXT_SIZE + 1) / 2;
  const middle = Math.max(left + half, Math.min(right + MARGIN.right - half, x));
  return label(middle, y - 13, text, TEXT_SIZE + 1, colours.ink, { ...BOLD, ...CENTRED, ...halo(colours.sheet) });
}

/** @param {Point} point @param {number} track @param {Colours} colours */
function drawCurrent({ x, y }, track, colours) {
  const stem = line(`M${round(x)} ${round(y)}V${track}`, colours.ink, 1, { "stroke-dasharray": "2 3" });
  return stem + tag("circle", { cx: x, cy: y, r: 4.5, fill: colours.ink, ...halo(colours.sheet, 3) });
}
