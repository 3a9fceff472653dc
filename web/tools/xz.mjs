/** Compresses a wasm module with xz, which leaves a quarter less to download than a host's gzip. The page decompresses it. */

import { readdir, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import xz from "xz-decompress";
import { ASSETS, integrityOf, writeAsset } from "./site/assets.mjs";

const LAST_BUILD = new URL(`../../dist/${ASSETS}/`, import.meta.url);

/** Wasm has no alignment (`pb=0`). The page allocates the dictionary. */
const OPTIONS = ["-txz", "-mx=9", "-m0=LZMA2:d=2m:pb=0:fb=273"];
const QUICK_OPTIONS = ["-txz", "-mx=1"];

/**
 * Call it before the last build's assets are deleted, since an unchanged module is taken from there.
 * @param {string} folder the site
 * @param {string} name of a module in it
 * @param {boolean} isQuick whether time matters more than size
 * @returns {Promise<() => Promise<WasmFile>>} writes the compressed module to `assets/`
 */
export async function compressModule(folder, name, isQuick) {
  const wasm = await readFile(join(folder, name));
  const last = (await readdir(LAST_BUILD).catch(() => [])).find((each) => each.replace(/-\w+\./, ".") === `${name}.xz`);
  const packed = await compress(wasm, last ? await readFile(new URL(last, LAST_BUILD)) : null, isQuick);
  return async () => ({
    file: await writeAsset(folder, `${name}.xz`, packed),
    bytes: packed.length,
    integrity: integrityOf(packed),
    wasm: name,
    wasmIntegrity: integrityOf(wasm),
  });
}

/**
 * @param {Buffer} bytes
 * @param {Buffer | null} existing an earlier result, which is reused if it has the same contents
 * @param {boolean} isQuick
 * @returns {Promise<Uint8Array>}
 */
async function compress(bytes, existing, isQuick) {
  if (existing && (await decompressesTo(existing, bytes))) return existing;

  /** @type {(options: { print: () => void }) => Promise<import("7z-wasm").SevenZipModule>} */
  const start = createRequire(import.meta.url)("7z-wasm");
  const sevenZip = await start({ print() {} });
  sevenZip.FS.writeFile("module", bytes);
  sevenZip.callMain(["a", ...(isQuick ? QUICK_OPTIONS : OPTIONS), "module.xz", "module"]);
  const compressed = sevenZip.FS.readFile("module.xz");
  if (!(await decompressesTo(compressed, bytes))) throw new Error("the page's decoder cannot read the compressed module");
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
