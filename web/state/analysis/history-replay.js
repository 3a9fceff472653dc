/**
 * Keeps `selection.history` up to date. An op's history comes from the events that the engine retains. That of an older
 * op, or of a violation, takes a replay in a second engine instance.
 */

import { resumable } from "../../sim/replay.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

/** @import { History } from "../../pure/types.js" */
/** @import { App } from "../parts.js" */
/** @import { Store } from "../store.js" */

/** How far to replay past the end of a branch, since the selected violation may come later. */
const LOOKAHEAD_TICKS = 10_000;
/** How often an op's history is extended during playback. */
const REST_MS = 150;

/** @param {string} link @param {string} subject @param {number} group */
const replayHistory = (link, subject, group) => resumable((engine) => engine.history(link, subject, group));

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
  #app;
  #store;
  #isWorking = false;
  /** @type {{ key: string, resume: ReturnType<typeof replayHistory> | null, until: number } | null} */
  #replay = null;

  /** @param {App} app */
  constructor(app) {
    this.#app = app;
    this.#store = app.store;
    app.store.subscribe(() => void this.#work());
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
    const isWanted = () => requestOf(this.#store.state)?.key === key;
    const retained = isOp && !this.#replay?.resume ? await this.#retained(Number(subject), live, isWanted) : null;
    if (!isWanted()) return;
    if (retained) {
      this.#replay = { key, resume: null, until: live };
      return this.#show(retained);
    }
    this.#app.copies.checkSize();
    const resume = this.#replay?.resume ?? replayHistory(link, subject, group);
    const until = isOp ? live : live + LOOKAHEAD_TICKS;
    const history = await resume((advance) => advance(until), isWanted);
    this.#replay = history && { key, resume: isOp ? resume : null, until: history.violation === null ? until : Number.POSITIVE_INFINITY };
    this.#show(history);
  }

  /**
   * @param {number} op
   * @param {number} live the branch's last tick. A rewound run has not reached it, so a copy answers
   * @param {() => boolean} isWanted
   * @returns {Promise<History | null>} null if the retained events do not reach back far enough
   */
  async #retained(op, live, isWanted) {
    const { now, copies } = this.#app;
    const { run, selection } = this.#store.state;
    const soFar = now.isBusy ? null : now.opHistory(op);
    const isAtEnd = run.shown.tick >= live && run.shown.step === 0;
    if (isAtEnd && !now.isBusy) return soFar;
    const whole = (await copies.at(live, isWanted))?.opHistory(op) ?? null;
    // The steps so far can be read while the replay finds the rest.
    if (!whole && !selection.history && soFar?.lines.length && isWanted()) this.#show(soFar);
    return whole;
  }

  /** @param {History | null} history */
  #show(history) {
    const store = this.#store;
    if (history && JSON.stringify(history) !== JSON.stringify(store.state.selection.history)) store.selection.set({ history });
  }
}

/** @type {WeakSet<Store>} */
const watched = new WeakSet();

/** @param {App} app */
export function keepHistoryCurrent(app) {
  if (!watched.has(app.store)) new HistoryReplay(app);
  watched.add(app.store);
}
