/**
 * Benchmarks the timeline: a change of level late in a run, the frames of a large cluster, and a paused page.
 * It asserts nothing.
 *
 * Usage: node web/tools/timeline/bench.mjs [OTHER_SITE], which alternates nine replicas at 1× with another build
 */

import { fileURLToPath } from "node:url";
import { openSite } from "../../e2e/harness.mjs";
import { Person } from "../../e2e/person.mjs";
import { countFrames, threadClock } from "../main-thread.mjs";

/**
 * @import { Site } from "../../e2e/harness.mjs"
 * @typedef {{ change: string, firstMs: number, medianMs: number }} Change firstMs may include loading the code
 * @typedef {{ playing: string, cpuMs: number, intervalMs: number }} FrameCost at 60 Hz, the least interval is 16.7
 * @typedef {{ paused: string, cpuMs: number, frames: number }} Rest per second
 */

const viewport = { width: 1440, height: 900 };
const LATE = "v=1&seed=211&replicas=5&clients=3&faults=chaos&at=100000";
const BUSY = "v=1&seed=211&replicas=9&clients=8&load=1&plane=producer&at=300";
const REAL_TIME = "?speed=1&idle=play";
/** From Overview, this takes each of the six directions once. */
const TOUR = ["Messages", "Tasks", "Overview", "Tasks", "Messages", "Overview"];
const ROUNDS = 3;
const WARM_UP_MS = 2000;
const SAMPLE_MS = 8000;
const REST_MS = 2000;
const TIMEOUT_MS = 120_000;

/** @param {Site} site */
export async function measureTimeline(site) {
  const person = await visit(site, LATE, "");
  const changes = await measureChanges(person);
  const rests = [];
  for (const level of new Set(TOUR)) rests.push(await measureRest(person, level));
  await person.close();
  const overview = await measurePlaying(site, "Overview at 1×", REAL_TIME);
  const messages = await measurePlaying(site, "Messages, automatic speed", "?view=messages");
  return { changes, frames: [overview, messages], rests };
}

/** @param {Site} site @param {string} link @param {string} query */
async function visit(site, link, query) {
  const person = new Person(await site.open({ viewport }), site.url);
  person.page.setDefaultTimeout(TIMEOUT_MS);
  await person.open(link, query);
  return person;
}

/** @param {Person} person @returns {Promise<Change[]>} */
async function measureChanges({ page }) {
  const timeline = await page.locator("vsr-timeline").elementHandle();
  const samples = TOUR.map(() => /** @type {number[]} */ ([]));
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [index, name] of TOUR.entries()) {
      const tab = page.getByRole("tab", { name, exact: true });
      samples[index].push(await tab.evaluate(timeChange, { timeline, timeoutMs: TIMEOUT_MS }));
    }
  }
  return samples.map((times, index) => ({
    change: `${TOUR.at(index - 1)} to ${TOUR[index]}`,
    firstMs: times[0],
    medianMs: times.toSorted((a, b) => a - b)[ROUNDS >> 1],
  }));
}

/**
 * Runs in the page. Measures from the press to the frame after the drawing's last change.
 * @param {HTMLElement} tab
 * @param {{ timeline: any, timeoutMs: number }} request
 */
async function timeChange(tab, { timeline, timeoutMs }) {
  const quietMs = 400;
  // At a new tick, no level can reuse an earlier result.
  await timeline.app.commands.returnToLive();
  await timeline.app.commands.stepTicks(50);
  await new Promise((resolve) => setTimeout(resolve, 200));

  const read = () => timeline.shadowRoot.querySelector(".drawing")?.textContent;
  const isBusy = () => timeline.app.now.isBusy || timeline.shadowRoot.querySelector("[aria-busy=true]");
  const start = performance.now();
  let words = read();
  let drawnAt = Number.POSITIVE_INFINITY;
  tab.click();
  while (!words || isBusy() || performance.now() < drawnAt + quietMs) {
    const hasChanged = read() !== words;
    words = read();
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    if (hasChanged) drawnAt = performance.now();
    if (performance.now() - start > timeoutMs) throw new Error(`${tab.textContent} was not drawn`);
  }
  return drawnAt - start;
}

/** @param {Person} person @param {string} level @returns {Promise<Rest>} */
async function measureRest(person, level) {
  await person.view(level);
  await person.page.waitForTimeout(REST_MS);
  const cpuMs = await threadClock(person.page);
  const before = await cpuMs();
  const frames = await person.page.evaluate(countFrameRequests, REST_MS);
  const seconds = REST_MS / 1000;
  return { paused: level, cpuMs: ((await cpuMs()) - before) / seconds, frames: frames / seconds };
}

/** Runs in the page. @param {number} ms */
async function countFrameRequests(ms) {
  const request = window.requestAnimationFrame;
  let count = 0;
  window.requestAnimationFrame = (callback) => {
    count += 1;
    return request(callback);
  };
  await new Promise((resolve) => setTimeout(resolve, ms));
  window.requestAnimationFrame = request;
  return count;
}

/** @param {Site} site @param {string} playing @param {string} query @returns {Promise<FrameCost>} */
async function measurePlaying(site, playing, query) {
  const person = await visit(site, BUSY, query);
  const cpuMs = await threadClock(person.page);
  await person.button("Play").click();
  await person.page.waitForTimeout(WARM_UP_MS);
  const before = await cpuMs();
  const frames = await person.page.evaluate(countFrames, SAMPLE_MS);
  const used = (await cpuMs()) - before;
  await person.close();
  return { playing, cpuMs: used / frames, intervalMs: SAMPLE_MS / frames };
}

/** @param {string[]} headings @param {Record<string, string | number>[]} rows */
export function printTable(headings, rows) {
  console.log();
  for (const [name, ...cells] of [headings, ...rows.map(Object.values)]) {
    const texts = cells.map((cell) => (typeof cell === "number" ? cell.toFixed(1) : cell).padStart(12));
    console.log(name.padEnd(28), ...texts);
  }
}

/** @param {FrameCost[]} frames */
const printFrames = (frames) => printTable(["a frame, 9 busy replicas", "CPU ms", "interval ms"], frames);

/** @param {Awaited<ReturnType<typeof measureTimeline>>} results */
export function printTimeline({ changes, frames, rests }) {
  printTable(["levels at tick 100,000", "first ms", "median ms"], changes);
  printFrames(frames);
  printTable(["a second, paused", "CPU ms", "frames"], rests);
}

/** @param {string} root another built site */
async function alternate(root) {
  const frames = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [name, options] of Object.entries({ "the other build": { root }, "this build": {} })) {
      const site = await openSite(options);
      frames.push(await measurePlaying(site, name, REAL_TIME).finally(site.close));
    }
  }
  printFrames(frames);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  if (process.argv[2]) {
    await alternate(process.argv[2]);
  } else {
    const site = await openSite();
    printTimeline(await measureTimeline(site).finally(site.close));
  }
}
