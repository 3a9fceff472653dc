/** The field of seeds. Its squares are too small to be buttons, so it is one slider, and a press near a failure selects that. */

import { html } from "lit";
import { CELL, cellCentre, drawField, fieldSize } from "../../pure/bugs/field.js";

/** @typedef {import("../../pure/bugs/field.js").Outcome} Outcome */

const COLOURS = { bad: "var(--bad)", on: "var(--on)", ink: "var(--ink)", rule: "var(--rule)", ok: "var(--ok)" };
/** In pixels. */
const REACH = 14;

/**
 * @param {Outcome[]} outcomes
 * @param {number} first the first seed
 * @param {number} selected an index, or -1
 * @param {((index: number) => void) | null} select null until there is a search
 */
export function seedField(outcomes, first, selected, select) {
  const { width, height } = fieldSize(outcomes.length);
  const picture = html`<svg viewBox="0 0 ${width} ${height}" aria-hidden="true"><g .innerHTML=${drawField(outcomes, COLOURS, selected)}></g></svg>`;
  if (!select) return html`<div class="field">${picture}</div>`;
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
  const [now, last] = [first + Math.max(0, selected), first + outcomes.length - 1];
  return html`<div class="field" role="slider" tabindex="0" aria-label="Seeds ${first} to ${last}" aria-description="Up and Down go to the failures"
    aria-valuemin=${first} aria-valuemax=${last} aria-valuenow=${now} aria-valuetext="Seed ${now}: ${outcomes[now - first]}" @click=${press} @keydown=${move}>${picture}</div>`;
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
