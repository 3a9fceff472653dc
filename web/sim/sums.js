/** Computes checksums of the pages of a wasm memory, with a small wasm module that imports that memory. */

/** @typedef {(at: number) => number} SumAt returns the checksum of the page that starts at a byte offset */

/**
 * @param {BufferSource} code the compiled `sums.wat`
 * @param {WebAssembly.Memory} memory
 * @returns {SumAt}
 */
export function sumsOf(code, memory) {
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(code), { engine: { memory } });
  return /** @type {SumAt} */ (exports.sum);
}
