/** Decides what a drawing of messages is about. Whatever does not belong to its subject is faded. */

import { distanceTo, episodesOf, nearest } from "./episodes.js";

/** @import { Arrow, LaneDecision, LaneWait } from "../engine-types.js" */
/** @import { Range } from "../timeline/types.js" */
/** @import { Episode } from "./episodes.js" */
/** @import { Focus, Recording } from "./types.js" */

/**
 * @typedef {Arrow | LaneWait | LaneDecision} Mark
 * @typedef {object} Subject
 * @property {Episode | undefined} episode
 * @property {string} name such as `op 3`; empty if every op is emphasised
 * @property {boolean} isCalm whether there is room to name what is faded
 * @property {(mark: Mark) => boolean} includes
 */

/** Every op is emphasised if there are only this many counted messages, or this many pixels for each. */
const CALM = { count: 24, spacing: 24 };

/** @param {LaneWait} wait */
export function waitKey({ lane, kind, from, op, topic }) {
  // A client learns its op only with the reply.
  return `wait ${lane} ${kind} ${topic} ${from} ${kind === "reply" ? "" : op}`;
}

/** @param {number} event */
export const decisionKey = (event) => `decision ${event}`;

/** @param {Mark} mark */
function keyOf(mark) {
  if ("sent" in mark) return mark.key;
  return "tick" in mark ? decisionKey(mark.event) : waitKey(mark);
}

/** @param {Mark} mark */
function tickOf(mark) {
  if ("sent" in mark) return mark.sent;
  return "tick" in mark ? mark.tick : mark.from;
}

const lanesOf = (/** @type {Mark} */ mark) => ("sent" in mark ? [mark.from, mark.to] : [mark.lane]);

/**
 * Every replica tells every other of a view change, but in a large cluster only what the next primary hears is worth
 * following.
 */
function isAside(/** @type {Mark} */ mark, /** @type {number} */ replicas) {
  if (!("sent" in mark) || mark.topic !== "view-change" || replicas <= 3) return false;
  return mark.kind !== "StartView" && mark.to !== String(mark.primary);
}

/** @param {Recording} run @param {number | null | undefined} op @returns {(mark: Mark) => boolean} */
function aboutOp(run, op) {
  const requests = [...run.breakdowns.values()].flatMap((breakdown) => (breakdown.op === op ? breakdown.requests : []));
  return (mark) => {
    // Other messages name an op too, such as the head of a log, but do not carry it.
    const carriesOp = mark.topic === "commit" || mark.kind === "RepairPrepare";
    return (carriesOp && mark.op !== null && mark.op === op) || ("sent" in mark && requests.includes(mark.key));
  };
}

/** @param {Episode[]} episodes @param {Range} range @returns {Episode[]} with whole and slow commits before others */
function ranked(episodes, range) {
  const score = (/** @type {Episode} */ { from, to }) => (to > range.to ? 0 : to - Math.max(from, range.from));
  const commits = episodes.filter(({ topic }) => topic === "commit").sort((a, b) => score(b) - score(a));
  return [...episodes.filter(({ topic }) => topic !== "commit"), ...commits];
}

/**
 * @param {Recording} run
 * @param {Range} range
 * @param {Focus} focus
 * @param {number} length of the axis
 * @returns {Subject}
 */
export function subjectOf(run, range, focus, length) {
  const episodes = episodesOf(run).filter(({ to }) => to > range.from);
  const all = ranked(episodes, range);
  const marks = [...run.arrows, ...run.waits, ...run.decisions];
  const selected = focus.key ? marks.find((mark) => keyOf(mark) === focus.key) : undefined;
  const op = focus.op ?? (selected?.topic === "commit" ? selected.op : null);
  const isAboutOp = aboutOp(run, op);
  const events = new Set(focus.events);
  const isFollowed = (/** @type {Mark} */ mark) => isAboutOp(mark) || events.has(mark.event ?? -1);
  const counted = run.arrows.filter(({ effect }) => effect === "counted");
  const isCalm = counted.length <= Math.max(CALM.count, length / CALM.spacing);
  if (marks.some(isFollowed)) {
    const episode = all.find(({ topic, reply }) => topic === "commit" && reply?.op === op);
    return { episode, name: op === null ? "the violation" : `op ${op}`, isCalm, includes: isFollowed };
  }
  const related = all.filter(({ topic }) => topic === selected?.topic);
  const main = (selected && nearest(related, tickOf(selected))) ?? all.at(0);
  const firstPrepare = run.arrows.find(({ kind, sent }) => kind === "Prepare" && sent >= range.from);
  const mainOp = main ? main.reply?.op : firstPrepare?.op;
  const isMainOp = aboutOp(run, mainOp);
  const includes = (/** @type {Mark} */ mark) => {
    if (run.isEssential || mark === selected || isMainOp(mark)) return true;
    if (mark.topic === "heartbeat" || isAside(mark, run.replicas)) return false;
    if (mark.topic === "view-change") return true;
    if (main?.topic !== "repair") return isCalm || (mark.topic === "repair" && main?.topic !== "view-change");
    if (mark.topic === "repair") return isCalm || lanesOf(mark).includes(main.lane);
    // All that its disk does meanwhile counts towards the repair's time.
    const isDuring = distanceTo(main, tickOf(mark)) === 0;
    return isDuring ? mark.kind === "disk" && lanesOf(mark).includes(main.lane) : isCalm;
  };
  const commit = isCalm || !mainOp ? "" : `op ${mainOp}`;
  const names = { "view-change": "the view change", repair: `R${main?.lane}’s repair`, commit };
  return { episode: main, name: names[main?.topic ?? "commit"], isCalm, includes };
}
