/** The web worker's entry point. It starts its own engine instance, which then handles every job but the replay of variants. */

import { VariantReplayer } from "./variants.js";

/** The page takes a silent worker for a hung one. */
const HEARTBEAT_MS = 1000;

/** @param {{ module: WebAssembly.Module, glue: string }} data */
async function start(data) {
  const { makeGlue } = await import(data.glue);
  const instantiate = async () => {
    const glue = makeGlue();
    const { memory } = await glue.default({ module_or_path: data.module });
    return { glue, memory };
  };
  const { glue } = await instantiate();
  const replayer = new VariantReplayer(instantiate);
  self.onmessage = null;
  self.addEventListener("message", async (event) => {
    if (event.data.kind !== "variants") return;
    event.stopImmediatePropagation();
    try {
      let heardAt = performance.now();
      for await (const report of replayer.replay(event.data)) {
        if (!report && performance.now() - heardAt < HEARTBEAT_MS) continue;
        heardAt = performance.now();
        self.postMessage(report ?? { kind: "ticking" });
      }
    } catch (error) {
      reportError(error);
    }
  });
  glue.serve();
  self.postMessage("ready");
}

// A rejection would not reach the page.
self.onmessage = ({ data }) => start(data).catch(reportError);
