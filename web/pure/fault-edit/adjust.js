/** Reads the options of a figure with `adjust`, and words its sentence. The engine reads the attribute itself. */

import { measureIn } from "../analysis/experiment.js";
import { isOn } from "../embed-options.js";
import { durationText, listText } from "../format.js";
import { figureOf } from "../share/figure.js";
import { valueText } from "./grid.js";
import { FIGURE_MEASURES, MEASURES } from "./measures.js";

/** @import { FigureSlider, RunOutcome } from "../types.js" */
/** @import { Measure } from "./measures.js" */

/** @typedef {{ adjust: string, from: number, to: number, group: string, measure: Measure }} AdjustOptions */

/** That of an element without `height`. */
export const ADJUST_HEIGHT = 500;
const EXCLUDED = ["vary", "compare", "bug", "rule"];

/** @param {URLSearchParams} options @returns {AdjustOptions} throws a message for the author */
export function readAdjustOptions(options) {
  const excluded = isOn(options, "steps") ? "steps" : EXCLUDED.find((key) => options.has(key));
  if (excluded) throw new Error(`adjust cannot be combined with ${excluded}`);
  const { from, to, error } = figureOf(options);
  if (error) throw new Error(error);
  if (!Number.isFinite(to)) throw new Error('adjust needs the last tick of the run, such as to="1500"');
  if (from === to) throw new Error(`to (${to}) must be after from (${from})`);
  const name = measureIn(options) || MEASURES[0].name;
  const measure = FIGURE_MEASURES.find((each) => each.name === name);
  if (!measure) throw new Error(`adjust has no measure "${name}". Use one of ${FIGURE_MEASURES.map((each) => each.name).join(", ")}`);
  return { adjust: options.get("adjust") ?? "", from: from ?? 0, to, group: options.get("group") ?? "", measure };
}

/** @param {FigureSlider} slider @param {Measure} measure */
export const curveTitle = ({ label }, measure) => `${measure.label}, by ${label.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())}`;

/**
 * States what one replay measured, and no cause.
 * @param {FigureSlider} slider
 * @param {{ value: number, outcome: RunOutcome }} replay
 * @param {Measure} measure
 * @returns {{ subject: string, result: string, rest: string }} such as `Partition of 4.2 s:`, its measure, and the other rows
 */
export function sentenceOf({ lead, unit }, { value, outcome }, measure) {
  const others = MEASURES.filter((each) => each !== measure).map((each) => each.phrase(outcome));
  return {
    subject: `${lead} ${valueText(unit, value)}:`,
    result: `${measure.phrase(outcome)}.`,
    rest: `In ${durationText(outcome.ticks)}: ${listText(others.toReversed())}.`,
  };
}
