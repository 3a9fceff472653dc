/** One lane per shard, with its inbox depth and the state of each task. */

import { html, nothing } from "lit";
import { isSameTask, taskLabel, tasksAfter, taskStatus } from "../../pure/analysis/schedule.js";

/** @typedef {import("../../state/analysis/poll-stepper.js").Selected} Selected */
/** @typedef {import("../../state/analysis/poll-stepper.js").PollStepper} PollStepper */

/**
 * @param {Selected} selected
 * @param {PollStepper} stepper
 * @param {import("../../state/store.js").Store} store
 */
export function lanes(selected, stepper, store) {
  const { schedule, index, moment } = selected;
  // Show the task states from just before the poll, as the scheduler saw them.
  const shown = moment.poll ? index - 1 : index;
  const tasks = tasksAfter(schedule, shown);
  const { selection } = store.state;
  return schedule.moments[shown]?.inboxes.map((depths, replica) => {
    const own = tasks.filter((task) => task.replica === replica);
    const isSelected = selection.kind === "replicas" && selection.ids.includes(replica);
    const lane = (/** @type {number} */ depth, /** @type {number} */ shard) => {
      const hop = moment.poll?.task.replica === replica && moment.effects.some((effect) => effect.kind === "hop" && effect.owner === shard);
      return html`<div class="lane">
        <p class="soft">Shard ${shard} · <span class=${depth > 0 ? "queued" : ""}>inbox ${depth}</span>
          ${hop ? html`<span class="queued">+1 from shard ${moment.poll?.task.shard}</span>` : nothing}</p>
        <ul>${own.filter((task) => task.shard === shard).map((task) => taskItem(task, selected, stepper))}</ul>
      </div>`;
    };
    return html`<div class="replica" role="group" aria-label="Tasks of R${replica}">
      <button aria-pressed=${isSelected} title="Select R${replica}" @click=${() => store.selectReplica(replica, false)}>R${replica}</button>
      <div class="shards">${own.length === 0 ? html`<p class="soft">Down: no tasks</p>` : depths.map(lane)}</div>
    </div>`;
  });
}

/**
 * @param {import("../../pure/analysis/schedule.js").Task} task
 * @param {Selected} selected
 * @param {PollStepper} stepper
 */
function taskItem(task, { schedule, moment: { poll } }, stepper) {
  if (poll && isSameTask(poll.task.id, task.id)) return html`<li class="running"><span><b>${task.name}</b> running</span></li>`;
  const position = (poll?.ready.findIndex((id) => isSameTask(id, task.id)) ?? -1) + 1;
  const label = taskLabel(task, schedule.shards);
  return html`<li class=${task.waits_for === null ? "ready" : "waiting"}>
    <span><b>${task.name}</b> ${taskStatus(task)}${poll && isSameTask(poll.drawn, task.id) ? ", the seed's pick" : ""}</span>
    ${poll && position > 0 ? html`<button aria-label="Run instead: ${label}" @click=${() => stepper.pick(schedule.tick, poll.number, position, label)}>Run instead</button>` : nothing}
  </li>`;
}
