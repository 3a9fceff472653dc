/**
 * Times the engine and figures in `dist/` and those of another built site in Chromium, in alternation. `cargo xtask bench --against` calls it.
 *
 * Usage: node web/tools/against.mjs OTHER_SITE "CASE RUN..."...
 */

import { openSite } from "../e2e/harness.mjs";
import { compareLoading } from "./figures/loading.mjs";
import { serve } from "./server.mjs";

const ROUNDS = 7;

const [root, ...cases] = process.argv.slice(2);
if (root === undefined || cases.length === 0) {
  console.error('usage: node web/tools/against.mjs OTHER_SITE "CASE RUN..."...');
  process.exit(2);
}
const site = await openSite();
const server = await serve({ root });
const [ours, other] = [await open(site.url), await open(server.url)];
const median = (/** @type {number[]} */ all) => [...all].sort((a, b) => a - b)[all.length >> 1] ?? 0;

console.log(`${"in Chromium".padEnd(12)} ${"this s".padStart(10)} ${"other s".padStart(10)}   times as fast, median of ${ROUNDS} (lowest to highest)`);
for (const [name = "", ...links] of cases.map((line) => line.split(" "))) {
  const rounds = [];
  for (let round = 0; round <= ROUNDS; round += 1) {
    rounds.push(round % 2 === 0 ? { ours: await ours(links), other: await other(links) } : { other: await other(links), ours: await ours(links) });
  }
  // The first round lets V8 optimise the hot code.
  rounds.shift();
  const seconds = [rounds.map((round) => round.ours), rounds.map((round) => round.other)].map((all) => median(all).toFixed(3).padStart(10));
  const ratios = rounds.map((round) => round.other / round.ours);
  console.log(
    `${name.padEnd(12)} ${seconds.join(" ")}   ${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`,
  );
}
await site.close();
await server.close();
await compareLoading(root);

/**
 * @param {string} url a site's base URL
 * @returns {Promise<(links: string[]) => Promise<number>>} the seconds that its engine takes for these runs
 */
async function open(url) {
  const page = await site.browser.newPage();
  // Load a text file, to be on the site's origin without starting a cluster.
  await page.goto(`${url}sim-wasm.js`);
  return (links) => page.evaluate(time, { glue: `${url}sim-wasm.js`, links });
}

/** Runs in the page. @param {{ glue: string, links: string[] }} job */
async function time({ glue, links }) {
  const engine = await import(glue);
  await engine.default();
  let ms = 0;
  for (const link of links) {
    const run = new engine.Playground(link);
    const start = performance.now();
    run.advance_ticks(Number(new URLSearchParams(link).get("at")));
    ms += performance.now() - start;
    run.free();
  }
  return ms / 1000;
}
