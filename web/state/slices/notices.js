/** Messages for the visitor: brief notices, banners about a run that was opened, and the live region. */

import { Slice } from "./slice.js";

/**
 * @typedef {{ id: number, tone: "plain" | "good" | "warn" | "bad", text: string, action?: { label: string, run: () => unknown } }} Notice
 */

/** At most one message in this time reaches the live region. */
const SAY_MS = 2000;
const NOTICE_MS = 7000;

/**
 * @typedef {object} NoticesState
 * @property {Notice[]} shown
 * @property {string} said
 * @property {{ link: string, text: string, isRunKept?: boolean, retry?: (() => unknown) | null } | null} broken
 * @property {import("../../pure/types.js").StoryProblem[]} problems lines of the story that was opened which could not be read
 * @property {{ message: string, refusal: import("../../pure/engine-types.js").SettingRefusal | null } | null} runError
 * @property {{ theirs: number, ours: number, text: string } | null} epoch of a run that is played here though another
 *   build made it; text: what the site says of that build
 * @property {string | null} refusedNote the sender's note, if it is too long
 * @property {string | null} commandSeed the seed of a pasted command, which may be one for Apache Iggy's fuzzer
 */

/** @returns {NoticesState} */
const initial = () => ({
  shown: [],
  said: "",
  broken: null,
  problems: [],
  runError: null,
  epoch: null,
  refusedNote: null,
  commandSeed: null,
});

/** @extends {Slice<NoticesState>} */
export class NoticesSlice extends Slice {
  #notices = 0;
  #saidAt = Number.NEGATIVE_INFINITY;
  /** @type {string | null} */
  #waiting = null;

  /** @param {() => void} onChange */
  constructor(onChange) {
    super(initial(), onChange);
  }

  /**
   * @param {string} text
   * @param {Notice["tone"]} tone
   * @param {Notice["action"]} [action] a button beside the text
   * @returns {number} its id
   */
  notify(text, tone = "plain", action) {
    this.#notices += 1;
    const notice = { id: this.#notices, tone, text, ...(action && { action }) };
    // The same message again is one message.
    const others = this.value.shown.filter((other) => other.text !== text);
    this.set({ shown: [...others.slice(-2), notice] });
    setTimeout(() => this.dismiss(notice.id), NOTICE_MS);
    return notice.id;
  }

  /** @param {number} id */
  dismiss(id) {
    const notices = this.value.shown.filter((notice) => notice.id !== id);
    if (notices.length !== this.value.shown.length) this.set({ shown: notices });
  }

  /** Something succeeded, so earlier warnings are out of date. */
  dismissWarnings() {
    for (const { id, tone } of this.value.shown) if (tone === "warn") this.dismiss(id);
  }

  /** The message about a broken link was read. */
  dismissBroken() {
    this.set({ broken: null });
  }

  /** What is wrong with the lines of a story was read. */
  dismissProblems() {
    this.set({ problems: [] });
  }

  /** What was wrong with a run that was to start is no longer wanted. */
  dismissRunError() {
    this.set({ runError: null });
  }

  /** Shows why a run did not start, for a control that has no room for an error. */
  notifyRunError() {
    if (this.value.runError !== null) this.notify(this.value.runError.message, "warn");
    this.dismissRunError();
  }

  /** The message about another epoch was read. */
  dismissEpoch() {
    this.set({ epoch: null });
  }

  dismissRefusedNote() {
    this.set({ refusedNote: null });
  }

  dismissCommand() {
    this.set({ commandSeed: null });
  }

  /**
   * Tells people who do not see the stage; the last of several that come at once is said.
   * @param {string} text
   */
  say(text) {
    const wait = this.#saidAt + SAY_MS - performance.now();
    const isWaiting = this.#waiting !== null;
    this.#waiting = text;
    if (isWaiting) return;
    setTimeout(() => this.#sayNow(), Math.max(0, wait));
  }

  #sayNow() {
    const said = this.#waiting ?? "";
    this.#waiting = null;
    this.#saidAt = performance.now();
    this.set({ said });
  }

  /** Another run is shown, so the banners about the last one go. */
  reset() {
    this.set({ broken: null, problems: [], runError: null, epoch: null, refusedNote: null, commandSeed: null });
  }
}
