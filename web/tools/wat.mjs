/** Compiles a WebAssembly text file to its binary form. */

import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import wabt from "wabt";

/**
 * @param {string} name its path, relative to `web/`
 * @returns {Promise<Uint8Array<ArrayBuffer>>}
 */
export async function bytesOf(name) {
  const path = fileURLToPath(new URL(`../${name}`, import.meta.url));
  const { parseWat } = await wabt();
  const module = parseWat(path, await readFile(path, "utf8"));
  try {
    return new Uint8Array(module.toBinary({}).buffer);
  } finally {
    module.destroy();
  }
}
