/**
 * Random clicks, taps, drags, keys, seeks and story switches cause no exception or engine panic, and the final URL verifies.
 *
 * Long run: `node web/e2e/random-input.test.mjs --minutes 20`. One seed: `--seed 7`. A seed fixes the choices but not the
 * browser's timing, so a failure also prints its inputs and URL.
 */

import assert from "node:assert/strict";
import { parseArgs } from "node:util";
import { sized, sweep } from "../test/soak.mjs";
import { dist } from "../tools/server.mjs";
import { builtInStories } from "../tools/story-files.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";
import { RandomInput } from "./random-input.mjs";

const HANG_MS = 45_000;
const { values } = parseArgs({ options: { minutes: { type: "string", default: "0" }, seed: { type: "string" } } });
const [minutes, firstSeed] = [Number(values.minutes), Number(values.seed ?? 1)];
const STEPS = minutes > 0 || values.seed !== undefined ? 150 : sized(30, 150);
assert.ok(minutes >= 0 && Number.isInteger(firstSeed), "--minutes and --seed take numbers");

sweep("random input breaks nothing, and the final URL verifies", async (context) => {
  const site = await openSite();
  context.after(() => site.close());
  const stories = (await builtInStories(dist)).map((/** @type {{ link: string }} */ { link }) => link);
  const deadline = Date.now() + minutes * 60_000;
  const lastSeed = values.seed === undefined ? sized(1, 2) : firstSeed;
  let seed = firstSeed;
  for (; seed <= lastSeed || Date.now() < deadline; seed += 1) await runSeed(site, seed, stories);
  context.diagnostic(`seeds ${firstSeed} to ${seed - 1}, ${STEPS} inputs each`);
});

/**
 * @param {import("./harness.mjs").Site} site
 * @param {number} seed
 * @param {string[]} stories
 */
async function runSeed(site, seed, stories) {
  const person = await Person.calm(site, { hasTouch: true, reducedMotion: seed % 2 === 0 ? "reduce" : "no-preference" });
  const { page } = person;
  await page.addInitScript(() => {
    // Block links, which would navigate away from the page under test.
    addEventListener("click", (event) => event.composedPath().some((each) => each instanceof HTMLAnchorElement) && event.preventDefault(), true);
  });
  page.on("pageerror", (error) => person.complaints.push(error.stack ?? ""));
  const input = new RandomInput(page, seed, stories);
  const log = [];
  // Mouse and keyboard calls have no timeout. Closing the browser fails the one that hangs.
  const watchdog = setTimeout(() => {
    log.push("the page stopped responding");
    void site.browser.close();
  }, HANG_MS);
  try {
    await person.open("");
    if (seed % 3 !== 0) await person.freePlay();
    for (let step = 0; step < STEPS; step += 1) {
      log.push(await input.step());
      watchdog.refresh();
      const alerts = await page.locator("vsr-banners .bad, vsr-notices .bad").allInnerTexts();
      assert.deepEqual([...person.complaints, ...alerts], []);
    }
    assert.ok(new Set(log).size > STEPS / 5, "the input reached too few controls");
    const link = await page.waitForFunction(() => {
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      return !app.isSeeking && app.link;
    });
    await person.open(await link.jsonValue());
    await page.getByText(/^(verified|exact replay)$/).waitFor();
    await person.close();
  } catch (cause) {
    throw new Error(`seed ${seed} failed at ${page.url()} after:\n${log.join("\n")}\n${cause}`, { cause });
  } finally {
    clearTimeout(watchdog);
  }
}
