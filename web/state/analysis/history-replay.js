/** Keeps `selection.history` up to date for the selected op or violation, by replaying the run in a second engine instance. */

import { resumable } from "../../sim/replay.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

/** @typedef {import("../store.js").Store} Store */
/** @typedef {import("../../pure/types.js").EventRow} EventRow */

/** How far to replay past the end of a branch, since the selected violation may come later. */
const LOOKAHEAD_TICKS = 10_000;
/** How often an op's history is extended during playback. */
const REST_MS = 150;

/** @param {string} link @param {string} subject @param {number} group */
const replayHistory = (link, subject, group) => resumable((engine) => engine.history(link, subject, group));
/** @param {string} link */
const replayEvents = (link) => resumable((engine) => engine.events(link));

/**
 * @param {Readonly<import("../store.js").State>} state
 * @returns {{ key: string, link: string, subject: string, group: number, isOp: boolean, live: number } | null}
 */
function requestOf(state) {
  const { follow: subject } = state.selection;
  const { frame } = state.run;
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
  /** @type {{ key: string, resume: ReturnType<typeof replayHistory> | null, until: number } | null} */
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
        this.#store.selection.showHistory(null);
        this.#store.notices.notify(`The history could not be built: ${/** @type {Error} */ (error).message}.`, "warn");
      }
      if (this.#store.state.playback.isPlaying) await new Promise((resolve) => setTimeout(resolve, REST_MS));
    }
    this.#isWorking = false;
  }

  /** @returns {ReturnType<typeof requestOf>} null if the history is current */
  #outdated() {
    const { state } = this.#store;
    const request = requestOf(state);
    if (request?.key !== this.#replay?.key || !state.selection.history) this.#replay = null;
    return request && request.live > (this.#replay?.until ?? -1) ? request : null;
  }

  /** @param {NonNullable<ReturnType<typeof requestOf>>} request */
  async #update({ key, link, subject, group, isOp, live }) {
    const store = this.#store;
    const resume = this.#replay?.resume ?? replayHistory(link, subject, group);
    const until = isOp ? live : live + LOOKAHEAD_TICKS;
    const isWanted = () => requestOf(store.state)?.key === key;
    const history = await resume((advance) => advance(until), isWanted);
    this.#replay = history && { key, resume: isOp ? resume : null, until: history.violation === null ? until : Number.POSITIVE_INFINITY };
    if (history && JSON.stringify(history) !== JSON.stringify(store.state.selection.history)) store.selection.set({ history });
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
 * @type {{ link: string, resume: ReturnType<typeof replayEvents> } | null}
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
  if (last?.link !== link) last = { link, resume: replayEvents(link) };
  const found = await last.resume((replay) => replay.advance(tick, number) && { detail: replay.detail(number) }, isWanted);
  return found?.detail ?? null;
}
