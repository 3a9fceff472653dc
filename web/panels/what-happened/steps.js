/** The table of What happened: a row for each step, with its time, its sentences and a cell for each replica. */

import { html, nothing } from "lit";
import { classMap } from "lit/directives/class-map.js";
import { secondsText } from "../../pure/format.js";
import { hasEntries, timeLabel, withOpLabels } from "../../pure/what-happened/table.js";
import { cellKey, cellRow } from "./cells.js";

/** @import { NarratedStep, WhatHappened } from "../../pure/types.js" */
/** @typedef {{ reached: number, current: number }} Playhead how many steps it has reached, and the step to highlight */
/** @typedef {(tick: number, index?: number) => void} GoTo index: of the step, if one was pressed */

/** With more replicas, a cell has marks without words. */
const WORDED_CELLS_MAX = 5;
/** About as many characters as a tile can show. */
const LABEL_LENGTH_MAX = 6;

/** @param {NarratedStep} step */
export const sentenceSpans = ({ sentences }) => sentences.map(({ text, kind }) => html`<span class=${kind}>${text}</span> `);

/**
 * @param {WhatHappened} result with at least one step
 * @param {Playhead} playhead
 * @param {GoTo} goTo
 */
export function stepTable({ steps, caption }, { reached, current }, goTo) {
  const hasTiles = hasEntries(steps);
  const { cells } = steps[0];
  const labelled = withOpLabels(steps, (label) => [...label].length <= LABEL_LENGTH_MAX);
  const row = (/** @type {NarratedStep} */ step, /** @type {number} */ index) => {
    const isLater = index >= reached;
    const [time, label] = [secondsText(step.tick), timeLabel(step)];
    const name = `Go to ${time}${label === time ? "" : ` (${label})`}${isLater ? ", later in the run" : ""}`;
    // The whole row is the button's target, but its text can still be selected.
    const press = (/** @type {MouseEvent} */ { target }) => {
      if (target instanceof HTMLButtonElement || getSelection()?.type !== "Range") goTo(step.tick, index);
    };
    return html`<li class=${classMap({ later: isLater, current: index === current })}>
      ${step.waits.map((wait) => html`<p class="wait" part="wait">${wait}</p>`)}
      <div class="step" @click=${press}>
        <button class="when num" aria-label=${name}
          aria-describedby="step-${index}" aria-current=${index === current ? "step" : nothing}>${label}</button>
        <span id="step-${index}">${sentenceSpans(step)}</span>
        ${cellRow(step.cells, hasTiles)}
      </div>
    </li>`;
  };
  const classes = { table: true, tiled: hasTiles, marks: cells.length > WORDED_CELLS_MAX };
  return html`<div class=${classMap(classes)} .style=${`--cells: ${cells.length}`}>
    <div class="columns">
      <p>${caption}</p>
      <div class="cells" aria-hidden="true">${cells.map((_, id) => html`<span class="cell">R${id}</span>`)}</div>
    </div>
    <ol aria-label="Steps">${labelled.map(row)}</ol>
    <p class="key" aria-hidden="true">
      ${cellKey(steps)}${reached < steps.length ? html`<span>Grey steps are still to come</span>` : nothing}
    </p>
  </div>`;
}
