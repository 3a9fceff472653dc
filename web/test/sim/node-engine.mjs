/** Importing this lets `Engine.make` work in Node, without the page's bundler and server. */

import { readdir, readFile } from "node:fs/promises";
import { Engine } from "../../sim/engine.js";
import { dist } from "../../tools/server.mjs";
import { bytesOf } from "../../tools/wat.mjs";

globalThis.SUMS = Buffer.from(await bytesOf("sim/sums.wat")).toString("base64");
globalThis.PACKS = Buffer.from(await bytesOf("sim/packs.wat")).toString("base64");
const glueFile = (await readdir(`${dist}assets`)).find((name) => name.startsWith("sim-glue-"));
const { makeGlue } = await import(`data:text/javascript;base64,${await readFile(`${dist}assets/${glueFile}`, "base64")}`);
const module = new WebAssembly.Module(await readFile(`${dist}sim-wasm_bg.wasm`));
Engine.make = async () => {
  const glue = makeGlue();
  return new Engine(glue, (await glue.default({ module_or_path: module })).memory);
};
