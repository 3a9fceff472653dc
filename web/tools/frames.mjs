/** Benchmarks frame times while a long run opens. It asserts nothing. */

import { Person } from "../e2e/person.mjs";

/** @typedef {{ page: string, what: number, meanMs: number, worstMs: number }} Frames what: the number of ticks */

const LONG_TICKS = 100_000;

/**
 * @param {import("../e2e/harness.mjs").Site} site
 * @returns {Promise<Frames[]>}
 */
export async function measureFrames(site) {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  await person.open("v=1&load=0");
  const frames = person.page.evaluate(async (ticks) => {
    const app = /** @type {any} */ (document.querySelector("vsr-app"));
    const gaps = [];
    let last = performance.now();
    while (app.tick !== ticks || app.isSeeking) {
      await new Promise(requestAnimationFrame);
      const now = performance.now();
      gaps.push(now - last);
      last = now;
    }
    return { what: ticks, meanMs: gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length, worstMs: Math.max(...gaps) };
  }, LONG_TICKS);
  // Change only the hash, so that page load time is not measured.
  await person.page.evaluate((link) => (location.hash = link), `v=1&seed=7&clients=2&load=0.1&at=${LONG_TICKS}`);
  const found = await frames;
  await person.close();
  return [{ page: "opening a long run", ...found }];
}
