/**
 * Holds back a host page's messages while an earlier one downloads. They are meant for the run that it loads, so unlike the reader's
 * input, they must not overtake it.
 */

/** @import { Command } from "../../pure/messages.js" */

/** A press on the poster applies to the run that these have set by the time the engine starts. */
const SETUP = ["load", "configure", "theme", "visible"];

/** @param {Command} command @returns {boolean} whether each of several in a row counts, and not only the last */
export const isRepeatable = (command) => command.type === "act" || (command.type === "step" && command.to === null);

export class Inbox {
  #deliver;
  #onEmpty;
  /** Null unless a message is being delivered. @type {Command[] | null} */
  #held = null;

  /** @param {(command: Command) => Promise<void>} deliver resolves once the next may follow @param {() => unknown} onEmpty */
  constructor(deliver, onEmpty) {
    this.#deliver = deliver;
    this.#onEmpty = onEmpty;
  }

  /** @param {Command} command */
  receive(command) {
    const held = this.#held;
    if (!held) {
      void this.#deliverAll([command]);
      return;
    }
    if (!isRepeatable(command) && held.at(-1)?.type === command.type) held.pop();
    const precedesPress = held.at(-1)?.type === "start" && SETUP.includes(command.type);
    held.splice(precedesPress ? -1 : held.length, 0, command);
  }

  /** @param {Command[]} held */
  async #deliverAll(held) {
    this.#held = held;
    for (let next = held.shift(); next; next = held.shift()) await this.#deliver(next).catch(reportError);
    this.#held = null;
    this.#onEmpty();
  }
}
