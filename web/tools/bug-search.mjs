/** Benchmarks “Plant a bug” in Chromium, on one thread: each bug's whole search, and how soon the rarest first fails. It asserts nothing. */

import { BUGS, bugRun, seedCount, TICKS } from "../pure/bugs/ladder.js";

/** @typedef {{ search: string, seeds: number, failed: number, seconds: number }} SearchCost */

const RANGES = 20;

/**
 * Runs in the browser.
 * @param {{ glue: string, order: object, stopsAtFailure: boolean }} job
 * @returns {Promise<Omit<SearchCost, "search">>}
 */
export async function sweep({ glue, order, stopsAtFailure }) {
  const engine = await import(glue);
  await engine.default();
  const [start, job, totals] = [performance.now(), new engine.Errand(order), { seeds: 0, failed: 0 }];
  const add = (/** @type {{ seeds?: number, found?: unknown[] }} */ { seeds = 0, found = [] }) => {
    totals.seeds += seeds;
    totals.failed += found.length;
  };
  while (!job.go_on(10, add) && !(stopsAtFailure && totals.failed > 0));
  job.free();
  return { ...totals, seconds: (performance.now() - start) / 1000 };
}

/** @param {import("../e2e/harness.mjs").Site} site @returns {Promise<SearchCost[]>} */
export async function measureSearch(site) {
  const { page, close } = await site.open();
  // An embed that is not pressed allows wasm, and runs nothing else.
  await page.goto(`${site.url}embed.html`);
  const run = (/** @type {import("../pure/bugs/ladder.js").Bug} */ bug, /** @type {number} */ range, /** @type {boolean} */ stopsAtFailure) => {
    const seeds = seedCount(bug, false);
    const order = { kind: "sweep", run: bugRun(bug, false), first: range * seeds + 1, last: (range + 1) * seeds, step: 1, ticks: TICKS, isSingle: false };
    return page.evaluate(sweep, { glue: `${site.url}sim-wasm.js`, order, stopsAtFailure });
  };
  const measured = [];
  for (const bug of BUGS) measured.push({ search: bug.id, ...(await run(bug, 0, false)) });
  const firsts = [];
  for (let range = 0; range < RANGES; range += 1) firsts.push(await run(BUGS[BUGS.length - 1], range, true));
  firsts.sort((a, b) => a.seconds - b.seconds);
  await close();
  return [...measured, { search: "first failure, median", ...firsts[RANGES / 2] }, { search: "first failure, worst", ...firsts[RANGES - 1] }];
}
