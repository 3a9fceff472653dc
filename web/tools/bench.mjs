/**
 * Repeats the native benchmark's cases in Chromium, counts its frames where there is most to do, goes to moments of long runs, visits for the
 * first time, and weighs the built page. `cargo xtask bench` calls it with the native binary's output. A figure here is never a test.
 *
 * Usage: node web/tools/bench.mjs NATIVE.jsonl [--json]
 */

import { readdir, readFile, stat } from "node:fs/promises";
import { extname, join, relative, sep } from "node:path";
import { constants, gzipSync } from "node:zlib";
import { openSite } from "../e2e/harness.mjs";
import { measureSearch } from "./bug-search.mjs";
import { measureCards, printCards } from "./cards/bench.mjs";
import { measureCauses } from "./causes.mjs";
import { advance } from "./facade.mjs";
import { measureEditing, printEditing } from "./fault-edit/bench.mjs";
import { measureArticles, printArticles } from "./figures/bench.mjs";
import { measureLoading, printLoading } from "./figures/loading.mjs";
import { measureFrames } from "./frames.mjs";
import { measureMainThread } from "./main-thread.mjs";
import { measureRules, printRules } from "./rule/bench.mjs";
import { measureSeeks } from "./seeks.mjs";
import { dist } from "./server.mjs";
import { readLines } from "./table.mjs";
import { measureTimeline, printTimeline } from "./timeline/bench.mjs";
import { measureVisit } from "./visit.mjs";
import { measureWhatHappened, printWhatHappened } from "./what-happened/bench.mjs";

/** @typedef {{case: string, link: string, ticks: number, seconds: number, delivered: number}} Case */

const nativePath = process.argv[2];
if (nativePath === undefined) {
  console.error("usage: node web/tools/bench.mjs NATIVE.jsonl [--json]");
  process.exit(2);
}
const isJson = process.argv.includes("--json");

/** @type {Case[]} */
const native = readLines(await readFile(nativePath, "utf8"));
const speeds = native.flatMap((one) => [speed("native", one)]);
const site = await openSite();
const { page, close } = await site.open();
await page.goto(site.url);
for (const [at, one] of native.entries()) {
  const play = (/** @type {string} */ name) => {
    const glue = new URL(`sim-wasm.js?n=${name}-${at}`, site.url).href;
    return page.evaluate(advance, { glue, link: one.link, ticks: one.ticks });
  };
  // A browser compiles a function well only once it has been called often.
  await play("first");
  const { seconds } = await play("bench");
  // The same Run delivers the same messages everywhere.
  speeds.push(speed("Chromium", { ...one, seconds }));
}
await close();
const frames = await measureFrames(site);
const threads = await measureMainThread(site);
const seeks = await measureSeeks(site);
const causes = await measureCauses(site);
const told = await measureWhatHappened(site);
const cards = await measureCards(site);
const timeline = await measureTimeline(site);
const editing = await measureEditing(site);
const searches = await measureSearch(site);
const rules = await measureRules(site);
const visits = await measureVisit(site);
await site.close();
const articles = await measureArticles();
const loading = await measureLoading();
const sizes = await weigh(dist);

if (isJson) {
  for (const entry of [...speeds, ...frames, ...threads, ...seeks, ...causes, ...told, ...cards, ...Object.values(timeline).flat(), ...Object.values(editing).flat(), ...searches, ...rules, ...visits, ...articles, ...loading, ...sizes]) console.log(JSON.stringify(entry));
} else {
  console.log(`${"case".padEnd(24)} ${"where".padEnd(9)} ${"ticks/s".padStart(12)} ${"messages/s".padStart(12)}`);
  for (const entry of speeds) {
    const figures = [entry.ticksPerSecond, entry.messagesPerSecond].map((figure) => grouped(figure).padStart(12));
    console.log(`${entry.case.padEnd(24)} ${entry.where.padEnd(9)} ${figures.join(" ")}`);
  }
  console.log(`\n${"frames".padEnd(28)} ${"of".padStart(12)} ${"mean ms".padStart(10)} ${"worst ms".padStart(10)}`);
  for (const { page, what, meanMs, worstMs } of frames) {
    console.log(`${page.padEnd(28)} ${grouped(what).padStart(12)} ${meanMs.toFixed(1).padStart(10)} ${worstMs.toFixed(0).padStart(10)}`);
  }
  console.log(`\n${"main thread".padEnd(28)} ${"CPU ms".padStart(12)}`);
  for (const { thread, ms } of threads) console.log(`${thread.padEnd(28)} ${ms.toFixed(2).padStart(12)}`);
  console.log(`\n${"seeks in 100,000 ticks".padEnd(28)} ${"median ms".padStart(12)} ${"p95 ms".padStart(10)} ${"worst ms".padStart(10)}`);
  for (const { run, medianMs, p95Ms, worstMs } of seeks) {
    console.log(`${run.padEnd(28)} ${medianMs.toFixed(0).padStart(12)} ${p95Ms.toFixed(0).padStart(10)} ${worstMs.toFixed(0).padStart(10)}`);
  }
  console.log(`\n${"run strip".padEnd(28)} ${"cause ms".padStart(12)} ${"frame ms".padStart(10)} ${"step ms".padStart(10)} ${"bytes".padStart(10)}`);
  for (const { strip, causeMs, frameMs, stepMs, bytes } of causes) {
    console.log(`${strip.padEnd(28)} ${causeMs.toFixed(0).padStart(12)} ${frameMs.toFixed(1).padStart(10)} ${stepMs.toFixed(1).padStart(10)} ${grouped(bytes).padStart(10)}`);
  }
  printWhatHappened(told);
  printCards(cards);
  printTimeline(timeline);
  printEditing(editing);
  printRules(rules);
  console.log(`\n${"planted bugs".padEnd(28)} ${"seeds".padStart(12)} ${"failed".padStart(10)} ${"seconds".padStart(10)}`);
  for (const { search, seeds, failed, seconds } of searches) {
    console.log(`${search.padEnd(28)} ${grouped(seeds).padStart(12)} ${grouped(failed).padStart(10)} ${seconds.toFixed(1).padStart(10)}`);
  }
  console.log(`\n${"from a cold cache".padEnd(28)} ${"content ms".padStart(12)} ${"shown ms".padStart(12)} ${"moving ms".padStart(10)} ${"gzip".padStart(10)} ${"before fonts".padStart(13)}`);
  for (const { visit, contentMs, shownMs, movingMs, gzipBytes, fontBytes } of visits) {
    console.log(`${visit.padEnd(28)} ${contentMs.toFixed(0).padStart(12)} ${shownMs.toFixed(0).padStart(12)} ${movingMs.toFixed(0).padStart(10)} ${grouped(gzipBytes).padStart(10)} ${grouped(gzipBytes - fontBytes).padStart(13)}`);
  }
  printArticles(articles);
  printLoading(loading);
  console.log(`\n${"transfer".padEnd(24)} ${"bytes".padStart(12)} ${"gzip".padStart(12)}`);
  for (const entry of sizes) {
    const figures = [entry.bytes, entry.gzipBytes].map((figure) => grouped(figure).padStart(12));
    console.log(`${entry.size.padEnd(24)} ${figures.join(" ")}`);
  }
}

/**
 * @param {string} where
 * @param {Case} one
 */
function speed(where, one) {
  return {
    case: one.case,
    where,
    ticks: one.ticks,
    seconds: one.seconds,
    ticksPerSecond: Math.round(one.ticks / one.seconds),
    messagesPerSecond: Math.round(one.delivered / one.seconds),
  };
}

/**
 * The weight of everything that a visitor may load, by kind and in all.
 * @param {string} folder
 * @returns {Promise<{size: string, bytes: number, gzipBytes: number}[]>}
 */
async function weigh(folder) {
  /** @type {Map<string, {size: string, bytes: number, gzipBytes: number}>} */
  const byKind = new Map();
  const total = { size: "all", bytes: 0, gzipBytes: 0 };
  for (const name of await readdir(folder, { recursive: true })) {
    const path = join(folder, name);
    const isOtherPage = name.startsWith(`v${sep}`);
    if (isOtherPage || extname(name) === ".map" || !(await stat(path)).isFile()) continue;
    const bytes = await readFile(path);
    const gzipBytes = gzipSync(bytes, { level: constants.Z_BEST_COMPRESSION }).length;
    const kind = extname(path).slice(1) || relative(folder, path);
    const sum = byKind.get(kind) ?? { size: kind, bytes: 0, gzipBytes: 0 };
    byKind.set(kind, sum);
    for (const one of [sum, total]) {
      one.bytes += bytes.length;
      one.gzipBytes += gzipBytes;
    }
  }
  return [...byKind.values(), total];
}

/** @param {number} figure */
function grouped(figure) {
  return Math.round(figure).toLocaleString("en-US");
}
