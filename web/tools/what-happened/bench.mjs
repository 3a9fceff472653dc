/**
 * Benchmarks What happened: how long after the cluster it appears for a shared URL, and what its tab costs a frame.
 *
 * Usage: node web/tools/what-happened/bench.mjs [ROUNDS]
 */

import { fileURLToPath } from "node:url";
import { openSite } from "../../e2e/harness.mjs";
import { Person } from "../../e2e/person.mjs";
import { countFrames, threadClock } from "../main-thread.mjs";

/** @import { Site } from "../../e2e/harness.mjs" */
/** @typedef {{ arrival: string, medianMs: number, longestTaskMs: number }} Arrival */
/** @typedef {{ playback: string, framesPerSecond: number, cpuMsPerFrame: number }} Playback */

const VIEWPORT = { width: 1440, height: 900 };
const OWN_CLIENT = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const SHARED = {
  "a minute": `${OWN_CLIENT}&act=272.cut.0c0-12_623.send.c0.milk_797.heal_3000.crash.1_4500.restart.1&at=6000`,
  "100,000 ticks of chaos": "v=1&seed=7&faults=chaos&at=100000",
};
const PLAYED = "v=1&seed=7&faults=chaos&at=3000";
const SPEEDS = { Auto: "", "10×": "?speed=10" };
const TABS = { open: "What happened", closed: "Try this" };
const SAMPLE_MS = 6000;

/** @param {number[]} values */
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** @param {Site} site @returns {Promise<(Arrival | Playback)[]>} */
export async function measureWhatHappened(site, rounds = 3) {
  const results = [];
  for (const [arrival, link] of Object.entries(SHARED)) {
    const samples = [];
    for (let round = 0; round < rounds; round += 1) samples.push(await arrive(site, link));
    const longestTaskMs = Math.max(...samples.map((sample) => sample.longestTaskMs));
    results.push({ arrival, medianMs: median(samples.map(({ ms }) => ms)), longestTaskMs });
  }
  for (const [speed, query] of Object.entries(SPEEDS)) {
    /** @type {Record<string, Awaited<ReturnType<typeof play>>[]>} */
    const samples = { open: [], closed: [] };
    // The two alternate, because the machine's speed varies.
    for (let round = 0; round < rounds; round += 1) {
      for (const [state, tab] of Object.entries(TABS)) samples[state].push(await play(site, query, tab));
    }
    for (const [state, all] of Object.entries(samples)) {
      const framesPerSecond = median(all.map(({ frames }) => (1000 * frames) / SAMPLE_MS));
      const cpuMsPerFrame = median(all.map(({ frames, cpuMs }) => cpuMs / frames));
      results.push({ playback: `${speed}, tab ${state}`, framesPerSecond, cpuMsPerFrame });
    }
  }
  return results;
}

/** @param {Site} site @param {string} link */
async function arrive(site, link) {
  const { page, close } = await site.open({ viewport: VIEWPORT });
  await page.goto(`${site.url}#${link}`, { waitUntil: "domcontentloaded" });
  const sample = await page.evaluate(timeArrival);
  await close();
  return sample;
}

/** Runs in the page. A task is measured as the time for which it holds up a timer. */
async function timeArrival() {
  /** @param {string[]} path a selector for each shadow root */
  const painted = async (...path) => {
    const root = /** @type {any} */ (document);
    const find = () => path.reduce((host, part) => (host?.shadowRoot ?? host)?.querySelector(part), root);
    while (!find()) await new Promise(requestAnimationFrame);
    await new Promise((resolve) => setTimeout(resolve));
    return performance.now();
  };
  const start = await painted("vsr-page", "vsr-free-play", "vsr-stage", ".node");
  let [last, longestTaskMs] = [start, 0];
  const timer = setInterval(() => {
    longestTaskMs = Math.max(longestTaskMs, performance.now() - last);
    last = performance.now();
  });
  const end = await painted("vsr-page", "vsr-free-play", "vsr-what-happened", ".step");
  clearInterval(timer);
  return { ms: end - start, longestTaskMs: Math.max(longestTaskMs, end - last) };
}

/** @param {Site} site @param {string} query @param {string} tab */
async function play(site, query, tab) {
  const person = new Person(await site.open({ viewport: VIEWPORT }), site.url);
  const { page } = person;
  await person.open(PLAYED, query);
  await page.locator("vsr-what-happened .step").first().waitFor();
  await page.getByRole("tab", { name: tab }).click();
  const busyMs = await threadClock(page);
  await person.button("Play").click();
  const started = await busyMs();
  const frames = await page.evaluate(countFrames, SAMPLE_MS);
  const cpuMs = (await busyMs()) - started;
  await person.close();
  return { frames, cpuMs };
}

/** @param {(Arrival | Playback)[]} results */
export function printWhatHappened(results) {
  const row = (/** @type {string[]} */ ...[name, ...figures]) => {
    console.log(name.padEnd(32), ...figures.map((figure) => figure.padStart(16)));
  };
  console.log();
  row("What happened, after the cluster", "median ms", "longest task ms");
  for (const each of results) {
    if ("arrival" in each) row(each.arrival, each.medianMs.toFixed(0), each.longestTaskMs.toFixed(0));
  }
  console.log();
  row("What happened, during playback", "frames/s", "CPU ms a frame");
  for (const each of results) {
    if ("playback" in each) row(each.playback, each.framesPerSecond.toFixed(1), each.cpuMsPerFrame.toFixed(2));
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const site = await openSite();
  printWhatHappened(await measureWhatHappened(site, Number(process.argv[2]) || undefined).finally(() => site.close()));
}
