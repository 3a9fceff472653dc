/**
 * How a run is being viewed, as a URL query: `view`, `range`, `group`, `poll`, `table`, `ops`, `follow`, `speed`, `idle`, `present`, `card`, `compare` with its two
 * `name`s, and the keys of an experiment, a planted bug or a rule to write. Share adds `panels` and `select`. `pure/share/url-forms.js` moves the private ones into the fragment.
 */

import { EXPERIMENT_KEYS, measureIn, parseExperiment, writeExperiment } from "../pure/analysis/experiment.js";
import { parseFollow } from "../pure/analysis/history.js";
import { cursorOf, parseCursor } from "../pure/analysis/poll-cursor.js";
import { decodeCompared } from "../pure/link.js";
import { onDemand } from "../pure/on-demand.js";
import { parseView, timelineView, viewOf } from "../pure/routes.js";
import { parseExercise, writeExercise } from "../pure/rule/exercise.js";
import { fragmentForm } from "../pure/share/url-forms.js";
import { speedIn, speedParameters } from "../pure/speed.js";
import { isAboutExecutor } from "../pure/story/playback.js";
import { parseTable, writeTable } from "../pure/table/choice.js";
import { parseRange, rangeText } from "../pure/timeline/range.js";
import { linkOf } from "../state/branches.js";
import { branchOf } from "../state/store.js";
import { cardFollow } from "../state/story/cued-history.js";
import { hasClosedStory } from "../state/story/exit.js";
import { goToCard } from "../state/story/moves.js";
import { currentUrl } from "./current-url.js";

const KEYS = [
  "view",
  "range",
  "group",
  "poll",
  "table",
  "ops",
  "follow",
  "speed",
  "idle",
  "present",
  "bug",
  "first",
  "fixed",
  "rule",
  "expr",
  "review",
  "guess",
  "attack",
  "card",
  "step",
  "panels",
  "select",
  "compare",
  "name",
  "note",
  "subject",
  ...EXPERIMENT_KEYS,
];
const NAME_LENGTH_MAX = 80;

/**
 * @param {Readonly<import("../state/store.js").State>} state
 * @param {import("../pure/routes.js").UrlView} view
 * @returns {string} empty for the default view
 */
export function viewQuery(state, view = viewOf(state.route)) {
  const { group, beside } = state.run;
  const { table, follow } = state.selection;
  const query = new URLSearchParams();
  if (view !== "overview") query.set("view", view);
  if (state.route.range && view === timelineView(state.route)) query.set("range", rangeText(state.route.range));
  if (group !== null) query.set("group", group);
  const cursor = view === "executor" && cursorOf(state);
  if (cursor) query.set("poll", `${cursor.tick}.${cursor.name}`);
  for (const [key, value] of speedParameters(state.playback)) query.set(key, value);
  if (state.route.isPresenting) query.set("present", "1");
  if (state.story.isFixing) query.set("step", "fix");
  writeTable(table, query);
  if (follow !== null && follow !== cardFollow(state)) query.set("follow", follow);
  const branch = branchOf(state);
  if (branch?.telling && hasClosedStory(branch.acts, branch.telling.given) !== (state.story.caption === null)) {
    query.set("card", state.story.caption ? "on" : "off");
  }
  if (view === "experiment" && state.jobs.experiment && branch) {
    writeExperiment(state.jobs.experiment, linkOf(branch, null), query, state.jobs.forms.experiment?.distribution);
  }
  if (view === "bug" && state.jobs.planted) {
    const { bug, first, isFixed } = state.jobs.planted;
    query.set("bug", bug);
    if (first !== null) query.set("first", String(first));
    if (isFixed) query.set("fixed", "1");
  }
  if (view === "rule") writeExercise(state.jobs.exercise, state.jobs.ruleDrafts, query);
  const other = beside && branchOf(beside.app.store.state);
  if (other) {
    // Base64 keeps the parser of pasted URLs from finding two runs in one URL.
    query.set("compare", btoa(linkOf(other, null)).replaceAll("=", ""));
    for (const name of beside.names) query.append("name", name);
  }
  return query.toString();
}

/** @param {URLSearchParams} query @returns {import("../pure/routes.js").UrlView | null} */
function viewIn(query) {
  const view = parseView(query.get("view"));
  if (query.has("bug")) return view ?? "bug";
  if (query.has("rule")) return view ?? "rule";
  return view ?? (query.has("vary") ? "experiment" : null);
}

/** Later URLs arrive without a page load if only their fragment differs, so the load's type says nothing about them. */
let isFirstUrl = true;

/** Chromium can lose the state of a history entry that was written just before a reload. */
function isRevisit() {
  const [load] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const isReloaded = isFirstUrl && load?.type === "reload";
  isFirstUrl = false;
  return history.state !== null || isReloaded;
}

/**
 * Chooses the screen for a run that has just opened.
 * @param {import("../state/parts.js").App} app
 * @param {URLSearchParams} query
 * @param {boolean} isFromStart whether the URL has no position and is not a history entry being revisited, so that a story may choose the
 *   view
 */
export function showRoute({ store, audience }, query, isFromStart) {
  const { telling, cluster, acts = [] } = branchOf(store.state) ?? {};
  const card = query.get("card");
  const isClosed = hasClosedStory(acts, telling?.given);
  const isGuided = Boolean(telling) && card !== "off" && (card === "on" || Boolean(telling?.challenge) || !isClosed);
  store.batch(() => {
    if (isGuided) audience.resume();
    else audience.hide();
    store.story.setFixing(Boolean(telling?.lesson) && query.get("step") === "fix");
    showPlanted(store, query);
    showExercise(store, query, isRevisit());
    showExperiment(store, query);
    store.route.showView(viewIn(query) ?? (isFromStart && isAboutExecutor(telling, cluster) ? "executor" : "overview"));
  });
}

/**
 * Applies the rest of the query. Unknown values are ignored: they must not keep the run from opening.
 * @param {import("../state/run/commands.js").Controls} controls
 * @param {URLSearchParams} query
 */
export async function showView(controls, query) {
  const { store, now } = controls;
  const card = Number(query.get("card"));
  if (branchOf(store.state)?.telling?.cards[card - 1]) await goToCard(controls, card);
  store.selection.selectPoll(parseCursor(query.get("poll"), store.state.run.shown));
  store.route.setRange(parseRange(query.get("range")));
  store.playback.setSpeed(speedIn(query));
  store.route.setPresenting(query.has("present"));
  store.selection.showTable(parseTable(query));
  const group = store.state.run.frame?.groups.find(({ name }) => name === query.get("group"));
  if (group) now.showGroup(group.name);
  store.selection.showHistory(parseFollow(query) ?? cardFollow(store.state));
}

/**
 * Applies the keys that need a download of their own, and so must not hold up the queue.
 * @param {import("../state/parts.js").App} app
 * @param {URLSearchParams} query
 */
export async function showExtras({ store, beside }, query) {
  if (query.has("panels") || query.has("select")) {
    const panels = await onDemand("the panels", () => import("./panel-query.js")).catch(() => null);
    panels?.showPanels(store, query);
  }
  const compare = query.get("compare");
  if (!compare) return beside.close();
  const [here = "This run", there = "Other run"] = query.getAll("name").map((name) => name.slice(0, NAME_LENGTH_MAX));
  await beside.restore(decodeCompared(compare), [here, there]);
}

/**
 * Opens the experiment in the URL. An unchanged one is left alone, so that Back shows its results without rerunning it.
 * @param {import("../state/store.js").Store} store
 * @param {URLSearchParams} query
 */
export function showExperiment(store, query) {
  const branch = branchOf(store.state);
  const experiment = branch && parseExperiment(query, linkOf(branch, null));
  if (!experiment) return;
  if (JSON.stringify(experiment) !== JSON.stringify(store.state.jobs.experiment)) store.jobs.requestExperiment(experiment);
  store.jobs.fillForm("experiment", { distribution: measureIn(query) });
}

/**
 * @param {import("../state/store.js").Store} store
 * @param {URLSearchParams} query
 * @param {boolean} keepsDraft after a reload or Back, the visitor's draft is newer than the URL
 */
export function showExercise({ jobs }, query, keepsDraft) {
  const exercise = parseExercise(query);
  if (!exercise || JSON.stringify(exercise) === JSON.stringify(jobs.value.exercise)) return;
  if (exercise.start !== null && !keepsDraft) jobs.draftRule(exercise.id, exercise.start);
  jobs.openExercise(exercise);
}

/** An unchanged search keeps its results. @param {import("../state/store.js").Store} store @param {URLSearchParams} query */
export function showPlanted(store, query) {
  const [bug, digits] = [query.get("bug"), query.get("first") ?? ""];
  const [first, isFixed] = [/^\d{1,9}$/.test(digits) ? Number(digits) : null, query.has("fixed")];
  if (bug) store.jobs.plant({ bug, first, isFixed });
}

/**
 * @param {string} link
 * @param {string} view from `viewQuery`
 * @returns {string} this page's URL for a run, without a note
 */
export function pageUrl(link, view) {
  const url = currentUrl();
  for (const key of KEYS) url.searchParams.delete(key);
  for (const [key, value] of new URLSearchParams(view)) url.searchParams.append(key, value);
  url.hash = link;
  return fragmentForm(url.href);
}
