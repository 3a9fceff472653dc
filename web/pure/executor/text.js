/** The words for tasks, polls and phases. A list of labels has the longest first. */

import { capitalised, counted, countText } from "../format.js";
import { shownGroup } from "../groups.js";
import { entriesUpTo, isSameTask, polledTaskAfter } from "./schedule.js";

/**
 * @import { DiskWait, ScheduleEffect, TaskVerb, TaskView, TickPhase } from "../engine-types.js"
 * @import { Place } from "./schedule.js"
 * @import { Entry, Item, Task } from "./trace.js"
 */

const SHORT_LABEL_LETTERS = 30;
const ROUND = { labels: ["tasks run", "run"], text: "Ready tasks are polled one at a time." };

/** @type {Record<TickPhase, { labels: string[], text: string }>} */
export const PHASES = {
  start: { labels: ["the tick starts"], text: "A poll runs one async task until its next await." },
  faults: { labels: ["faults, requests", "faults"], text: "Actions and random faults apply, and clients submit requests." },
  time: {
    labels: ["timers fire", "timers"],
    text: "Virtual time advances by 10 ms. Timers and disk completions wake their tasks.",
  },
  "first-round": ROUND,
  deliver: { labels: ["packets arrive", "arrive"], text: "Packets that are due enter an inbox and wake its pump." },
  "second-round": ROUND,
  drain: { labels: ["packets leave", "leave"], text: "The tick ends, and what its tasks sent enters the network." },
};

/** In order. The start of a tick is a state, and no phase. */
export const TICK_PHASES = /** @type {TickPhase[]} */ (Object.keys(PHASES).slice(1));

/** @type {Partial<Record<TaskVerb, string>>} */
export const TASK_KINDS = {
  pump: "A pump is the event loop of a replica’s shard. Each poll handles its timers, or one item from its inbox.",
  append: "An append task writes one op to the WAL and fsyncs it, and then does the same for its header.",
  write: "A write task makes a superblock or a snapshot durable.",
  serve: "A serve task reads ops from the WAL for a peer’s repair.",
  boot: "A boot task recovers a shard from disk after a start.",
  open: "An open task loads a topic partition.",
  check: "A check task verifies a client’s login.",
};

/** @type {Record<DiskWait, string[]>} */
const AWAITED = { write: ["the write", "write"], fsync: ["fsync"], read: ["the read", "read"] };

/** @param {Pick<Task, "group" | "op" | "object">} task @returns {string} what it works on, such as `g0 op 3` */
export function targetText({ group, op, object }) {
  return [group, op === null ? object : `op ${op}`].filter(Boolean).join(" ");
}

/** @param {Task} task @param {number} shards */
export function taskLabel({ replica, kind, name, shard }, shards) {
  return kind === "pump" && shards > 1 ? `R${replica} pump ${shard}` : `R${replica} ${name}`;
}

/** Without what it works on. @param {Task} task @param {number} shards */
export const shortTaskLabel = (task, shards) => taskLabel({ ...task, name: task.kind }, shards);

/** @param {TaskView} task */
export const taskStatus = (task) => (task.waits_for === null ? "ready" : `waiting for ${task.waits_for}`);

/** @param {Task} task one that is not ready */
export function awaitLabels(task) {
  const subject = targetText({ ...task, group: shownGroup(task.group) });
  const [long, short = long] = task.wait?.disk ? AWAITED[task.wait.disk] : [task.waits_for ?? ""];
  return [...(subject ? [`${subject}: awaits ${long}`] : []), `awaits ${long}`, `awaits ${short}`, short];
}

/** @param {Item[]} items at least one */
export function itemLabels(items) {
  const names = items.map(({ name }) => name ?? "queued item");
  const kinds = [...new Set(names)].map((name) => {
    const count = names.filter((other) => other === name).length;
    return count > 1 ? `${name} ×${count}` : name;
  });
  return kinds.length > 1 ? [kinds.join(", "), `${names[0]} +${names.length - 1}`] : kinds;
}

/** @param {Entry} entry */
export const violationOf = ({ rows }) => rows.findLast((row) => row.class === "violation");

/** What a poll did. @param {Entry} entry @returns {string[]} none if its task only went on to another await */
export function pollLabels(entry) {
  const { poll, decision, took, effects } = entry;
  const hop = effects.find((effect) => effect.kind === "hop");
  if (violationOf(entry)) return ["violates an invariant", "fails"];
  if (decision) {
    // "Ignores it" needs its object, which an envelope does not name.
    const isSurplus = decision.kind === "other" && decision.topic === "other" && decision.weight > 0;
    if (took && (decision.kind === "refusal" || isSurplus)) {
      return [...decision.labels.slice(0, -1), `${itemLabels([took])[0]}: ${decision.labels.at(-1)}`];
    }
    const hasShortLabel = decision.labels.some(({ length }) => length <= SHORT_LABEL_LETTERS);
    return hasShortLabel || !took ? decision.labels : [...decision.labels, "handles it"];
  }
  if (hop) return [`forwards it to pump ${hop.owner}`, `to pump ${hop.owner}`];
  if (took) return [`handles the ${itemLabels([took])[0]}`, "handles it"];
  if (poll?.task.kind === "pump") return ["checks its timers", "timers"];
  const after = polledTaskAfter(entry);
  if (!after) return ["finishes", "done"];
  return after.waits_for === null ? ["wakes itself again", "spins"] : [];
}

/** @param {Place} place @returns {string} "Tick 62, poll 2 of 5" */
export function placeTitle({ traced: { tick, polls }, entry: { poll } }) {
  const part = poll ? `poll ${poll.number} of ${countText(polls)}` : counted(polls, "poll");
  return `Tick ${tick}, ${part}`;
}

/** @param {Place} place @returns {string} "R1 append g0 op 3 · awaits fsync", or the phase */
export function placeHeadline({ traced, entry }) {
  if (!entry.poll) return capitalised(PHASES[entry.phase].labels[0]);
  const outcome = pollLabels(entry)[0] ?? `awaits ${polledTaskAfter(entry)?.waits_for}`;
  return `${taskLabel(entry.poll.task, traced.shards)} · ${outcome}`;
}

/** Why this task ran, or what the phase is for. @param {Place} place @param {string} picker who adds actions */
export function placeReason({ traced, entry: { poll, phase, omitted_polls: omitted } }, picker) {
  if (omitted > 0) return `Tasks kept waking each other for ${counted(omitted, "more poll")}.`;
  if (phase === "drain" && traced.polls === 0) return "Nothing woke a task in this tick.";
  if (!poll) return PHASES[phase].text;
  const task = taskLabel(poll.task, traced.shards);
  if (poll.ready.length === 1) return `${task} was the only ready task.`;
  const chooser = isSameTask(poll.drawn, poll.task.id) ? "the seed" : picker;
  return `${poll.ready.length} tasks were ready, and ${chooser} picked ${task}.`;
}

/** Violations and crashes stay visible for the rest of their tick. @param {Place} place */
export function failuresAt(place) {
  const entries = entriesUpTo(place);
  const crashes = entries.flatMap(({ effects }) => effects.filter(({ kind }) => kind === "crash"));
  const violations = entries.flatMap((entry) => violationOf(entry)?.text ?? []);
  return { violations: violations.slice(-1).map(capitalised), crashes: crashes.map(effectText) };
}

/** @param {ScheduleEffect} effect */
export function effectText(effect) {
  switch (effect.kind) {
    case "timer":
      return effect.disk === null ? `Timer #${effect.sequence} fired` : `R${effect.disk}'s disk completed an operation`;
    case "spawn":
      return `R${effect.replica} spawned “${effect.name}”`;
    case "arrival":
      return `${effect.message} landed on R${effect.replica} shard ${effect.entry}${effect.entry === effect.owner ? "" : `; its owner is shard ${effect.owner}`}`;
    case "hop":
      return `Router hop: forwarded ${effect.message} to its owner, shard ${effect.owner}`;
    case "crash": {
      const dropped = effect.dropped.map((task) => `${task.name} (${taskStatus(task)})`);
      return `R${effect.replica} went down. Dropped tasks: ${dropped.join(", ") || "none"}. Unsynced writes: ${effect.unsynced.join(", ") || "none"}.`;
    }
  }
}
