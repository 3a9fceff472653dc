/**
 * Keeps a tab's branches and undo stacks in its session storage, so that they outlast a reload.
 *
 * The URL alone decides which run opens. Storage only adds the branches around it, so a record that cannot
 * be read is ignored.
 */

import { hashText } from "../../pure/share/hash.js";
import { withSource } from "../../pure/story/url.js";
import { linkOf, storyKey } from "../branches.js";
import { notesOfRun } from "../slices/notes.js";
import { branchOf } from "../store.js";

/** @import { Branch } from "../branches.js" */
/** @import { App } from "../parts.js" */

/**
 * @typedef {{ title: string, source: string, key: string, link: string }} StoredStory source: without its answer;
 *   link: loads the story again
 * @typedef {object} StoredRun
 * @property {number} run
 * @property {string} cluster
 * @property {StoredStory | null} story
 * @property {ReturnType<typeof ownFields>[]} branches
 * @property {import("../history.js").Stacks} stacks
 * @property {Record<string, string>} notes
 * @typedef {{ shown: number, runs: StoredRun[] }} StoredTab
 */

/** In characters. Browsers allow a tab 2.5 to 5 million, and unfinished lessons and figures need the rest. */
const LENGTH_MAX = 1024 * 1024;

/** The fields of branches and undo steps that list all actions from the start of the run. */
const ACTION_LISTS = new Set(["acts", "result"]);

/**
 * Restores the tab's branches, and stores them from then on. Call it before the first run is opened.
 * @param {Pick<App, "store" | "commands">} app
 * @param {() => Storage} storage throws where storage is blocked
 * @param {string} release another one may have other fields, or replay a run differently
 * @returns {() => void} stops it
 */
export function keepBranches(app, storage, release) {
  const key = `vsr-branches ${release}`;
  const stored = read(storage, key);
  if (stored) void app.commands.send("edit", (controls) => restore(controls, stored));

  let isDue = false;
  const save = () => {
    isDue = false;
    if (branchOf(app.store.state)) write(storage, key, snapshot(app));
  };
  /** @type {unknown[]} */
  let seen = [];
  const unsubscribe = app.store.subscribe((state) => {
    const branch = branchOf(state);
    const watched = [state.run.branches.length, branch?.id, branch?.acts, branch?.telling, state.notes];
    if (watched.every((value, index) => value === seen[index])) return;
    seen = watched;
    if (!isDue) queueMicrotask(save);
    isDue = true;
  });
  // The end of the shown branch moves with every frame, so it is not watched.
  const listener = new AbortController();
  const { signal } = listener;
  const stop = () => {
    unsubscribe();
    listener.abort();
  };
  let left = "";
  const hide = () => {
    save();
    left = recordIn(storage, key);
  };
  // Back may revive this page after a later one has stored more branches, which its next write would discard.
  const show = (/** @type {PageTransitionEvent} */ { persisted }) => {
    if (!persisted || recordIn(storage, key) === left) return;
    stop();
    location.reload();
  };
  addEventListener("pagehide", hide, { signal });
  addEventListener("pageshow", show, { signal });
  return stop;
}

/** @param {import("./commands.js").Controls} controls @param {StoredTab} stored */
function restore({ store, runs, actions }, stored) {
  const branches = stored.runs.flatMap(({ run, cluster, story, branches: own }) =>
    own.map((branch) => ({ ...branch, run, cluster, telling: null, storedStory: story })),
  );
  branches.sort((a, b) => a.id - b.id);
  for (const { run, stacks, notes } of stored.runs) {
    actions.restoreHistory(run, stacks);
    store.notes.restore(notes);
  }
  runs.restore(branches, stored.shown);
}

/** @param {Pick<App, "store" | "commands">} app @returns {StoredTab} with the shown run last */
function snapshot({ store: { state }, commands }) {
  const { branches, branch: shown } = state.run;
  const shownRun = branchOf(state)?.run;
  const roots = branches.filter(({ parent }) => parent === null);
  const runs = roots.map((root) => ({
    run: root.run,
    cluster: root.cluster,
    story: storyOf(root),
    branches: branches.filter(({ run }) => run === root.run).map(ownFields),
    stacks: commands.stacksOf(root.run),
    notes: notesOfRun(state.notes, root.run),
  }));
  runs.sort((a, b) => Number(a.run === shownRun) - Number(b.run === shownRun));
  return { shown, runs };
}

/** @param {Branch} branch @returns the fields that differ among the branches of a run */
const ownFields = ({ run: _run, cluster: _cluster, telling: _telling, storedStory: _story, ...own }) => own;

/** @param {Branch} root @returns {StoredStory | null} */
function storyOf(root) {
  const { telling, storedStory = null } = root;
  if (!telling) return storedStory;
  // A lesson's fix is judged by its attack. Any other story depends only on the actions of its answer.
  const acts = telling.challenge ? root.acts : (telling.given ?? []);
  const link = withSource(linkOf({ ...root, acts }, null), telling);
  return { title: telling.title, source: withSource("", telling), key: storyKey(telling), link };
}

/**
 * Drops the older half of the runs until the rest fits.
 * @param {() => Storage} storage
 * @param {string} key
 * @param {StoredTab} tab
 */
function write(storage, key, tab) {
  for (let count = tab.runs.length; count > 0; count >>= 1) {
    const json = pack({ ...tab, runs: tab.runs.slice(-count) });
    if (json.length > LENGTH_MAX) continue;
    try {
      storage().setItem(key, `${hashText(key + json)} ${json}`);
      return;
    } catch {
      // Storage is full or blocked. The last record, if any, is out of date but still true.
    }
  }
}

/** @param {() => Storage} storage @param {string} key @returns {string} empty if there is none, or storage is blocked */
function recordIn(storage, key) {
  try {
    return storage().getItem(key) ?? "";
  } catch {
    return "";
  }
}

/** @param {() => Storage} storage @param {string} key @returns {StoredTab | null} */
function read(storage, key) {
  const [, checksum, json] = /^(\d+) (.*)$/s.exec(recordIn(storage, key)) ?? [];
  // A branch replays from its parent's checkpoints, so a damaged record could show a wrong state.
  return json && Number(checksum) === hashText(key + json) ? unpack(json) : null;
}

/**
 * A list of actions repeats most of the one before, so it is stored as the length of their common prefix, and the rest.
 * @param {StoredTab} tab
 */
function pack(tab) {
  /** @type {string[]} */
  let previous = [];
  return JSON.stringify(tab, (field, value) => {
    if (!ACTION_LISTS.has(field) || !value) return value;
    let common = 0;
    while (common < previous.length && previous[common] === value[common]) common += 1;
    previous = value;
    return [common, ...value.slice(common)];
  });
}

/** @param {string} json @returns {StoredTab} */
function unpack(json) {
  /** @type {string[]} */
  let previous = [];
  return JSON.parse(json, (field, value) => {
    if (!ACTION_LISTS.has(field)) return value;
    const [common, ...rest] = value;
    previous = [...previous.slice(0, common), ...rest];
    return previous;
  });
}
