/** Compresses the engine with xz, which leaves a quarter less to download than a host's gzip. The page decompresses it. */

import { readdir, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import xz from "xz-decompress";
import { splitStreams } from "../sim/wasm-streams.js";

/** Wasm has no alignment (`pb=0`), and its streams compress best with little context (`lc=1`). The page allocates the dictionary. */
const OPTIONS = ["-txz", "-mx=9", "-m0=LZMA2:d=2m:lc=1:pb=0:fb=273"];
const QUICK_OPTIONS = ["-txz", "-mx=1"];

/**
 * @param {Buffer} wasm
 * @param {string} folder of an earlier build, whose result is reused if it has the same contents
 * @param {boolean} isQuick whether time matters more than size
 * @returns {Promise<Uint8Array>} the module, split into streams and compressed
 */
export async function compress(wasm, folder, isQuick = false) {
  const bytes = Buffer.from(splitStreams(wasm));
  const name = (await readdir(folder).catch(() => [])).find((each) => each.endsWith(".xz"));
  const existing = name ? await readFile(join(folder, name)) : null;
  if (existing && (await decompressesTo(existing, bytes))) return existing;

  /** @type {(options: { print: () => void }) => Promise<import("7z-wasm").SevenZipModule>} */
  const start = createRequire(import.meta.url)("7z-wasm");
  const sevenZip = await start({ print() {} });
  sevenZip.FS.writeFile("module", bytes);
  sevenZip.callMain(["a", ...(isQuick ? QUICK_OPTIONS : OPTIONS), "module.xz", "module"]);
  const compressed = sevenZip.FS.readFile("module.xz");
  if (!(await decompressesTo(compressed, bytes))) throw new Error("the page's decoder cannot read the compressed engine");
  return compressed;
}

/**
 * @param {Uint8Array} compressed
 * @param {Buffer} bytes
 */
async function decompressesTo(compressed, bytes) {
  const output = new Response(new xz.XzReadableStream(new Blob([new Uint8Array(compressed)]).stream()));
  return output.arrayBuffer().then(
    (found) => bytes.equals(new Uint8Array(found)),
    () => false,
  );
}
