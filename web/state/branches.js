/**
 * The tree of branches: each a list of acts, with the place where it left its parent. Acting in the past adds one and
 * keeps the old future. Pure transitions: must never know the store or the simulator.
 */

import { counted, secondsText } from "../pure/format.js";
import { actsUpTo, comparePositions, mergeLink, positionText, tickOf } from "../pure/link.js";
import { withSource } from "../pure/story/url.js";

/**
 * @typedef {import("../pure/link.js").Position} Position
 * @typedef {Pick<import("../pure/types.js").Moment, "kind" | "tick" | "step" | "view" | "number"> & { group: string | null }} Mark
 * @typedef {object} Branch
 * @property {number} id
 * @property {string} name in plain words
 * @property {string} cluster the link of its run without acts
 * @property {number} run branches of one run share an engine; another run has another number
 * @property {import("../pure/types.js").Telling | null} telling the words of its run, where it has some
 * @property {import("./run/stored-branches.js").StoredStory | null} [storedStory] after a reload, stands for
 *   `telling` until that is loaded
 * @property {number | null} parent
 * @property {{ played: number, horizon: number }} [edit] it is a later version of its parent, and is listed in its place.
 *   It began with its `live` at the horizon of a preview, beyond what had been played
 * @property {boolean} [hasNewActs] it has actions that no edit was made from, so it is always listed
 * @property {Position} fork where it left its parent
 * @property {string[]} acts all of them, from the start of the run
 * @property {Position} live the farthest place reached
 * @property {Mark[]} marks the views and violations after the fork; appended to in place
 */

/**
 * @param {number} id
 * @param {number} run
 * @param {string} cluster
 * @param {string[]} acts
 * @param {string} name
 * @param {import("../pure/types.js").Telling | null} telling
 * @returns {Branch} the first branch of a run
 */
export function rootBranch(id, run, cluster, acts, name, telling = null) {
  const start = { tick: 0, step: 0 };
  return { id, run, name, cluster, telling, parent: null, fork: start, acts, live: start, marks: [] };
}

/**
 * @param {Branch} parent
 * @param {number} id
 * @param {Position} at
 * @param {string} name
 * @returns {Branch} a branch that leaves `parent` at a place, with the acts done until then
 */
export function forkBranch(parent, id, at, name) {
  return {
    id,
    run: parent.run,
    name,
    cluster: parent.cluster,
    telling: parent.telling,
    parent: parent.id,
    fork: at,
    acts: actsUpTo(parent.acts, at.tick),
    live: at,
    marks: [],
  };
}

/**
 * Names a branch after its actions. The latest comes first, because branches share their earlier ones.
 * @param {string[]} acts at least one, with their ticks
 * @param {(action: string) => string} describe
 * @param {{ words: string, count: number }} [latest] if the last `count` actions were one step, with a name of its own
 * @returns {string} `restart R0 at 3.00 s, after crash R0`
 */
export function nameAfterActions(acts, describe, latest) {
  const wordsOf = (/** @type {string} */ act) => describe(act.slice(act.indexOf(".") + 1));
  const last = acts[acts.length - 1];
  const { words, count } = latest ?? { words: wordsOf(last), count: 1 };
  const name = `${words} at ${secondsText(tickOf(last))}`;
  const earlier = acts.slice(0, -count);
  if (earlier.length === 0) return name;
  return `${name}, after ${earlier.length === 1 ? wordsOf(earlier[0]) : counted(earlier.length, "action")}`;
}

/**
 * @param {Branch} branch
 * @param {Position | null} at nothing for the run alone
 * @returns {string} the link that plays it
 */
export function linkOf(branch, at) {
  return mergeLink(branch.cluster, { act: branch.acts.join("_") || null, at: at === null ? null : positionText(at) });
}

/**
 * @param {Branch[]} branches
 * @param {number} id
 * @returns {Branch}
 */
export function branchWith(branches, id) {
  const found = branches.find((branch) => branch.id === id);
  if (!found) throw new Error(`no branch ${id}`);
  return found;
}

/**
 * @param {Branch[]} branches
 * @param {number} id
 * @returns {Branch[]} from the root down to the branch itself
 */
export function pathTo(branches, id) {
  /** @type {Branch[]} */
  const path = [];
  // A parent is listed before its children.
  for (const branch of branches.toReversed()) if (branch.id === (path.length === 0 ? id : path.at(-1)?.parent)) path.push(branch);
  return path.reverse();
}

/**
 * @param {Branch[]} branches
 * @param {number} shown
 * @returns {Branch[]} without the other versions of the shown one. Of any other edited branch, it has the newest version,
 *   and the one from which the shown branch was forked
 */
export function listedBranches(branches, shown) {
  /** @type {Map<number | null, number>} */
  const originals = new Map();
  for (const { id, parent, edit } of branches) originals.set(id, (edit && originals.get(parent)) || id);
  const lastOfEach = (/** @type {Branch[]} */ list) => new Map(list.map(({ id }) => [originals.get(id), id]));
  const [newest, onPath] = [lastOfEach(branches), lastOfEach(pathTo(branches, shown))];
  newest.delete(originals.get(shown));
  return branches.filter(({ id, hasNewActs }) => hasNewActs || [newest, onPath].some((chosen) => chosen.get(originals.get(id)) === id));
}

/** @param {Branch} branch @returns {number} its farthest tick, or for an edit that has not passed its horizon, that before the edit */
export const playedOf = ({ live, edit }) => (edit?.horizon === live.tick ? edit.played : live.tick);

/**
 * @param {Branch[]} branches
 * @param {number} id
 * @returns {import("../sim/checkpoints.js").Ancestor[]} whose checkpoints are this branch's past, and until when
 */
export function lineageOf(branches, id) {
  const path = pathTo(branches, id);
  let until = Number.POSITIVE_INFINITY;
  const lineage = [];
  for (let index = path.length - 1; index >= 0; index -= 1) {
    const branch = path[index];
    if (!branch) continue;
    lineage.push({ branch: branch.id, until });
    // Inside a tick that is under way, only the ticks before it are shared.
    until = Math.min(until, branch.fork.step > 0 ? branch.fork.tick - 1 : branch.fork.tick);
  }
  return lineage;
}

/**
 * Marks along the line from the root, each branch until the next one leaves it.
 * @param {Branch[]} branches
 * @param {number} id
 * @param {string | null} group what is about another one is left out; nothing is, if none is given
 * @returns {{ marks: Mark[] }}
 */
export function historyOf(branches, id, group = null) {
  const path = pathTo(branches, id);
  /** @type {Mark[]} */
  const marks = [];
  const isHere = (/** @type {{ group: string | null }} */ each) => group === null || each.group === null || each.group === group;
  path.forEach((branch, index) => {
    const fork = path[index + 1]?.fork;
    const isShared = (/** @type {Position} */ at) => !fork || comparePositions(at, fork) <= 0;
    for (const mark of branch.marks) if (isShared(mark) && isHere(mark)) marks.push(mark);
  });
  return { marks };
}

/**
 * @param {Branch[]} branches
 * @param {number} id
 * @param {Partial<Branch>} change
 * @returns {Branch[]}
 */
export function changeBranch(branches, id, change) {
  return branches.map((branch) => (branch.id === id ? { ...branch, ...change } : branch));
}

/**
 * @param {import("../pure/types.js").Telling} telling
 * @returns {string} what tells it apart from other stories of the same cluster: its source, and its chosen answer
 */
export function storyKey(telling) {
  return `${withSource("", telling)} ${telling.given ?? ""}`;
}

/**
 * @param {Branch[]} branches
 * @param {string} cluster
 * @param {string[]} acts
 * @param {import("../pure/types.js").Telling | null} telling
 * @returns {Branch | undefined} the newest branch that plays exactly this run
 */
export function findBranch(branches, cluster, acts, telling) {
  const hasStory = (/** @type {Branch} */ { storedStory, telling: own }) => {
    if (storedStory) return telling !== null && storedStory.key === storyKey(telling);
    return own?.words === telling?.words && own?.name === telling?.name;
  };
  const hasActs = (/** @type {Branch} */ branch) => branch.acts.join() === acts.join();
  return branches.findLast((branch) => branch.cluster === cluster && hasActs(branch) && hasStory(branch));
}
