/** Helpers for the Executor view, which shows one tick as a list of moments: simulator phases and task polls. */

/** @typedef {import("../types.js").TaskView} Task */
/** @typedef {import("../types.js").TaskPoll} Poll */
/** @typedef {import("../types.js").ScheduleEffect} Effect */
/** @typedef {import("../types.js").ScheduleEntry} Moment */
/** @typedef {import("../types.js").TickSchedule} Schedule */
/**
 * @typedef {Task["id"]} TaskKey
 * @typedef {{ tick: number, name: string, at: import("../link.js").Position }} PollCursor the selected poll or phase; valid while the
 *   timeline is at `at`
 */

export const PHASES = {
  faults: { label: "Inject faults", text: "Actions and random faults apply, and clients submit requests." },
  time: { label: "Advance time", text: "Virtual time advances by 10 ms. Timers and disk completions wake their tasks." },
  "first-round": { label: "Run tasks", text: "" },
  deliver: { label: "Deliver packets", text: "Packets that are due enter an inbox and wake its pump." },
  "second-round": { label: "Run tasks", text: "" },
  drain: { label: "Drain outboxes", text: "No task is ready. Outboxes drain into the network, which advances to the next tick." },
};

/** @param {TaskKey} a @param {TaskKey} b */
export const isSameTask = (a, b) => a[0] === b[0] && a[1] === b[1];

/** @param {Moment} moment @returns {string} its name in URLs */
export const momentName = (moment) => String(moment.poll?.number ?? moment.phase);

/** @param {Task} task @param {number} shards */
export const taskLabel = (task, shards) => `R${task.replica} ${shards > 1 ? `shard ${task.shard} ` : ""}${task.name}`;

/** @param {Task} task */
export const taskStatus = (task) => (task.waits_for === null ? "ready" : `waiting for ${task.waits_for}`);

/**
 * @param {Schedule} schedule
 * @param {number} index an index into `moments`
 * @returns {Task[]} the tasks alive after it
 */
export function tasksAfter({ moments }, index) {
  /** @type {Map<string, Task>} */
  const tasks = new Map();
  for (const { changed, ended } of moments.slice(0, index + 1)) {
    for (const id of ended) tasks.delete(id.join());
    for (const task of changed) tasks.set(task.id.join(), task);
  }
  return [...tasks.values()];
}

/**
 * Timeline positions count events, and many polls emit none, so several polls can share a position.
 * @param {number} tick
 * @param {Moment} moment
 * @returns {import("../link.js").Position} the last timeline position at or before this poll or phase
 */
export function positionOf(tick, { phase, step }) {
  if (phase === "drain") return { tick, step: 0 };
  return { tick: step === 0 ? tick - 1 : tick, step };
}

/** @param {Effect} effect */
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
