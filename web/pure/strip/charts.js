/** The lanes of throughput and latency in Overview. */

import { axisValues } from "../analysis/axis.js";
import { columnsOf, SECOND_TICKS } from "../analysis/charts.js";
import { durationText } from "../format.js";
import { round } from "../stage/geometry.js";
import { BOLD, line, tag, textWidth } from "../draw/svg.js";
import { box, label } from "./marks.js";
import { targetOf } from "./targets.js";

/** @import { Column } from "../analysis/charts.js" */
/** @import { Range } from "../timeline/types.js" */
/** @import { Series } from "../types.js" */
/** @import { Part, Run } from "./draw.js" */
/** @import { Axis } from "./lane.js" */

/**
 * @typedef {{ replies: number, slowest: number }} Scale the value at the top of each chart
 * @typedef {object} Chart
 * @property {string} title
 * @property {number} max
 * @property {(value: number) => string} format
 * @property {{ field: "replies" | "median" | "slowest", name: string, opacity: number }[]} layers bottom first
 */

const TITLE_HEIGHT = 16;
const GAP = 5;
/** A higher plot also gets a grid line at half its height. */
const HALF_LINE_HEIGHT = 50;

/** @param {Series} series @param {number} from @param {number} to */
function shownColumns({ seconds }, from, to) {
  return columnsOf(seconds, to - from).filter((column) => column.to > from && column.from <= to);
}

/**
 * An unfinished column has the rate so far, which is mostly noise until half of it has passed.
 * @param {Column} column
 * @param {number} now
 * @param {Scale} scale which such an estimate does not move
 */
function withRateSoFar(column, now, scale) {
  const share = Math.min(1, (now + 1 - column.from) / (column.to - column.from));
  return { ...column, replies: share < 0.5 ? 0 : Math.min(scale.replies, column.replies / share) };
}

/** @param {Column[]} columns @param {keyof Column} field */
const peakOf = (columns, field) => Math.max(0, ...columns.map((column) => column[field]));

/** @param {Run[]} runs @param {Range} range @returns {Scale} one for all runs, so that they can be compared */
export function chartScale(runs, { from, to }) {
  const columns = runs.flatMap(({ series }) => (series ? shownColumns(series, from, to) : []));
  const top = (/** @type {keyof Scale} */ field) => Math.max(...axisValues(peakOf(columns, field), 6));
  return { replies: top("replies"), slowest: top("slowest") };
}

/**
 * @param {Series} series
 * @param {Scale} scale
 * @param {Axis} axis
 * @param {number} top
 * @param {number} height of each
 * @returns {Part[]}
 */
export function drawCharts(series, scale, axis, top, height) {
  const columns = shownColumns(series, axis.from, axis.until).map((it) => withRateSoFar(it, axis.live, scale));
  const isMerged = columns.some(({ from, to }) => to - from > SECOND_TICKS);
  /** @type {Chart[]} */
  const charts = [
    {
      title: "Throughput",
      max: scale.replies,
      format: (replies) => `${replies}/s`,
      layers: [{ field: "replies", name: "replies per second", opacity: 0.7 }],
    },
    {
      title: "Latency",
      max: scale.slowest,
      format: durationText,
      layers: [
        { field: "slowest", name: "max", opacity: 0.35 },
        { field: "median", name: isMerged ? "worst 1 s p50" : "p50", opacity: 1 },
      ],
    },
  ];
  return charts.map((chart, index) => drawChart(chart, columns, axis, top + index * height, height));
}

/**
 * @param {Chart} chart
 * @param {Column[]} columns
 * @param {Axis} axis
 * @param {number} top
 * @param {number} height
 * @returns {Part}
 */
function drawChart(chart, columns, axis, top, height) {
  const { title, max, format, layers } = chart;
  const { x, colours } = axis;
  const [left, right] = [x(axis.from), round(x(axis.until))];
  const base = top + height - GAP;
  const plotHeight = height - GAP - TITLE_HEIGHT;
  const y = (/** @type {number} */ value) => round(base - (value / max) * plotHeight);
  const grid = (plotHeight > HALF_LINE_HEIGHT ? [0, max / 2, max] : [0, max]).map((value) => {
    const text = value === 0 ? "0" : format(value);
    const number = label(left - 4, y(value), text, 11, colours.soft, { "text-anchor": "end" });
    return line(`M${left} ${y(value)}H${right}`, colours.rule, 1) + number;
  });
  const bars = layers.map(({ field, opacity }) => {
    const outline = (/** @type {Column} */ column) => {
      const [start, end] = [x(column.from), x(Math.min(axis.live, column.to))];
      const width = Math.max(1, end - start - (end - start > 4 ? 1 : 0));
      const upper = Math.min(base - 2, y(column[field]));
      return column[field] > 0 ? `M${round(start)} ${base}V${upper}h${round(width)}V${base}Z` : "";
    };
    return tag("path", { class: field, d: columns.map(outline).join(""), fill: colours.soft, opacity });
  });
  const peak = peakOf(columns, layers[0].field);
  const area = { left, right, y: top + height / 2, height: height - 2 };
  const sentence = `${title}: at most ${format(round(peak))}`;
  const target = targetOf(area, { kind: "latency" }, sentence, { from: axis.from, to: axis.until });
  const markup = [...grid, ...bars, drawTitle(chart, axis, top + TITLE_HEIGHT / 2)];
  return { markup: markup.join(""), targets: [{ ...target, key: title }] };
}

/** @param {Chart} chart @param {Axis} axis @param {number} y */
function drawTitle({ title, layers }, { x, from, colours }, y) {
  let markup = label(x(from), y, title, 12.5, colours.ink, BOLD);
  let left = x(from) + textWidth(title, 12.5) + 12;
  for (const { name, opacity } of layers.toReversed()) {
    markup += box({ left, right: left + 9, y, height: 9 }, { fill: colours.soft, opacity, rx: 1 });
    markup += label(left + 13, y, name, 11.5, colours.soft);
    left += textWidth(name, 11.5) + 24;
  }
  return markup;
}
