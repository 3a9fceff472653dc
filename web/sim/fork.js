/** A second wasm instance that copies a run's memory, so that it can run ahead without affecting the run. */

/** @typedef {import("../pure/types.js").Playground} Playground */
/** @typedef {{ handle: Playground, memory: WebAssembly.Memory }} Instance */

const PAGE_BYTES = 65_536;
/** A copy resets the allocator, which leaks any memory that the fork grew by. So a fork this much larger than its source is replaced. */
const SLACK_BYTES_MAX = 16 * 1024 * 1024;

export class Fork {
  /**
   * @param {new (link: string) => Playground} Playground the class from a wasm instance that nothing else uses
   * @param {WebAssembly.Memory} memory that instance's memory
   */
  constructor(Playground, memory) {
    this.memory = memory;
    this.handle = new Playground("v=1");
    // Free it now, or its finalizer would later free this address in the copied memory.
    this.handle.free();
  }

  /** @param {Instance} source @returns {Playground} a copy of its run, valid until the next call */
  copy({ handle, memory }) {
    const missing = memory.buffer.byteLength - this.memory.buffer.byteLength;
    if (missing > 0) this.memory.grow(missing / PAGE_BYTES);
    new Uint8Array(this.memory.buffer).set(new Uint8Array(memory.buffer));
    return this.adopt(handle);
  }

  /** A handle holds only the run's address, which is the same in a copy of its memory. @param {Playground} handle @returns {Playground} */
  adopt(handle) {
    return Object.assign(this.handle, handle);
  }

  /** @param {WebAssembly.Memory} source */
  isOversized(source) {
    return this.memory.buffer.byteLength > source.buffer.byteLength + SLACK_BYTES_MAX;
  }
}
