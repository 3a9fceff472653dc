/** Memoises a fixed sequence of computations from one pass to the next. Each result is keyed by its position in the sequence. */

/** @typedef {<T>(inputs: unknown, compute: () => T) => T} Memo inputs are compared as JSON */

export class MemoTable {
  /** @type {{ key: string, value: any }[]} */
  #slots = [];
  /** @type {unknown[]} */
  #context = [];

  /**
   * Starts a pass.
   * @param {unknown[]} context what all computations depend on, compared by identity
   * @returns {Memo}
   */
  begin(...context) {
    if (context.some((value, index) => value !== this.#context[index])) this.#slots = [];
    this.#context = context;
    let position = 0;
    return (inputs, compute) => {
      const key = JSON.stringify(inputs);
      const known = this.#slots[position];
      const slot = known?.key === key ? known : { key, value: compute() };
      this.#slots[position] = slot;
      position += 1;
      return slot.value;
    };
  }
}
