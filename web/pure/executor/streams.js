/** Samples of what three PRNG streams decided in a few runs, and whether the runs agree on it, for a story card. */

import { counted, durationText, secondsText } from "../format.js";
import { nodeLabel } from "../stage/sides.js";
import { shortTaskLabel } from "./text.js";

/**
 * @import { Arrow, Moment, TickSchedule } from "../engine-types.js"
 * @typedef {import("../share/pictures.js").Source & { moments: (from: number, kinds: Moment["kind"][], options: { allGroups: boolean }) => Moment[] }} Source
 * @typedef {{ ticks: TickSchedule[], arrows: Arrow[] }} Run
 * @typedef {Map<string, string>} Draws by what each is for, in order
 * @typedef {{ subject: string, samples: string[][], verdict: string, differs: boolean }} Comparison samples: by run
 * @typedef {Comparison & { name: string, seed: string }} Stream seed: its child seed, or whether the runs share it
 * @typedef {{ title: string, names: string[], streams: Stream[] }} Streams
 */

/** The engine retains the packets of this many ticks, even of a busy cluster. */
export const COMPARED_TICKS = 200;
export const SAMPLES = 3;
const DIGITS = 8;

/**
 * @param {Source[]} sources at most `COMPARED_TICKS` before `tick`, to whose end they advance
 * @param {string[]} names
 * @param {number} tick
 * @returns {Streams}
 */
export function readStreams(sources, names, tick) {
  const from = sources[0].frame().tick + 1;
  const runs = sources.map((source) => {
    const ticks = Array.from({ length: tick - from + 1 }, () => source.traceTick() ?? []).flat();
    const { arrows } = source.sequence(from, tick, true);
    return { ticks, arrows: arrows.filter(({ sent }) => sent >= from) };
  });
  const comparisons = {
    executor: compareOrders(runs),
    network: compareDraws("Latest packet delays", runs.map(delaysOf)),
    workload: compareDraws("Latest requests", runs.map(requestsOf)),
  };
  const childSeeds = runs.map(({ ticks }) => new Map(ticks.at(-1)?.seeds));
  const streams = Object.entries(comparisons).map(([name, comparison]) => {
    const seeds = childSeeds.map((each) => each.get(name) ?? "");
    const shared = new Set(seeds).size === 1 ? "same child seed" : "different child seed";
    return { name: `${name} stream`, seed: runs.length === 1 ? `child seed ${seeds[0].slice(0, DIGITS)}` : shared, ...comparison };
  });
  const shown = names.map((name, index) => (isReseeded(sources[index]) ? "Reseeded" : name));
  return { title: `Three of the PRNG streams, ticks ${from} to ${tick}`, names: shown, streams };
}

/** @param {Source} source */
const isReseeded = (source) => source.moments(0, ["fault"], { allGroups: true }).some(({ act }) => act?.startsWith("luck."));

/** @param {Run} run @returns {Draws} a packet's key is its number on its link */
function delaysOf({ arrows }) {
  const delivered = arrows.filter(({ fate, is_held }) => fate === "delivered" && !is_held);
  return new Map(delivered.map(({ key, sent, ended }) => [key, durationText((ended ?? sent) - sent)]));
}

/** @param {Run} run @returns {Draws} */
function requestsOf({ arrows }) {
  const requests = arrows.filter(({ kind }) => kind === "Request");
  return new Map(requests.map(({ key, from, sent }) => [key, `${nodeLabel(from)} at ${secondsText(sent)}`]));
}

/** @param {Draws[]} runs @returns {{ keys: string[], differing: string[] }} */
function differences(runs) {
  const keys = [...new Set(runs.flatMap((draws) => [...draws.keys()]))];
  return { keys, differing: keys.filter((key) => runs.some((draws) => draws.get(key) !== runs[0].get(key))) };
}

/** @param {string} subject @param {Draws[]} runs @returns {Comparison} */
function compareDraws(subject, runs) {
  const { keys, differing } = differences(runs);
  const samples = runs.map((draws) => keys.slice(-SAMPLES).map((key) => draws.get(key) ?? "none"));
  const verdict = differing.length > 0 ? `${differing.length} of ${keys.length} differ` : `all ${keys.length} the same`;
  return { subject, samples, verdict: runs.length > 1 && keys.length > 0 ? verdict : "", differs: differing.length > 0 };
}

/**
 * The sample is from the latest tick that differs, or else from the latest with several tasks. It prefers one that has the same
 * tasks in each run, since others would suggest that the work differs.
 * @param {Run[]} runs
 * @returns {Comparison}
 */
function compareOrders(runs) {
  const orders = runs.map(({ ticks }) => new Map(ticks.map((schedule) => [String(schedule.tick), orderOf(schedule)])));
  const { keys, differing } = differences(orders.map((ticks) => new Map([...ticks].map(([tick, order]) => [tick, order.join()]))));
  const samplesOf = (/** @type {string} */ tick) => {
    const polls = orders.map((ticks) => ticks.get(tick) ?? []);
    const start = polls[0].findIndex((task, index) => polls.some((others) => others[index] !== task));
    return polls.map((order) => order.slice(Math.max(0, start)).slice(0, SAMPLES));
  };
  const hasSameTasks = (/** @type {string} */ tick) => new Set(samplesOf(tick).map((tasks) => tasks.toSorted().join())).size === 1;
  const busy = keys.findLast((key) => new Set(orders[0].get(key)).size > 1);
  const tick = differing.findLast(hasSameTasks) ?? differing.at(-1) ?? busy ?? keys.at(-1) ?? "0";
  const verdict = differing.length > 0 ? counted(differing.length, "tick differs", "ticks differ") : "the same so far";
  const subject = `${hasSameTasks(tick) ? "Task order" : "Some polls"} in tick ${tick}`;
  return { subject, samples: samplesOf(tick), verdict: runs.length > 1 ? verdict : "", differs: differing.length > 0 };
}

/** @param {TickSchedule} schedule */
const orderOf = ({ moments, shards }) => moments.flatMap(({ poll }) => (poll ? shortTaskLabel(poll.task, shards) : []));

/** @param {Streams} streams */
export function streamsText({ title, names, streams }) {
  const sentences = streams.map(({ name, seed, subject, samples, verdict }) => {
    const rows = samples.map((values, index) => `${names[index]}: ${values.join(", ")}.`);
    return [`The ${name}: ${[seed, verdict].filter(Boolean).join(", ")}. ${subject}.`, ...rows].join(" ");
  });
  return [`${title}.`, ...sentences].join(" ");
}
