/** The web worker's entry point. It starts its own engine instance, which then handles all further messages. */

self.onmessage = async (/** @type {MessageEvent<{ module: WebAssembly.Module, glue: string }>} */ { data }) => {
  const { makeGlue } = await import(data.glue);
  const engine = makeGlue();
  await engine.default({ module_or_path: data.module });
  engine.serve();
  self.postMessage("ready");
};
