/** Draws PRNG streams as SVG: a card for each, with a row of samples per run. Samples that differ are filled. */

import { at, BOLD, fitted, tag } from "../draw/svg.js";
import { box } from "../strip/marks.js";
import { SAMPLES } from "./streams.js";

/**
 * @import { Form } from "../figure/forms.js"
 * @import { Colours } from "../strip/marks.js"
 * @import { Stream, Streams } from "./streams.js"
 */

/** Before scaling. */
const WIDTH = { min: 326, max: 480 };
const SCALE_MAX = 1.15;
const TITLE_HEIGHT = 26;
const CARD = { head: 41, row: 23, foot: 3, padding: 8 };
const GAP = { min: 5, max: 14 };
const CHIP = { left: 72, height: 19, gap: 4 };
const START = { "text-anchor": "start" };
const END = { "text-anchor": "end" };

/** @param {Streams} streams @param {Form} form */
export function drawStreams({ title, names, streams }, form) {
  const { colours } = form;
  const heightOf = (/** @type {number} */ rows) => CARD.head + rows * CARD.row + CARD.foot;
  // Room for two runs keeps the scale when a second one appears.
  const steadyHeight = TITLE_HEIGHT + streams.length * (heightOf(Math.max(2, names.length)) + GAP.min);
  const scale = Math.min(SCALE_MAX, form.width / WIDTH.min, form.height / steadyHeight);
  const width = Math.min(WIDTH.max, form.width / scale - 2);
  const gap = Math.min(GAP.max, GAP.min + (form.height / scale - steadyHeight) / streams.length);
  const height = heightOf(names.length);
  const cards = streams.map((stream, index) => {
    return at({ x: 0, y: TITLE_HEIGHT + index * (height + gap) }, drawStream(stream, names, { width, height }, colours));
  });
  const heading = at({ x: width / 2, y: 0 }, fitted(11, title, 15, width, colours.ink, BOLD));
  const origin = { x: (form.width - width * scale) / 2, y: (form.height - (TITLE_HEIGHT + streams.length * (height + gap)) * scale) / 2 };
  return at(origin, heading + cards.join(""), ` scale(${scale.toFixed(3)})`);
}

/** @param {Stream} stream @param {string[]} names @param {{ width: number, height: number }} size @param {Colours} colours */
function drawStream({ name, seed, subject, samples, verdict, differs }, names, { width, height }, { ink, soft, on, rule, sheet }) {
  const outline = { stroke: differs ? ink : rule, "stroke-width": differs ? 2 : 1 };
  const card = box({ left: 0, right: width, y: height / 2, height }, { rx: 8, fill: sheet, ...outline });
  const half = width / 2 - CARD.padding;
  const left = fitted(13, name, 14.5, half, ink, { ...BOLD, ...START }) + fitted(30, subject, 13, half, soft, START);
  const right = fitted(13, seed, 13, half, soft, END) + (verdict && fitted(30, verdict, 13.5, half, ink, { ...BOLD, ...END }));
  const pitch = (width - CHIP.left - CARD.padding + CHIP.gap) / SAMPLES;
  const rows = samples.map((values, run) => {
    const chips = values.map((value, index) => {
      const isOther = samples.some((others) => others[index] !== value);
      const shape = { left: -(pitch - CHIP.gap) / 2, right: (pitch - CHIP.gap) / 2, y: 0, height: CHIP.height };
      const chip = box(shape, { fill: ink, "fill-opacity": isOther ? 1 : 0.07 });
      const words = fitted(0, value, 13, pitch - CHIP.gap - 6, isOther ? on : ink);
      return at({ x: CHIP.left + index * pitch + shape.right, y: 0 }, chip + words);
    });
    const label = at({ x: CARD.padding, y: 0 }, fitted(0, names[run], 13, CHIP.left - CARD.padding - 4, ink, START));
    return at({ x: 0, y: CARD.head + (run + 0.5) * CARD.row }, label + chips.join(""));
  });
  const head = at({ x: CARD.padding, y: 0 }, left) + at({ x: width - CARD.padding, y: 0 }, right);
  return tag("g", { class: "stream" }, card + head + rows.join(""));
}
