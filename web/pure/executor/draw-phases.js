/** Draws the phases of a tick as SVG: a numbered row for each, with what happened in it. */

import { at, BOLD, fitted, line, tag, text, textWidth } from "../draw/svg.js";
import { box } from "../strip/marks.js";

/**
 * @import { Form } from "../figure/forms.js"
 * @import { Colours } from "../strip/marks.js"
 * @import { Phase, Phases } from "./phases.js"
 */

/** Before scaling. */
const WIDTH = { min: 326, max: 470 };
const SCALE_MAX = 1.15;
const TITLE_HEIGHT = 26;
const LINE = 17;
const GAP = 4;
/** Above and below a row's lines, together. */
const PADDING = { min: 10, max: 26 };
/** Where a row's number, name and facts are. */
const COLUMNS = { number: 17, name: 33, facts: 139 };
const FACT_SIZE = 13.5;
/** The scale has room for this many lines, so that it is the same for most ticks. */
const STEADY_LINES = 11;
const START = { "text-anchor": "start" };

/** @param {Phases} phases @param {Form} form */
export function drawPhases({ title, phases }, form) {
  const { colours } = form;
  const lines = phases.reduce((sum, phase) => sum + phase.lines, 0);
  const heightOf = (/** @type {number} */ count, /** @type {number} */ padding) => TITLE_HEIGHT + count * LINE + phases.length * (padding + GAP);
  const steadyLines = Math.max(lines, STEADY_LINES);
  const scale = Math.min(SCALE_MAX, form.width / WIDTH.min, form.height / heightOf(steadyLines, PADDING.min));
  const width = Math.min(WIDTH.max, form.width / scale - 2);
  const padding = Math.min(PADDING.max, (form.height / scale - heightOf(lines, 0)) / Math.max(1, phases.length));
  let top = TITLE_HEIGHT;
  const rows = phases.map((phase, index) => {
    const height = phase.lines * LINE + padding;
    const row = at({ x: 0, y: top + height / 2 }, drawPhase(phase, index + 1, { width, height }, colours));
    // The link between two numbers says that the phases are a sequence.
    const link = index > 0 ? line(`M${COLUMNS.number} ${top - GAP}v${GAP}`, colours.soft, 1.5) : "";
    top += height + GAP;
    return link + row;
  });
  const heading = at({ x: width / 2, y: 0 }, fitted(11, title, 15, width, colours.ink, BOLD));
  // It starts at the same height in most ticks, so that it does not jump between steps.
  const origin = { x: (form.width - width * scale) / 2, y: Math.max(0, (form.height - heightOf(steadyLines, PADDING.max) * scale) / 2) };
  return at(origin, heading + rows.join(""), ` scale(${scale.toFixed(3)})`);
}

/** @param {Phase} phase @param {number} number @param {{ width: number, height: number }} size @param {Colours} colours */
function drawPhase({ name, state, facts, idle, lines }, number, { width, height }, colours) {
  const { ink, soft, on, rule, sheet } = colours;
  const [isCurrent, isAhead] = [state === "current", state === "ahead"];
  const outline = { stroke: isCurrent ? ink : rule, "stroke-width": isCurrent ? 2 : 1, "stroke-dasharray": isAhead && "4 3" };
  const card = box({ left: 0, right: width, y: 0, height }, { rx: 8, fill: isAhead ? "none" : sheet, ...outline });
  const disc = tag("circle", { r: 9.5, fill: isCurrent ? ink : "none", stroke: isAhead ? rule : ink });
  const badge = at({ x: COLUMNS.number, y: 0 }, disc + text(0, number, 12.5, isCurrent ? on : isAhead ? soft : ink, BOLD));
  const label = fitted(0, name, 14, COLUMNS.facts - COLUMNS.name - 12, isAhead ? soft : ink, { ...BOLD, ...START });
  const left = COLUMNS.facts + (width - WIDTH.min) / 4;
  const room = width - left - 6;
  const told = facts.map((labels, index) => {
    const words = labels.find((each) => textWidth(each, FACT_SIZE) <= room) ?? labels.at(-1) ?? "";
    return fitted((index - (lines - 1) / 2) * LINE, words, FACT_SIZE, room, ink, START);
  });
  const content = told.join("") || (isAhead ? "" : fitted(0, idle, FACT_SIZE, room, soft, START));
  return tag("g", { class: `phase ${state}` }, card + badge + at({ x: COLUMNS.name, y: 0 }, label) + at({ x: left, y: 0 }, content));
}
