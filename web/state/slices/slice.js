/** One part of the page's state. `test/state/owners.test.mjs` lists the modules that may write each. */

/**
 * @template {object} Value
 */
export class Slice {
  #value;
  #onChange;

  /** @param {Value} initial @param {() => void} onChange */
  constructor(initial, onChange) {
    this.#value = initial;
    this.#onChange = onChange;
  }

  /** @returns {Readonly<Value>} a new object after every change */
  get value() {
    return this.#value;
  }

  /** For the slice's owner. Everyone else calls a named action. @param {Partial<Value>} change */
  set(change) {
    this.#value = { ...this.#value, ...change };
    this.#onChange();
  }
}
