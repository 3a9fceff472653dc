/**
 * A slab allocator for many small byte arrays, addressed by slot number. One typed array for each would be slow to allocate and to
 * garbage-collect.
 */

const CHUNK_BYTES = 1024 * 1024;
/** Slot sizes are multiples of this. */
const UNIT_BYTES = 64;

/** Grows by whole chunks and never shrinks. Freed slots are reused. */
export class Slots {
  /** @type {Uint8Array[]} */
  #chunks = [];
  /** Bytes allocated in the last chunk. */
  #lastChunkUsed = CHUNK_BYTES;
  /** The byte offset of each slot, counted across all chunks. @type {number[]} */
  #starts = [];
  /** @type {number[]} */
  #units = [];
  /** Free lists, indexed by slot size in units. @type {number[][]} */
  #free = [];
  /** The total size of the slots in use. */
  bytes = 0;

  /**
   * @param {Uint8Array} bytes at most `CHUNK_BYTES` long
   * @returns {number} the slot that now holds a copy; slots are numbered from 0
   */
  keep(bytes) {
    const units = Math.ceil(bytes.length / UNIT_BYTES);
    const slot = this.#free[units]?.pop() ?? this.#allocate(units);
    this.bytes += units * UNIT_BYTES;
    this.read(slot).set(bytes);
    return slot;
  }

  /**
   * @param {number} slot
   * @returns {Uint8Array} the slot's bytes, including its padding
   */
  read(slot) {
    const start = this.#starts[slot] ?? 0;
    const chunk = /** @type {Uint8Array} */ (this.#chunks[Math.floor(start / CHUNK_BYTES)]);
    const from = start % CHUNK_BYTES;
    return chunk.subarray(from, from + (this.#units[slot] ?? 0) * UNIT_BYTES);
  }

  /** @param {number} slot must not be read afterwards */
  free(slot) {
    const units = this.#units[slot] ?? 0;
    this.bytes -= units * UNIT_BYTES;
    this.#free[units]?.push(slot);
  }

  /**
   * @param {number} units
   * @returns {number}
   */
  #allocate(units) {
    this.#free[units] ??= [];
    if (this.#lastChunkUsed + units * UNIT_BYTES > CHUNK_BYTES) {
      this.#chunks.push(new Uint8Array(CHUNK_BYTES));
      this.#lastChunkUsed = 0;
    }
    this.#starts.push((this.#chunks.length - 1) * CHUNK_BYTES + this.#lastChunkUsed);
    this.#lastChunkUsed += units * UNIT_BYTES;
    return this.#units.push(units) - 1;
  }
}
