/** The tasks of a few replicas at one poll, in words, for a story card. The lanes show many polls, this shows one. */

import { counted, secondsText } from "../format.js";
import { isAsleep } from "./lanes.js";
import { cuedEntry, entriesUpTo, isSameTask, tasksAfter } from "./schedule.js";
import { awaitLabels, itemLabels, pollLabels, targetText, taskLabel, violationOf } from "./text.js";
import { itemsOf, readTasks, readTick } from "./trace.js";

/**
 * @import { EntryLabel } from "../engine-types.js"
 * @import { Source } from "../story/card-picture.js"
 * @import { Place } from "./schedule.js"
 * @import { Entry, Task, Traced } from "./trace.js"
 */

/**
 * @typedef {object} Status
 * @property {"running" | "ready" | "awaiting" | "asleep" | "finished" | "dropped" | "failed"} state
 * @property {string} word
 * @property {string[]} notes longest first
 *
 * @typedef {{ labels: string[], isStuck: boolean }} Inbox without labels, it is empty
 * @typedef {Status & { name: string, role: string, view: number, inbox: Inbox | null }} Row
 * @typedef {{ title: string, rows: Row[] }} CloseUp
 * @typedef {Map<string, EntryLabel>} Entries by replica, group and op
 */

const ROWS_MAX = 6;
/** With this mutation, an append holds a lease on its group until it ends. */
const LOCK_ACROSS_AWAIT = "M73";

/**
 * @param {Source} source before `tick`, to whose end it advances
 * @param {number} tick
 * @param {URLSearchParams} query of a `Show: tasks` line
 * @param {number[]} replicas none for all
 * @returns {CloseUp}
 */
export function readCloseUp(source, tick, query, replicas) {
  const previous = source.frame().tick < tick - 1 ? readTasks(source, tick - 1).at(-1) : undefined;
  // A log may be gone by the end of the tick, with its replica or its topic partition.
  const before = entriesOf(source);
  const traced = readTick(source, previous);
  if (!traced) return { title: "The run is over", rows: [] };
  const holdsLocks = source.frame().mutations.some(({ id, on }) => on && id === LOCK_ACROSS_AWAIT);
  return closeUpOf(traced, query, replicas, new Map([...before, ...entriesOf(source)]), holdsLocks);
}

/** @param {Source} source @returns {Entries} */
function entriesOf(source) {
  const { groups, group: selected } = source.frame();
  const entries = new Map();
  for (const { name } of groups) {
    source.selectGroup(name);
    for (const [replica, { log }] of source.frame().replicas.entries()) {
      for (const { op, label } of log) if (label) entries.set(`${replica} ${name} ${op}`, label);
    }
  }
  source.selectGroup(selected);
  return entries;
}

/** @param {Traced} traced @param {URLSearchParams} query @param {number[]} replicas @param {Entries} entries @param {boolean} holdsLocks */
function closeUpOf(traced, query, replicas, entries, holdsLocks) {
  const cued = cuedEntry(traced, query);
  const place = { traced, entry: cued ?? traced.entries[traced.entries.length - 1] };
  const past = entriesUpTo(place);
  const running = cued && query.has("poll") ? cued : null;
  // A task that ended in this tick keeps its row.
  const seen = tasksAfter(past.map((entry) => ({ ...entry, ended: [] })));
  const tasks = seen.filter(({ replica }) => replicas.length === 0 || replicas.includes(replica));
  const rank = (/** @type {Task} */ task) => (task.kind === "pump" ? task.shard : traced.shards);
  const keyOf = (/** @type {Task} */ task) => `${task.kind} ${targetText(task)}`;
  tasks.sort((a, b) => a.replica - b.replica || rank(a) - rank(b) || keyOf(a).localeCompare(keyOf(b), "en"));
  const all = tasks.map((task) => ({
    ...namesOf(task, traced, entries),
    ...withLock(statusOf(task, past, running), holdsLocks && task.kind === "append" ? task.group : null),
    view: traced.context.views[task.replica],
    inbox: inboxOf(task, place),
  }));
  const busiest = all.toSorted((a, b) => urgencyOf(b) - urgencyOf(a)).slice(0, ROWS_MAX);
  const rows = all.filter((row) => busiest.includes(row));
  const count = rows.length > 0 ? `${rows.length} of ${all.length} tasks` : "No tasks";
  const subject = all.length > 0 && rows.length === all.length ? "Tasks" : count;
  return { title: `${subject} ${whenText(traced, query, cued !== undefined)}`, rows };
}

/** @param {Status} status @param {string | null} group that the task locks while it lives @returns {Status} */
function withLock(status, group) {
  if (!group || status.state !== "ready") return status;
  return { ...status, notes: [`holds the lock on ${group}`, `holds ${group}’s lock`] };
}

/** @param {Row} row */
function urgencyOf({ state, inbox }) {
  if (state === "running" || state === "failed" || inbox?.isStuck) return 2;
  return Number(state !== "asleep");
}

/** @param {Traced} traced @param {URLSearchParams} query @param {boolean} isFound */
function whenText({ tick, polls }, query, isFound) {
  const number = query.get("poll") ?? query.get("before");
  if (number === null) return `after tick ${tick} (${secondsText(tick)})`;
  if (!isFound) return `after tick ${tick}, which has ${counted(polls, "poll")}`;
  return `${query.has("poll") ? "at" : "before"} poll ${number} of tick ${tick} (${secondsText(tick)})`;
}

/** @param {Task} task @param {Traced} traced @param {Entries} entries */
function namesOf(task, { shards }, entries) {
  if (task.kind === "pump") {
    return { name: taskLabel(task, shards), role: shards > 1 ? `runs shard ${task.shard}` : "event loop" };
  }
  const { kind, group, op } = task;
  const name = `R${task.replica} ${kind}`;
  if (op === null) return { name, role: targetText(task) };
  const entry = entries.get(`${task.replica} ${group} ${op}`);
  if (group === "meta") return { name, role: `stores ${entry ? `the ${entry.kind}` : "metadata"}, op ${op}` };
  const what = entry?.text ? `“${entry.text}”` : `op ${op}`;
  return { name, role: group === "g0" ? `stores ${what}` : `stores ${what} in ${group}` };
}

/** @param {Task} task as last seen @param {Entry[]} past @param {Entry | null} running @returns {Status} */
function statusOf(task, past, running) {
  const polled = past.findLast(({ poll }) => poll && isSameTask(poll.task.id, task.id));
  const end = past.find(({ ended }) => ended.some((id) => isSameTask(id, task.id)));
  const isCrash = end?.effects.some((effect) => effect.kind === "crash" && effect.replica === task.replica);
  const awaited = task.waits_for === null || isAsleep(task) ? null : awaitLabels(task).at(-2);
  if (end && isCrash) {
    const halt = `R${task.replica} halts`;
    if (end === polled && violationOf(end)) return { state: "failed", word: "fails", notes: [halt] };
    const notes = awaited ? [`was awaiting ${task.waits_for}`, "mid-await"] : [`R${task.replica} is down`];
    return { state: "dropped", word: "dropped", notes };
  }
  if (polled === running) {
    return { state: "running", word: "running", notes: awaited ? [`then ${awaited}`, awaited] : workOf(polled) };
  }
  if (end) return { state: "finished", word: "finished", notes: polled ? [`in poll ${polled.poll?.number}`] : [] };
  if (task.waits_for === null) return { state: "ready", word: "ready", notes: [] };
  if (awaited) return { state: "awaiting", word: awaited, notes: [] };
  const timer = task.wait?.timer;
  return { state: "asleep", word: "asleep", notes: timer ? [`timer at ${secondsText(timer)}`] : [] };
}

/** A hop says more than the disabled rule that it may have met. @param {Entry} entry */
function workOf(entry) {
  const isHop = entry.effects.some(({ kind }) => kind === "hop");
  return pollLabels(isHop ? { ...entry, decision: null } : entry);
}

/** @param {Task} task @param {Place} place @returns {Inbox | null} */
function inboxOf(task, { traced, entry }) {
  if (task.kind !== "pump") return null;
  const items = itemsOf(entry.queued, task);
  if (items.length === 0) return { labels: [], isStuck: false };
  const count = counted(items.length, "message");
  const labels = items.every(({ name }) => name !== null) ? [...itemLabels(items), count] : [count];
  return { labels, isStuck: traced.context.hasLostWakeup && isAsleep(task) };
}

/** @param {CloseUp} closeUp */
export function closeUpText({ title, rows }) {
  const sentences = rows.map(({ name, role, word, notes, inbox }) => {
    const parts = [word, notes[0], inbox && `inbox: ${inbox.labels[0] ?? "empty"}`];
    return `${name} (${role}): ${parts.filter(Boolean).join(", ")}.`;
  });
  return [`${title}.`, ...sentences].join(" ");
}
