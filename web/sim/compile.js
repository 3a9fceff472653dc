/** Gets the engine's bytes despite a wrong or missing file, and compiles them. This is separate from `download.js` to keep the boot script small. */

import xz from "xz-decompress";
import { BROWSERS } from "../pure/browsers.js";
import { checkBrowser, downloadEngine } from "./download.js";
import { joinStreams } from "./wasm-streams.js";

/** @typedef {import("./download.js").Download} Download */

/**
 * A browser may keep a wrong response for a year, and a host may refuse `.xz` files. So each file is tried again past the cache, and the
 * uncompressed module is the last resort.
 * @param {Promise<Download> | undefined} early the download that the boot script started
 * @returns {Promise<WebAssembly.Module>} rejects with the error of the first attempt
 */
export async function compileEngine(early) {
  checkBrowser();
  const bytes = await decompress(early ?? downloadEngine(import.meta.url)).catch((error) =>
    decompress(downloadEngine(import.meta.url, "reload"))
      .catch(() => downloadUncompressed("default"))
      .catch(() => downloadUncompressed("reload"))
      .catch(() => Promise.reject(error)),
  );
  return WebAssembly.compile(bytes).catch((cause) => {
    throw new Error(`This browser could not compile the simulator. It needs at least ${BROWSERS}. (${cause})`, { cause });
  });
}

/** Decompresses the engine while it downloads. @param {Promise<Download>} download */
async function decompress(download) {
  const { body, verified } = await download;
  const split = new Response(new xz.XzReadableStream(body)).arrayBuffer();
  // A corrupt download fails both decompression and verification. Report the latter, whose message is clearer.
  split.catch(() => {});
  await verified;
  return joinStreams(await split);
}

/** @param {RequestCache} cache */
async function downloadUncompressed(cache) {
  const response = await fetch(new URL("../sim-wasm_bg.wasm", import.meta.url), { cache, integrity: ENGINE.wasmIntegrity });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.arrayBuffer();
}
