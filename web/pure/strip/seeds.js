/** The Overviews of several runs, one under the other, each with its hash. They show what a seed decides. */

import { secondsText } from "../format.js";
import { at, BOLD, fitted } from "../draw/svg.js";
import { drawOverview, overviewHeight } from "./draw.js";
import { box, label } from "./marks.js";
import { readOverview } from "./picture.js";

/**
 * @import { Form } from "../figure/forms.js"
 * @import { Source } from "../share/pictures.js"
 * @import { Strip } from "../types.js"
 * @typedef {{ name: string, hash: string, strip: Strip }} SeededRun
 */

/** Before scaling. */
const WIDTH = { min: 340, max: 680 };
const SCALE_MAX = 1.5;
const LANE = { min: 15, max: 22 };
const HEADING_HEIGHT = 28;
const PADDING = 8;
const HASH_DIGITS = 8;

/** @param {Source} source @param {string} name @returns {SeededRun} from its start to where it stands */
export function readSeed(source, name) {
  const { tick, hash } = source.frame();
  const [{ strip }] = readOverview(source, { from: 0, to: Math.max(1, tick) }, false).runs;
  // Faults, roles and replies are enough to tell two runs apart.
  return { name, hash: hash.slice(0, HASH_DIGITS), strip: { ...strip, timeouts: [], outages: [] } };
}

/** @param {SeededRun} run @param {SeededRun} first */
function hashText(run, first) {
  if (run === first) return `hash ${run.hash}`;
  return `${run.hash === first.hash ? "same" : "different"} hash ${run.hash}`;
}

/** @param {SeededRun[]} runs @param {Form} form */
export function drawSeeds(runs, form) {
  const { colours } = form;
  const pitchWith = (/** @type {number} */ lane) => {
    return HEADING_HEIGHT + overviewHeight([{ strip: runs[0].strip, rows: 0 }], lane) + 2 * PADDING;
  };
  const share = form.height / runs.length;
  const scale = Math.min(SCALE_MAX, form.width / WIDTH.min, share / pitchWith(LANE.min));
  const width = Math.min(WIDTH.max, form.width / scale - 2);
  const pitch = Math.min(pitchWith(LANE.max), share / scale);
  const inner = { width: width - 2 * PADDING, height: pitch - HEADING_HEIGHT - 2 * PADDING + 0.5 };
  const sheet = { left: 0, right: width, y: (pitch - PADDING) / 2, height: pitch - PADDING };
  const cards = runs.map((run, index) => {
    const overview = { runs: [{ strip: run.strip, rows: 0 }], range: { from: 0, to: Math.max(1, run.strip.now) } };
    const parts = [
      box(sheet, { rx: 10, fill: colours.sheet, stroke: colours.rule }),
      at({ x: PADDING, y: 0 }, fitted(15, run.name, 15, width * 0.4, colours.ink, { ...BOLD, "text-anchor": "start" })),
      label(width - PADDING, 15, hashText(run, runs[0]), 14, colours.ink, { ...BOLD, "text-anchor": "end" }),
      at({ x: PADDING, y: HEADING_HEIGHT }, drawOverview(overview, { ...inner, colours, hasKey: false }).markup),
    ];
    return at({ x: 0, y: index * pitch + PADDING / 2 }, parts.join(""));
  });
  const origin = { x: (form.width - width * scale) / 2, y: (form.height - runs.length * pitch * scale) / 2 };
  return at(origin, cards.join(""), ` scale(${scale.toFixed(3)})`);
}

/** @param {SeededRun[]} runs */
export function seedsText(runs) {
  const sentences = runs.map((run) => {
    const faults = run.strip.faults.map((fault) => `${fault.label} at ${secondsText(fault.from)}`);
    return `${run.name}: ${[...faults, hashText(run, runs[0])].join(", ")}.`;
  });
  return sentences.join(" ");
}
