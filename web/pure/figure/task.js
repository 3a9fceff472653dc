/** The figure of a tab of Find bugs, which shows the tab's own work instead of a run. */

import { writeExperiment } from "../analysis/experiment.js";
import { METRICS } from "../analysis/experiment-text.js";
import { listText } from "../format.js";
import { mergeLink } from "../link.js";
import { ALL_RULES, writeExercise } from "../rule/exercise.js";
import { puzzleOf } from "../rule/review.js";

/**
 * @import { ExperimentRequest } from "../analysis/experiment.js"
 * @import { Exercise } from "../rule/exercise.js"
 * @import { Metric } from "../types.js"
 * @typedef {object} TaskFigure
 * @property {string} link its run
 * @property {URLSearchParams} query the attributes that choose what it shows, which are also keys of the page's URL
 * @property {string} [page] the query and fragment of its fallback link, if they are not those two
 * @property {number} height
 * @property {string} caption the proposed text alternative
 */

/** A rule and a planted bug have runs of their own. */
const NO_RUN = "v=1";
const HEIGHTS = { rule: 600, bug: 720, crashes: 470, experiment: 420 };
/** With more variants than the usual height has room for. */
const VARIANT_HEIGHT = { each: 56, margins: 220 };

/** @param {Exercise} exercise @param {string} draft what its editor holds @returns {TaskFigure} */
export function ruleFigure(exercise, draft) {
  const query = new URLSearchParams();
  writeExercise(puzzleOf(exercise), new Map([[exercise.id, draft]]), query);
  const rules = exercise.rule === ALL_RULES ? "three rules" : `the ${exercise.rule} rule`;
  const caption = `An editor for ${rules} of Viewstamped Replication, with a check by simulation.`;
  return { link: NO_RUN, query, height: HEIGHTS.rule, caption };
}

/** @param {string} bug its id @param {number} first seed @returns {TaskFigure} */
export function bugFigure(bug, first) {
  const query = new URLSearchParams({ bug, first: String(first) });
  return { link: NO_RUN, query, height: HEIGHTS.bug, caption: "A search of many seeds for a planted bug." };
}

/** @param {string} link @param {import("./forms.js").Range} range @returns {TaskFigure} */
export function crashesFigure(link, { from, to }) {
  const query = new URLSearchParams({ show: "crashes", from: String(from) });
  if (Number.isFinite(to)) query.set("to", String(to));
  const caption = "A grid of crashes, with a row for each step of a replica and a column for each way to crash.";
  return { link: mergeLink(link, { at: null, hash: null }), query, height: HEIGHTS.crashes, caption };
}

/** @param {ExperimentRequest} request @param {string[]} variants their labels @param {Metric} measure @returns {TaskFigure} */
export function experimentFigure(request, variants, measure) {
  const query = new URLSearchParams();
  writeExperiment(request, request.base, query, measure);
  const height = Math.max(HEIGHTS.experiment, VARIANT_HEIGHT.margins + variants.length * VARIANT_HEIGHT.each);
  return { link: request.base, query, height, caption: `${METRICS[measure].label} of each run, for ${listText(variants)}.` };
}
