/** Benchmarks seeks to random ticks of a long run. It asserts nothing. */

import { Person } from "../e2e/person.mjs";

/** @typedef {{ run: string, seeks: number, medianMs: number, p95Ms: number, worstMs: number }} Seeks */

const RUNS = {
  idle: "v=1&seed=211&load=0",
  saturated: "v=1&seed=211&clients=8&load=1",
  swarm: "v=1&seed=12&faults=swarm",
};
const TICKS = 100_000;
const SEEKS = 200;

/**
 * @param {import("../e2e/harness.mjs").Site} site
 * @param {{ ticks?: number, seeks?: number }} [size] the length of each run, and the number of seeks in it
 * @returns {Promise<Seeks[]>}
 */
export async function measureSeeks(site, { ticks = TICKS, seeks = SEEKS } = {}) {
  const measured = [];
  for (const [run, link] of Object.entries(RUNS)) {
    const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
    person.page.setDefaultTimeout(120_000);
    await person.open(`${link}&at=${ticks}`);
    const took = await person.page.evaluate(
      async ([ticks, seeks]) => {
        const { app } = /** @type {any} */ (document.querySelector("vsr-page"));
        const took = [];
        // A fixed-seed PRNG, so that every run of the benchmark seeks to the same ticks.
        let place = 1;
        for (let seek = 0; seek < seeks; seek += 1) {
          place = (place * 48_271) % 2_147_483_647;
          const start = performance.now();
          await app.commands.seek({ tick: place % ticks, step: 0 });
          took.push(performance.now() - start);
          // Wait for the paint before the next seek.
          await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
        }
        return took.sort((one, other) => one - other);
      },
      /** @type {[number, number]} */ ([ticks, seeks]),
    );
    const at = (/** @type {number} */ share) => took[Math.min(took.length - 1, Math.floor(took.length * share))] ?? 0;
    measured.push({ run, seeks: took.length, medianMs: at(0.5), p95Ms: at(0.95), worstMs: at(1) });
    await person.close();
  }
  return measured;
}
