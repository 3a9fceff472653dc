/** The chart of Compare: one point per run, and one row per variant. The page draws its own rows on the same axis. */

import { axisValues } from "../analysis/axis.js";
import { METRICS } from "../analysis/experiment-text.js";
import { round } from "../stage/geometry.js";
import { at, BOLD, fitted, line, textWidth } from "../draw/svg.js";
import { label } from "../strip/marks.js";

/** @typedef {import("../types.js").RunPoint} Point */
/** @typedef {{ x: (value: number | null) => number, labels: [number, string][] }} Axis positions are in percent of the width */

const MARGIN = { side: 8, top: 30, bottom: 22 };
const ROW_MAX = 84;
const PPM = 1_000_000;

/** A point's vertical position in percent. Golden-ratio steps keep neighbouring points apart. @param {number} rank */
export const heightOf = (rank) => Math.round(14 + ((0.5 + rank * 0.618) % 1) * 72);

/**
 * The axis starts at zero, or for availability ends at 100%. Runs that never recovered are drawn past its end.
 * @param {import("../types.js").Metric} metric
 * @param {Point[]} points
 * @returns {Axis}
 */
export function linearAxis(metric, points) {
  const distance = (/** @type {number} */ value) => (metric === "availability" ? PPM - value : value);
  const steps = axisValues(
    points.reduce((max, { value }) => Math.max(max, value === null ? 0 : distance(value)), metric === "availability" ? 10_000 : 1),
    5,
  );
  const hasNever = points.some(({ value }) => value === null);
  const scale = (hasNever ? 82 : 100) / (steps.at(-1) ?? 1);
  const x = (/** @type {number | null} */ value) => (value === null ? 100 : metric === "availability" ? 100 - distance(value) * scale : value * scale);
  /** @type {Axis["labels"]} */
  const labels = steps.map((step) => [x(distance(step)), METRICS[metric].text(distance(step))]);
  return { x, labels: hasNever ? [...labels, [100, "never"]] : labels };
}

/** @param {string | undefined} name @returns {name is import("../types.js").Metric} */
export const isMetric = (name) => Object.hasOwn(METRICS, name ?? "");

/** @param {string} measure from `measureIn` @returns {string} empty if a figure can plot it, or if none is chosen */
export function measureError(measure) {
  return measure === "" || isMetric(measure) ? "" : `there is no measure "${measure}". Use one of ${Object.keys(METRICS).join(", ")}`;
}

/** @param {import("../types.js").ExperimentTable} table @param {string | undefined} measure by default, what leads the results */
export function plottedMetric({ rows, lead }, measure) {
  return isMetric(measure) ? measure : (rows[lead]?.metric ?? "availability");
}

/**
 * @param {{ summaries: import("../types.js").VariantSummary[], table: import("../types.js").ExperimentTable, points: (metric: import("../types.js").Metric) => Point[][] }} results
 * @param {import("./forms.js").Form} form
 * @param {string} [measure] the name of a metric
 * @returns {string}
 */
export function drawDistribution(results, { width, height, colours }, measure) {
  const metric = plottedMetric(results.table, measure);
  const [summaries, points] = [results.summaries, results.points(metric)];
  const axis = linearAxis(metric, points.flat());
  const x = (/** @type {number} */ percent) => round(MARGIN.side + (percent * (width - 2 * MARGIN.side)) / 100);
  const row = Math.min(ROW_MAX, (height - MARGIN.top - MARGIN.bottom) / summaries.length);
  const bottom = MARGIN.top + row * summaries.length;
  const variants = summaries.map(({ label: name }, variant) => {
    const [top, own] = [MARGIN.top + variant * row, points[variant] ?? []];
    const middle = own[(own.length - 1) >> 1]?.value;
    const median = middle === undefined ? "no samples" : `median: ${middle === null ? "never" : METRICS[metric].text(middle)}`;
    const room = Math.min(textWidth(name, 13), width - textWidth(median, 13) - 30);
    const dots = own.map(({ value }, rank) => `M${x(axis.x(value))} ${round(top + 20 + (heightOf(rank) * (row - 22)) / 100)}h.01`);
    return [
      line(axis.labels.map(([percent]) => `M${x(percent)} ${round(top + 20)}v${round(row - 22)}`).join(""), colours.rule, 1),
      at({ x: MARGIN.side, y: top + 10 }, fitted(0, name, 13, room + 1, colours.ink, { "text-anchor": "start" })),
      label(width - MARGIN.side, top + 10, median, 13, colours.soft, { "text-anchor": "end" }),
      line(dots.join(""), colours.views[0], 4.5, { opacity: 0.75 }),
    ].join("");
  });
  const anchor = (/** @type {number} */ percent) => (percent < 2 ? "start" : percent > 98 ? "end" : "middle");
  const labels = axis.labels.map(([percent, words]) => label(x(percent), bottom + 10, words, 12, colours.soft, { "text-anchor": anchor(percent) }));
  const title = label(MARGIN.side, 12, `${METRICS[metric].label}, one dot per run`, 14, colours.ink, BOLD);
  return at({ x: 0, y: (height - bottom - MARGIN.bottom) / 2 }, title + variants.join("") + labels.join(""));
}
