/**
 * Benchmarks the articles: the CPU time that a figure needs to start, at first and when it is scrolled back to, and their memory. It asserts nothing.
 *
 * Usage: node web/tools/figures/bench.mjs OTHER_SITE, which alternates with another build
 */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { openSite } from "../../e2e/harness.mjs";
import { dist } from "../server.mjs";
import { ARTICLES } from "./article.mjs";

/** @typedef {{ article: string, firstMs: number, backMs: number, megabytes: number }} ArticleCost medians over its figures, and the peak over both passes */

const ROUNDS = 3;
/** A figure's work counts for this long after it has drawn. */
const SETTLE_MS = 300;
/** Figures that search or measure keep their workers busy, which is not the cost of starting. */
const PLAYED = "vsr-playground:not([bug], [vary], [show=crashes])";

const median = (/** @type {number[]} */ all) => [...all].sort((a, b) => a - b)[all.length >> 1] ?? 0;

/** @param {string} root a built site @returns {Promise<ArticleCost[]>} */
export async function measureArticles(root = dist) {
  const costs = [];
  for (const article of ARTICLES.filter((name) => existsSync(join(root, name)))) costs.push(await measure(root, article));
  return costs;
}

/** @param {string} root @param {string} article @returns {Promise<ArticleCost>} */
async function measure(root, article) {
  const site = await openSite({ root });
  const devtools = await site.browser.newBrowserCDPSession();
  const processes = async () => (await devtools.send("SystemInfo.getProcessInfo")).processInfo;
  const cpuMs = async () => (await processes()).reduce((sum, { cpuTime }) => sum + cpuTime * 1000, 0);
  // Without playback, only starting costs anything.
  const page = await site.browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
  await page.goto(site.url + article);
  let megabytes = 0;
  const visit = async (/** @type {import("playwright-core").Locator[]} */ figures) => {
    const times = [];
    for (const figure of figures) {
      const [isMeasured, before] = [await figure.evaluate((it, selector) => it.matches(selector), PLAYED), await cpuMs()];
      await figure.evaluate((it) => it.scrollIntoView({ block: "center" }));
      await figure.locator("iframe:not(.loading)").waitFor();
      await page.waitForTimeout(SETTLE_MS);
      if (isMeasured) times.push((await cpuMs()) - before);
      else await page.waitForTimeout(4000);
      megabytes = Math.max(megabytes, rendererMegabytes(await processes()));
    }
    return median(times);
  };
  const figures = await page.locator("vsr-playground").all();
  const firstMs = await visit(figures);
  // The last two have not left the neighbourhood of the viewport.
  const backMs = await visit(figures.slice(0, -2).reverse());
  await site.close();
  return { article, firstMs, backMs, megabytes };
}

/** @param {{ type: string, id: number }[]} processes @returns {number} their proportional set size; NaN on systems other than Linux */
function rendererMegabytes(processes) {
  const files = processes.filter(({ type }) => type === "renderer").map(({ id }) => `/proc/${id}/smaps_rollup`);
  return files.reduce((sum, file) => sum + Number(existsSync(file) ? /Pss:\s*(\d+)/.exec(readFileSync(file, "utf8"))?.[1] : Number.NaN) / 1024, 0);
}

/** @param {ArticleCost[]} costs */
export function printArticles(costs) {
  console.log(`\n${"a figure's start".padEnd(28)} ${"CPU ms".padStart(12)} ${"again ms".padStart(10)} ${"peak MB".padStart(10)}`);
  for (const { article, firstMs, backMs, megabytes } of costs)
    console.log(`${article.padEnd(28)} ${firstMs.toFixed(0).padStart(12)} ${backMs.toFixed(0).padStart(10)} ${megabytes.toFixed(0).padStart(10)}`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (let round = 0; round < ROUNDS; round += 1) {
    const other = (await measureArticles(process.argv[2])).map((cost) => ({ ...cost, article: `other ${cost.article}` }));
    printArticles([...other, ...(await measureArticles())]);
  }
}
