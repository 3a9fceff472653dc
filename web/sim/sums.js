/** Computes checksums of the pages of a wasm memory, with a small wasm module that imports that memory. */

/** @typedef {(at: number) => number} SumAt returns the checksum of the page that starts at a byte offset */

/** Compiled once, because WebKit blocks the page while its compiler is busy with the engine. @type {WebAssembly.Module | undefined} */
let module;

/**
 * @param {BufferSource} code the compiled `sums.wat`
 * @param {WebAssembly.Memory} memory
 * @returns {SumAt}
 */
export function sumsOf(code, memory) {
  module ??= new WebAssembly.Module(code);
  const { exports } = new WebAssembly.Instance(module, { engine: { memory } });
  return /** @type {SumAt} */ (exports.sum);
}
