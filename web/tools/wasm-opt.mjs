/**
 * Optimises a wasm module in place and strips its names. Most of the gain comes from sorting functions by name, which puts similar
 * code within gzip's window. It takes ten seconds, so the last result is cached.
 *
 * Usage: node web/tools/wasm-opt.mjs MODULE CACHE_FOLDER
 */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const PASSES = ["-O1", "--reorder-functions-by-name"];

const [module, folder] = process.argv.slice(2);
if (module === undefined || folder === undefined) {
  console.error("usage: node web/tools/wasm-opt.mjs MODULE CACHE_FOLDER");
  process.exit(2);
}
const program = fileURLToPath(new URL("../node_modules/binaryen/bin/wasm-opt", import.meta.url));
const key = createHash("sha256")
  .update(await readFile(program))
  .update(PASSES.join())
  .update(await readFile(module))
  .digest();
const cache = join(folder, "wasm-opt.cache");
const cached = await readFile(cache).catch(() => null);

if (cached?.subarray(0, key.length).equals(key)) {
  await writeFile(module, cached.subarray(key.length));
} else {
  execFileSync(process.execPath, [program, module, ...PASSES, "--output", module], { stdio: "inherit" });
  await mkdir(folder, { recursive: true });
  await writeFile(`${cache}.${process.pid}`, [key, await readFile(module)]);
  await rename(`${cache}.${process.pid}`, cache);
}
