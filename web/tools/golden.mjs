/**
 * The golden table: every Run's hash as pinned in `golden.json`, as the native binary just computed it, in wasm under
 * Node and in wasm in Chromium. `cargo xtask golden` calls it with the native binary's output. Without that, it checks only the wasm.
 *
 * Usage: node web/tools/golden.mjs [NATIVE.jsonl [--bless]]. It must never know what is in a link.
 */

import { readFile, writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { openSite } from "../e2e/harness.mjs";
import { advance } from "./facade.mjs";
import { nodeRunner } from "./node.mjs";
import { compare, fold, readLines } from "./table.mjs";

const tablePath = fileURLToPath(new URL("../../golden.json", import.meta.url));

/** @typedef {import("./table.mjs").GoldenRun} GoldenRun */

const [nativePath, ...flags] = process.argv.slice(2);
if (flags.some((flag) => flag !== "--bless")) {
  console.error("usage: node web/tools/golden.mjs [NATIVE.jsonl [--bless]]");
  process.exit(2);
}
/** @type {GoldenRun[] | null} */
const native = nativePath ? readLines(await readFile(nativePath, "utf8")) : null;
if (native?.length === 0) throw new Error("the native binary printed no golden Run");
if (flags.includes("--bless")) await writeFile(tablePath, `${JSON.stringify(native, null, 2)}\n`);
const pinned = JSON.parse(await readFile(tablePath, "utf8").catch(missingTable));

const node = await hashes(native ?? pinned, await nodeRunner());
const site = await openSite();
const chromium = await hashes(native ?? pinned, await chromiumRunner(site));
await site.close();

const { lines, equal, different } = compare({ pinned, native, node, chromium });
console.log(lines.join("\n"));
console.log(different === 0 ? `${equal} runs, all equal` : `${different} of ${equal + different} runs differ`);
console.log(`golden: ${equal} equal, ${different} different`);
process.exitCode = different === 0 ? 0 : 1;

/**
 * @param {GoldenRun[]} runs
 * @param {import("./node.mjs").Runner} play
 * @returns {Promise<Map<string, string>>} by name; what threw is its message, which equals no hash
 */
async function hashes(runs, play) {
  const found = new Map();
  for (const run of runs) {
    try {
      const links = run.links ?? [run.link ?? ""];
      const each = [];
      for (const link of links) each.push((await play(link, run.ticks)).hash);
      found.set(run.name, run.links ? fold(each) : each[0]);
    } catch (error) {
      found.set(run.name, String(error).split("\n")[0]);
    }
  }
  return found;
}

/**
 * @param {import("../e2e/harness.mjs").Site} site
 * @returns {Promise<import("./node.mjs").Runner>}
 */
async function chromiumRunner(site) {
  const { page } = await site.open({ reducedMotion: "reduce" });
  await page.goto(site.url);
  const glue = new URL("sim-wasm.js", site.url).href;
  return (link, ticks) =>
    page.evaluate(advance, { glue, link, ticks }).catch(async (error) => {
      // An instance is unusable after a trap.
      await page.reload();
      throw error;
    });
}

/** @returns {string} */
function missingTable() {
  console.log("there is no golden.json yet: `cargo xtask golden --bless` writes it");
  return "[]";
}
