/** The requests, progress and results of work on many runs. They outlive the screen that shows them. The jobs are in `state/analysis/`. */

import { FIRST_EXERCISE } from "../../pure/rule/exercise.js";
import { Slice } from "./slice.js";

/** @import { ExperimentRequest } from "../../pure/analysis/experiment.js" */
/** @import { BugTask } from "../../pure/routes.js" */
/** @import { Exercise } from "../../pure/rule/exercise.js" */
/** @import { CrashTest } from "../analysis/crash-tester.js" */
/** @import { Selected } from "../analysis/examiner.js" */
/** @import { ExperimentState } from "../analysis/experimenter.js" */
/** @import { Estimate } from "../analysis/failure-estimator.js" */
/** @import { Sweep } from "../analysis/fuzzer.js" */
/** @import { Comparison } from "../analysis/planter.js" */
/** @import { RuleCheck } from "../analysis/rule-checker.js" */
/** @import { SearchState } from "../analysis/search.js" */

/**
 * @typedef {object} Planted
 * @property {string} bug the id of a preset or of a rule
 * @property {number | null} first the first seed; null for a random one
 * @property {boolean} isFixed
 */

/**
 * @typedef {object} JobsState
 * @property {Planted | null} planted what “Plant a bug” is asked to run
 * @property {Sweep | null} plantedSweep
 * @property {Comparison | null} comparison of its selected failure, once that is shrunk
 * @property {Exercise} exercise what “Write a rule” shows
 * @property {Map<string, string>} ruleDrafts by exercise, also of a story's cards
 * @property {Map<string, RuleCheck>} ruleChecks the latest of each exercise
 * @property {Sweep | null} sweep of “Fuzz this run”
 * @property {SearchState | null} search
 * @property {CrashTest | null} crashes
 * @property {ExperimentRequest | null} experiment what “Compare settings” is asked to run
 * @property {ExperimentState | null} experimentState
 * @property {string} experimentError why the latest request was rejected
 * @property {Estimate | null} estimate of the failure probability
 * @property {Partial<Record<BugTask, Selected | null>>} selected the result that each task shows in detail
 * @property {Partial<Record<BugTask, Record<string, string>>>} forms the fields that the visitor has changed
 */

/** @returns {JobsState} */
const initial = () => ({
  planted: null,
  plantedSweep: null,
  comparison: null,
  exercise: FIRST_EXERCISE,
  ruleDrafts: new Map(),
  ruleChecks: new Map(),
  sweep: null,
  search: null,
  crashes: null,
  experiment: null,
  experimentState: null,
  experimentError: "",
  estimate: null,
  selected: {},
  forms: {},
});

/** @extends {Slice<JobsState>} */
export class JobsSlice extends Slice {
  /** @param {() => void} onChange */
  constructor(onChange) {
    super(initial(), onChange);
  }

  /**
   * An unchanged request keeps its results.
   * @param {Omit<Planted, "first"> & Partial<Planted>} request without `first`, the same bug keeps its seeds
   */
  plant({ bug, isFixed, first: given }) {
    const old = this.value.planted?.bug === bug ? this.value.planted : null;
    const first = given === undefined ? (old?.first ?? null) : given;
    if (old?.first !== first || old.isFixed !== isFixed) this.set({ planted: { bug, first, isFixed } });
  }

  /** @param {Comparison["watched"]} watched null returns to the search */
  watchPlanted(watched) {
    this.update("comparison", { watched });
  }

  /** @param {Exercise} exercise */
  openExercise(exercise) {
    this.set({ exercise });
  }

  /** @param {string} id of an exercise @param {string} text */
  draftRule(id, text) {
    this.set({ ruleDrafts: new Map(this.value.ruleDrafts).set(id, text) });
  }

  /** Runs it again even if it is unchanged. @param {ExperimentRequest} request */
  requestExperiment(request) {
    this.set({ experiment: { ...request } });
    this.fillForm("experiment", { distribution: "" });
  }

  /** @param {BugTask} task @param {Record<string, string>} fields */
  fillForm(task, fields) {
    const { forms } = this.value;
    this.set({ forms: { ...forms, [task]: { ...forms[task], ...fields } } });
  }

  /**
   * For a job: changes its state, unless that was discarded.
   * @template {"plantedSweep" | "comparison" | "sweep" | "crashes" | "estimate"} Key
   * @param {Key} key
   * @param {Partial<NonNullable<JobsState[Key]>>} change
   */
  update(key, change) {
    if (this.value[key]) this.set({ [key]: { ...this.value[key], ...change } });
  }
}
