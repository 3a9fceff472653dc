/** Text stays current under a browser's translator. All 100 random sequences: `VSR_SOAK=1`. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { LESSONS } from "../../pure/story/course.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { dist } from "../../tools/server.mjs";
import { builtInChallenges } from "../../tools/story-files.mjs";
import { expect, poll } from "../expect.mjs";
import { openHost, STORY } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { RandomInput } from "../random-input.mjs";
import { installTranslator } from "./mock-translator.mjs";

const host = await openHost();
after(() => host.close());

const STYLES = ["font", "split", "text"];
const FREE_PLAY = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const INPUTS = 6;

/** Runs in the page. @param {Node} root @returns {string} its text in capitals, with that of its shadow roots */
function capitalsOf(root) {
  /** @type {(node: Node) => string} */
  const textOf = (node) => {
    if (node instanceof Text) return node.data;
    return [...(node.shadowRoot ?? node).childNodes].map(textOf).join("");
  };
  return textOf(root).toUpperCase().replace(/\s+/g, " ").trim();
}

const frames = (page) => page.evaluate(() => new Promise((done) => requestAnimationFrame(() => setTimeout(done))));

test("a translated lesson and free play say what the original says, also after Show original", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  const places = [
    ["vsr-headline", `${FREE_PLAY}&at=100`],
    ["vsr-headline", `${FREE_PLAY}&act=200.crash.0&at=240`],
    // The countdown comes from a prediction, which follows the rest of the line.
    ["vsr-narration", `${FREE_PLAY}&act=200.crash.0&at=250`, /begins in 4\.6/i],
    ["vsr-narration", `${FREE_PLAY}&act=200.crash.0&at=1500`],
    // After tick 0, the card is known only once the story's lookahead has passed that tick.
    ["vsr-card", "v=1&story=a5&at=100", /2 of 4/i],
    ["vsr-card", "v=1&story=two-logs&at=0", /can keep only one/i],
    ["vsr-card", "v=1&story=late-prepare&at=0", /that has since crashed/i],
  ];
  const show = async ([selector, link, late]) => {
    await person.visit(link);
    await person.idle();
    if (late) await page.locator(selector).filter({ hasText: late }).waitFor({ state: "attached" });
    await frames(page);
    return () => page.locator(selector).evaluate(capitalsOf);
  };
  const expected = [];
  for (const place of places) {
    const read = await show(place);
    expected.push(await read());
  }
  assert.equal(new Set(expected).size, places.length);
  await page.evaluate(installTranslator, "font");
  for (const style of STYLES) {
    for (const [index, place] of places.entries()) {
      const read = await show(place);
      await page.evaluate(`translator.style = "${style}"; translator.translate()`);
      await poll(read, style).toBe(expected[index]);
    }
  }
  await page.evaluate("translator.revert()");
  await poll(() => page.locator("vsr-card").evaluate(capitalsOf)).toBe(expected.at(-1));
  await person.close();
});

test("an embed keeps its story when the post is translated, and its translated cards advance", async () => {
  const { page, embed, close } = await host.post(`<vsr-playground id="a"><pre>${STORY}</pre></vsr-playground>`, { reducedMotion: "reduce" });
  await embed.getByText("Slow backup").waitFor();
  const source = await page.locator("iframe").getAttribute("src");
  await page.evaluate(installTranslator, "font");
  await page.evaluate("translator.translate()");
  await frames(page);
  await expect(page.locator("iframe")).toHaveAttribute("src", source);
  await page.evaluate("a.step(1)");
  const card = embed.locator("vsr-card article").first();
  await card.getByText("C0 sends a request.").first().waitFor();
  const frame = page.frames()[1];
  await frame.evaluate(installTranslator, "font");
  await frame.evaluate("translator.translate()");
  await page.evaluate("a.step(2)");
  await page.waitForFunction("a.status.step === 2");
  await poll(() => card.evaluate(capitalsOf)).toMatch(/HOW MANY REPLICAS WERE NEEDED/);
  await frames(frame);
  const { shown, stale } = await frame.evaluate("translator.check()");
  assert.deepEqual([shown > 0, stale], [true, []]);
  await close();
});

sweep("random input in a lesson and in free play leaves no stale translation", async (context) => {
  const person = await Person.calm(host.site, { hasTouch: true });
  const { page } = person;
  await page.addInitScript(() => {
    // A link would leave the page.
    const isLink = (each) => each instanceof HTMLAnchorElement;
    addEventListener("click", (event) => event.composedPath().some(isLink) && event.preventDefault(), true);
  });
  await page.addInitScript(installTranslator, "font");
  const challenges = (await builtInChallenges(dist)).map(({ name }) => name);
  const lessons = LESSONS.map((id) => (challenges.includes(id) ? `challenge=${id}` : `v=1&story=${id}`));
  let checked = 0;
  for (let seed = 1; seed <= sized(4, 100); seed += 1) {
    const link = seed % 2 === 0 ? `${FREE_PLAY}&seed=${seed}&faults=chaos&at=300` : lessons[(seed >> 1) % lessons.length];
    await person.visit(link);
    const input = new RandomInput(page, seed, lessons);
    const log = [link];
    for (let step = 0; step < INPUTS; step += 1) {
      await page.evaluate(`translator.style = "${STYLES[seed % STYLES.length]}"; translator.translate()`);
      log.push(await input.step());
      await frames(page);
      const { shown, stale } = await page.evaluate("translator.check()");
      assert.deepEqual([stale, person.complaints], [[], []], `seed ${seed}: ${log.join(", ")}`);
      checked += shown;
    }
    await page.keyboard.press("Escape");
  }
  context.diagnostic(`${checked} translations checked`);
  assert.ok(checked > 100);
  await person.close();
});
