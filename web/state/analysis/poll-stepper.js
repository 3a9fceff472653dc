/** Follows the playhead, steps by polls, picks tasks and reseeds streams, for the Tasks level and a poll's card. */

import { cursorOf } from "../../pure/analysis/poll-cursor.js";
import { cuedEntry, cursorAt, entryAt, placesOf } from "../../pure/executor/schedule.js";
import { placeHeadline } from "../../pure/executor/text.js";
import { isActive } from "../../pure/executor/trace.js";
import { tickOf } from "../../pure/link.js";
import { pictureCueAt } from "../../pure/story/picture-cue.js";
import { messageOf } from "../errors.js";
import { timeOf } from "../slices/selection.js";
import { branchOf, liveOf } from "../store.js";
import { ScheduleReplay } from "./schedule-replay.js";

/**
 * @import { Run } from "../../pure/executor/layout.js"
 * @import { Place } from "../../pure/executor/schedule.js"
 * @import { Range } from "../../pure/timeline/types.js"
 * @import { App } from "../parts.js"
 * @import { Controls } from "../run/commands.js"
 */

/** In ticks: what is drawn around the playhead, just over a heartbeat interval, and where a search gives up. */
const REACH = { near: 4, quiet: 64, far: 1000 };
/** Between two traces while the run plays. */
const REST_MS = 200;

/** @type {WeakMap<App, PollStepper>} */
const steppers = new WeakMap();

export class PollStepper {
  #app;
  #replay;
  /** Of the run beside this one. @type {ScheduleReplay | null} */
  #otherReplay = null;
  /** @type {Set<() => void>} */
  #listeners = new Set();
  #unsubscribe;
  /** The replay serves one job at a time. */
  #tracing = Promise.resolve();
  #isRefreshQueued = false;
  /** @type {unknown[]} */
  #seen = [];
  #isQuiet = false;
  /** @type {Range | null} */
  #wantedRange = null;
  /** The poll or phase at the playhead. @type {Place | null} */
  selected = null;
  /** The ticks of `range`, or else those around the playhead. @type {Run[]} */
  runs = [];
  /** @type {Range | null} */
  range = null;

  /** A run has one stepper, until its last listener leaves. @param {App} app @param {() => void} listener */
  static join(app, listener) {
    const stepper = steppers.get(app) ?? new PollStepper(app);
    steppers.set(app, stepper);
    stepper.#listeners.add(listener);
    return stepper;
  }

  /** @param {App} app */
  constructor(app) {
    this.#app = app;
    this.#replay = new ScheduleReplay(app);
    this.#unsubscribe = app.store.subscribe(() => this.#refresh());
    this.#refresh();
  }

  /** @param {() => void} listener */
  leave(listener) {
    if (!this.#listeners.delete(listener) || this.#listeners.size > 0) return;
    steppers.delete(this.#app);
    this.#unsubscribe();
    this.#replay.close();
    this.#otherReplay?.close();
  }

  /** @param {Range | null} range null follows the playhead */
  showRange(range) {
    this.#wantedRange = range;
    this.#refresh();
  }

  /**
   * Selects the poll behind the selected decision or message, or else the nearest one.
   * @param {Range | null} span
   */
  open(span) {
    return this.#trace(async () => {
      const { store } = this.#app;
      const { state } = store;
      if (state.playback.isPlaying) return;
      const subject = await this.#pollOfSelection();
      // A story's card belongs to its tick.
      const staysPut = !span && (state.story.caption !== null || cursorOf(state) !== null);
      const place = subject ?? (staysPut ? null : await this.#nearestPoll(span));
      const isUndisturbed = store.state.run.shown === state.run.shown && !store.state.playback.isPlaying;
      if (!place || !isUndisturbed) return;
      this.#select(place);
      if (subject) store.selection.select({ kind: "poll" });
    });
  }

  /** @param {1 | -1} direction 1 for the next poll, -1 for the previous one; idle ticks are skipped */
  step(direction) {
    const { store } = this.#app;
    this.#send(async (controls) => {
      store.takeOver();
      await this.#load();
      const place = this.selected && (await this.#pollBeyond(this.selected, direction));
      if (place) {
        if (this.#isBrowsing(place)) this.#select(place);
        else await this.#show(controls, place);
        store.notices.say(placeHeadline(place));
      } else if (!this.#replay.isClosed) {
        store.notices.notify(`No task runs in the ${direction > 0 ? "next" : "previous"} 10 seconds.`);
      }
    });
  }

  goToSelected() {
    this.#send(async (controls) => {
      if (this.selected) await this.#show(controls, this.selected);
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
    this.#send(async (controls) => {
      // Drop later `pick` actions, which refer to ready sets that no longer exist.
      const isOutdated = (/** @type {string} */ act) => {
        const [, verb, number] = act.split(".");
        return verb === "pick" && (tickOf(act) - tick || Number(number) - poll) >= 0;
      };
      if (!(await controls.actions.insert(`${tick}.pick.${poll}.${position}`, `run ${label} at poll ${poll}`, isOutdated))) return;
      const place = (await this.#polls(tick, tick)).find(({ entry }) => entry.poll?.number === poll);
      if (place) await this.#show(controls, place);
    });
  }

  /** @param {string} stream the PRNG stream to reseed in a new branch, which then opens beside the original */
  async reseed(stream) {
    const { commands, beside } = this.#app;
    const original = await commands.send("edit", async ({ store, actions }) => {
      const { branch, branches, shown } = store.state.run;
      // Clock skew is drawn only once, at the start, so reseed it at tick 1.
      const tick = stream === "clock" ? 1 : Math.max(1, shown.tick);
      const used = branches.flatMap(({ acts }) => acts).map((act) => Number(/\.luck\.(\d+)/.exec(act)?.[1]));
      let number = 1;
      while (used.includes(number)) number += 1;
      const isForked = await actions.insert(`${tick}.luck.${number}.${stream}`, `reseed the ${stream} stream`);
      return isForked ? branch : undefined;
    });
    if (original !== undefined) await beside.openBranch(original);
  }

  /** @param {number} from @param {number} to */
  async #polls(from, to) {
    return placesOf(await this.#replay.trace(from, to)).filter(({ entry }) => entry.poll);
  }

  /** @param {Place} start @param {1 | -1} direction */
  async #pollBeyond({ traced: { tick, entries }, entry }, direction) {
    const order = (/** @type {Place} */ other) => {
      return other.traced.tick - tick || other.traced.entries.indexOf(other.entry) - entries.indexOf(entry);
    };
    for (const reach of [0, ...Object.values(REACH)]) {
      const polls = await (direction > 0 ? this.#polls(tick, tick + reach) : this.#polls(tick - reach, tick));
      const place = polls.filter((other) => Math.sign(order(other)) === direction).at(direction > 0 ? 0 : -1);
      if (place) return place;
    }
  }

  /** The poll that made the selected decision, or that handled the selected message. */
  async #pollOfSelection() {
    const { selection, run } = this.#app.store.state;
    const { target } = selection;
    const event = target.kind === "replicas" ? (target.event ?? null) : null;
    const key = target.kind === "packet" && !target.key.includes("toc") ? target.key : null;
    if (event === null && key === null) return;
    const row = run.rows.findLast(({ number, packet }) => (key ? packet === key : number === event));
    const { tick } = row ?? timeOf(target) ?? run.shown;
    const isSought = (/** @type {Place} */ { entry }) => {
      return key ? entry.took?.packet === key : entry.rows.some(({ number }) => number === event);
    };
    for (const reach of [REACH.near, REACH.quiet]) {
      // The last one, since another shard may first forward the message.
      const place = (await this.#polls(tick - REACH.near, tick + reach)).findLast(isSought);
      if (place) return place;
    }
  }

  /** The weightiest poll of the nearest tick that has any. @param {Range | null} span */
  async #nearestPoll(span) {
    const { state } = this.#app.store;
    const live = Math.max(1, liveOf(state).tick);
    const tick = Math.round(Math.min(live, span?.to ?? live, Math.max(span?.from ?? 1, state.run.shown.tick)));
    const distance = (/** @type {Place} */ { traced }) => Math.abs(traced.tick - tick);
    const weight = (/** @type {Place} */ { entry }) => entry.decision?.weight ?? -1;
    for (const reach of Object.values(REACH)) {
      const polls = await this.#polls(tick - reach, Math.min(live, tick + reach));
      if (polls.length > 0) return polls.sort((a, b) => distance(a) - distance(b) || weight(b) - weight(a))[0];
    }
  }

  #refresh() {
    const { run, selection, playback, story } = this.#app.store.state;
    const range = this.#wantedRange;
    const watched = [run.frame, run.beside, selection.poll, story.caption, range?.from, range?.to];
    if (watched.every((value, index) => value === this.#seen[index])) return;
    this.#seen = watched;
    if (this.#isRefreshQueued) return;
    this.#isRefreshQueued = true;
    const reload = () =>
      this.#trace(async () => {
        this.#isRefreshQueued = false;
      });
    if (playback.isPlaying && this.selected) setTimeout(reload, REST_MS);
    else void reload();
  }

  /** @param {(controls: Controls) => Promise<void>} job that changes the shown run */
  #send(job) {
    void this.#app.commands.send("edit", (controls) => this.#trace(() => job(controls)));
  }

  /** @param {() => Promise<void>} job */
  #trace(job) {
    this.#tracing = this.#tracing
      .then(job)
      .then(() => this.#load())
      .catch((error) => void this.#app.store.notices.notify(`Cannot replay this tick: ${messageOf(error)}`, "warn"));
    return this.#tracing;
  }

  /** Stepping through the polls of another time leaves the playhead alone. @param {Place} next */
  #isBrowsing(next) {
    const { state } = this.#app.store;
    const ticksAhead = (this.selected?.traced.tick ?? 0) - state.run.shown.tick;
    return (ticksAhead < 0 || ticksAhead > 1) && next.traced.tick <= liveOf(state).tick;
  }

  /** @param {Place} place */
  #select(place) {
    const { store } = this.#app;
    store.selection.selectPoll({ ...cursorAt(place), at: store.state.run.shown });
  }

  /** Moves the playhead to a poll. @param {Controls} controls @param {Place} place */
  async #show({ store, moves }, place) {
    const cursor = cursorAt(place);
    if (await moves.seek(cursor.at)) store.selection.selectPoll(cursor);
  }

  async #load() {
    const { store } = this.#app;
    const { state } = store;
    if (state.run.phase !== "ready" || state.run.trap || !branchOf(state)) return;
    const [cursor, range] = [cursorOf(state), this.#wantedRange];
    const isSeekingPoll = state.selection.poll !== cursor;
    if (isSeekingPoll && this.selected) return;
    const now = cursor?.tick ?? Math.max(1, state.run.shown.tick);
    const live = Math.max(now, liveOf(state).tick);
    const ticks = await (range ? this.#traceRange(range, live) : this.#traceAround(now, live));
    const [traced] = await this.#replay.trace(now, now);
    if (!traced || ticks.length === 0) return;
    this.runs = await this.#withOtherRun(ticks);
    this.range = range;
    const entry = (!cursor && this.#entryOfCard(traced)) || entryAt(traced, state.run.shown, cursor?.name);
    if (entry !== this.selected?.entry) this.selected = { traced, entry };
    // A URL does not say whose poll it names.
    const replica = entry.poll?.task.replica;
    if (cursor && cursor === cursorOf(store.state) && cursor.replica !== replica) {
      store.selection.selectPoll({ ...cursor, replica });
    }
    for (const listener of this.#listeners) listener();
  }

  /** The poll that the story's card shows, while the run stands at that card. @param {Place["traced"]} traced */
  #entryOfCard(traced) {
    const { state } = this.#app.store;
    const { caption } = state.story;
    if (!caption || !["card", "end"].includes(caption.step) || state.run.shown.step > 0) return;
    const cue = pictureCueAt(branchOf(state)?.telling, caption.told.number);
    const query = new URLSearchParams(cue?.query);
    return cue?.card === caption.told.number && !query.has("tick") ? cuedEntry(traced, query) : undefined;
  }

  /** @param {Range} range @param {number} live */
  #traceRange(range, live) {
    const to = Math.max(1, Math.min(live, Math.ceil(range.to)));
    return this.#replay.trace(Math.min(to, Math.floor(range.from)), to);
  }

  /** A quiet run is traced further back, to its last activity. @param {number} now @param {number} live */
  async #traceAround(now, live) {
    const trace = (/** @type {number} */ back) => this.#replay.trace(now - back, Math.min(live, now + REACH.near));
    const { isPlaying } = this.#app.store.state.playback;
    let ticks = await trace(isPlaying && this.#isQuiet ? REACH.quiet : REACH.near);
    if (!ticks.some(isActive)) ticks = await trace(REACH.quiet);
    this.#isQuiet = ticks.filter(isActive).length < ticks.length / 2;
    return ticks;
  }

  /** @param {Run["ticks"]} ticks @returns {Promise<Run[]>} */
  async #withOtherRun(ticks) {
    const { beside } = this.#app.store.state.run;
    if (this.#otherReplay?.app !== beside?.app) this.#otherReplay = beside && new ScheduleReplay(beside.app);
    const others = await this.#otherReplay?.trace(ticks[0].tick, ticks[ticks.length - 1].tick);
    if (!beside || others?.length !== ticks.length) return [{ ticks }];
    return [ticks, others].map((own, index) => ({ name: beside.names[index], ticks: own }));
  }
}
