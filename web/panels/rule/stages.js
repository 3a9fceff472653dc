/** The stages of a rule's check as a list, with a square for each seed. */

import { html, nothing } from "lit";
import { CELL, drawField } from "../../pure/bugs/field.js";
import { counted } from "../../pure/format.js";
import { sizedStep } from "../../pure/rule/status.js";
import { PAGE_PALETTE } from "./decision.js";

/** @import { Exercise } from "../../pure/rule/exercise.js" */
/** @import { RuleInfo, RuleProgress } from "../../pure/types.js" */
/** @import { RuleCheck } from "../../state/analysis/rule-checker.js" */

const ICONS = { waiting: "", running: "M8 4.5V8l2.3 1.6", passed: "M4.6 8.2l2.4 2.4 4.3-5", failed: "M5 5l6 6m0-6-6 6" };
const FIELD_ROWS_MAX = 12;
const FIELD_COLUMNS_MIN = 50;

/** @param {RuleInfo} info @param {Exercise} exercise @param {RuleCheck | undefined} check of the current draft */
export function stageList({ cases, seeds }, { attack }, check) {
  const names = [...(attack ? [attack.name] : []), ...cases, counted(seeds, "random seed")];
  const progress = check?.progress;
  const items = names.map((name, index) => {
    const step = progress?.steps[index];
    // A case can fail before what its name describes, so the engine renames it.
    const isRenamed = step?.stage === "case" && step.state === "failed";
    return stageItem(isRenamed ? step.name : name, step?.state, check);
  });
  const all = [...items, sizedStage(check)];
  return html`<ol class="stages" aria-label="Stages">${all}</ol>${progress ? seedSquares(progress) : nothing}`;
}

/** @param {RuleCheck | undefined} check */
export function sizedStage(check) {
  const step = sizedStep(check?.progress);
  return step ? stageItem(step.name, step.state, check) : nothing;
}

/** @param {string} name @param {keyof typeof ICONS | undefined} reported @param {RuleCheck | undefined} check */
export function stageItem(name, reported, check) {
  const state = !reported || (reported === "running" && !check?.isRunning) ? "waiting" : reported;
  return html`<li class=${state}>
    <svg viewBox="0 0 16 16" role="img" aria-label=${state}><circle cx="8" cy="8" r="7.3" /><path d=${ICONS[state]} /></svg>
    ${name}
  </li>`;
}

/** @param {RuleProgress} progress */
export function seedSquares({ steps, seeds, seeds_passed: passed }) {
  const state = steps.find(({ stage }) => stage === "seeds")?.state;
  if (state === "waiting") return nothing;
  const outcomes = Array(seeds).fill("not run").fill("passed", 0, passed);
  if (state === "failed") outcomes[passed] = "failed";
  const columns = FIELD_COLUMNS_MIN * Math.ceil(seeds / FIELD_COLUMNS_MIN / FIELD_ROWS_MAX);
  return html`<svg class="seeds" viewBox="0 0 ${columns * CELL} ${Math.ceil(seeds / columns) * CELL}" role="img"
    aria-label="${counted(passed, "seed")} passed"><g .innerHTML=${drawField(outcomes, PAGE_PALETTE, -1, columns)}></g></svg>`;
}
