/** The card of the selected poll or phase: what it did, why this task ran, and which others could have. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isEmbed } from "../../browser/host.js";
import { entriesUpTo, isSameTask, polledTaskAfter, tasksAfter } from "../../pure/executor/schedule.js";
import * as words from "../../pure/executor/text.js";
import { itemsOf } from "../../pure/executor/trace.js";
import { rowText } from "../../pure/labels.js";
import { PollStepper } from "../../state/analysis/poll-stepper.js";
import { challengeOf } from "../../state/store.js";
import { fieldTable } from "./parts.js";
import { SubjectCard } from "./subject-card.js";

/** @import { Place } from "../../pure/executor/schedule.js" */

const BUGS = {
  M45: "Lost wakeup (needs 2 or more shards)",
  M72: "Task that spins",
  M73: "Partition borrow held across an await",
};

const styles = css`
  ul {
    margin: 0;
    padding-left: 18px;
  }
  .crash, .violation {
    padding: 4px 10px;
    border-left: 3px solid var(--edge);
  }
  .violation {
    border-color: var(--bad);
    background: var(--bad-wash);
  }
  .seed {
    justify-content: space-between;
    margin-top: 6px;
  }
  .actions.even button {
    max-width: none;
    padding: 0 12px;
  }
  .actions.even .more {
    flex: none;
  }
`;

export class PollCard extends SubjectCard {
  /** @override */
  static styles = [SubjectCard.styles, styles];

  /** @type {PollStepper | null} */
  #stepper = null;
  #onChange = () => this.requestUpdate();

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#stepper = PollStepper.join(this.app, this.#onChange);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#stepper?.leave(this.#onChange);
  }

  /** @override */
  render() {
    const place = this.#stepper?.selected;
    if (!place) return this.card({ title: "Poll", text: "Replaying this tick…", isBusy: true });
    // A challenge has its own tools, and a budget for them.
    const canAct = !challengeOf(this.state);
    const [first, ...others] = canAct ? this.#alternatives(place) : [];
    return this.card({
      title: words.placeTitle(place),
      headline: words.placeHeadline(place),
      text: `${words.placeReason(place, isEmbed ? "an action" : "you")} ${outcomeText(place)}`,
      body: body(place),
      sections: [
        { label: "Tasks and inboxes", render: () => taskTable(place) },
        this.ruleSection(place.entry.decision?.event ?? null),
        canAct && { label: "Seed streams", render: () => this.#seeds(place) },
        canAct && { label: "Executor bugs", render: () => this.#bugs() },
      ],
      actions: [first, html`<button @click=${() => this.#stepper?.goToSelected()}>Go here</button>`],
      more: others.length > 0 ? () => html`<div class="choices">${others}</div>` : null,
    });
  }

  /** A button for each other task that was ready. @param {Place} place */
  #alternatives(place) {
    const [{ tick, shards }, { poll }] = [place.traced, place.entry];
    if (!poll) return [];
    return readyTasks(place).flatMap((task, index) => {
      if (isSameTask(task.id, poll.task.id)) return [];
      const label = words.taskLabel(task, shards);
      const note = isSameTask(task.id, poll.drawn) ? ", the seed’s pick" : "";
      const pick = () => this.#stepper?.pick(tick, poll.number, index + 1, label);
      return html`<button @click=${pick}>Run instead: ${label}${note}</button>`;
    });
  }

  /** @param {Place} place */
  #seeds({ traced }) {
    const rows = traced.seeds.map(([name, seed]) => {
      const reseed = () => this.#stepper?.reseed(name);
      const button = html`<button aria-label="Reseed side by side: ${name}"
        @click=${reseed}>Reseed side by side</button>`;
      return html`<p class="row seed">
        <span>${name}<br /><span class="mono soft">${seed}</span></span>
        ${name === "swarm" ? html`<span class="soft">Used before the run</span>` : button}
      </p>`;
    });
    return html`<p>The run’s seed yields one child seed per purpose.
      Reseeding one leaves the others unchanged.</p>${rows}`;
  }

  #bugs() {
    return Object.entries(BUGS).map(([id, label]) => {
      const isOn = this.state.run.frame?.mutations.some((rule) => rule.id === id && rule.on) ?? false;
      const toggle = () => this.app.commands.actAndFinishTick(`mutate.${id}${isOn ? ".off" : ""}`);
      return html`<p><label class="check">
        <input type="checkbox" .checked=${live(isOn)} @change=${toggle} />${label} <span class="soft">${id}</span>
      </label></p>`;
    });
  }
}

/** In wake order. @param {Place} place */
function readyTasks(place) {
  const tasks = tasksAfter(entriesUpTo(place).slice(0, -1));
  return place.entry.poll?.ready.flatMap((id) => tasks.find((task) => isSameTask(task.id, id)) ?? []) ?? [];
}

/** @param {Place} place */
function outcomeText({ entry }) {
  if (!entry.poll) return "";
  const after = polledTaskAfter(entry);
  return after ? `Afterwards it is ${words.taskStatus(after)}.` : "It then ends.";
}

/** @param {Place["entry"]["rows"][number]} row */
const eventText = (row) => (row.replica === null ? rowText(row) : `R${row.replica} ${row.text}`);

/** @param {Place} place */
function body(place) {
  const { violations, crashes } = words.failuresAt(place);
  const { poll, took, rows, effects } = place.entry;
  const lines = [
    ...(took ? [`Took the ${words.itemLabels([took])[0]} from its inbox`] : []),
    ...rows.filter((row) => row.class !== "violation").map(eventText),
    ...effects.filter(({ kind }) => kind !== "crash").map(words.effectText),
  ];
  return html`${violations.map((text) => html`<p class="violation">${text}</p>`)}
    ${crashes.map((text) => html`<p class="crash">${text}</p>`)}
    <ul aria-label="What happened" ?hidden=${lines.length === 0}>${lines.map((text) => html`<li>${text}</li>`)}</ul>
    ${poll ? html`<p class="soft">${words.TASK_KINDS[poll.task.kind]}</p>` : nothing}
    ${scheduleTable(place)}`;
}

/** @param {Place} place */
function scheduleTable(place) {
  const { traced, entry } = place;
  const ready = readyTasks(place).map((task) => words.taskLabel(task, traced.shards));
  const [used, budget] = [entry.budget_used, traced.budget].map((polls) => polls.toLocaleString("en-US"));
  /** @type {[unknown, unknown][]} */
  const fields = [
    [
      html`<span title="Covers every poll, timer fire and spawn so far">schedule hash</span>`,
      html`<span class="mono" data-testid="schedule-hash">${entry.hash}</span>`,
    ],
    [html`<span title="A round that needs more polls is a livelock">poll budget</span>`, `${used} of ${budget} used`],
  ];
  return fieldTable(ready.length > 1 ? [["were ready", ready.join(", ")], ...fields] : fields);
}

/** Every task after this poll or phase. @param {Place} place */
function taskTable(place) {
  const tasks = tasksAfter(entriesUpTo(place)).sort((a, b) => a.replica - b.replica);
  if (tasks.length === 0) return html`<p class="soft">Every replica is down.</p>`;
  const rows = tasks.map((task) => {
    const items = task.kind === "pump" ? itemsOf(place.entry.queued, task) : [];
    const inbox = items.length > 0 ? `. Inbox: ${words.itemLabels(items)[0]}` : "";
    return html`<li><b>${words.taskLabel(task, place.traced.shards)}</b>: ${words.taskStatus(task)}${inbox}</li>`;
  });
  return html`<ul>${rows}</ul>`;
}

customElements.define("vsr-poll-card", PollCard);
