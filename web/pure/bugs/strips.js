/** Draws a failing run and its shrunk form as run strips on one time axis, with the violation and its outcome. */

import { at, BOLD, line, tag, text, textWidth } from "../draw/svg.js";
import { isBand, isOnLane, TAG_ROW } from "../strip/bands.js";
import { drawOverview, lanesHeight } from "../strip/draw.js";
import { KEY_HEIGHT } from "../strip/key.js";
import { label } from "../strip/marks.js";

/**
 * @typedef {import("../types.js").Strip} Strip
 * @typedef {{ strip: Strip, violator: number | null }} Summary violator: a replica of the violation that ends the run
 * @typedef {import("../strip/marks.js").Colours & { bad: string }} Colours
 * @typedef {{ width: number, lane: number, until: number, hasKey: boolean, hasTagRows: boolean, colours: Colours }} Form
 */

/** Right of the axis, for the violation's mark. */
const MARGIN = 19;
/** The mark stands after the end of its lane, so that it does not cover a new primary. */
const MARK_OFFSET = 9;
const NOTES_HEIGHT = 16;
const NOTE_SIZE = 12.5;
/** The row of step numbers above a strip. */
export const STEPS_HEIGHT = 24;

/** @param {number} replicas @param {number} lane @param {boolean} hasKey the last strip has the key, and a row for notes */
export const runHeight = (replicas, lane, hasKey) => lanesHeight(1 + replicas, lane) + (hasKey ? KEY_HEIGHT + NOTES_HEIGHT : 0);

/**
 * @param {Strip} strip
 * @param {number} end a replica; by default, one past the last
 * @returns {number} the height of the rows above its lane that name partitions and other faults of a running process
 */
export function tagRowsHeight({ faults, replicas }, end = replicas) {
  const lanes = [null, ...Array(end).keys()];
  return TAG_ROW * lanes.filter((id) => faults.some((fault) => isBand(fault) && isOnLane(fault, id))).length;
}

/** @param {Strip} strip @returns {number} crashes, partitions and lost packets */
export const faultCount = ({ faults, brief_faults: brief }) => faults.filter(({ by }) => by !== null).length + brief.reduce((sum, [, count]) => sum + count, 0);

/** @param {number[]} xs of the steps, in order @param {number} width @param {Colours} colours */
function stepNumbers(xs, width, { ink, on }) {
  const radius = STEPS_HEIGHT / 2 - 3;
  // Steps can be a tick apart, so the numbers spread out, and each points at its moment.
  const centres = xs.map((x, index) => {
    const pitch = 2 * radius + 2;
    const limits = [...xs, width - radius + pitch].map((later, next) => later - (next - index) * pitch);
    return Math.max(radius + index * pitch, Math.min(x, ...limits.slice(index)));
  });
  const numbers = centres.map((x, index) => {
    const disc = tag("circle", { r: radius, fill: ink }) + text(0, `${index + 1}`, NOTE_SIZE, on, BOLD);
    return line(`M${x.toFixed(1)} -7L${xs[index].toFixed(1)} 2v8`, ink, 1.5) + at({ x, y: -radius - 5 }, disc);
  });
  return numbers.join("");
}

/**
 * @param {Summary} summary
 * @param {Form} form
 * @param {import("../types.js").WhatHappened | null} [outcome] its headline is written above the strip
 * @param {number[]} [steps] the ticks to number, in place of that headline
 * @returns {string} SVG markup
 */
export function drawRun({ strip, violator }, { width, lane, until, hasKey, hasTagRows, colours }, outcome, steps) {
  // The violator's halt would look like one more injected crash, and it has the violation's mark.
  const faults = strip.faults.filter((fault) => {
    return fault.by !== null || fault.until !== null || !fault.replicas.includes(violator ?? -1);
  });
  // Outages are not what the search is about.
  const run = { strip: { ...strip, faults, outages: [], timeouts: [] }, rows: 0 };
  const tagsAbove = (/** @type {number} */ id) => (hasTagRows && id >= 0 ? tagRowsHeight(strip, id) : 0);
  const height = runHeight(strip.replicas, lane, hasKey) + tagsAbove(strip.replicas) - (hasKey ? NOTES_HEIGHT : 0);
  const drawing = drawOverview({ runs: [run], range: { from: 0, to: until } }, { width: width - MARGIN, height, colours, hasKey });
  const x = (/** @type {number} */ tick) => drawing.xOf({ tick, step: 0 });
  const laneCentre = (/** @type {number} */ id) => (id + 1.5) * lane + tagsAbove(id);
  const end = x(strip.now) + MARK_OFFSET;
  let { markup } = drawing;
  if (violator !== null) {
    const mark = tag("circle", { r: 8, fill: colours.bad, stroke: colours.sheet, "stroke-width": 1.5 }) + text(0, "!", 12, colours.on, BOLD);
    markup += at({ x: end, y: laneCentre(violator) }, mark);
  }
  if (steps) return at({ x: 0, y: STEPS_HEIGHT }, markup + stepNumbers(steps.map(x), width, colours));
  if (outcome && violator !== null) {
    // A bracket leads from the request to the violation.
    const start = outcome.request ? x(outcome.request.from) : end;
    const room = textWidth(outcome.headline, NOTE_SIZE);
    const left = Math.max(0, Math.min((start + end - room) / 2, width - room));
    const rise = outcome.request ? `M${start.toFixed(1)} ${laneCentre(-1)}V-1H` : `M${end.toFixed(1)} -1H`;
    markup += line(`${rise}${end.toFixed(1)}V${laneCentre(violator) - 8}`, colours.bad, 1.3);
    if (outcome.request) markup += at({ x: start, y: laneCentre(-1) }, tag("circle", { r: 3.5, fill: colours.bad }));
    if (room <= width) markup += label(left, -NOTES_HEIGHT / 2 - 1, outcome.headline, NOTE_SIZE, colours.bad, BOLD);
  }
  return at({ x: 0, y: hasKey ? NOTES_HEIGHT : 0 }, markup);
}
