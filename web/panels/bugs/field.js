/** The field of results. Its squares are too small to be buttons, so it is one slider, and a press near a failure selects that. */

import { html, nothing } from "lit";
import { CELL, cellCentre, drawField, fieldSize, SQUARES_MAX, squaresOf } from "../../pure/bugs/field.js";
import { hasRunSeed } from "../../state/analysis/fuzzer.js";

/** @import { Outcome } from "../../pure/bugs/field.js" */
/** @import { Sweep } from "../../state/analysis/fuzzer.js" */

/**
 * @typedef {object} Field runs with consecutive numbers
 * @property {[one: string, many: string]} nouns
 * @property {number} first
 * @property {number} count
 * @property {number[]} failures
 * @property {(number: number) => Outcome} outcomeOf a run that has not failed
 * @property {number | undefined} [selected]
 * @property {((number: number) => void) | undefined} [select]
 */

const COLOURS = { bad: "var(--bad)", on: "var(--on)", ink: "var(--ink)", rule: "var(--rule)", ok: "var(--ok)" };
/** In pixels. */
const REACH = 14;

export function emptyField(count = SQUARES_MAX) {
  return html`<div class="field">${picture(Array(count).fill("not run"), -1)}</div>`;
}

/** @param {Sweep} sweep @param {Field["selected"]} selected @param {Field["select"]} select */
export function seedField(sweep, selected, select) {
  const fixed = new Set(sweep.failedBefore);
  const outcomeOf = (/** @type {number} */ seed) => {
    if (!hasRunSeed(sweep, seed)) return "not run";
    return fixed.has(seed) ? "fixed" : "passed";
  };
  const failures = sweep.found.map(({ seed }) => seed);
  return resultField({ nouns: ["Seed", "Seeds"], first: sweep.first, count: sweep.seeds, failures, outcomeOf, selected, select });
}

/** @param {Field} field */
export function resultField({ nouns: [one, many], first, count, failures, outcomeOf, selected, select }) {
  const failed = new Set(failures.map((number) => number - first));
  const outcomeAt = (/** @type {number} */ index) => (failed.has(index) ? "failed" : outcomeOf(first + index));
  const { size, runs } = squaresOf(count, failed);
  const outcomes = runs.map(outcomeAt);
  const square = selected === undefined ? -1 : Math.floor((selected - first) / size);
  const note = size > 1 ? html`<p class="note">Each square stands for ${size} ${many.toLowerCase()}.</p>` : nothing;
  if (!select) return html`<div class="field">${picture(outcomes, square)}</div>${note}`;
  const { press, move } = handlers(outcomes, square, (index) => select(first + runs[index]));
  const [now, last] = [selected ?? first, first + count - 1];
  return html`<div class="field" role="slider" tabindex="0" aria-label="${many} ${first} to ${last}"
    aria-description="Up and Down go to the failures" aria-valuemin=${first} aria-valuemax=${last} aria-valuenow=${now}
    aria-valuetext="${one} ${now}: ${outcomeAt(now - first)}" @click=${press} @keydown=${move}>${picture(outcomes, square)}</div>${note}`;
}

/** @param {Outcome[]} outcomes @param {number} selected an index, or -1 */
function picture(outcomes, selected) {
  const { width, height } = fieldSize(outcomes.length);
  return html`<svg viewBox="0 0 ${width} ${height}" aria-hidden="true"><g .innerHTML=${drawField(outcomes, COLOURS, selected)}></g></svg>`;
}

/** @param {Outcome[]} outcomes @param {number} selected an index, or -1 @param {(index: number) => void} select */
function handlers(outcomes, selected, select) {
  const press = (/** @type {MouseEvent} */ event) => {
    const matrix = /** @type {HTMLElement} */ (event.currentTarget).querySelector("svg")?.getScreenCTM();
    if (!matrix) return;
    const index = indexAt(outcomes, new DOMPoint(event.clientX, event.clientY).matrixTransform(matrix.inverse()), REACH / matrix.a);
    if (index >= 0) select(index);
  };
  const move = (/** @type {KeyboardEvent} */ event) => {
    const isMarked = (/** @type {Outcome} */ outcome) => outcome === "failed" || outcome === "fixed";
    const index = {
      ArrowLeft: selected - 1,
      ArrowRight: selected + 1,
      ArrowUp: outcomes.findLastIndex((outcome, each) => each < selected && isMarked(outcome)),
      ArrowDown: outcomes.findIndex((outcome, each) => each > selected && isMarked(outcome)),
      Home: 0,
      End: outcomes.length - 1,
    }[event.key];
    if (index === undefined) return;
    event.preventDefault();
    if (outcomes[index]) select(index);
  };
  return { press, move };
}

/** @param {Outcome[]} outcomes @param {{ x: number, y: number }} point @param {number} reach @returns {number} -1 outside the field */
function indexAt(outcomes, point, reach) {
  const distances = outcomes.map((_, index) => {
    const { x, y } = cellCentre(index, outcomes.length);
    return Math.hypot(x - point.x, y - point.y);
  });
  const nearest = (/** @type {number[]} */ among, /** @type {number} */ limit) => (Math.min(...among) <= limit ? among.indexOf(Math.min(...among)) : -1);
  const failure = nearest(
    distances.map((distance, index) => (outcomes[index] === "failed" ? distance : Number.POSITIVE_INFINITY)),
    reach,
  );
  return failure >= 0 ? failure : nearest(distances, CELL);
}
