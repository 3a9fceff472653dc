/** Looks up the tasks, polls and phases of a traced tick. */

/**
 * @import { PollCursor } from "../analysis/poll-cursor.js"
 * @import { Position } from "../link.js"
 * @import { Entry, Task, Traced } from "./trace.js"
 */

/** @typedef {{ traced: Traced, entry: Entry }} Place a poll or a phase, with its tick */

/** @param {Task["id"]} a @param {Task["id"]} b */
export const isSameTask = (a, b) => a[0] === b[0] && a[1] === b[1];

/** @param {Entry} entry @returns {string} its name in URLs */
const entryName = (entry) => String(entry.poll?.number ?? entry.phase);

/** @param {Traced[]} ticks @returns {Place[]} */
export const placesOf = (ticks) => ticks.flatMap((traced) => traced.entries.map((entry) => ({ traced, entry })));

/** @param {Place} place @returns {Entry[]} those of its tick, up to and including its own */
export const entriesUpTo = ({ traced: { entries }, entry }) => entries.slice(0, entries.indexOf(entry) + 1);

/** @param {Entry[]} entries from the start of a tick @returns {Task[]} the tasks that are alive after them */
export function tasksAfter(entries) {
  /** @type {Map<string, Task>} */
  const tasks = new Map();
  for (const { changed, ended } of entries) {
    for (const id of ended) tasks.delete(id.join());
    for (const task of changed) tasks.set(task.id.join(), task);
  }
  return [...tasks.values()];
}

/** @param {Entry} entry @returns {Task | null} the polled task after its poll; null if it has ended */
export function polledTaskAfter({ poll, ended, changed }) {
  if (!poll || ended.some((id) => isSameTask(id, poll.task.id))) return null;
  return changed.find(({ id }) => isSameTask(id, poll.task.id)) ?? poll.task;
}

/**
 * Timeline positions count events, and many polls emit none, so several polls can share a position.
 * @param {Place} place
 * @returns {Position} the last one at or before it
 */
export function positionOf({ traced: { tick }, entry: { phase, step } }) {
  if (phase === "drain") return { tick, step: 0 };
  return { tick: step === 0 ? tick - 1 : tick, step };
}

/** @param {Place} place @returns {PollCursor} */
export function cursorAt(place) {
  const { traced, entry } = place;
  return { tick: traced.tick, name: entryName(entry), at: positionOf(place), replica: entry.poll?.task.replica };
}

/** @param {Traced} traced @param {Position} position @param {string} [name] a cursor's, which takes precedence */
export function entryAt({ tick, entries }, position, name) {
  const isEnd = position.step === 0 && position.tick === tick;
  const named = entries.find((entry) => entryName(entry) === name);
  return named ?? entries.find(({ step }) => !isEnd && step >= position.step) ?? entries[entries.length - 1];
}

/**
 * @param {Traced} traced
 * @param {URLSearchParams} query of a card's `Show: tasks` line
 * @returns {Entry | undefined} the poll that it names, or whatever comes just before that poll
 */
export function cuedEntry({ entries }, query) {
  const number = Number(query.get("poll") ?? query.get("before"));
  const index = entries.findIndex(({ poll }) => poll?.number === number);
  return entries[query.has("before") ? index - 1 : index];
}
