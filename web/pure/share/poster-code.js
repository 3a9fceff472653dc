/**
 * Encodes the poster of an embed for its `still` parameter: the cluster's code from `still.js`, then `*VIEW.CODE` for each other
 * view. The code of `compare` is a second cluster. Other views are lists of marks joined by `_`, so that the script that draws
 * them stays tiny. A mark is its kind (`l` line, `r` box, `f` filled box, `p` pale box), a colour digit, two corners in
 * thousandths of the pane (two base-36 digits per number) and a label. A word, `t`, has its size and anchor in place of
 * the second corner. Posts store these codes, so the format can only grow.
 */

import { PALETTES, posterColours } from "../stage/palette.js";
import { lengthOf, sketchOf } from "./sketch.js";

/** @import { ExperimentTable, VariantSummary } from "../types.js" */
/** @import { Form } from "./pictures.js" */

/** Only in the dark palette do all of them differ. */
const COLOURS = posterColours(PALETTES.dark);
const TEXT = COLOURS.indexOf(PALETTES.dark.soft);
const KINDS = { line: "l", outline: "r", fill: "f", tint: "p" };
const ANCHORS = ["start", "middle", "end"];
/** A picture is laid out for a phone. A larger pane spreads its marks, and keeps the size of its words. */
const PANE = { width: 360, height: 230, logsHeight: 170, margin: 8 };
/** A poster has only the system's font, which is wider. */
const FONT_SCALE = 0.88;
/** Servers reject a URL of more than about 8 kB, so all the sketches in one share this many characters. */
export const SKETCH_LENGTH_MAX = 3600;
/** The margin of an experiment, in thousandths of the pane. */
const LEFT = 108;
/** Rounded coordinates compress better. */
const GRID = 9;
/** The characters that fit on a line of a phone, and the height of a line in thousandths of the pane. */
const LINE_LENGTH = 52;
const LINE = 45;

/** @param {string} cluster @param {Record<string, string>} others the codes of other views, by name */
export function posterCode(cluster, others) {
  return [cluster, ...Object.entries(others).flatMap(([view, code]) => (code ? `${view}.${code}` : []))].join("*");
}

/** @param {string} kind @param {number} colour @param {number[]} numbers */
function encode(kind, colour, numbers, label = "") {
  const digits = numbers.map((value) => value.toString(36).padStart(2, "0"));
  return kind + colour.toString(36) + digits.join("") + label.replace(/[_*]/g, " ");
}

/** @param {number} value in thousandths */
const snap = (value) => Math.round(Math.min(999, Math.max(0, value)) / GRID) * GRID;

/** @param {string} kind @param {number} colour @param {number[]} corners */
const mark = (kind, colour, corners, label = "") => encode(kind, colour, corners.map(snap), label);

/** @param {string} colour */
const indexOf = (colour) => (COLOURS.includes(colour) ? COLOURS.indexOf(colour) : TEXT);

/**
 * Sketches one of `PICTURES`.
 * @param {string} view
 * @param {(form: Form) => string} paint
 * @returns {(lengthMax: number) => string} its code, without the smallest marks if a URL has no room for them
 */
export function pictureCoder(view, paint) {
  const sides = [PANE.width, view === "logs" ? PANE.logsHeight : PANE.height];
  /** @type {(pixels: number, index: number) => number} */
  const inPane = (pixels, index) => (1000 * (pixels + PANE.margin)) / sides[index % 2];
  const [width, height] = sides.map((side) => side - 2 * PANE.margin);
  const { shapes, words } = sketchOf(paint({ width, height, colours: PALETTES.dark }));
  /** By mark, bottom first. @type {Map<string, number>} */
  const weights = new Map();
  for (const shape of shapes) {
    weights.set(mark(KINDS[shape.kind], indexOf(shape.colour), shape.corners.map(inPane)), lengthOf(shape));
  }
  for (const { text, colour, x, y, size, anchor } of words) {
    const numbers = [...[x, y].map(inPane).map(snap), 10 * Math.round(size * FONT_SCALE), 10 * ANCHORS.indexOf(anchor)];
    weights.set(encode("t", indexOf(colour), numbers, text), 3 * size);
  }
  /** By mark, the length of the shortest code that has it. */
  const needs = new Map();
  let length = 0;
  for (const [code] of [...weights].sort(([, a], [, b]) => b - a)) {
    length += encodeURIComponent(code.replaceAll(" ", "_")).length + 1;
    needs.set(code, length);
  }
  return (lengthMax) => [...weights.keys()].filter((code) => needs.get(code) <= lengthMax).join("_");
}

/** @param {number} x @param {number} y @param {string} label */
function text(x, y, label) {
  return mark("l", TEXT, [x, y, x, y], label);
}

/**
 * Sketches the row that leads an experiment's results, or that of the chosen measure.
 * @param {{ summaries: VariantSummary[], table: ExperimentTable } | null} results
 * @param {string} [measure]
 */
export function experimentCode(results, measure) {
  if (!results) return "";
  const { rows, lead: first } = results.table;
  const lead = rows.find(({ metric }) => metric === measure) ?? rows[first];
  if (!lead) return "";
  const row = Math.min(240, 820 / lead.cells.length);
  const bars = lead.cells.flatMap(({ text: figure, bar }, index) => {
    const lines = linesOf(results.summaries[index]?.label ?? "", `: ${figure}`, Math.max(1, Math.floor(row / LINE) - 2));
    const top = 140 + index * row;
    const y = top + lines.length * LINE;
    return [
      ...lines.map((line, at) => text(500, top + (at + 0.4) * LINE, line)),
      mark("f", 0, [LEFT, y, LEFT + (bar / 1000) * (1000 - 2 * LEFT), y + Math.min(LINE, row / 5)]),
    ];
  });
  return [text(500, 70, lead.label), ...bars].join("_");
}

/**
 * Wraps a label into at most `count` lines. It is shortened if necessary, so that its ending always shows.
 * @param {string} label
 * @param {string} ending
 * @param {number} count
 * @returns {string[]}
 */
function linesOf(label, ending, count) {
  const whole = label + ending;
  if (whole.length <= LINE_LENGTH) return [whole];
  if (count === 1) return [`${label.slice(0, LINE_LENGTH - ending.length - 1)}…${ending}`];
  const end = label.lastIndexOf(" ", LINE_LENGTH);
  return end < 0 ? linesOf(label, ending, 1) : [label.slice(0, end), ...linesOf(label.slice(end + 1), ending, count - 1)];
}
