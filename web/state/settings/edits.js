/** The values that are typed in Settings but not applied yet, and their errors. A rejected value stays until it is corrected. */

import { engineValue, parseValue, refusalText, valueText } from "../../pure/settings/values.js";
import { restartWith } from "../resize.js";

/** @import { Row } from "../../pure/settings/rows.js" */
/** @import { App } from "../parts.js" */

export class Edits {
  #app;
  #onChange;
  /** The settings of the shown run. @type {Row[]} */
  rows = [];
  /** By URL key. @type {Map<string, string>} */
  typed = new Map();
  /** By URL key. @type {Map<string, string>} */
  errors = new Map();
  /** The row that was applied last, with its earlier value. @type {Row | null} */
  replaced = null;

  /** @param {App} app @param {() => void} onChange */
  constructor(app, onChange) {
    this.#app = app;
    this.#onChange = onChange;
  }

  /** The edited rows that need a new run. */
  get pending() {
    return this.rows.filter((row) => !row.isLive && this.#change(row) !== null);
  }

  /** @param {Row} row @returns {import("../../pure/settings/values.js").Parsed | null} null if its value is the run's */
  #change(row) {
    const text = this.typed.get(row.key);
    if (text === undefined) return null;
    const parsed = parseValue(row, text);
    return "value" in parsed && parsed.value === engineValue(row) ? null : parsed;
  }

  /** @param {string} key @returns {string} the value that a new run would start with */
  next(key) {
    const row = this.rows.find((each) => each.key === key);
    const change = row && this.#change(row);
    return change && "value" in change ? change.value : (row?.value ?? "");
  }

  /** @param {Row} row @param {string} text */
  type(row, text) {
    // Settings limit each other, so this edit may correct another row's error.
    for (const { key } of [row, ...this.pending]) this.errors.delete(key);
    this.typed.set(row.key, text);
    this.#onChange();
  }

  /** Applies a live setting as an action. @param {Row} row */
  async apply(row) {
    const { key } = row;
    const change = this.#change(row);
    let error = change && "error" in change ? change.error : "";
    if (change && "value" in change) {
      const act = key === "load" ? `load.${change.value}` : `set.${key}.${change.value}`;
      const words = `set ${row.label.toLowerCase()} to ${valueText(row, change.value)}`;
      const message = (await this.#app.commands.actAs(words, act)) ?? "";
      if (!message) this.replaced = row;
      const refusal = message ? this.#app.now.settingRefusal(key, change.value) : null;
      error = (refusal && refusalText(refusal, this.rows)) ?? message;
    }
    if (error) this.#reject(key, error);
    else this.discard([row]);
  }

  /** Starts a new run with the pending values. */
  async start() {
    const { store } = this.#app;
    const { pending } = this;
    if (pending.length === 0) return;
    for (const row of pending) {
      const change = this.#change(row);
      if (change && "error" in change) return this.#reject(row.key, change.error);
    }
    const changes = Object.fromEntries(pending.map(({ key }) => [key, this.next(key)]));
    await this.#app.commands.send("rerun", (controls) => restartWith(controls, changes));
    const { runError } = store.state.notices;
    if (runError === null) return;
    store.notices.dismissRunError();
    const { message, refusal } = runError;
    const other = refusal?.limit && "other" in refusal.limit ? refusal.limit.other : null;
    const [named = pending[0]] = [refusal?.key, other].flatMap((key) => pending.filter((row) => row.key === key));
    this.#reject(named.key, (refusal && refusalText(refusal, this.rows)) ?? message);
  }

  /** @param {Row[]} rows */
  discard(rows) {
    for (const { key } of rows) {
      this.typed.delete(key);
      this.errors.delete(key);
    }
    this.#onChange();
  }

  /** @param {string} key @param {string} error */
  #reject(key, error) {
    this.errors.set(key, error);
    this.#onChange();
  }
}
