/**
 * How a run is being viewed, as a URL query: `view`, `group`, `poll`, `table`, `ops`, `follow`, `speed`, `idle`, `present`, `card`, `compare` with its two
 * `name`s, and the keys of an experiment or a planted bug. Share adds `panels` and `select`. The fragment holds only the run, so the CLI and older builds read such URLs too.
 */

import { EXPERIMENT_KEYS, parseExperiment, writeExperiment } from "../pure/analysis/experiment.js";
import { parseFollow } from "../pure/analysis/history.js";
import { cursorOf, parseCursor } from "../pure/analysis/poll-cursor.js";
import { onDemand } from "../pure/on-demand.js";
import { scenes } from "../pure/screens.js";
import { speedIn, speedParameters } from "../pure/speed.js";
import { isAboutExecutor } from "../pure/story/playback.js";
import { parseTable, writeTable } from "../pure/table/choice.js";
import { linkOf } from "../state/branches.js";
import { branchOf } from "../state/store.js";
import { cardFollow } from "../state/story/cued-history.js";
import { hasClosedStory } from "../state/story/exit.js";

const KEYS = [
  "view",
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
  "card",
  "panels",
  "select",
  "compare",
  "name",
  ...EXPERIMENT_KEYS,
];
const NAME_LENGTH_MAX = 80;

/**
 * @param {Readonly<import("../state/store.js").State>} state
 * @returns {string} empty for the default view
 */
export function viewQuery(state) {
  const { scene, group, beside, poll, shown, table, follow } = state;
  const query = new URLSearchParams();
  if (scene !== "stage") query.set("view", scene);
  if (group !== null) query.set("group", group);
  const cursor = scene === "executor" && cursorOf({ poll, shown });
  if (cursor) query.set("poll", `${cursor.tick}.${cursor.name}`);
  for (const [key, value] of speedParameters(state)) query.set(key, value);
  if (state.isPresenting) query.set("present", "1");
  writeTable(table, query);
  if (follow !== null && follow !== cardFollow(state)) query.set("follow", follow);
  const branch = branchOf(state);
  if (branch?.telling && hasClosedStory(branch.acts) !== (state.caption === null)) query.set("card", state.caption ? "on" : "off");
  if (scene === "experiment" && state.experiment && branch) writeExperiment(state.experiment, linkOf(branch, null), query);
  if (scene === "bug" && state.planted) {
    const { bug, first, isFixed } = state.planted;
    query.set("bug", bug);
    if (first !== null) query.set("first", String(first));
    if (isFixed) query.set("fixed", "1");
  }
  const other = beside && branchOf(beside.app.store.state);
  if (other) {
    // Base64 keeps the parser of pasted URLs from finding two runs in one URL.
    query.set("compare", btoa(linkOf(other, null)).replaceAll("=", ""));
    for (const name of beside.names) query.append("name", name);
  }
  return query.toString();
}

/** @param {string} search a URL's query @returns {boolean} whether it opens “Plant a bug”, which earlier URLs call `view=fuzz` with a `bug` */
export function isSearchQuery(search) {
  const query = new URLSearchParams(search);
  return query.get("view") === "bug" || (query.has("bug") && (query.get("view") ?? "fuzz") === "fuzz");
}

/**
 * Unknown views and groups are ignored: they must not keep the run from opening.
 * @param {import("../state/parts.js").App} app
 * @param {string} search
 * @param {boolean} isFromStart whether the URL has no position and is not a history entry being revisited, so that a story may choose the
 *   view
 */
export async function showView({ store, now, beside, audience }, search, isFromStart) {
  const query = new URLSearchParams(search);
  const card = query.get("card");
  if (card === "off") audience.hide();
  else if (card === "on") audience.resume();
  else if (branchOf(store.state)?.telling?.cards[Number(card) - 1]) await audience.showCard(Number(card));
  const isOfStory = isAboutExecutor(branchOf(store.state)?.telling);
  const byStory = isFromStart && isOfStory ? "executor" : "stage";
  const scene = isSearchQuery(search) ? "bug" : (scenes().find((each) => each === query.get("view")) ?? (query.has("vary") ? "experiment" : byStory));
  // A story's own view is part of its screen, and needs no Explore.
  if (scene === "executor" && isOfStory) store.change({ scene });
  else store.showScene(scene);
  showPlanted(store, query);
  showExperiment(store, query);
  store.change({ poll: parseCursor(query.get("poll"), store.state.shown) });
  store.setSpeed(speedIn(query));
  store.setPresenting(query.has("present"));
  store.showTable(parseTable(query));
  const group = store.state.frame?.groups.find(({ name }) => name === query.get("group"));
  if (group) now.showGroup(group.name);
  store.showHistory(parseFollow(query) ?? cardFollow(store.state));
  if (query.has("panels") || query.has("select")) {
    const panels = await onDemand("the panels", () => import("./panel-query.js")).catch(() => null);
    panels?.showPanels(store, query);
  }
  const compare = query.get("compare");
  if (!compare) return;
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
  if (experiment && JSON.stringify(experiment) !== JSON.stringify(store.state.experiment)) store.change({ experiment });
}

/** An unchanged search keeps its results. @param {import("../state/store.js").Store} store @param {URLSearchParams} query */
export function showPlanted(store, query) {
  const [bug, digits, old] = [query.get("bug"), query.get("first") ?? "", store.state.planted];
  const [first, isFixed] = [/^\d{1,9}$/.test(digits) ? Number(digits) : null, query.has("fixed")];
  if (bug && !(old?.bug === bug && old.first === first && old.isFixed === isFixed)) store.change({ planted: { bug, first, isFixed }, isPlaying: false });
}

/** @param {string} text base64; anything else is left for the engine to read or reject */
export function decodeCompared(text) {
  try {
    return atob(text);
  } catch {
    return text;
  }
}

/**
 * @param {string} link
 * @param {string} view from `viewQuery`
 * @returns {string} this page's URL for a run
 */
export function pageUrl(link, view) {
  const url = new URL(location.href);
  for (const key of KEYS) url.searchParams.delete(key);
  for (const [key, value] of new URLSearchParams(view)) url.searchParams.append(key, value);
  url.hash = link;
  return url.href;
}
