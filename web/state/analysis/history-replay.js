/** Keeps `state.history` up to date for the selected op or violation, by replaying the run in a second engine instance. */

import { Engine } from "../../sim/engine.js";
import { linkOf } from "../branches.js";
import { nextSlice } from "../slices.js";
import { branchOf } from "../store.js";

/** @typedef {import("../store.js").Store} Store */
/** @typedef {import("../../pure/types.js").EventRow} EventRow */

const SLICE_MS = 12;
/** How far to replay past the end of a branch, since the selected violation may come later. */
const LOOKAHEAD_TICKS = 10_000;
/** How often an op's history is extended during playback. */
const REST_MS = 150;

/**
 * Calls `step` until it returns a result, yielding to the event loop in between.
 * @template T
 * @param {() => T | null} step
 * @param {() => boolean} isWanted
 * @returns {Promise<T | null>} null once the result is no longer wanted
 */
async function inSlices(step, isWanted) {
  while (isWanted()) {
    const end = performance.now() + SLICE_MS;
    do {
      const result = step();
      if (result !== null) return result;
    } while (performance.now() < end);
    await nextSlice();
  }
  return null;
}

/**
 * @param {Readonly<import("../store.js").State>} state
 * @returns {{ key: string, link: string, subject: string, group: number, isOp: boolean, live: number } | null}
 */
function requestOf(state) {
  const { follow: subject, frame } = state;
  const branch = subject === null ? null : branchOf(state);
  if (subject === null || !branch || !frame) return null;
  const isOp = !subject.startsWith("I");
  const group = isOp ? (frame.groups.find(({ name }) => name === frame.group)?.id ?? 0) : 0;
  const link = linkOf(branch, null);
  return { key: `${subject} ${group} ${link}`, link, subject, group, isOp, live: branch.live.tick };
}

class HistoryReplay {
  #store;
  #isWorking = false;
  /** @type {{ key: string, advance: ((until: number) => import("../../pure/types.js").History | null) | null, until: number } | null} */
  #replay = null;

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
    store.subscribe(() => void this.#work());
    void this.#work();
  }

  async #work() {
    if (this.#isWorking) return;
    this.#isWorking = true;
    for (let request = this.#outdated(); request; request = this.#outdated()) {
      try {
        await this.#update(request);
      } catch (error) {
        this.#store.showHistory(null);
        this.#store.notify(`The history could not be built: ${/** @type {Error} */ (error).message}.`, "warn");
      }
      if (this.#store.state.isPlaying) await new Promise((resolve) => setTimeout(resolve, REST_MS));
    }
    this.#isWorking = false;
  }

  /** @returns {ReturnType<typeof requestOf>} null if the history is current */
  #outdated() {
    const { state } = this.#store;
    const request = requestOf(state);
    if (request?.key !== this.#replay?.key || !state.history) this.#replay = null;
    return request && request.live > (this.#replay?.until ?? -1) ? request : null;
  }

  /** @param {NonNullable<ReturnType<typeof requestOf>>} request */
  async #update({ key, link, subject, group, isOp, live }) {
    const store = this.#store;
    const advance = this.#replay?.advance ?? (await Engine.make()).history(link, subject, group);
    const until = isOp ? live : live + LOOKAHEAD_TICKS;
    const history = await inSlices(
      () => advance(until),
      () => requestOf(store.state)?.key === key,
    );
    if (!history) {
      this.#replay = null;
      return;
    }
    this.#replay = { key, advance: isOp ? advance : null, until: history.violation === null ? until : Number.POSITIVE_INFINITY };
    if (JSON.stringify(history) !== JSON.stringify(store.state.history)) store.change({ history });
  }
}

/** @type {WeakSet<Store>} */
const watched = new WeakSet();

/** @param {Store} store */
export function keepHistoryCurrent(store) {
  if (!watched.has(store)) new HistoryReplay(store);
  watched.add(store);
}

/**
 * The replay for the last expanded event. It is cached, because it usually covers the next one too.
 * @type {{ link: string, replay: ReturnType<Engine["events"]> } | null}
 */
let last = null;

/**
 * @param {Readonly<import("../store.js").State>} state
 * @param {EventRow} row
 * @param {() => boolean} isWanted
 * @returns {Promise<import("../../pure/types.js").EventDetail | null>}
 */
export async function eventDetail(state, { tick, number }, isWanted) {
  const branch = branchOf(state);
  if (!branch) return null;
  const link = linkOf(branch, null);
  const replay = last?.link === link ? last.replay : (await Engine.make()).events(link);
  // It is kept only after a success, because an instance that trapped must not be called again.
  last = null;
  if (!(await inSlices(() => replay.advance(tick, number) || null, isWanted))) return null;
  const detail = replay.detail(number);
  last = { link, replay };
  return detail;
}
