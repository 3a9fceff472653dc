/**
 * What the golden table and the benchmark ask of the wasm facade: the one place here to change when its calls change.
 *
 * The function runs in Node as it is, and in a page as its own source text. So it must never use anything but its
 * arguments and what every browser has.
 */

/**
 * The run hash and the verdict at the end, and the time that advancing took.
 * @typedef {{hash: string, verdict: string, seconds: number}} Advanced
 */

/**
 * Runs `link` for `ticks` ticks.
 * @param {object} run
 * @param {string} run.glue the address of the wasm-bindgen module: each address is one instance
 * @param {WebAssembly.Module} [run.wasm] the wasm module, where the glue cannot fetch them itself
 * @param {string} run.link the Run
 * @param {number} run.ticks how far to go
 * @returns {Promise<Advanced>}
 */
export async function advance({ glue, wasm, link, ticks }) {
  const module = await import(glue);
  if (wasm === undefined) await module.default();
  else module.initSync({ module: wasm });
  const playground = new module.Playground(link);
  const started = performance.now();
  playground.advance_ticks(ticks);
  const seconds = (performance.now() - started) / 1000;
  const result = { hash: playground.hash(), verdict: playground.verdict().kind, seconds };
  playground.free();
  return result;
}
