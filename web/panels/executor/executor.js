/** The Executor view: the phases and polls of one tick, a lane for each task, the seed streams and the executor bugs. */

import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isEmbed } from "../../browser/host.js";
import { effectText, isSameTask, PHASES, taskLabel, tasksAfter, taskStatus } from "../../pure/analysis/schedule.js";
import { drawLanes, lanesHeight } from "../../pure/executor/draw.js";
import { lanesOf } from "../../pure/executor/lanes.js";
import { rowText } from "../../pure/labels.js";
import { PollStepper } from "../../state/analysis/poll-stepper.js";
import { Panel, shared } from "../panel.js";
import "../picture.js";
import { executorStyles } from "./styles.js";

/** @typedef {import("../../state/analysis/poll-stepper.js").Selected} Selected */

const BUGS = { M45: "Lost wakeup (needs 2 or more shards)", M72: "Task that spins", M73: "Partition borrow held across an await" };
/** Poll buttons on each side of the selected one. */
const NEARBY_POLLS = 12;
/** From this width on, the lanes divide the selected tick into its phases. */
const PHASES_WIDTH = 700;

const count = (/** @type {number} */ number) => number.toLocaleString("en-US");

export class ExecutorView extends Panel {
  /** @override */
  static styles = [shared, executorStyles];

  /** @type {PollStepper | null} */
  #stepper = null;
  /** @type {Selected | null} */
  #drawn = null;
  #isReplayed = false;

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../panel.js").State>} state */
  watched(state) {
    return [state.run.frame, state.selection.poll, state.playback.figure];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#stepper = new PollStepper(this.app, () => {
      this.#isReplayed = true;
      this.requestUpdate();
    });
    this.#stepper.refresh();
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#stepper?.close();
    this.#stepper = null;
  }

  /** @override */
  updated() {
    // During playback, a finished replay must not trigger the next one, which would bypass the redraw throttle.
    if (!(this.#isReplayed && this.state.playback.isPlaying)) this.#stepper?.refresh();
    this.#isReplayed = false;
    const selected = this.#stepper?.selected ?? null;
    if (selected === this.#drawn) return;
    this.#drawn = selected;
    this.#reveal(".phases", this.renderRoot.querySelector('[aria-current="true"]'));
    if (!this.state.playback.isPlaying) void this.#revealInLanes();
  }

  async #revealInLanes() {
    const picture = /** @type {import("../picture.js").Picture | null} */ (this.renderRoot.querySelector("vsr-picture"));
    await picture?.updateComplete;
    this.#reveal(".body", this.renderRoot.querySelector(".failure") ?? picture?.renderRoot.querySelector(".selected"));
  }

  /**
   * Scrolls a target into view. Unlike `scrollIntoView`, this does not scroll an embed's host page.
   * @param {string} scroller
   * @param {Element | null | undefined} target
   */
  #reveal(scroller, target) {
    const box = this.renderRoot.querySelector(scroller);
    const inner = target?.getBoundingClientRect();
    if (!box || !inner) return;
    const outer = box.getBoundingClientRect();
    box.scrollBy(
      Math.min(0, inner.left - outer.left - 40) + Math.max(0, inner.right - outer.right + 40),
      Math.min(0, inner.top - outer.top - 28) + Math.max(0, inner.bottom - outer.bottom + 8),
    );
  }

  /** @override */
  render() {
    const stepper = this.#stepper;
    const selected = stepper?.selected;
    if (!stepper || !selected) return html`<p class="soft">Replaying this tick…</p>`;
    const { schedule, moment } = selected;
    if (this.state.playback.figure) return figureLanes(selected);
    const polls = moment.poll
      ? `poll ${moment.poll.number} of ${count(schedule.polls)}`
      : `${count(schedule.polls)} ${schedule.polls === 1 ? "poll" : "polls"}`;
    return html`
      <div class="row">
        <button @click=${() => stepper.step(-1)}>Previous poll</button>
        <button class="main" @click=${() => stepper.step(1)}>Next poll</button>
        <b class="num" data-testid="poll">Tick ${schedule.tick}, ${polls}</b>
      </div>
      <ol class="phases" aria-label="Phases of this tick">${this.#phases(selected)}</ol>
      <p class="summary" aria-live=${this.state.playback.isPlaying ? "off" : "polite"}>${summary(selected)}</p>
      <div class="body">
        ${this.#failures(selected)} ${this.#alternatives(selected)} ${this.#lanes(selected)}
        <ul class="unseen" aria-label="Tasks">${tasksAfter(schedule, selected.index).map((task) => html`<li>${taskLabel(task, schedule.shards)}: ${taskStatus(task)}</li>`)}</ul>
        <ul class="effects">${consequences(selected).map((text) => html`<li>${text}</li>`)}</ul>
        <p class="row soft num">
          <span title="Covers every poll, timer fire and spawn so far">Schedule hash <span class="mono" data-testid="schedule-hash">${moment.hash}</span></span>
          <span title="A round that needs more polls is a livelock">Poll budget: ${count(moment.budget_used)} of ${count(schedule.budget)} used in this round</span>
        </p>
        ${this.#seeds(selected)} ${this.#bugs()}
      </div>
    `;
  }

  /** @param {Selected} selected */
  #phases({ schedule, moment }) {
    /** @param {import("../../pure/analysis/schedule.js").Moment} target @param {string} text @param {string} name */
    const button = (target, text, name) =>
      html`<button aria-current=${target === moment} aria-label=${name} title=${name} @click=${() => this.#stepper?.select(schedule.tick, target)}>${text}</button>`;
    return Object.entries(PHASES).map(([phase, { label }]) => {
      const own = schedule.moments.filter((each) => each.phase === phase);
      if (!phase.endsWith("round")) return html`<li>${own.map((each) => button(each, label, label))}</li>`;
      const center = Math.max(0, own.indexOf(moment));
      const polls = own.map((each, index) => {
        const distance = Math.abs(index - center);
        if (!each.poll) return button(each, `${count(each.omitted_polls)} more`, `${count(each.omitted_polls)} more polls`);
        if (distance > NEARBY_POLLS) return distance === NEARBY_POLLS + 1 ? "…" : nothing;
        return button(each, String(each.poll.number), `Poll ${each.poll.number}: ${taskLabel(each.poll.task, schedule.shards)}`);
      });
      return html`<li><span class="soft">${label}${own.length === 0 ? " (none)" : ""}</span>${polls}</li>`;
    });
  }

  /** A press on a poll selects it. @param {Selected} selected */
  #lanes({ schedule, moment, around }) {
    const lanes = lanesOf(around);
    const draw = (/** @type {import("../../pure/figure/forms.js").Form} */ form) =>
      drawLanes(lanes, { ...form, now: schedule.tick, hasPhases: form.width >= PHASES_WIDTH, selected: moment });
    const press = (/** @type {Event} */ event) => {
      const place = lanes.places[Number(/** @type {Element} */ (event.composedPath()[0]).closest("[data-place]")?.getAttribute("data-place") ?? -1)];
      if (place) this.#stepper?.select(place.tick, place.moment);
    };
    return html`<vsr-picture .draw=${draw} .minHeight=${lanesHeight(lanes)} @click=${press}></vsr-picture>`;
  }

  /** The other tasks that were ready at this poll. @param {Selected} selected */
  #alternatives({ schedule, index, moment: { poll } }) {
    const tasks = tasksAfter(schedule, index - 1);
    const buttons = poll?.ready.map((id, position) => {
      const task = tasks.find((each) => isSameTask(each.id, id));
      if (!task || isSameTask(id, poll.task.id)) return nothing;
      const label = taskLabel(task, schedule.shards);
      const pick = () => this.#stepper?.pick(schedule.tick, poll.number, position + 1, label);
      return html`<button @click=${pick}>Run instead: ${label}${isSameTask(id, poll.drawn) ? ", the seed’s pick" : ""}</button>`;
    });
    return html`<div class="row alternatives">${buttons}</div>`;
  }

  /** Crashes and violations stay visible for the rest of their tick. @param {Selected} selected */
  #failures({ schedule, index, moment }) {
    const crashes = schedule.moments.slice(0, index + 1).flatMap(({ effects }) => effects.filter(({ kind }) => kind === "crash"));
    const violation = schedule.rows.findLast((row) => row.class === "violation" && row.number < moment.events.end);
    return [...(violation ? [violation.text] : []), ...crashes.map(effectText)].map((text) => html`<p class="failure">${text}</p>`);
  }

  /** @param {Selected} selected */
  #seeds({ schedule }) {
    const action = (/** @type {string} */ name) =>
      name === "swarm"
        ? html`<span class="soft">Used before the run starts</span>`
        : html`<button aria-label="Reseed side by side: ${name}" @click=${() => this.#stepper?.reseed(name)}>Reseed side by side</button>`;
    return html`<details>
      <summary>Seed streams</summary>
      <p class="soft">The run's seed yields one child seed per purpose. Reseeding one leaves the others unchanged.</p>
      <div class="seeds">${schedule.seeds.map(([name, seed]) => html`<span>${name}</span><span class="mono">${seed}</span>${action(name)}`)}</div>
    </details>`;
  }

  #bugs() {
    return html`<details>
      <summary>Inject an executor bug</summary>
      ${Object.entries(BUGS).map(([id, label]) => {
        const isOn = this.state.run.frame?.mutations.some((rule) => rule.id === id && rule.on) ?? false;
        const toggle = () => this.app.hand.actAndFinishTick(`mutate.${id}${isOn ? ".off" : ""}`);
        return html`<p><label class="check"><input type="checkbox" .checked=${live(isOn)} @change=${toggle} />${label} <span class="soft">${id}</span></label></p>`;
      })}
    </details>`;
  }
}

/** A figure of a single tick shows its phases. @param {Selected} selected */
function figureLanes({ schedule, around }) {
  const lanes = lanesOf(around);
  const draw = (/** @type {import("../../pure/figure/forms.js").Form} */ form) =>
    drawLanes(lanes, { ...form, now: schedule.tick, hasPhases: around.length === 1 });
  return html`<vsr-picture class="whole" .draw=${draw}></vsr-picture>`;
}

/** @param {Selected} selected */
function summary({ schedule, index, moment: { poll, phase, omitted_polls } }) {
  const next = schedule.moments.slice(index + 1).find((each) => each.poll)?.poll;
  const then = next ? html` <span class="soft">Next: ${taskLabel(next.task, schedule.shards)}.</span>` : nothing;
  if (omitted_polls > 0) return `Tasks kept waking each other for ${count(omitted_polls)} more polls.`;
  if (phase === "start") return html`A poll runs one async task until its next await.${then}`;
  if (!poll) return html`${PHASES[phase].text}${then}`;
  const after = tasksAfter(schedule, index).find(({ id }) => isSameTask(id, poll.task.id));
  const chooser = isSameTask(poll.drawn, poll.task.id) ? "the seed" : isEmbed ? "an action" : "you";
  const reason = poll.ready.length === 1 ? "it is the only ready task" : `${chooser} picked it from ${poll.ready.length} ready tasks`;
  return html`<b>${taskLabel(poll.task, schedule.shards)}</b> runs: ${reason}. ${after ? `Afterwards it is ${taskStatus(after)}` : "It then ends"}.${then}`;
}

/** @param {Selected} selected @returns {string[]} the effects of the poll or phase, including its events */
function consequences({ schedule, moment: { effects, events } }) {
  const rows = schedule.rows.filter((row) => row.number >= events.start && row.number < events.end && row.class !== "violation");
  return [...effects.filter(({ kind }) => kind !== "crash").map(effectText), ...rows.map(rowText)];
}

customElements.define("vsr-executor", ExecutorView);
