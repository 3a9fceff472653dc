/** Replays a run for Share's figures: what happened in it, its script, its strip and its moments. */

import { findWrite, proposedStatements } from "../../pure/figure/ranges.js";
import { MOMENT_KINDS } from "../../pure/figure/statements.js";
import { groupNameOf } from "../../pure/groups.js";
import { actsOf, tickOf } from "../../pure/link.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { recordSamples } from "./record.js";

/**
 * @import { Range } from "../../pure/figure/forms.js"
 * @import { Recording } from "../../pure/figure/steps.js"
 * @import { Frame, Moment, WhatHappened } from "../../pure/types.js"
 * @import { Sim } from "../../sim/engine.js"
 * @typedef {(tick: number) => Promise<Sim | null>} CopyAt
 * @typedef {object} Source
 * @property {string} link without a position
 * @property {string} settings its keys, as a story has them
 * @property {CopyAt} copyAt
 * @property {number} shown the playhead's tick
 * @property {number} live the last tick that has been played, or that the sender's account covers
 * @property {Frame["groups"]} groups
 * @property {string} group the shown one
 * @property {boolean} isGroupChosen whether the author has selected it
 * @property {string} question for What happened
 * @property {number[]} kept the ticks of steps that the author has edited
 */

/** How far the range can reach from the shown tick, past the last action, and around the proposed steps. */
const REACH = { shown: 3000, action: 1100, steps: 200 };
const STRIP_COLUMNS = 250;
/** A write's messages and disk steps end within this time. */
const WRITE_TICKS = 30;
/** Each copy of a long run takes time. */
const EARLIER_COPIES_MAX = 3;

/**
 * @param {Source} source
 * @param {() => boolean} isWanted
 * @returns {Promise<Recording | null>} null if cancelled
 */
export async function recordFigure(source, isWanted) {
  const { link, settings, question } = source;
  const answer = await whatHappenedIn(link, source.live, { question, looksAhead: true }, isWanted);
  if (!answer) return null;
  const toldGroup = groupNameOf(source.groups, answer.group);
  const isAlive = source.groups.some(({ name }) => name === toldGroup);
  const group = isAlive && !source.isGroupChosen && answer.steps.length > 0 ? toldGroup : source.group;
  // The picture of one group would not show what is said about another.
  const happened = isAlive && group !== toldGroup ? { ...answer, steps: [], folded: [], request: null } : answer;
  const acts = actsOf(link);
  const axis = axisFor(source, acts, happened);
  /** @type {CopyAt} */
  const copyAt = async (tick) => {
    const copy = await source.copyAt(tick);
    copy?.selectGroup(group);
    return copy;
  };
  const script = { copyAt: source.copyAt, acts, from: axis.to, end: axis.to, group, cards: [], stops: "" };
  const recorded = await recordSamples(script, isWanted);
  if (!recorded) return null;
  const { samples, sim } = recorded;
  sim.selectGroup(group);
  const strip = sim.strip(axis.from, axis.to, STRIP_COLUMNS);
  const { writes } = sim.frame().data;
  const moments = await momentsOf(sim, copyAt, [source.shown, ...happened.steps.map(({ tick }) => tick)]);
  const write = await writeBeforeFault(copyAt, strip, axis, source.shown);
  const actions = samples.flatMap((sample) => sample.actions);
  return isWanted() ? { settings, actions, answer, happened, strip, moments, writes, write, axis, group } : null;
}

/** @param {Source} source @param {string[]} acts @param {WhatHappened} happened @returns {Range} */
function axisFor({ shown, live, kept }, acts, happened) {
  const ahead = Math.max(live, Math.max(0, ...acts.map(tickOf)) + REACH.action);
  const told = proposedStatements(happened).flatMap(({ tick }) => [tick - REACH.steps, tick + REACH.steps]);
  const ticks = [shown - REACH.shown, Math.min(ahead, shown + REACH.shown), ...told, ...kept];
  return { from: Math.max(1, Math.min(...ticks)), to: Math.max(...ticks) };
}

/**
 * By the end of a busy run, the engine has forgotten its earlier moments.
 * @param {Sim} sim at the end
 * @param {CopyAt} copyAt
 * @param {number[]} ticks whose moments are wanted
 * @returns {Promise<Moment[]>}
 */
async function momentsOf(sim, copyAt, ticks) {
  let moments = sim.moments(0, MOMENT_KINDS);
  for (let copies = 0; copies < EARLIER_COPIES_MAX; copies += 1) {
    const { tick: oldest, number } = moments[0] ?? { tick: 0, number: 0 };
    const forgotten = ticks.filter((tick) => tick > WRITE_TICKS && tick < oldest);
    if (forgotten.length === 0) break;
    const copy = await copyAt(Math.max(...forgotten) + WRITE_TICKS);
    const earlier = copy?.moments(0, MOMENT_KINDS).filter((moment) => moment.number < number) ?? [];
    if (earlier.length === 0) break;
    moments = [...earlier, ...moments];
  }
  return moments;
}

/**
 * The crash grid needs a write that no other fault disturbs.
 * @param {CopyAt} copyAt
 * @param {Recording["strip"]} strip
 * @param {Range} axis
 * @param {number} shown
 */
async function writeBeforeFault(copyAt, { faults, replies }, axis, shown) {
  const past = faults.filter(({ from }) => from >= axis.from && from <= shown + 1);
  const latest = past.findLast(({ by }) => by === "person") ?? past.at(-1);
  const lasting = latest && (past.find(({ until }) => (until ?? axis.to) > latest.from) ?? latest);
  const [replied] = replies.findLast(([tick]) => tick <= (lasting?.from ?? shown)) ?? replies.at(0) ?? [];
  if (replied === undefined) return [];
  const copy = await copyAt(replied + WRITE_TICKS);
  return copy ? findWrite(copy, { from: axis.from, to: replied }) : [];
}
