/** Benchmarks a first visit: the time until a packet moves, and the bytes downloaded by then. It asserts nothing. */

import { gzipSync, constants } from "node:zlib";
import { serveSlowly } from "./figures/slow-host.mjs";
import { dist } from "./server.mjs";

/** @typedef {{ visit: string, contentMs: number, shownMs: number, movingMs: number, gzipBytes: number, fontBytes: number }} Visit */

/**
 * @param {import("../e2e/harness.mjs").Site} site
 * @returns {Promise<Visit[]>}
 */
export async function measureVisit(site) {
  const local = await measure(site, "first visit", 7, site.url);
  const host = await serveSlowly(dist);
  const slow = await measure(site, "1.6 Mbit/s, 150 ms, gzip", 3, `${host.url}index.html`);
  host.close();
  return [local, slow];
}

/**
 * @param {import("../e2e/harness.mjs").Site} site
 * @param {string} name
 * @param {number} visits
 * @param {string} url
 * @returns {Promise<Visit>} medians
 */
async function measure(site, name, visits, url) {
  const content = [];
  const shown = [];
  const moving = [];
  let download = { gzipBytes: 0, fontBytes: 0 };
  for (let visit = 0; visit < visits; visit += 1) {
    // A new browser context has an empty cache.
    const page = await site.browser.newPage({ viewport: { width: 1440, height: 900 } });
    const weigh = watchDownloads(page);
    page.setDefaultTimeout(120_000);
    await page.addInitScript(watch);
    await page.goto(url);
    const seen = await page.waitForFunction(() => /** @type {any} */ (globalThis).firstSeen?.movingMs && /** @type {any} */ (globalThis).firstSeen);
    const { shownMs, movingMs } = await seen.jsonValue();
    content.push(await page.evaluate(() => performance.getEntriesByName("first-contentful-paint")[0]?.startTime ?? Number.NaN));
    shown.push(shownMs);
    moving.push(movingMs);
    if (visit === 0) download = await weigh();
    await page.close();
  }
  const median = (/** @type {number[]} */ all) => all.sort((one, other) => one - other)[Math.floor(all.length / 2)] ?? 0;
  return { visit: name, contentMs: median(content), shownMs: median(shown), movingMs: median(moving), ...download };
}

/**
 * Records every request from now on, finished or not.
 * @param {import("playwright-core").Page} page
 * @returns {() => Promise<{ gzipBytes: number, fontBytes: number }>} their gzipped size so far, and the fonts' part of it. Fonts are
 *   requested once the cluster is on screen, and nothing waits for them.
 */
export function watchDownloads(page) {
  /** @type {string[]} */
  const urls = [];
  page.on("request", (request) => urls.push(request.url()));
  return async () => {
    const total = { gzipBytes: 0, fontBytes: 0 };
    for (const url of urls.filter((url) => url.startsWith("http"))) {
      const { length } = gzipSync(await (await fetch(url)).arrayBuffer(), { level: constants.Z_BEST_COMPRESSION });
      total.gzipBytes += length;
      if (url.endsWith(".woff2")) total.fontBytes += length;
    }
    return total;
  };
}

/** Runs in the page: records when the cluster is first painted, and when a packet first moves. */
function watch() {
  /** @type {{ shownMs: number, movingMs: number }} */
  const seen = { shownMs: 0, movingMs: 0 };
  /** @type {any} */ (globalThis).firstSeen = seen;
  const look = () => {
    const state = /** @type {any} */ (document.querySelector("vsr-page"))?.app?.store.state.run;
    // State seen in this animation frame was painted in the previous one.
    if (state?.frame) seen.shownMs ||= performance.now();
    if (state?.shown.tick > 0 && state.packets.length > 0) {
      requestAnimationFrame(() => {
        seen.movingMs = performance.now();
      });
    } else {
      requestAnimationFrame(look);
    }
  };
  requestAnimationFrame(look);
}
