/** The chart of Compare: one point per run, and one row per variant. The page draws its own rows on the same axis. */

import { axisValues } from "../analysis/axis.js";
import { keepUnits, METRICS, outageText } from "../analysis/experiment-text.js";
import { capitalised, counted, durationText } from "../format.js";
import { wrapText } from "../share/wrap.js";
import { round } from "../stage/geometry.js";
import { at, BOLD, fitted, line, tag, textWidth } from "../draw/svg.js";
import { label } from "../strip/marks.js";

/** @typedef {import("../types.js").RunPoint} Point */
/** @typedef {{ x: (value: number | null) => number, labels: [number, string][] }} Axis positions are in percent of the width */

/**
 * @typedef {object} Results
 * @property {import("../types.js").ExperimentPlan} plan
 * @property {import("../types.js").VariantSummary[]} summaries
 * @property {import("../types.js").ExperimentTable} table
 * @property {(metric: import("../types.js").Metric) => Point[][]} points
 */

const SIDE = 12;
/** The height of each kind of line. */
const LINE = { title: 21, name: 20, detail: 16, axis: 42, note: 16 };
/** The height of a row of dots. Below `least`, the lines that explain the figure give way. */
const DOTS = { least: 20, most: 44, gap: 8 };
const NOTE_LINES_MAX = 7;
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
  const labels = steps.map((step) => [x(distance(step)), (METRICS[metric].axisText ?? METRICS[metric].text)(distance(step))]);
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

/** Nearest rank, as in the table. @param {Point[]} points lowest first @returns {Point["value"] | undefined} */
const medianOf = (points) => points[(points.length - 1) >> 1]?.value;

/** @param {import("../types.js").Metric} metric @param {Point[]} points */
function medianText(metric, points) {
  const median = medianOf(points);
  return median === undefined ? "no samples" : `median: ${median === null ? "never" : METRICS[metric].text(median)}`;
}

/** @param {Results} results @param {import("../types.js").Metric} metric */
const titleOf = ({ plan }, metric) => `${METRICS[metric].label} by ${plan.varied}`;

/** @param {Results} results @param {string} [measure] @returns {string} the text alternative of `drawDistribution` */
export function describeDistribution(results, measure) {
  const metric = plottedMetric(results.table, measure);
  const points = results.points(metric);
  const rows = results.summaries.map(({ label: name }, variant) => `${capitalised(name)}, ${medianText(metric, points[variant] ?? [])}.`);
  return `${titleOf(results, metric)}. ${rows.join(" ")}`;
}

/** What a reader must know to trust the dots, the most important first. @param {Results} results @param {import("../types.js").Metric} metric */
function noteOf({ plan, summaries }, metric) {
  const seeds = Math.min(...summaries.map((summary) => summary.seeds));
  const settings = plan.settings.map((setting) => setting.replace(" ", "\u00a0")).join(", ");
  const sentences = [
    `Each dot is one simulated run of ${durationText(plan.ticks)}, with ${counted(seeds, "seed")} per row. The line is the median.`,
    metric === "throughput" && "A client waits for each reply, so this is not peak capacity.",
    METRICS[metric].usesThreshold && outageText(plan),
    plan.disk_stalls && "Heartbeats go on during a disk stall.",
    `Viewstamped Replication${settings && ` with ${settings}`}.`,
    plan.actions.length > 0 && `Actions: ${plan.scenario}.`,
    summaries.some(({ detail }) => detail) && "Clogs briefly stall a link.",
  ];
  return keepUnits(sentences.filter(Boolean).join(" "));
}

/**
 * @param {Results} results
 * @param {import("./forms.js").Form} form
 * @param {string} [measure] the name of a metric
 * @returns {string}
 */
export function drawDistribution(results, { width, height, colours }, measure) {
  const metric = plottedMetric(results.table, measure);
  const [summaries, points, inner] = [results.summaries, results.points(metric), width - 2 * SIDE];
  const axis = linearAxis(metric, points.flat());
  const x = (/** @type {number} */ percent) => round(SIDE + (percent * inner) / 100);
  /** @type {(y: number, words: string, size: number, room: number, fill: string, more?: object) => string} */
  const leftText = (y, words, size, room, fill, more) => at({ x: SIDE, y }, fitted(0, words, size, room, fill, { "text-anchor": "start", ...more }));

  const title = wrapText(titleOf(results, metric), inner / 16, 2);
  const top = 12 + title.length * LINE.title;
  const spare = height - top - LINE.axis - summaries.length * (LINE.name + DOTS.least + DOTS.gap);
  const detail = summaries.some((summary) => summary.detail) && spare >= (summaries.length + 2) * LINE.detail ? LINE.detail : 0;
  const noteLines = Math.min(NOTE_LINES_MAX, Math.floor((spare - summaries.length * detail) / LINE.note));
  const note = wrapText(noteOf(results, metric), inner / 11.5, Math.max(0, noteLines));
  const head = LINE.name + detail;
  const row = Math.min(head + DOTS.most + DOTS.gap, (height - top - LINE.axis - note.length * LINE.note) / summaries.length);
  const [band, bottom] = [Math.max(4, row - head - DOTS.gap), top + row * summaries.length];

  const variants = summaries.map((summary, variant) => {
    const [y, own] = [top + variant * row, points[variant] ?? []];
    const [median, figure, from] = [medianOf(own), medianText(metric, own), round(y + head + 2)];
    const dots = own.map(({ value }, rank) => `M${x(axis.x(value))} ${round(from + (heightOf(rank) * band) / 100)}h.01`);
    return [
      tag("rect", { x: SIDE, y: from, width: inner, height: band, fill: colours.rule, opacity: 0.3 }),
      line(axis.labels.map(([percent]) => `M${x(percent)} ${from}v${round(band)}`).join(""), colours.rule, 1),
      leftText(y + 10, capitalised(summary.label), 13, inner - textWidth(figure, 13) - 10, colours.ink, BOLD),
      label(width - SIDE, y + 10, figure, 13, colours.ink, { "text-anchor": "end" }),
      detail && summary.detail ? leftText(y + LINE.name + 6, summary.detail, 12, inner, colours.soft) : "",
      line(dots.join(""), colours.views[0], 4.5, { opacity: 0.75 }),
      median === undefined ? "" : line(`M${x(axis.x(median))} ${from}v${round(band)}`, colours.ink, 2),
    ].join("");
  });
  const anchor = (/** @type {number} */ percent) => (percent < 2 ? "start" : percent > 98 ? "end" : "middle");
  const { meaning, isHigherBetter } = METRICS[metric];
  const parts = [
    ...title.map((words, index) => label(SIDE, 16 + index * LINE.title, words, 16, colours.ink, BOLD)),
    ...variants,
    ...axis.labels.map(([percent, words]) => label(x(percent), bottom + 4, words, 12, colours.soft, { "text-anchor": anchor(percent) })),
    at({ x: width / 2, y: bottom + 22 }, fitted(0, `${meaning} (${isHigherBetter ? "higher" : "lower"} is better)`, 12, inner, colours.ink)),
    ...note.map((words, index) => label(SIDE, bottom + LINE.axis + 4 + index * LINE.note, words, 12, colours.soft)),
  ];
  return at({ x: 0, y: Math.max(0, height - bottom - LINE.axis - note.length * LINE.note) / 2 }, parts.join(""));
}
