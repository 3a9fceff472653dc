/** Benchmarks frame times under the heaviest loads: scrolling the message diagram, and opening a long run. It asserts nothing. */

import { Person } from "../e2e/person.mjs";

/** @typedef {{ page: string, what: number, meanMs: number, worstMs: number }} Frames what: the number of messages or ticks */

/** A large, busy cluster that sends many messages. */
const DENSE = "v=1&seed=7&replicas=9&clients=8&load=0.01&plane=producer&heartbeat=3&heartbeat-wait=100&at=3000";
const LONG_TICKS = 100_000;

/**
 * @param {import("../e2e/harness.mjs").Site} site
 * @returns {Promise<Frames[]>}
 */
export async function measureFrames(site) {
  return [await scroll(site), await open(site)];
}

/** @param {import("../e2e/harness.mjs").Site} site */
async function scroll(site) {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  await person.open(DENSE);
  await person.view("Messages");
  const diagram = person.page.getByRole("group", { name: "Messages over time" });
  const frames = await diagram.evaluate(async (element) => {
    const next = () => new Promise(requestAnimationFrame);
    // Scrolling to the start repeatedly loads the earlier events.
    for (let turn = 0; turn < 80; turn += 1) {
      element.scrollLeft = 0;
      await next();
      await next();
    }
    const { rows } = /** @type {any} */ (/** @type {ShadowRoot} */ (element.getRootNode()).host).state;
    const what = rows.filter((/** @type {any} */ { packet, fate }) => packet !== null && fate === null).length;
    const gaps = [];
    element.scrollLeft = 0;
    await next();
    let last = performance.now();
    for (let frame = 0; frame < 200; frame += 1) {
      element.scrollLeft += 40;
      await next();
      const now = performance.now();
      gaps.push(now - last);
      last = now;
    }
    return { what, meanMs: gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length, worstMs: Math.max(...gaps) };
  });
  await person.close();
  return { page: "scrolling through messages", ...frames };
}

/** @param {import("../e2e/harness.mjs").Site} site */
async function open(site) {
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
  return { page: "opening a long run", ...found };
}
