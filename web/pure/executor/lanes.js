/** Turns traced ticks into one lane per task, before any layout. `at`, `from` and `until` are indexes into `places`. */

import { counted } from "../format.js";
import { placesOf, polledTaskAfter } from "./schedule.js";
import { itemLabels, pollLabels } from "./text.js";
import { itemsOf } from "./trace.js";

/**
 * @import { Place } from "./schedule.js"
 * @import { Entry, Item, Task, Traced } from "./trace.js"
 */

/**
 * @typedef {{ from: number, until: number | null }} Span until: null if it outlasts the last tick
 * @typedef {{ at: number, labels: string[], items?: Item[] }} Mark a poll, or `items` that enter a pump's inbox
 *
 * @typedef {object} Lane
 * @property {number} replica
 * @property {number} shard
 * @property {string} kind such as `pump` or `append`; empty if the lane stands for no single task
 * @property {(Span & { task: Task })[]} states what its task awaited, or that it was ready
 * @property {Mark[]} marks
 * @property {(Span & { count: number, isLost: boolean })[]} queued items that stayed in the inbox at the end of a tick
 * @property {string} [summary] of the idle lanes that were folded into this one
 * @property {string} [title] if those are of several replicas
 *
 * @typedef {object} Lanes
 * @property {Place[]} places
 * @property {Lane[]} lanes by replica, pumps first
 * @property {(Span & { replica: number, dropped: number | null })[]} downs dropped: its tasks, if it went down here
 * @property {number} shards
 */

/** A task that wakes itself is polled until the budget is spent, so only its first polls are drawn. */
const SPINS_DRAWN = 3;

/** @param {Traced[]} ticks at least one, in order; idle ones may be left out @returns {Lanes} */
export function lanesOf(ticks) {
  const places = placesOf(ticks);
  const { inboxes } = places[0].entry;
  const pumps = inboxes.flatMap((lengths, replica) => lengths.map((_, shard) => emptyLane(replica, shard, "pump")));
  /** @type {Lanes} */
  const model = { places, lanes: [...pumps], downs: [], shards: ticks[0].shards };
  /** The lane of each live task. @type {Map<string, Lane>} */
  const live = new Map();
  for (const [at, { entry }] of places.entries()) {
    const polled = entry.poll && live.get(entry.poll.task.id.join());
    if (polled) addPoll(polled, places, at);
    followTasks(entry, at, model.lanes, live);
    followCrashes(entry, at, model.downs, live);
    for (const pump of pumps) followInbox(pump, places[at], at);
  }
  model.lanes = inboxes.flatMap((_, replica) => {
    const used = model.lanes.filter((lane) => lane.replica === replica && lane.states.length + lane.marks.length > 0);
    return used.length > 0 ? used : emptyLane(replica, 0, "");
  });
  return model;
}

/** Hides a busy replica's sleeping pumps, and sums up other idle tasks in one lane. @param {Lanes} model */
export function foldIdle(model) {
  const isIdle = (/** @type {Lane} */ { states, marks, queued }) =>
    states.length === 1 && states[0].from === 0 && states[0].until === null && marks.length + queued.length === 0;
  const byReplica = model.places[0].entry.inboxes.map((_, id) => model.lanes.filter(({ replica }) => replica === id));
  const sleeps = byReplica.map((own) => own.every((lane) => isIdle(lane) && isAsleep(lane.states[0].task)));
  const lanes = byReplica.flatMap((own, replica) => {
    if (sleeps[replica] && sleeps[replica - 1]) return [];
    if (sleeps[replica] && sleeps[replica + 1]) {
      const last = [...sleeps, false].indexOf(false, replica) - 1;
      return [{ ...emptyLane(replica, 0, ""), title: `R${replica}–R${last}`, summary: "every pump is asleep" }];
    }
    const busy = own.filter((lane) => !isIdle(lane));
    const awaiting = own.filter((lane) => isIdle(lane) && !isAsleep(lane.states[0].task));
    const idle = busy.length + awaiting.length > 0 ? awaiting : own;
    if (idle.length < 2) return [...busy, ...idle];
    const summary = idle === own ? `${own.length} pumps asleep` : counted(idle.length, "waiting task");
    return [...busy, { ...emptyLane(replica, 0, ""), summary }];
  });
  return { ...model, lanes };
}

/** Whether it is a pump with nothing to do. @param {Task} task */
export const isAsleep = ({ kind, wait }) => kind === "pump" && wait !== null && !wait.resume;

/** @param {number} replica @param {number} shard @param {string} kind @returns {Lane} */
const emptyLane = (replica, shard, kind) => ({ replica, shard, kind, states: [], marks: [], queued: [] });

/** @template {Span} S @param {S[]} spans @returns {S | undefined} */
const openSpan = (spans) => spans.find(({ until }) => until === null);

/** @param {Span | undefined} span @param {number} at */
function close(span, at) {
  if (span) span.until = at;
}

/** @param {Lane} lane @param {Place[]} places @param {number} at */
function addPoll({ kind, marks }, places, at) {
  const spins = (/** @type {{ at: number }} */ mark) => polledTaskAfter(places[mark.at].entry)?.waits_for === null;
  const latest = [...marks.slice(-SPINS_DRAWN), { at }];
  const isRepeat = kind !== "pump" && latest.length > SPINS_DRAWN && latest.every(spins);
  if (!isRepeat) marks.push({ at, labels: pollLabels(places[at].entry) });
}

/**
 * A new task takes the first free lane of its kind.
 * @param {Entry} entry
 * @param {number} at
 * @param {Lane[]} lanes
 * @param {Map<string, Lane>} live
 */
function followTasks({ ended, changed }, at, lanes, live) {
  for (const id of ended) {
    close(openSpan(live.get(id.join())?.states ?? []), at);
    live.delete(id.join());
  }
  for (const task of changed) {
    const lane = live.get(task.id.join()) ?? freeLane(task, lanes);
    live.set(task.id.join(), lane);
    const state = openSpan(lane.states);
    // Each tick begins by listing every task again.
    if (state?.task.waits_for === task.waits_for && state.task.name === task.name) continue;
    close(state, at);
    lane.states.push({ from: at, until: null, task });
  }
}

/** @param {Task} task @param {Lane[]} lanes gains one if none is free */
function freeLane(task, lanes) {
  const { replica, shard, kind } = task;
  const alike = lanes.filter((lane) => lane.replica === replica && lane.kind === kind);
  const free = alike.find((lane) => (kind !== "pump" || lane.shard === shard) && !openSpan(lane.states));
  if (!free) lanes.push(emptyLane(replica, shard, kind));
  return free ?? lanes[lanes.length - 1];
}

/** @param {Entry} entry @param {number} at @param {Lanes["downs"]} downs @param {Map<string, Lane>} live */
function followCrashes({ effects, inboxes }, at, downs, live) {
  const running = new Set([...live.values()].map(({ replica }) => replica));
  const crashes = effects.filter((effect) => effect.kind === "crash");
  for (const replica of inboxes.keys()) {
    const down = openSpan(downs.filter((span) => span.replica === replica));
    const dropped = crashes.find((crash) => crash.replica === replica)?.dropped.length ?? null;
    if (running.has(replica)) close(down, at);
    else if (!down) downs.push({ replica, from: at, until: null, dropped });
  }
}

/** @param {Lane} pump @param {Place} place @param {number} at */
function followInbox(pump, { traced, entry }, at) {
  const items = itemsOf(entry.arrived, pump).filter(({ name }) => name !== null);
  if (items.length > 0) pump.marks.push({ at, labels: itemLabels(items), items });
  const inbox = { count: entry.inboxes[pump.replica][pump.shard], isLost: traced.context.hasLostWakeup };
  const span = openSpan(pump.queued);
  const isWoken = openSpan(pump.states)?.task.waits_for === null;
  if (span?.count === inbox.count && !isWoken) return;
  close(span, at);
  if (inbox.count === 0 || isWoken) return;
  if (span || at === 0 || entry.phase === "drain") {
    pump.queued.push({ from: pump.marks.at(-1)?.at ?? 0, until: null, ...inbox });
  }
}
