/** The web worker's entry point. It starts its own engine instance, which then handles every job but a curve. */

import { replayVariants } from "./variants.js";

/** The page takes a silent worker for a hung one. */
const HEARTBEAT_MS = 1000;

self.onmessage = async (/** @type {MessageEvent<{ module: WebAssembly.Module, glue: string }>} */ { data }) => {
  const { makeGlue } = await import(data.glue);
  const instantiate = async () => {
    const glue = makeGlue();
    const { memory } = await glue.default({ module_or_path: data.module });
    return { glue, memory };
  };
  const { glue } = await instantiate();
  self.onmessage = null;
  self.addEventListener("message", async (event) => {
    if (event.data.kind !== "curve") return;
    event.stopImmediatePropagation();
    try {
      let heardAt = performance.now();
      for await (const report of replayVariants(event.data, instantiate)) {
        if (!report && performance.now() - heardAt < HEARTBEAT_MS) continue;
        heardAt = performance.now();
        self.postMessage(report ?? { kind: "ticking" });
      }
    } catch (error) {
      // A rejection would not reach the page.
      reportError(error);
    }
  });
  glue.serve();
  self.postMessage("ready");
};
