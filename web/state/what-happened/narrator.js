/**
 * Keeps `whatHappened.answer` up to date, by replaying the shown run in a second engine instance. It works only while a
 * subject is followed or a caller waits.
 */

import { Engine, EngineTrap } from "../../sim/engine.js";
import { inSlices } from "../../sim/replay.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { messageOf } from "../errors.js";
import { liveOf } from "../store.js";
import { isShared, runLink, toldUntil } from "./shown.js";

/** @import { WhatHappened } from "../../pure/types.js" */
/** @import { Answer, Subject } from "../slices/what-happened.js" */
/** @import { Store } from "../store.js" */

/**
 * @typedef {{ link: string, looksAhead: boolean, subject: Subject, choice: number, until: number }} Request
 *   choice: rises when the engine is to choose the subject again
 */

/** The engine chooses the subject. @type {Subject} */
export const WHOLE_RUN = { question: "run", group: 0 };

/** During playback, the replay rests for at least `ms` after an answer, and for `factor` times as long as it worked. */
const REST = { ms: 300, factor: 4, msMax: 3000 };

/** @param {Subject} a @param {Subject} b */
export const isSameSubject = (a, b) => a.question === b.question && a.group === b.group;

/** @param {Request} a @param {Request} b */
const isSameRun = (a, b) => a.link === b.link && a.looksAhead === b.looksAhead;

/** @param {Request} a @param {Request} b */
const isSameQuestion = (a, b) => isSameRun(a, b) && isSameSubject(a.subject, b.subject) && a.choice === b.choice;

export class Narrator {
  /** What happened in a run, whether or not it is shown. @type {typeof whatHappenedIn} */
  inRun = async (link, ...rest) => {
    const { state } = this.#store;
    const refusal = state.run.whatHappenedRefusal;
    if (refusal !== null && link === runLink(state)) throw new Error(refusal);
    return whatHappenedIn(link, ...rest);
  };

  #store;
  /** The last one is on top of the others. @type {{ subject: Subject }[]} */
  #followers = [];
  /** @type {{ resolve: (result: WhatHappened) => void, reject: (error: Error) => void }[]} */
  #callers = [];
  /** @type {{ request: Request, handle: ReturnType<Engine["whatHappened"]> } | null} */
  #replay = null;
  /** @type {{ request: Request, answer: Answer } | null} */
  #latest = null;
  /** The steps of a shared run stay on the timeline when its tab is closed. @type {Answer | null} */
  #shared = null;
  #choice = 0;
  #isWorking = false;
  /** The timer that ends a rest. @type {ReturnType<typeof setTimeout> | null} */
  #rest = null;

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
    store.subscribe((state) => {
      if (this.#replay && this.#replay.request.link !== runLink(state)) this.#replay = null;
      if (this.#subject) this.#wake();
    });
  }

  /** @param {Subject} subject @returns {() => void} stops following it */
  follow(subject) {
    const follower = { subject };
    this.#followers.push(follower);
    this.#wake();
    return () => {
      this.#followers = this.#followers.filter((other) => other !== follower);
      this.#wake();
    };
  }

  /**
   * What happened in the shown run, as its tab tells it. If the run changes meanwhile, it is about the new one.
   * @returns {Promise<WhatHappened>} rejects if the replay fails
   */
  current() {
    return new Promise((resolve, reject) => {
      this.#callers.push({ resolve, reject });
      this.#wake();
    });
  }

  /** Takes up the engine's offer of a more important subject. */
  chooseAgain() {
    this.#choice += 1;
    this.#wake();
  }

  get #subject() {
    return this.#callers.length > 0 ? WHOLE_RUN : this.#followers.at(-1)?.subject;
  }

  /** @returns {Request | null} */
  #request() {
    const { state } = this.#store;
    const subject = this.#subject;
    const { frame, isOpening, earlier } = state.run;
    if (!subject || !frame || isOpening || earlier) return null;
    const [link, until] = [runLink(state), toldUntil(state)];
    return { link, looksAhead: isShared(state), subject, choice: this.#choice, until };
  }

  #wake() {
    if (this.#isWorking) return;
    this.#isWorking = true;
    // Whoever changed the state finishes first, since the run may be only half opened.
    queueMicrotask(() => void this.#work());
  }

  async #work() {
    try {
      for (let request = this.#due(); request; request = this.#due()) await this.#update(request);
    } finally {
      this.#isWorking = false;
    }
  }

  /** Hands out an answer that is current. @returns {Request | null} the work that is needed now */
  #due() {
    const request = this.#request();
    if (!request) {
      const { earlier, phase } = this.#store.state.run;
      const refused = earlier || phase === "failed" ? this.#callers.splice(0) : [];
      for (const { reject } of refused) reject(new Error("this page is not playing a run"));
      if (!this.#subject) this.#show(this.#shared);
      return null;
    }
    const latest = this.#latest;
    if (!latest || !isSameQuestion(latest.request, request) || request.until < latest.request.until) return request;
    const { result } = latest.answer;
    const isCovered = !result || request.until <= Math.max(latest.request.until, result.until);
    if (!isCovered && !this.#isResting()) return request;
    const hadCallers = this.#callers.length > 0;
    this.#deliver(latest.answer);
    return hadCallers ? this.#due() : null;
  }

  #isResting() {
    return this.#rest !== null && this.#callers.length === 0 && this.#store.state.playback.isPlaying;
  }

  /** @param {Request} request */
  async #update(request) {
    const startedAt = performance.now();
    const isWanted = () => {
      const wanted = this.#request();
      return wanted !== null && isSameQuestion(wanted, request) && wanted.until >= request.until;
    };
    const live = liveOf(this.#store.state);
    const openTick = live.step > 0 ? live.tick : null;
    /** @type {Answer} */
    const answer = { subject: request.subject, link: request.link, openTick, result: null, error: "" };
    try {
      const replay = await this.#replayFor(request);
      answer.result = await inSlices(() => replay.advance(request.until), isWanted);
    } catch (error) {
      // An instance that trapped must not be called again.
      this.#replay = null;
      answer.error = error instanceof EngineTrap ? "the engine crashed in a replay" : messageOf(error);
    }
    if (!isWanted() || (!answer.result && !answer.error)) return;
    this.#latest = { request, answer };
    this.#deliver(answer);
    this.#startRest(performance.now() - startedAt);
  }

  /** @param {Request} request */
  async #replayFor(request) {
    const { link, subject, looksAhead } = request;
    const { whatHappenedRefusal } = this.#store.state.run;
    if (whatHappenedRefusal !== null) throw new Error(whatHappenedRefusal);
    const last = this.#replay;
    // A replay cannot go back, and the same run may have been opened again at an earlier tick.
    const kept = last && isSameRun(last.request, request) && last.request.until <= request.until ? last : null;
    if (kept && !isSameQuestion(kept.request, request)) kept.handle.ask(subject);
    const handle = kept?.handle ?? (await Engine.make()).whatHappened(link, subject, looksAhead);
    this.#replay = { request, handle };
    return handle;
  }

  /** @param {number} workedMs */
  #startRest(workedMs) {
    if (!this.#store.state.playback.isPlaying) return;
    const end = () => {
      this.#rest = null;
      this.#wake();
    };
    clearTimeout(this.#rest ?? undefined);
    this.#rest = setTimeout(end, Math.min(REST.msMax, Math.max(REST.ms, REST.factor * workedMs)));
  }

  /** @param {Answer} answer */
  #deliver(answer) {
    const { subject, result, error } = answer;
    const callers = isSameSubject(subject, WHOLE_RUN) ? this.#callers.splice(0) : [];
    for (const { resolve, reject } of callers) {
      if (result) resolve(result);
      else reject(new Error(error));
    }
    const followed = this.#followers.at(-1)?.subject;
    if (!followed || !isSameSubject(followed, subject)) return;
    if (isSameSubject(subject, WHOLE_RUN) && isShared(this.#store.state)) this.#shared = answer;
    this.#show(answer);
  }

  /** @param {Answer | null} answer */
  #show(answer) {
    if (answer !== this.#store.state.whatHappened.answer) this.#store.whatHappened.set({ answer });
  }
}
