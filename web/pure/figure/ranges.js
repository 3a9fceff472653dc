/**
 * What Share proposes for each view of a figure: where it rests, its axis, its text alternative and its poster's step.
 * The sentences are the engine's, and the same in every view.
 */

import { statementsOf } from "./statements.js";

/**
 * @import { Frame, Moment, MomentKind } from "../types.js"
 * @import { Range } from "./forms.js"
 * @import { Statement } from "./statements.js"
 * @import { Recording, Step } from "./steps.js"
 * @typedef {(typeof SCALES)[number]} Scale views of one scale share their steps
 * @typedef {{ tick: number, statements: Statement[] }} Stop
 */

const SCALES = /** @type {const} */ (["cluster", "logs", "clients", "messages", "executor", "crashes"]);
const TICKS = { leadIn: 5, reaction: 30, baseline: 200, opening: 300, visible: 50, second: 100, aftermath: 3000 };
/** Statements that are at most this many ticks apart look the same, so they share a step. */
const RESOLUTIONS = { cluster: 1, logs: 1, clients: 15, messages: 1, executor: 1 };
/** Each gives the crash grid about five rows. */
const FSYNCS_MAX = 5;
const PROPOSED_MAX = 12;
/** About two lines in a column of text. */
const TEXT_MAX = 150;

/** @type {Record<string, string>} */
const SUBJECTS = {
  cluster: "The replicas and their clients",
  logs: "Each replica’s log",
  clients: "Replies and replicas’ roles over time",
  charts: "Throughput and latency over time",
  messages: "Messages between clients and replicas",
  executor: "Each replica’s async tasks, poll by poll",
  crashes: "A grid of runs, one for each way to crash a replica at the disk steps of one write, marked as recovered or failed",
  experiment: "The results of an experiment over many seeds",
};

/** @param {string} view @returns {Scale} */
export function scaleOf(view) {
  if (view === "charts") return "clients";
  return SCALES.find((scale) => scale === view) ?? "cluster";
}

/** @param {Recording} recording @returns {boolean} whether What happened says more about it than a view would */
export function hasOutcome({ happened, writes }) {
  return happened.steps.length > 0 && (happened.is_harm || writes.some(({ text }) => text !== null));
}

/**
 * @param {Recording["happened"]} happened
 * @returns {Statement[]} without the totals after a harm, or long after the rest
 */
export function proposedStatements(happened) {
  const statements = statementsOf(happened);
  const last = statements.findLast(({ kind }) => kind !== "summary" && kind !== "wait");
  if (!last) return [];
  const end = last.kind === "harm" ? last.tick : last.tick + TICKS.aftermath;
  return statements.filter(({ tick }) => tick <= end);
}

/** @param {Recording} recording @param {string} view @returns {Step[]} */
export function defaultSteps(recording, view) {
  const scale = scaleOf(view);
  if (scale === "crashes") return crashSteps(recording);
  const statements = proposedStatements(recording.happened);
  if (statements.length === 0) return routineSteps(recording, scale);
  const stops = stopsOf(statements, scale);
  return stops.map((stop, index) => {
    const limit = (stops[index + 1]?.statements[0].tick ?? Infinity) - 1;
    const tick = Math.max(stop.tick, Math.min(limit, visibleAt(recording, scale, stop, limit)));
    return { tick, sentence: "", proposed: textOf(stop.statements) };
  });
}

/**
 * A later action can make a proposed sentence untrue, above all one about the run's future.
 * @param {Recording} recording a new one
 * @param {string} view
 * @param {Step[]} steps that were edited for an earlier recording
 * @returns {Step[]} with the same ticks and typed sentences
 */
export function retold(recording, view, steps) {
  const fresh = defaultSteps(recording, view);
  return steps.map(({ proposed, ...step }) => {
    const current = proposed && fresh.find(({ tick }) => tick === step.tick)?.proposed;
    return current ? { ...step, proposed: current } : step;
  });
}

/** @param {Statement[]} statements */
const textOf = (statements) => statements.map(({ text }) => text).join(" ");

/** @param {Statement[]} statements @param {keyof typeof RESOLUTIONS} scale @returns {Stop[]} */
function stopsOf(statements, scale) {
  const foldsTime = scale === "messages" || scale === "executor";
  /** @type {Stop[]} */
  const stops = [];
  for (const statement of statements) {
    const last = stops.at(-1);
    const gap = statement.tick - (last?.tick ?? -Infinity);
    const together = [...(last?.statements ?? []), statement];
    const isBrief = textOf(together).length <= TEXT_MAX && together.every(({ kind }) => kind !== "wait");
    // Between two faults, these views have nothing to draw.
    const isAmongFaults = foldsTime && together.every(({ kind }) => kind === "fault");
    // Only the cluster draws a request that has yet to arrive.
    const isArrival = scale !== "cluster" && together.at(-2)?.kind === "request" && gap <= TICKS.reaction;
    const isClose = gap <= RESOLUTIONS[scale] || isAmongFaults || isArrival;
    if (last && (gap === 0 || (isClose && isBrief))) {
      Object.assign(last, { tick: statement.tick, statements: together });
    } else {
      stops.push({ tick: statement.tick, statements: [statement] });
    }
  }
  while (stops.length > PROPOSED_MAX) {
    const costs = stops.slice(1).map((stop, index) => joiningCost(stops[index], stop));
    const index = costs.indexOf(Math.min(...costs));
    const [first, second] = stops.slice(index);
    stops.splice(index, 2, { tick: second.tick, statements: [...first.statements, ...second.statements] });
  }
  return stops;
}

/** Parts of one of the engine's steps are joined first, and of those the shortest. @param {Stop} a @param {Stop} b */
function joiningCost(a, b) {
  const together = [...a.statements, ...b.statements];
  const isOneStep = together.every(({ step, kind }) => step === together[0].step && kind !== "wait");
  return textOf(together).length + (isOneStep ? 0 : 10 * TEXT_MAX);
}

/**
 * @param {Recording} recording
 * @param {Scale} scale
 * @param {Stop} stop
 * @param {number} limit the last tick before the next stop
 * @returns {number} the tick at which a view has drawn what the statements say
 */
function visibleAt({ moments }, scale, { tick, statements }, limit) {
  // These give a length of time or a state, which holds only at their own tick.
  if (statements.some(({ kind }) => kind === "summary" || kind === "wait")) return tick;
  if (scale === "clients") {
    // An event has no width at its own tick, and a chart only estimates the throughput of an unfinished second.
    const wanted = tick + TICKS.visible;
    return limit === Infinity ? wanted - (wanted % TICKS.second) + TICKS.second - 1 : wanted;
  }
  const soon = moments.filter((moment) => moment.tick >= tick && moment.tick <= tick + TICKS.reaction);
  const { kind } = statements[statements.length - 1];
  // The backups are in the new view once its log has reached them.
  if (kind === "view-start") return soon.findLast((moment) => moment.kind === "adopted")?.tick ?? tick;
  if (kind === "prepare") {
    // Until its fsync, an entry is drawn as being only in memory.
    const prepare = soon.find((moment) => moment.kind === "prepared" && moment.tick === tick);
    const own = soon.filter(({ replica, op }) => replica === prepare?.replica && op === prepare.op);
    return own.find((moment) => moment.kind === "synced")?.tick ?? tick;
  }
  if (kind === "catch-up") return tick + TICKS.reaction;
  if (scale !== "messages") return tick;
  const hasFault = statements.some((statement) => statement.kind === "fault");
  // A fault's label needs some width, and the idle time after it is folded.
  if (hasFault) return tick + Math.min(TICKS.baseline, Math.floor((limit - tick) / 2));
  return kind === "fault-end" || kind === "request" ? tick + TICKS.leadIn : tick;
}

/**
 * What happened has no steps for a run without a fault or a typed write, so these are a generated write's moments.
 * @param {Recording} recording
 * @param {Scale} scale
 * @returns {Step[]}
 */
function routineSteps({ write: [prepare], moments, happened, axis }, scale) {
  const { until, headline } = happened;
  if (!prepare || scale === "clients") {
    const first = Math.max(axis.from, until - TICKS.baseline);
    const last = Math.max(first + 1, until);
    return [
      { tick: first, sentence: "", proposed: happened.setup.join(" ") },
      { tick: last, sentence: "", proposed: `${headline}.` },
    ];
  }
  const later = moments.filter(({ op, number }) => op === prepare.op && number > prepare.number);
  const ends = ["commit", "reply"].flatMap((kind) => later.find((moment) => moment.kind === kind) ?? []);
  return [prepare, ...ends].map(({ tick, text }) => ({ tick, sentence: "", proposed: text }));
}

/** @param {Recording} recording @returns {Step[]} the ends of one write's disk steps */
function crashSteps({ write, axis }) {
  const own = write.filter(({ op }) => op === write[0].op).slice(0, 1 + FSYNCS_MAX);
  const from = own[0]?.tick ?? axis.from;
  const to = (own.at(-1)?.tick ?? from) + 1;
  return [from, to].map((tick) => ({ tick, sentence: "" }));
}

/**
 * A time axis starts before the first step, which would otherwise be empty.
 * @param {Recording} recording
 * @param {string} view
 * @param {Step[]} steps
 * @returns {Range | null}
 */
export function axisOf(recording, view, steps) {
  const { moments, happened, axis } = recording;
  const [first, to] = [steps[0].tick, steps[steps.length - 1].tick];
  // An outage stands out only beside normal operation.
  const baseline = first - (first % TICKS.second) - TICKS.baseline;
  // The totals count from tick 0, so an axis that starts there has a mark for each reply.
  if (scaleOf(view) === "clients") return { from: baseline > TICKS.opening ? baseline : 0, to };
  if (view !== "messages" && view !== "executor") return null;
  // The first step may rest a little after what it tells.
  const told = happened.steps.flatMap(({ sentences }) => sentences.map(({ tick }) => tick));
  const sent = moments.findLast(({ kind, tick }) => kind === "request" && tick <= first)?.tick ?? first;
  // An author's own range may begin anywhere.
  const isProposed = first <= defaultSteps(recording, view)[0].tick && told[0] <= first;
  const start = isProposed ? told[0] : Math.max(sent, first - TICKS.reaction);
  // The lead-in keeps the first arrows off the label of a fault.
  return { from: Math.max(axis.from, start - TICKS.leadIn), to };
}

/** @param {Recording} recording @param {string} view @param {string[]} sentences of its steps */
export function textAlternative({ strip, answer }, view, sentences) {
  if (view === "what-happened") return [`${answer.headline}.`, ...answer.steps.map(({ text }) => text)].join(" ");
  const told = view === "crashes" || view === "experiment" ? [] : sentences;
  return [`${SUBJECTS[view]}, in a cluster of ${strip.replicas}.`, ...told].join(" ");
}

/**
 * @param {{ frame: () => Frame, moments: (from: number, kinds: MomentKind[]) => Moment[] }} source just after the range
 * @param {Range} range
 * @returns {Moment[]} the Prepare of one of its last writes, and the fsyncs after it; empty if there is none
 */
export function findWrite(source, { from, to }) {
  const moments = source.moments(0, ["prepared", "synced"]);
  const prepares = moments.filter(({ kind, tick }) => kind === "prepared" && tick >= from && tick < to);
  // The disk writes of a checkpoint would crowd the picture.
  const checkpoints = source.frame().replicas.map(({ checkpoint }) => checkpoint);
  const alone = prepares.filter(({ op }) => checkpoints.every((other) => Math.abs((op ?? 0) - other) > 1));
  /** Another write's steps would be cut off. @param {Moment} it */
  const isUndisturbed = (it) => {
    const last = moments.findLast(({ op }) => op === it.op)?.tick ?? it.tick;
    return moments.every(({ op, tick }) => op === it.op || tick < it.tick || tick > last + 1);
  };
  const prepare = alone.findLast(isUndisturbed) ?? alone.at(-1) ?? prepares.at(-1);
  return prepare ? [prepare, ...moments.filter(({ kind, tick }) => kind === "synced" && tick > prepare.tick)] : [];
}

/**
 * A time axis is full only at the last step. The cluster may be calm again by then, so it shows the outcome or a fault.
 * Messages shows its view change, if it has one.
 * @param {Recording} recording
 * @param {Step[]} steps
 * @param {string} view
 * @returns {number} an index of `steps`
 */
export function posterStep({ moments, strip, happened }, steps, view) {
  const last = steps.length - 1;
  if (scaleOf(view) === "clients" || view === "crashes" || view === "experiment") return last;
  const inside = moments.filter(({ tick }) => tick >= steps[0].tick && tick <= steps[last].tick);
  const first = (/** @type {MomentKind} */ kind) => inside.find((moment) => moment.kind === kind)?.tick;
  const replied = happened.request?.is_answered ? happened.request.until : undefined;
  const outcome = view === "executor" ? replied : (first("violation") ?? first("write-lost") ?? first("start-view"));
  const shown = steps.findIndex(({ tick }) => tick >= (outcome ?? Infinity));
  if (shown >= 0) return shown;
  if (view === "messages" || view === "executor") return last;
  const faulty = steps.findLastIndex(({ tick }) => {
    return strip.faults.some(({ from, until }) => from <= tick && tick < (until ?? 0));
  });
  return faulty < 0 ? last : faulty;
}
