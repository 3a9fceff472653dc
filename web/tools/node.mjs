/** Runs share links in Node, on the wasm engine that `cargo xtask` built. */

import { readFile } from "node:fs/promises";
import { advance } from "./facade.mjs";
import { glueUrl } from "./glue.mjs";
import { dist } from "./server.mjs";

/** @typedef {(link: string, ticks: number) => Promise<import("./facade.mjs").Advanced>} Runner */

/** @returns {Promise<Runner>} a runner that reuses one wasm instance until it traps */
export async function nodeRunner() {
  const wasm = new WebAssembly.Module(await readFile(`${dist}sim-wasm_bg.wasm`));
  let glue = glueUrl(dist);
  return (link, ticks) =>
    advance({ glue, wasm, link, ticks }).catch((error) => {
      glue = glueUrl(dist);
      throw error;
    });
}
