/**
 * What Overview and its cards read beyond the run's summary: per-second statistics, and details from copies of the
 * run.
 */

import { ignoreTrap } from "../../sim/replay.js";
import { liveOf } from "../store.js";
import { continued, keepStrip, WHOLE_COLUMNS, wholeStrip } from "../strip.js";

/** @import { Range } from "../../pure/timeline/types.js" */
/** @import { Breakdown, Series, SlowReply, Strip } from "../../pure/types.js" */
/** @import { App } from "../parts.js" */
/** @import { Source } from "../strip.js" */

/** The series grows with the run, so playback reads it only this often. */
const SERIES_REST_MS = 400;
/** The engine keeps every detail for somewhat longer than this. */
const CLOSE_UP_TICKS = 6000;
/** A range has to stay this long before it is replayed, so that a pinch is not slowed down. */
const CLOSE_UP_DELAY_MS = 120;

/** @type {WeakMap<object, { branch: number, tick: number, readAt: number, series: Series }>} */
const longest = new WeakMap();

/**
 * @param {Source} source
 * @param {boolean} isPlaying
 * @returns {Series | undefined} as far as the branch has been played
 */
export function wholeSeries({ store, now }, isPlaying) {
  const { branch, shown } = store.state.run;
  const known = longest.get(store)?.branch === branch ? longest.get(store) : undefined;
  const readAt = performance.now();
  if (known && (known.tick >= shown.tick || (isPlaying && readAt - known.readAt < SERIES_REST_MS))) return known.series;
  const series = now.series();
  if (series) longest.set(store, { branch, tick: shown.tick, readAt, series });
  return series ?? known?.series;
}

/** What `completeStrip` last replayed, by store. @type {WeakMap<object, string>} */
const completed = new WeakMap();

/**
 * An edit and its Undo leave the playhead in the past of a run that was never played to its end, so a copy goes there.
 * @param {App} app
 * @param {() => void} onLoad
 */
export async function completeStrip(app, onLoad) {
  const { store, commands, copies } = app;
  const { branches, branch, frame } = store.state.run;
  const live = liveOf(store.state).tick;
  const key = `${branch} ${frame?.group} ${live}`;
  const isEdited = branches.some(({ id, parent, edit }) => edit && (id === branch || parent === branch));
  if (!isEdited || store.state.run.shown.tick >= live || (wholeStrip(app)?.now ?? 0) >= live || completed.get(store) === key) return;
  completed.set(store, key);
  const isWanted = () => completed.get(store) === key && store.state.run.branch === branch && store.state.run.frame?.group === frame?.group;
  await commands.idle();
  const run = await copies.at(live, isWanted).catch(ignoreTrap);
  if (completed.get(store) === key && (run || !isWanted())) {
    if (run) keepStrip(store, run.strip(0, live, WHOLE_COLUMNS));
    // A run that stops at its memory limit would be replayed again and again.
    if (!run || run.tick() >= live) completed.delete(store);
    onLoad();
  }
}

/** @param {App} app @param {SlowReply} reply @param {() => boolean} isWanted @returns {Promise<Breakdown | null>} */
export async function breakdownOf({ copies }, { tick, client, op }, isWanted) {
  const run = await copies.at(tick, isWanted).catch(ignoreTrap);
  const replies = run?.moments(0, ["reply"], { allGroups: true }) ?? [];
  const reply = replies.findLast((moment) => moment.tick === tick && moment.client === client && moment.op === op);
  return run && reply ? run.latencyBreakdown(reply.number) : null;
}

/** The exact summary of a short range that the shown run has not reached since a rewind, or has partly forgotten. */
export class CloseUp {
  #app;
  #onLoad;
  #key = "";
  #timer = 0;
  /** @type {Strip | undefined} */
  #strip;

  /** @param {App} app @param {() => void} onLoad */
  constructor(app, onLoad) {
    this.#app = app;
    this.#onLoad = onLoad;
  }

  /**
   * @param {Range} range
   * @param {number} columns
   * @returns {Strip | undefined} nothing while it loads, or if it is not needed
   */
  strip(range, columns) {
    const { state } = this.#app.store;
    const { branch, frame, shown } = state.run;
    const live = liveOf(state).tick;
    const key = [branch, frame?.group, range.from, Math.min(live, range.to), columns].join();
    if (key === this.#key) return this.#strip;
    this.cancel();
    const isKnown = shown.tick >= Math.min(live, range.to) && shown.tick - range.from <= CLOSE_UP_TICKS;
    if (isKnown || range.to - range.from > CLOSE_UP_TICKS) return undefined;
    this.#key = key;
    this.#timer = setTimeout(() => this.#load(range, columns, live), CLOSE_UP_DELAY_MS);
    return undefined;
  }

  cancel() {
    clearTimeout(this.#timer);
    this.#key = "";
    this.#strip = undefined;
  }

  /** @param {Range} range @param {number} columns @param {number} live */
  async #load({ from, to }, columns, live) {
    const key = this.#key;
    // The copy goes beyond the range, to see its brief spans end.
    const end = Math.min(live, to + CLOSE_UP_TICKS / 3);
    const run = await this.#app.copies.at(end, () => key === this.#key).catch(ignoreTrap);
    if (!run || key !== this.#key) return;
    const whole = wholeStrip(this.#app);
    const exact = run.strip(from, to, columns);
    this.#strip = whole && whole.now > exact.now ? continued(exact, whole) : exact;
    this.#onLoad();
  }
}
