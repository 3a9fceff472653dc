/** The scheduler's choices in one tick, for the Executor view as a figure, and for its poster. */

import { isSameTask, taskLabel, tasksAfter } from "../analysis/schedule.js";

/** @typedef {{ title: string, rows: { label: string, runs: boolean }[][] }} Choices rows: the ready tasks at each poll */

/** @param {import("../analysis/schedule.js").Schedule} schedule @returns {Choices} */
export function choicesIn(schedule) {
  const rows = schedule.moments.flatMap(({ poll }, index) => {
    if (!poll) return [];
    const ready = tasksAfter(schedule, index - 1).filter(({ id }) => poll.ready.some((other) => isSameTask(id, other)));
    const row = ready.map((task) => {
      const runs = isSameTask(task.id, poll.task.id);
      // A figure has no group tabs, so the first topic partition goes without saying.
      return { runs, label: `${taskLabel(task, schedule.shards).replace(" g0", "")} ${runs ? "runs" : "waits"}` };
    });
    return [row];
  });
  return { title: `Tick ${schedule.tick}: the tasks that are ready at each step`, rows };
}
