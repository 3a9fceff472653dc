/** Reads the executor's schedule tick by tick, and attaches to each poll its events and the inbox item that it took. */

/**
 * @import { LaneDecision, ScheduleEntry, TaskView, TickSchedule } from "../engine-types.js"
 * @import { EventRow, Frame } from "../types.js"
 */

/**
 * @typedef {object} Item a message or a disk completion in a pump's inbox
 * @property {number} replica
 * @property {number} shard
 * @property {"disk" | "shard" | "network"} source
 * @property {string | null} name null if its arrival was not traced
 * @property {string | null} packet
 *
 * @typedef {{ arrived: Item[], took: Item | null, queued: Item[] }} InboxChange queued: all items afterwards
 * @typedef {TaskView} Task
 * @typedef {ScheduleEntry & InboxChange & { rows: EventRow[], decision: LaneDecision | null }} Entry a poll or a phase
 * @typedef {{ hasLostWakeup: boolean, views: number[], groups: Frame["groups"] }} Context views: by replica
 * @typedef {Omit<TickSchedule, "moments"> & { entries: Entry[], context: Context }} Traced
 *
 * @typedef {object} Source a `Sim` fits
 * @property {() => TickSchedule | null} traceTick
 * @property {() => Frame} frame
 * @property {(from: number, max: number, groups: Frame["groups"]) => EventRow[]} events
 * @property {(first: number, end: number) => LaneDecision | null} mainDecision
 */

const LOST_WAKEUP = "I14";
/** As many as fit a figure on a phone. */
const WINDOW_TICKS = 4;
/** The order in which the engine's `Mailbox::pop` empties its queues. */
const SOURCES = ["disk", "shard", "network"];

/**
 * @param {number} now
 * @param {{ from: number, to: number }} range
 * @returns {[number, number]} a figure's first and last tick. It fills from the range's start, and then follows `now`
 */
export function windowAround(now, { from, to }) {
  const first = Math.max(1, Math.min(from, now), now - WINDOW_TICKS + 1);
  return [first, Math.max(first, now, Math.min(to, first + WINDOW_TICKS - 1))];
}

/** Advances `source` to the end of tick `last`. @param {Source} source @param {number} last */
export function readTasks(source, last) {
  /** @type {Traced[]} */
  const ticks = [];
  while ((ticks.at(-1)?.tick ?? 0) < last) {
    const traced = readTick(source, ticks.at(-1));
    if (!traced) break;
    ticks.push(traced);
  }
  return ticks;
}

/**
 * @param {Source} source
 * @param {Traced} [previous] the tick before
 * @returns {Traced | null} null if the run is over
 */
export function readTick(source, previous) {
  const schedule = source.traceTick();
  if (!schedule) return null;
  const { moments, ...totals } = schedule;
  const hasEvents = moments.some(({ events }) => events.end > events.start);
  const context = previous && !hasEvents ? previous.context : contextOf(source.frame());
  let queued = previous?.entries.at(-1)?.queued ?? [];
  const entries = moments.map((moment) => {
    const { start, end } = moment.events;
    const rows = end > start ? source.events(start, end - start, context.groups) : [];
    const decision = moment.poll && end > start ? source.mainDecision(start, end) : null;
    const change = inboxChange(moment, rows, queued);
    queued = change.queued;
    return { ...moment, ...change, rows, decision };
  });
  return { ...totals, entries, context };
}

/** Whether any task or inbox changes in a tick. @param {Traced} traced */
export function isActive({ entries }) {
  return entries.slice(1).some(({ poll, changed, ended, arrived }) => poll || changed[0] || ended[0] || arrived[0]);
}

/** @param {Frame} frame @returns {Context} */
function contextOf({ violations, replicas, groups }) {
  const hasLostWakeup = violations.some(({ property }) => property === LOST_WAKEUP);
  return { hasLostWakeup, views: replicas.map(({ view }) => view), groups };
}

/** @param {Item[]} items @param {{ replica: number, shard: number }} pump */
export function itemsOf(items, { replica, shard }) {
  return items.filter((item) => item.replica === replica && item.shard === shard);
}

/**
 * The schedule has each arrival and each inbox's length, and a pump takes at most one item per poll.
 * @param {ScheduleEntry} moment
 * @param {EventRow[]} rows
 * @param {Item[]} before
 * @returns {InboxChange}
 */
function inboxChange(moment, rows, before) {
  const { poll, inboxes } = moment;
  const pump = poll?.task.kind === "pump" ? poll.task : null;
  const own = pump ? itemsOf(before, pump) : [];
  const took = pump && inboxes[pump.replica][pump.shard] < own.length ? nextItem(own) : null;
  const arrived = arrivalsOf(moment, rows, took);
  const expected = [...before.filter((item) => item !== took), ...arrived];
  // Tasks that await the disk report back through their pump's inbox.
  const isCompletion = poll !== null && pump === null;
  const queued = inboxes.flatMap((lengths, replica) =>
    lengths.flatMap((length, shard) => {
      const items = length === 0 ? [] : itemsOf(expected, { replica, shard }).slice(-length);
      while (items.length < length) {
        /** @type {Item} */
        const item = { replica, shard, source: "network", name: null, packet: null };
        if (isCompletion) Object.assign(item, { source: "disk", name: "disk result" });
        items.push(item);
        arrived.push(item);
      }
      return items;
    }),
  );
  return { arrived, took, queued };
}

/** @param {Item[]} items of one inbox */
function nextItem(items) {
  return SOURCES.flatMap((source) => items.find((item) => item.source === source) ?? [])[0];
}

/** @param {ScheduleEntry} moment @param {EventRow[]} rows @param {Item | null} took @returns {Item[]} */
function arrivalsOf({ effects, poll }, rows, took) {
  const deliveries = rows.filter(({ fate, to }) => fate === "delivered" && !to?.startsWith("c"));
  /** @type {Item[]} */
  const items = [];
  for (const effect of effects) {
    if (effect.kind === "arrival") {
      const packet = deliveries.shift()?.packet ?? null;
      items.push({ replica: effect.replica, shard: effect.entry, source: "network", name: effect.message, packet });
    } else if (effect.kind === "hop" && poll) {
      const name = took?.name ?? effect.message;
      const packet = took?.packet ?? null;
      items.push({ replica: poll.task.replica, shard: effect.owner, source: "shard", name, packet });
    }
  }
  return items;
}
