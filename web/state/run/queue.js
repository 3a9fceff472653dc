/** Runs commands one at a time, in the order in which they were sent. It knows nothing about runs. */

/**
 * @typedef {"step" | "move" | "switch" | "open" | "edit" | "rerun"} Kind
 *   step: goes on from the shown position; move: goes to a given position; switch: goes to another branch; open: shows
 *   a run that does not depend on the shown one; edit: must not be left out; rerun: an edit that may open a variant of
 *   the shown run, and so cancels the download of an earlier open
 * @typedef {{ kind: Kind, key: string | undefined, controller: AbortController }} Command
 */

/** A command aborts these kinds directly before it, since it would undo their effect. @type {Record<Kind, Kind[]>} */
const SUPERSEDES = {
  step: [],
  move: ["step", "move"],
  switch: ["step", "move"],
  open: ["step", "move", "switch", "open"],
  edit: [],
  rerun: [],
};

const SUPERSEDED = new Error("a later command superseded this one");

/** @param {unknown} error */
function ignoreSuperseded(error) {
  if (error !== SUPERSEDED) throw error;
  return undefined;
}

/**
 * @template T
 * @param {Promise<T>} promise
 * @param {AbortSignal} signal
 * @returns {Promise<T>} rejects as soon as the signal aborts
 */
async function abortable(promise, signal) {
  signal.throwIfAborted();
  let abort = () => {};
  const aborted = new Promise((_, reject) => {
    abort = () => reject(signal.reason);
  });
  signal.addEventListener("abort", abort);
  try {
    const result = await Promise.race([promise, aborted]);
    signal.throwIfAborted();
    return result;
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

export class CommandQueue {
  /** The first is running. @type {Command[]} */
  #commands = [];
  /** @type {Promise<unknown>} */
  #tail = Promise.resolve();
  /** Of the latest open, from the start of its download until it has been shown. @type {AbortController | null} */
  #download = null;
  /** @type {(() => void)[]} */
  #idleWaiters = [];

  /** Whether no command is running. An open may still be downloading. */
  get isEmpty() {
    return this.#commands.length === 0;
  }

  get hasPendingOpen() {
    return this.#download !== null;
  }

  get isIdle() {
    return this.isEmpty && !this.hasPendingOpen;
  }

  /** @returns {Promise<void>} resolves once no command is left, and no open is downloading */
  idle() {
    return this.isIdle ? Promise.resolve() : new Promise((resolve) => this.#idleWaiters.push(resolve));
  }

  /**
   * @template T
   * @param {Kind} kind
   * @param {() => T | Promise<T>} work must not wait for a command that it sends, which would deadlock
   * @param {string} [key] it replaces a command with this key that is waiting directly before it
   * @returns {Promise<T | undefined>} undefined if a later command superseded it
   */
  send(kind, work, key) {
    if (kind === "rerun") this.#download?.abort(SUPERSEDED);
    this.#supersede(kind, key);
    const controller = new AbortController();
    this.#commands.push({ kind, key, controller });
    const run = async () => {
      try {
        controller.signal.throwIfAborted();
        return await work();
      } finally {
        this.#commands.shift();
        this.#notifyIfIdle();
      }
    };
    const done = this.#tail.then(run).catch(ignoreSuperseded);
    // The sender gets the error.
    this.#tail = done.catch(() => {});
    return done;
  }

  /**
   * Runs an open beside the queue, so that its download blocks no input. This cancels the download of an earlier open.
   * @template T
   * @param {(download: <R>(promise: Promise<R>) => Promise<R>) => Promise<T>} open waits through `download`, and then
   *   sends a command
   * @returns {Promise<T | undefined>} undefined if a later open or rerun cancelled it
   */
  async runOpen(open) {
    this.#download?.abort(SUPERSEDED);
    const controller = new AbortController();
    this.#download = controller;
    try {
      return await open((promise) => abortable(promise, controller.signal)).catch(ignoreSuperseded);
    } finally {
      if (this.#download === controller) this.#download = null;
      this.#notifyIfIdle();
    }
  }

  /**
   * The running command waits through this. It throws if the command is superseded, so that callers need no checks.
   * @template T
   * @param {Promise<T>} promise
   */
  wait = (promise) => abortable(promise, this.#commands[0].controller.signal);

  /** @param {Kind} kind @param {string | undefined} key */
  #supersede(kind, key) {
    const lastWaiting = this.#commands.slice(1).at(-1);
    if (key !== undefined && lastWaiting?.key === key) lastWaiting.controller.abort(SUPERSEDED);
    const lastKept = this.#commands.findLastIndex((command) => !SUPERSEDES[kind].includes(command.kind));
    for (const { controller } of this.#commands.slice(lastKept + 1)) controller.abort(SUPERSEDED);
  }

  #notifyIfIdle() {
    if (this.isIdle) for (const resolve of this.#idleWaiters.splice(0)) resolve();
  }
}
