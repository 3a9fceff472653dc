/**
 * Compact snapshots of a wasm memory. An unchanged page is shared with the previous snapshot, and a slightly changed one is stored as an
 * XOR delta.
 */

import { PAGE_BYTES } from "./packs.js";
import { Slots } from "./slots.js";

const PAGE_WORDS = PAGE_BYTES / Int32Array.BYTES_PER_ELEMENT;
/** The size of a wasm page, the unit of `memory.grow`. */
const WASM_PAGE_BYTES = 65_536;
/** A page with a larger delta is stored whole, and becomes the base of later deltas. */
const DELTA_BYTES_MAX = 1024;
/** The slot of the all-zero page. Most of a wasm memory is reserved but unused. */
const ZEROS = 0;

/** @typedef {number[]} Image a snapshot: the slot of each page */

/** @param {WebAssembly.Memory} memory @param {number} pages at least @returns {Int32Array} its words */
function grownTo(memory, pages) {
  const missing = pages * PAGE_BYTES - memory.buffer.byteLength;
  if (missing > 0) memory.grow(missing / WASM_PAGE_BYTES);
  return new Int32Array(memory.buffer);
}

/** A snapshot that is neither compressed nor shared, so that damage to the others cannot reach it. */
export class PlainImage {
  /** Null for a page of zeros. @type {(Int32Array | null)[]} */
  #pages = [];

  /** @param {WebAssembly.Memory} memory @param {import("./sums.js").SumAt} sumAt */
  constructor({ buffer }, sumAt) {
    for (let start = 0; start < buffer.byteLength; start += PAGE_BYTES) {
      this.#pages.push(sumAt(start) === 0 ? null : new Int32Array(buffer.slice(start, start + PAGE_BYTES)));
    }
  }

  /** @param {WebAssembly.Memory} memory of any instance of the same module */
  restore(memory) {
    const words = grownTo(memory, this.#pages.length);
    words.fill(0, 0, this.#pages.length * PAGE_WORDS);
    for (const [index, page] of this.#pages.entries()) {
      if (page) words.set(page, index * PAGE_WORDS);
    }
  }
}

/** Takes and restores snapshots of one memory. */
export class Images {
  #memory;
  #sumAt;
  #packer;
  /** Each slot holds a compressed page, or its delta from a base page. */
  #slots = new Slots();
  /** The checksum of each page, by slot. */
  #checksums = [0];
  /** The slot of each delta's base page; `ZEROS` for a page that is stored whole. */
  #bases = [ZEROS];
  /** Reference count by slot: the snapshots and deltas that use the page. */
  #refCounts = [1];

  /**
   * @param {WebAssembly.Memory} memory
   * @param {import("./sums.js").SumAt} sumAt computes a page's checksum
   * @param {import("./packs.js").Packer} packer
   */
  constructor(memory, sumAt, packer) {
    this.#memory = memory;
    this.#sumAt = sumAt;
    this.#packer = packer;
    packer.page.fill(0);
    this.#slots.keep(packer.pack());
  }

  /** @returns {number} the total size of all snapshots */
  get bytes() {
    return this.#slots.bytes;
  }

  /**
   * @param {Image} before an earlier snapshot to share pages with
   * @param {() => boolean} makeRoom called before a page is stored; false gives up. It must not drop `before`
   * @returns {Image | null} a snapshot of the current memory; null if it was given up
   */
  take(before, makeRoom) {
    const words = new Int32Array(this.#memory.buffer);
    const pages = [];
    for (let start = 0; start < words.length; start += PAGE_WORDS) {
      const last = before[start / PAGE_WORDS] ?? ZEROS;
      const sum = this.#sumAt(start * Int32Array.BYTES_PER_ELEMENT);
      if (sum !== this.#checksums[last] && !makeRoom()) {
        this.drop(pages);
        return null;
      }
      const page = sum === this.#checksums[last] ? last : this.#storePage(sum, words.subarray(start, start + PAGE_WORDS), last);
      this.#retain(page);
      pages.push(page);
    }
    return pages;
  }

  /**
   * Restores a snapshot. Memory beyond the snapshot's size is left unchanged.
   * @param {Image} image
   * @param {WebAssembly.Memory} memory of any instance of the same module
   * @param {import("./sums.js").SumAt} sumAt for that memory
   * @returns {boolean} false if the snapshot is damaged, which leaves the memory unusable until another is restored
   */
  restore(image, memory = this.#memory, sumAt = this.#sumAt) {
    const words = grownTo(memory, image.length);
    const { page } = this.#packer;
    for (const [place, slot] of image.entries()) {
      const start = place * PAGE_WORDS;
      if (slot === ZEROS) {
        words.fill(0, start, start + PAGE_WORDS);
        continue;
      }
      page.fill(0);
      this.#xorIntoPacker(this.#bases[slot] ?? ZEROS);
      this.#xorIntoPacker(slot);
      words.set(page, start);
      if (sumAt(place * PAGE_BYTES) !== this.#checksums[slot]) return false;
    }
    return true;
  }

  /** @param {Image} image a snapshot to release */
  drop(image) {
    for (const page of image) this.#release(page);
  }

  /**
   * @param {number} sum
   * @param {Int32Array} words
   * @param {number} last the slot of this page in the previous snapshot
   * @returns {number}
   */
  #storePage(sum, words, last) {
    const packer = this.#packer;
    const base = this.#bases[last] || last;
    packer.page.set(words);
    this.#xorIntoPacker(base);
    const delta = packer.pack();
    if (base === ZEROS || delta.length <= DELTA_BYTES_MAX) return this.#add(sum, delta, base);
    packer.page.set(words);
    return this.#add(sum, packer.pack(), ZEROS);
  }

  /** @param {number} page the slot to XOR into the packer's page buffer */
  #xorIntoPacker(page) {
    if (page !== ZEROS) this.#packer.put(this.#slots.read(page));
  }

  /**
   * @param {number} sum
   * @param {Uint8Array} packed
   * @param {number} base
   * @returns {number}
   */
  #add(sum, packed, base) {
    const page = this.#slots.keep(packed);
    this.#checksums[page] = sum;
    this.#bases[page] = base;
    this.#refCounts[page] = 0;
    this.#retain(base);
    return page;
  }

  /** @param {number} page */
  #retain(page) {
    this.#refCounts[page] = (this.#refCounts[page] ?? 0) + 1;
  }

  /** @param {number} page */
  #release(page) {
    const refCount = (this.#refCounts[page] ?? 0) - 1;
    this.#refCounts[page] = refCount;
    if (refCount > 0) return;
    this.#slots.free(page);
    this.#release(this.#bases[page] ?? ZEROS);
  }
}
