/**
 * Benchmarks how soon figures are live at 1.6 Mbit/s with gzip, in the articles and in a post on another origin. A figure
 * is live when its poster has gone. It asserts nothing.
 *
 * Usage: node web/tools/figures/loading.mjs OTHER_SITE [ROUNDS [PAGE]], which alternates with another build
 */

import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { openSite } from "../../e2e/harness.mjs";
import { dist, serve } from "../server.mjs";
import { ARTICLES } from "./article.mjs";
import { serveSlowly } from "./slow-host.mjs";

/** @import { Browser, Page } from "playwright-core" */
/** @typedef {Record<keyof typeof COLUMNS, number> & { page: string }} Loading */
/** @typedef {{ running: number, live: number, seen: number }} Times when a figure first was so, from `Date.now` */

const COLUMNS = {
  firstMs: "first ms",
  kilobytes: "kB by then",
  threadMs: "thread ms each",
  later: "later",
  runningEarly: "running early",
  liveEarly: "live early",
  worstWaitMs: "worst wait ms",
  engines: "engines",
  parsers: "parsers",
  parserLagMs: "parser lag ms",
};
const ROUNDS = 3;
/** A brisk reader: a screen in six seconds. */
const SCROLL = { pixels: 75, everyMs: 500 };
const POST = "post";
const STORY = `# A write

Settings: \`load=0\`

## C0 sends “hi”.

    20.send.c0.hi

## It is committed.

Wait: replied-c0-1`;

const median = (/** @type {number[]} */ all) => all.toSorted((a, b) => a - b)[all.length >> 1];

/** Three views, with Markdown inside each element. @param {string} site its URL */
function postFor(site) {
  const figures = ["cluster", "messages", "logs"].map(
    (view) => `<vsr-playground figure steps show="${view}" poster="${site}favicon.svg"><pre>${STORY}</pre></vsr-playground>`,
  );
  const head = `<!doctype html><meta charset="utf-8"><script src="${site}embed.js"></script>`;
  return `${head}<body style="width:700px">${figures.join('<p style="height:1000px">Text</p>')}`;
}

/** Runs in the page. It uses only what earlier builds have too. */
function watchFigures() {
  addEventListener("DOMContentLoaded", () => {
    const figureTimes = [...document.querySelectorAll("vsr-playground")].map((figure) => {
      const times = { running: 0, live: 0, seen: 0 };
      const root = /** @type {ShadowRoot} */ (figure.shadowRoot);
      const note = (/** @type {keyof Times} */ name) => {
        times[name] ||= Date.now();
      };
      figure.addEventListener("status", () => note("running"));
      new IntersectionObserver((entries) => entries.some((each) => each.isIntersecting) && note("seen")).observe(figure);
      const uncovered = new MutationObserver(() => root.querySelector("iframe:not(.loading)") && note("live"));
      uncovered.observe(root, { subtree: true, attributeFilter: ["class"] });
      return times;
    });
    Object.assign(window, { figureTimes });
  });
}

/** Scrolls to the end, and waits for each figure that reaches the middle of the screen. @param {Page} page */
async function read(page) {
  for (let isAtEnd = false; !isAtEnd;) {
    await page.waitForTimeout(SCROLL.everyMs);
    isAtEnd = await page.evaluate((pixels) => {
      const { figureTimes } = /** @type {{ figureTimes: Times[] }} */ (/** @type {unknown} */ (window));
      const next = document.querySelectorAll("vsr-playground")[figureTimes.findIndex(({ live }) => !live)];
      if (!next || next.getBoundingClientRect().top > innerHeight / 4) scrollBy(0, pixels);
      return figureTimes.every(({ live, seen }) => live && seen);
    }, SCROLL.pixels);
  }
}

/** @param {Browser} browser @param {string} url @param {string} style hides figures */
async function open(browser, url, style = "") {
  // Without playback, only starting costs anything.
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
  page.setDefaultTimeout(120_000);
  await page.addInitScript(watchFigures);
  await page.addInitScript((text) => {
    document.adoptedStyleSheets = [new CSSStyleSheet()];
    document.adoptedStyleSheets[0].replaceSync(text);
  }, style);
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable");
  const threadMs = async () => {
    const { metrics } = await devtools.send("Performance.getMetrics");
    return 1000 * (metrics.find(({ name }) => name === "ThreadTime")?.value ?? Number.NaN);
  };
  const start = Date.now();
  await page.goto(url, { waitUntil: "commit" });
  await page.locator("vsr-playground").first().locator("iframe:not(.loading)").waitFor();
  return { page, start, threadMs };
}

/**
 * Shows one figure after another, so that no start overlaps another. Searches and experiments are left out.
 * @param {Browser} browser
 * @param {string} url
 * @returns {Promise<number>} the median CPU time of the main thread, in ms
 */
async function laterFigureMs(browser, url) {
  const later = "figure ~ figure vsr-playground, vsr-playground ~ vsr-playground";
  const { page, threadMs } = await open(browser, url, `${later}{display:none}`);
  const times = [];
  for (const figure of await page.locator(`:is(${later}):not([bug], [vary], [show=crashes])`).all()) {
    await page.waitForTimeout(SCROLL.everyMs);
    const before = await threadMs();
    // A locator would compile Playwright's own script in the new frame.
    await figure.evaluate(async (element) => {
      element.style.display = "block";
      element.scrollIntoView({ block: "center" });
      while (!element.shadowRoot?.querySelector("iframe:not(.loading)")) await new Promise((done) => setTimeout(done, 50));
    });
    await page.waitForTimeout(SCROLL.everyMs);
    times.push((await threadMs()) - before);
  }
  await page.close();
  return median(times);
}

/** @param {Browser} browser @param {string} url @param {Awaited<ReturnType<typeof serveSlowly>>["requests"]} requests */
async function visit(browser, url, requests) {
  const { page, start } = await open(browser, url);
  await read(page);
  const [first, ...others] = /** @type {Times[]} */ (await page.evaluate("figureTimes"));
  await page.close();
  const later = others.filter(({ seen }) => seen > first.live);
  const [engines, parsers] = ["sim-wasm_bg", "story-wasm_bg"].map((name) => requests.filter(({ path }) => path.includes(name)));
  return {
    firstMs: first.live - start,
    kilobytes: requests.reduce((sum, { bytes, end }) => sum + (end <= first.live ? bytes / 1000 : 0), 0),
    later: later.length,
    runningEarly: later.filter(({ running, seen }) => running <= seen).length,
    liveEarly: later.filter(({ live, seen }) => live <= seen).length,
    worstWaitMs: Math.max(0, ...later.map(({ live, seen }) => live - seen)),
    engines: engines.length,
    parsers: parsers.length,
    parserLagMs: parsers.length > 0 ? parsers[0].start - engines[0].start : 0,
  };
}

/** @param {string} root a built site @param {string} page an article, or `POST` @returns {Promise<Loading>} */
async function measure(root, page) {
  const folder = await mkdtemp(join(tmpdir(), "vsr-post-"));
  const [site, host, blog] = await Promise.all([openSite({ root }), serveSlowly(root), serve({ root: folder })]);
  await writeFile(join(folder, "index.html"), postFor(host.url));
  const url = page === POST ? blog.url : host.url + page;
  const result = { page, ...(await visit(site.browser, url, host.requests)), threadMs: await laterFigureMs(site.browser, url) };
  await Promise.all([site.close(), host.close(), blog.close(), rm(folder, { recursive: true })]);
  return result;
}

export async function measureLoading() {
  const results = [];
  for (const page of [...ARTICLES, POST]) results.push(await measure(dist, page));
  return results;
}

/** @param {Loading[]} results those of one page share a row of medians */
export function printLoading(results) {
  const keys = /** @type {(keyof typeof COLUMNS)[]} */ (Object.keys(COLUMNS));
  console.log(`\n${"figures at 1.6 Mbit/s".padEnd(24)}${Object.values(COLUMNS).join("  ")}`);
  for (const name of new Set(results.map(({ page }) => page))) {
    const rounds = results.filter(({ page }) => page === name);
    const cells = keys.map((key) => `${Math.round(median(rounds.map((round) => round[key])))}`.padStart(COLUMNS[key].length));
    console.log(name.padEnd(24) + cells.join("  "));
  }
}

/** @param {string} other a built site */
export async function compareLoading(other, rounds = ROUNDS, pages = [...ARTICLES, POST]) {
  // A build without the articles has no figures.
  if (!ARTICLES.every((name) => existsSync(join(other, name)))) return console.log(`${other} has no articles to compare`);
  for (const page of pages) {
    const results = [];
    for (let round = 0; round < rounds; round += 1) {
      results.push({ ...(await measure(other, page)), page: `other ${page}` }, await measure(dist, page));
    }
    printLoading(results);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [other, rounds = ROUNDS, page] = process.argv.slice(2);
  if (other) await compareLoading(other, Number(rounds), page ? [page] : undefined);
  else printLoading(await measureLoading());
}
