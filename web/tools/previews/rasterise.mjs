/** Turns SVG into PNG without a browser. Results are cached by content, because drawing all link previews takes as long as the rest of the build. */

import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdir, readdir, readFile, rename, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { threadId, Worker, workerData } from "node:worker_threads";
import { initWasm, Resvg } from "@resvg/resvg-wasm";

const CACHE = fileURLToPath(new URL("../../build/png-cache/", import.meta.url));
/** Each thread compiles the renderer, so more would gain little. */
const THREADS_MAX = 4;

/**
 * @param {Map<string, string>} images SVG markup by the path of its PNG
 * @param {number} width in pixels
 * @param {string} fonts the folder of the only fonts to use, so that every machine draws the same image
 */
export async function rasterise(images, width, fonts) {
  const threads = Math.min(availableParallelism(), THREADS_MAX);
  const batches = Map.groupBy(images, (_, index) => index % threads);
  const workers = [...batches.values()].map((batch) => new Worker(new URL(import.meta.url), { workerData: { batch, width, fonts } }));
  await Promise.all(workers.map((worker) => once(worker, "exit")));
}

/** @param {{ batch: [path: string, svg: string][], width: number, fonts: string }} job */
async function rasteriseBatch({ batch, width, fonts }) {
  const renderer = await readFile(createRequire(import.meta.url).resolve("@resvg/resvg-wasm/index_bg.wasm"));
  const fontBuffers = await Promise.all((await readdir(fonts)).sort().map((name) => readFile(join(fonts, name))));
  const inputs = createHash("sha256").update(Buffer.concat([renderer, ...fontBuffers]));
  await Promise.all([initWasm(renderer), mkdir(CACHE, { recursive: true })]);
  for (const [path, svg] of batch) {
    const cached = join(CACHE, inputs.copy().update(`${width}${svg}`).digest("hex"));
    const png = await readFile(cached).catch(async () => {
      const drawn = draw(svg, width, fontBuffers);
      // Builds may run in parallel or be interrupted.
      const temporary = `${cached}.${process.pid}.${threadId}`;
      await writeFile(temporary, drawn);
      await rename(temporary, cached);
      return drawn;
    });
    await writeFile(path, png);
  }
}

/** @param {string} svg @param {number} width @param {Uint8Array[]} fontBuffers */
function draw(svg, width, fontBuffers) {
  const document = new Resvg(svg, { font: { fontBuffers }, fitTo: { mode: "width", value: width } });
  const image = document.render();
  const png = image.asPng();
  image.free();
  document.free();
  return png;
}

if (workerData?.batch) await rasteriseBatch(workerData);
