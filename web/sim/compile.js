/** Decompresses the engine while it downloads, then compiles it. This is separate from `download.js` to keep the boot script small. */

import xz from "xz-decompress";
import { BROWSERS } from "../pure/browsers.js";

/**
 * @param {import("./download.js").Download} download
 * @returns {Promise<WebAssembly.Module>}
 */
export async function compileEngine({ body, verified }) {
  const compiled = new Response(new xz.XzReadableStream(body)).arrayBuffer().then((bytes) => WebAssembly.compile(bytes));
  // A corrupt download fails both compilation and verification. Report the latter, whose message is clearer.
  compiled.catch(() => {});
  await verified;
  return compiled.catch((cause) => {
    throw new Error(`This browser could not compile the simulator. It needs at least ${BROWSERS}. (${cause})`, { cause });
  });
}
