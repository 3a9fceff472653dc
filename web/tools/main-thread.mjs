/** Benchmarks the main thread: its time per second while paused, and per frame under each fault profile and in the opening. It asserts nothing. */

import { Person } from "../e2e/person.mjs";

const CLUSTER = "v=1&seed=211&replicas=5&clients=3&load=1&retry=50&at=300";
const RUNS = {
  ...Object.fromEntries(["none", "heavy", "chaos"].map((profile) => [`faults=${profile}`, `${CLUSTER}&faults=${profile}`])),
  "the opening": "v=1&story=rescue&act=28.crash.0&at=28",
};
const ROUNDS = 3;
const SAMPLE_MS = 12_000;
const PAUSED_MS = 3_000;

/**
 * The runs alternate, because the machine's speed varies.
 * @param {import("../e2e/harness.mjs").Site} site
 * @returns {Promise<{ thread: string, ms: number }[]>} medians
 */
export async function measureMainThread(site) {
  /** @type {Map<string, number[]>} */
  const samples = new Map();
  const add = (/** @type {string} */ name, /** @type {number} */ ms) => samples.set(name, [...(samples.get(name) ?? []), ms]);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [name, link] of Object.entries(RUNS)) {
      const person = new Person(await site.open({ viewport: { width: 1440, height: 900 } }), site.url);
      const { page } = person;
      await person.open(link);
      const busyMs = await threadClock(page);
      await person.button("Play").click();
      const started = await busyMs();
      const frames = await page.evaluate(countFrames, SAMPLE_MS);
      add(`a frame, ${name}`, ((await busyMs()) - started) / frames);
      await person.button("Pause").click();
      if (name === "faults=heavy") {
        await page.waitForTimeout(PAUSED_MS);
        const paused = await busyMs();
        await page.waitForTimeout(PAUSED_MS);
        add("a second, paused", (1000 * ((await busyMs()) - paused)) / PAUSED_MS);
      }
      await person.close();
    }
  }
  return [...samples].sort().map(([thread, all]) => ({ thread, ms: all.sort((a, b) => a - b)[all.length >> 1] }));
}

/** @param {import("playwright-core").Page} page @returns {Promise<() => Promise<number>>} reads its CPU time, in ms */
export async function threadClock(page) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  return async () => {
    const { metrics } = await devtools.send("Performance.getMetrics");
    return 1000 * (metrics.find(({ name }) => name === "TaskDuration")?.value ?? 0);
  };
}

/** Runs in the page. @param {number} ms */
export async function countFrames(ms) {
  let frames = 0;
  for (const end = performance.now() + ms; performance.now() < end; frames += 1) await new Promise(requestAnimationFrame);
  return frames;
}
