/** Compresses memory pages with `packs.wat`, which stores each 32-bit word in 0, 1, 2 or 4 bytes. */

/** The unit of compression. */
export const PAGE_BYTES = 4096;
/** Offsets in the memory of `packs.wat`: the output buffer, the two shuffle tables and the length table. */
const PACKED = 0x1000;
const PACK_SHUFFLES = 0x3000;
const UNPACK_SHUFFLES = 0x4000;
const LENGTHS = 0x5000;
/**
 * A word's packed size in bytes, by its two-bit code. A control byte has the low bits of four codes in its low nibble, and the high bits in
 * its high nibble.
 */
const SIZES = [0, 1, 2, 4];
/** The four words of a SIMD vector. */
const LANES = [0, 1, 2, 3];
const WORD_BYTES = 4;
/** An out-of-range swizzle index, which yields a zero byte. */
const ZERO_LANE = 0xff;

/** A page buffer, with functions to compress it and to XOR compressed data into it. */
export class Packer {
  #bytes;
  #pack;
  #put;

  /** @param {BufferSource} code the compiled `packs.wat` */
  constructor(code) {
    const exports = new WebAssembly.Instance(new WebAssembly.Module(code)).exports;
    const { memory, pack, put } = /** @type {{ memory: WebAssembly.Memory, pack: () => number, put: () => void }} */ (/** @type {unknown} */ (exports));
    this.#bytes = new Uint8Array(memory.buffer);
    this.#pack = pack;
    this.#put = put;
    /** The page buffer. */
    this.page = new Int32Array(memory.buffer, 0, PAGE_BYTES / WORD_BYTES);
    for (let sizes = 0; sizes <= 0xff; sizes += 1) this.#fillTables(sizes);
    // WebKit blocks the first call of a SIMD function until it is compiled, which is quick only before the engine runs.
    this.put(this.pack());
  }

  /** @returns {Uint8Array} the compressed page buffer; valid until the next `pack` or `put` */
  pack() {
    return this.#bytes.subarray(PACKED, PACKED + this.#pack());
  }

  /**
   * XORs a compressed page into the page buffer.
   * @param {Uint8Array} packed
   */
  put(packed) {
    this.#bytes.set(packed, PACKED);
    this.#put();
  }

  /**
   * Fills in the shuffle and length tables for one control byte.
   * @param {number} sizes
   */
  #fillTables(sizes) {
    const packShuffle = this.#bytes.subarray(PACK_SHUFFLES + sizes * 16, PACK_SHUFFLES + sizes * 16 + 16);
    const unpackShuffle = this.#bytes.subarray(UNPACK_SHUFFLES + sizes * 16, UNPACK_SHUFFLES + sizes * 16 + 16);
    // Firefox's optimising compiler gives `subarray(…).fill(…)` a wrong value, so these calls are not chained.
    packShuffle.fill(ZERO_LANE);
    unpackShuffle.fill(ZERO_LANE);
    let length = 0;
    for (const lane of LANES) {
      const bytes = SIZES[((sizes >> lane) & 1) + 2 * ((sizes >> (lane + 4)) & 1)] ?? 0;
      for (let byte = 0; byte < bytes; byte += 1, length += 1) {
        packShuffle[length] = lane * WORD_BYTES + byte;
        unpackShuffle[lane * WORD_BYTES + byte] = length;
      }
    }
    this.#bytes[LENGTHS + sizes] = length;
  }
}
