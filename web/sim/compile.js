/** Gets a module's bytes despite a wrong or missing file, and compiles them. This is separate from `download.js` to keep the boot script small. */

import xz from "xz-decompress";
import { BROWSERS } from "../pure/browsers.js";
import { checkBrowser, downloadModule } from "./download.js";

/** @typedef {import("./download.js").Download} Download */

/** Where the page gets its modules. */
export let loadModule = compileModule;

/** An embed shares its modules with the other embeds of its host page. @param {typeof loadModule} load */
export function setModuleLoader(load) {
  loadModule = load;
}

/**
 * A browser may keep a wrong response for a year, and a host may refuse `.xz` files. So each file is tried again past the cache, and the
 * uncompressed module is the last resort.
 * @param {WasmFile} module
 * @param {Promise<Download>} [early] the download that the boot script started
 * @returns {Promise<WebAssembly.Module>} rejects with the error of the first attempt
 */
export async function compileModule(module, early) {
  checkBrowser();
  // The decoder takes one stream at a time, so any other download must be complete before it gets its turn.
  const download = async (/** @type {RequestCache} */ cache) => {
    const started = await downloadModule(module, import.meta.url, cache);
    await started.verified;
    return started;
  };
  const bytes = await decompress(early ?? download("force-cache")).catch((error) =>
    decompress(download("reload"))
      .catch(() => downloadUncompressed(module, "default"))
      .catch(() => downloadUncompressed(module, "reload"))
      .catch(() => Promise.reject(error)),
  );
  return WebAssembly.compile(bytes).catch((cause) => {
    throw new Error(`This browser could not compile the simulator. It needs at least ${BROWSERS}. (${cause})`, { cause });
  });
}

/** Decompresses a module while it downloads. @param {Promise<Download>} download */
async function decompress(download) {
  const { body, verified } = await download;
  const bytes = new Response(new xz.XzReadableStream(body)).arrayBuffer();
  // A corrupt download fails both decompression and verification. Report the latter, whose message is clearer.
  bytes.catch(() => {});
  await verified;
  return bytes;
}

/** @param {WasmFile} module @param {RequestCache} cache */
async function downloadUncompressed({ wasm, wasmIntegrity }, cache) {
  const response = await fetch(new URL(`../${wasm}`, import.meta.url), { cache, integrity: wasmIntegrity });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.arrayBuffer();
}
