/** The state and actions of an open Executor view: follows the timeline, steps by polls, picks tasks and reseeds streams. */

import { windowAround } from "../../pure/executor/lanes.js";
import { tickOf } from "../../pure/link.js";
import { cursorOf } from "../../pure/analysis/poll-cursor.js";
import { momentName, positionOf } from "../../pure/analysis/schedule.js";
import { messageOf } from "../errors.js";
import { ScheduleReplay } from "./schedule-replay.js";
import { branchOf } from "../store.js";

/**
 * @typedef {import("./schedule-replay.js").Replayed} Replayed
 * @typedef {{ schedule: Replayed, index: number, moment: import("../../pure/analysis/schedule.js").Moment, around: Replayed[] }} Selected around: the
 *   ticks that the lanes show
 */

const SEARCH_TICKS = 1024;

export class PollStepper {
  #app;
  #onChange;
  #replay;
  #queue = Promise.resolve();
  #isRefreshQueued = false;
  /** @type {Selected | null} */
  selected = null;

  /**
   * @param {import("../parts.js").App} app
   * @param {() => void} onChange
   */
  constructor(app, onChange) {
    this.#app = app;
    this.#replay = new ScheduleReplay(app);
    this.#onChange = onChange;
  }

  close() {
    this.#replay.close();
  }

  /** Catches up with the timeline. */
  refresh() {
    if (this.#isRefreshQueued) return;
    this.#isRefreshQueued = true;
    this.#enqueue(async () => {
      this.#isRefreshQueued = false;
    });
  }

  /** @param {number} tick @param {import("../../pure/analysis/schedule.js").Moment} moment */
  select(tick, moment) {
    this.#enqueue(() => this.#show(tick, moment));
  }

  /** @param {1 | -1} direction 1 for the next poll, -1 for the previous one; idle ticks are skipped */
  step(direction) {
    this.#app.store.takeOver();
    this.#enqueue(async () => {
      await this.#load();
      if (!this.selected) return;
      const { schedule, index } = this.selected;
      const { state } = this.#app.store;
      const end = direction > 0 ? 0 : -1;
      const near = schedule.moments.filter(({ poll }, other) => poll && Math.sign(other - index) === direction).at(end);
      if (near) return this.#show(schedule.tick, near);
      for (let span = 1; span < SEARCH_TICKS; span *= 2) {
        const from = direction > 0 ? schedule.tick + span : schedule.tick - 2 * span + 1;
        const tick = (await this.#replay.busyTicks(Math.max(1, from), from + span - 1)).at(end);
        const moment = tick && (await this.#replay.trace(tick))?.moments.filter(({ poll }) => poll).at(end);
        if (moment && state.run.branch === this.#app.store.state.run.branch) return this.#show(tick, moment);
      }
      if (!this.#replay.isClosed) this.#app.store.notices.notify(`No task runs in the ${direction > 0 ? "next" : "previous"} 10 seconds.`);
    });
  }

  /**
   * Forks the run so that another task runs at a poll.
   * @param {number} tick
   * @param {number} poll
   * @param {number} position the task's position in the ready set, from 1
   * @param {string} label the task's display name
   */
  pick(tick, poll, position, label) {
    this.#enqueue(async () => {
      const { hand } = this.#app;
      // Drop later `pick` actions, which refer to ready sets that no longer exist.
      const isOutdated = (/** @type {string} */ act) => {
        const [, verb, number] = act.split(".");
        return verb === "pick" && (tickOf(act) - tick || Number(number) - poll) >= 0;
      };
      if (!(await hand.insert(`${tick}.pick.${poll}.${position}`, `run ${label} at poll ${poll}`, isOutdated))) return;
      const moment = (await this.#replay.trace(tick))?.moments.find((each) => each.poll?.number === poll);
      if (moment) await this.#show(tick, moment);
    });
  }

  /** @param {string} stream the PRNG stream to reseed in a new branch, which then plays beside the original */
  async reseed(stream) {
    const { store, hand, beside } = this.#app;
    const { branch, branches, shown } = store.state.run;
    // Clock skew is drawn only once, at the start, so reseed it at tick 1.
    const tick = stream === "clock" ? 1 : Math.max(1, shown.tick);
    const used = branches.flatMap(({ acts }) => acts).map((act) => Number(/\.luck\.(\d+)/.exec(act)?.[1]));
    let number = 1;
    while (used.includes(number)) number += 1;
    if (await hand.insert(`${tick}.luck.${number}.${stream}`, `reseed the ${stream} stream`)) await beside.openBranch(branch);
  }

  /** @param {() => Promise<void>} job queued behind earlier jobs, so that rapid clicks all take effect */
  #enqueue(job) {
    this.#queue = this.#queue
      .then(job)
      .then(() => this.#load())
      .catch((error) => void this.#app.store.notices.notify(`Cannot replay this tick: ${messageOf(error)}`, "warn"));
  }

  /** @param {number} tick @param {import("../../pure/analysis/schedule.js").Moment} moment */
  async #show(tick, moment) {
    const at = positionOf(tick, moment);
    await this.#app.time.seek(at);
    this.#app.store.selection.selectPoll({ tick, name: momentName(moment), at });
  }

  async #load() {
    const { state } = this.#app.store;
    if (state.run.phase !== "ready" || state.run.trap || !branchOf(state)) return;
    const cursor = cursorOf(state);
    const { tick, step } = state.run.shown;
    const now = cursor?.tick ?? Math.max(1, tick);
    const range = !state.playback.figure ? { from: 1, to: now } : cursor ? { from: now, to: now } : state.playback.figure.range;
    const around = await this.#replay.traceRange(...windowAround(now, range));
    const schedule = around.find((each) => each.tick === now);
    if (!schedule) return;
    const { moments } = schedule;
    const isEnd = step === 0 && tick === schedule.tick;
    const moment = moments.find((each) => momentName(each) === cursor?.name) ?? moments.find((each) => !isEnd && each.step >= step) ?? moments.at(-1);
    if (!moment || (moment === this.selected?.moment && around.length === this.selected.around.length)) return;
    this.selected = { schedule, moment, index: moments.indexOf(moment), around };
    this.#onChange();
  }
}
