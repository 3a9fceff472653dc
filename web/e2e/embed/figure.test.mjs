/** Figure mode: ranges, steps, sizes, and figures that cannot be shown. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { eventually, expect, poll } from "../expect.mjs";
import { openHost, replica } from "../host-page.mjs";
import { overflowingLayouts } from "./layouts.mjs";

const host = await openHost();
after(() => host.close());

const CALM = { reducedMotion: "reduce" };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

const manual = await readFile(new URL("../../../docs/embedding.md", import.meta.url), "utf8");
const EXAMPLE = /<vsr-playground figure steps.*?<\/vsr-playground>/s.exec(manual)[0];
const SENTENCES = [...EXAMPLE.matchAll(/## (.*)/g)].map(([, sentence]) => sentence);

const slider = (embed) => embed.getByRole("slider", { name: "Steps" });
const says = (embed, text) => embed.locator("vsr-figure-steps").getByText(text).waitFor({ timeout: 60_000 });
const drawn = (embed, text) => embed.locator("vsr-stage .drawing").getByText(text, { exact: true });

async function post(attributes, options) {
  const opened = await host.shared(`<vsr-playground id="e" ${attributes}></vsr-playground><p style="height:4000px">Text</p>`, options);
  const run = (code) => opened.page.evaluate(code);
  return { ...opened, run, until: (condition) => opened.page.waitForFunction(`e.status && ${condition}`) };
}

test("a figure plays its range, stops exactly, plays on to a later end and loops, and the next one reuses its download of the engine", async () => {
  const { run, until, embed, close } = await post('figure load="0" act="12.send.c0.hi" from="10" to="40" speed="1" idle="play" hide="sessions views"');
  await until("e.status.tick === 40 && !e.status.isPlaying");
  await run("e.to = 90");
  await until("e.status.tick === 90 && !e.status.isPlaying");
  await poll(() => run("e.status")).toMatchObject({ primary: 0, view: 0, acknowledged: 1, lost: 0 });
  await eventually(async () => {
    const drawn = await embed.locator("vsr-stage .drawing").last().textContent();
    assert.match(drawn, /hi/);
    assert.doesNotMatch(drawn, /session|view 0/);
  });
  await run("e.loop = true; e.to = 100");
  await until("e.status.tick < 90");

  await run("e.replaceWith(e.cloneNode())");
  await until("e.status.tick >= 10");
  const wasmTransfers = () =>
    performance
      .getEntriesByType("resource")
      .filter(({ name }) => name.includes(".wasm"))
      .map((it) => it.transferSize);
  await poll(() => embed.locator("html").evaluate(wasmTransfers)).toEqual([0]);
  await close();
});

test("side by side, the diagram is drawn after a seek", async () => {
  const { run, until, embed, close } = await post('seed="7" load="0.2" faults="light" compare="seed=8" show="compare messages"', CALM);
  for (const tick of [400, 0, 200]) {
    await run(`e.seek(${tick})`);
    await until(`e.status.tick === ${tick}`);
  }
  await embed.locator("circle.decision").first().waitFor({ state: "attached" });
  await close();
});

test("an embed fits a narrow column in every layout", async () => {
  const { page, close } = await host.post("", { viewport: { width: 320, height: 600 } });
  const overflowing = await page.evaluate(overflowingLayouts);
  assert.deepEqual(overflowing, []);
  await close();
});

test("a story with a table keeps its height as it plays, and fits a phone", async () => {
  for (const options of [{}, PHONE]) {
    const { run, until, close } = await post('story="iggy4433"', { ...options, ...CALM });
    const height = await run("e.offsetHeight");
    for (const step of [1, 3, 4, 7]) {
      await run(`e.step(${step})`);
      await until(`e.status.step === ${step}`);
      const heightAtStep = await run("e.offsetHeight");
      assert.equal(heightAtStep, height, `step ${step}`);
    }
    assert.ok(height <= 844);
    await close();
  }
});

test("only the seven figures that were seen last keep their frames", async () => {
  const figure = `<vsr-playground figure seed="7" poster="${host.site.url}favicon.svg"></vsr-playground><p style="height:3000px">Text</p>`;
  const { page, close } = await host.post(figure.repeat(10), CALM);
  // Frames are enough, so their simulator never arrives.
  await page.route("**/app-embed-main-*", () => {});
  for (const element of await page.locator("vsr-playground").all()) {
    await element.evaluate((it) => scrollTo(0, it.offsetTop + 400));
    await element.locator("iframe").waitFor({ state: "attached" });
  }
  const frameCounts = (all) => all.map((it) => it.shadowRoot.querySelectorAll("iframe").length).join("");
  await poll(() => page.locator("vsr-playground").evaluateAll(frameCounts)).toBe("0001111111");
  await close();
});

test("the manual's figure plays to its last step by itself", async () => {
  const { embed, close } = await host.shared(EXAMPLE.replace("figure steps", 'figure steps speed="1"'));
  await says(embed, SENTENCES[2]);
  await embed.getByRole("button", { name: "Replay" }).waitFor();
  await close();
});

test("on a phone with reduced motion, the slider shows each step's moment, and the picture keeps its size", async () => {
  const { embed, close } = await host.shared(EXAMPLE, { ...PHONE, ...CALM });
  await says(embed, SENTENCES[0]);
  await says(embed, "1 of 3");
  const box = await embed.locator("vsr-stage").boundingBox();
  await slider(embed).press("ArrowRight");
  await says(embed, SENTENCES[1]);
  await drawn(embed, "no “hi”").waitFor();
  await slider(embed).press("End");
  await says(embed, SENTENCES[2]);
  await drawn(embed, "no “hi”").waitFor({ state: "detached" });
  const lastBox = await embed.locator("vsr-stage").boundingBox();
  assert.deepEqual(lastBox, box);
  await embed.getByRole("button", { name: "Replay" }).tap();
  await says(embed, SENTENCES[0]);
  await embed.getByRole("button", { name: "Play" }).tap();
  await says(embed, SENTENCES[1]);
  await close();
});

test("the reader crashes a replica of a built-in story, and the slider leads back", async () => {
  const { embed, close } = await host.shared('<vsr-playground figure steps story="a3" controls="crash"></vsr-playground>', CALM);
  await says(embed, "1 of");
  await replica(embed, 2, "backup").click();
  await embed.getByRole("button", { name: "Crash" }).click();
  await replica(embed, 2, "crashed").waitFor();
  await slider(embed).press("End");
  await replica(embed, 1, "primary").waitFor();
  await replica(embed, 2, "backup").waitFor();
  await close();
});

test("a figure that is taller than the window starts", async () => {
  const { embed, close } = await host.post('<vsr-playground figure seed="7" to="5" height="900"></vsr-playground>', {
    ...CALM,
    viewport: { width: 700, height: 400 },
  });
  await embed.locator("vsr-stage").waitFor();
  await close();
});

test("a figure that cannot be shown says why above its poster, shows no other run, and tells the host", async () => {
  const { page, embed, close } = await host.shared("", CALM);
  for (const [attributes, reason] of [
    ['seed="7" act="10.crahs.0"', /crahs/],
    ['seed="7" steps', /steps need a story/],
    ['story="a3" steps to="9"', /steps cannot be combined/],
  ]) {
    const heard = await page.evaluate((html) => {
      document.body.innerHTML = html;
      return new Promise((resolve) => document.body.firstChild.addEventListener("failed", ({ detail }) => resolve(detail.reason)));
    }, `<vsr-playground figure poster="${host.site.url}favicon.svg" ${attributes}></vsr-playground>`);
    assert.match(heard, reason);
    await embed.getByRole("alert").filter({ hasText: reason }).waitFor();
    await page.locator("iframe:not(.loading)").waitFor();
    if (attributes.includes("act")) await expect(embed.locator("vsr-stage")).toHaveCount(0);
  }
  await close();
});

test("with its story's rule disabled, a figure plays to the failing poll, and rests there", async () => {
  const { page, embed, close } = await host.post('<vsr-playground figure steps story="borrow" mutations="M73"></vsr-playground>');
  const status = () => page.locator("vsr-playground").evaluate((figure) => figure.status);
  await embed.getByRole("button", { name: "Replay" }).waitFor({ timeout: 60_000 });
  await embed.getByText("fails", { exact: true }).waitFor();
  await poll(async () => (await status()).isViolated).toBe(true);
  const { tick, step, steps } = await status();
  await embed
    .getByText(new RegExp(`^Tasks at poll \\d+ of tick ${tick} `))
    .first()
    .waitFor();
  assert.equal(step, steps);
  await embed.getByRole("button", { name: "Replay" }).click();
  await poll(async () => (await status()).isViolated).toBe(false);
  await close();
});
