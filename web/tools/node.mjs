/**
 * Plays Runs in wasm under Node, from the page that `cargo xtask` built. It must never know what is in a link.
 */

import { readFile } from "node:fs/promises";
import { advance } from "./facade.mjs";
import { glueUrl } from "./glue.mjs";
import { dist } from "./server.mjs";

/** @typedef {(link: string, ticks: number) => Promise<import("./facade.mjs").Advanced>} Runner */

/** @returns {Promise<Runner>} which reuses one instance until it traps */
export async function nodeRunner() {
  const wasm = new WebAssembly.Module(await readFile(`${dist}sim-wasm_bg.wasm`));
  let glue = glueUrl(dist);
  return (link, ticks) =>
    advance({ glue, wasm, link, ticks }).catch((error) => {
      glue = glueUrl(dist);
      throw error;
    });
}
