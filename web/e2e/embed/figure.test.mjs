/** Figure mode, and scripting from the host. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { openHost } from "../host-page.mjs";
import { overflowingLayouts } from "./layouts.mjs";

const host = await openHost();
after(() => host.close());

const CALM = { reducedMotion: "reduce" };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

async function post(attributes, options) {
  const opened = await host.post(`<vsr-playground id="e" ${attributes}></vsr-playground><p style="height:4000px">Text</p>`, options);
  const run = (code) => opened.page.evaluate(code);
  return { ...opened, run, until: (condition) => opened.page.waitForFunction(`e.status && ${condition}`) };
}

test("a figure plays its range, stops exactly, plays on to a later end and loops", async () => {
  const { run, until, embed, close } = await post('figure load="0" act="12.send.c0.hi" from="10" to="40" speed="1" idle="play" hide="sessions views"');
  await until("e.status.tick === 40 && !e.status.isPlaying");
  await run("e.to = 90");
  await until("e.status.tick === 90 && !e.status.isPlaying");
  assert.deepEqual(await run("['primary', 'view', 'acknowledged', 'lost'].map((key) => e.status[key])"), [0, 0, 1, 0]);
  const drawn = await embed.locator("vsr-stage .drawing").last().textContent();
  assert.match(drawn, /hi/);
  assert.doesNotMatch(drawn, /session|view 0/);
  await run("e.loop = true; e.to = 100");
  await until("e.status.tick < 90");
  await close();
});

test("the host names the primary, chains and delays actions, and hears of refusals", async () => {
  const { run, until, close } = await post('replicas="5" load="0"', CALM);
  await run("window.refusals = []; e.addEventListener('refused', ({ detail }) => refusals.push(detail)); e.seek(20)");
  await run("e.act('crash.primary_crash.4'); e.act('a50.restart.4'); e.act('explode.1'); e.seek(100)");
  await until("e.state.includes('at=100')");
  assert.match(await run("e.state"), /act=21\.crash\.0_21\.crash\.4_72\.restart\.4&/);
  assert.deepEqual(await run("refusals.map(({ action }) => action)"), ["explode.1"]);
  await run("for (let step = 0; step < 900; step += 1) e.act('set.loss.100000'); e.seek(2000)");
  await until("e.state.includes('at=2000')");
  assert.equal((await run("e.state")).split("set.loss").length, 2);
  await close();
});

test("an embed with autoplay plays on after a setting changes", async () => {
  const { run, until, close } = await post('seed="7" autoplay');
  await until("e.status.tick > 0");
  await run("e.replicas = 1; e.act = '1.crash.0'");
  await until("e.status.primary === null && e.status.tick > 3 && e.status.isPlaying");
  await close();
});

test("a poster's link keeps the overrides and the view, and a spare is drawn as one", async () => {
  const story = await post('link="v=1&amp;story=a49" mutations="M38" show="messages"');
  assert.match(await story.embed.locator("a[href*=a49]").first().getAttribute("href"), /view=messages.*mutations=M38/);
  await story.close();
  const spare = await post('replicas="4" members="012"');
  await spare.embed.getByText("spare", { exact: true }).first().waitFor();
  await spare.close();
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
  assert.deepEqual(await page.evaluate(overflowingLayouts), []);
  await close();
});

test("a story with a table keeps its height as it plays, and fits a phone", async () => {
  for (const options of [{}, PHONE]) {
    const { run, until, close } = await post('story="iggy4433"', { ...options, ...CALM });
    const height = await run("e.offsetHeight");
    for (const step of [1, 3, 4, 7]) {
      await run(`e.step(${step})`);
      await until(`e.status.step === ${step}`);
      assert.equal(await run("e.offsetHeight"), height);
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
  const frames = await page.locator("vsr-playground").evaluateAll((all) => all.map((it) => it.shadowRoot.querySelectorAll("iframe").length));
  assert.equal(frames.join(""), "0001111111");
  await close();
});

test("figures share one download of the engine", async () => {
  const { page, run, until, close } = await post('figure seed="7" to="5"', CALM);
  await until("e.status.tick === 5");
  await run("e.replaceWith(e.cloneNode())");
  await until("e.status.tick === 5");
  const sizes = await page.frames()[1].evaluate(() =>
    performance
      .getEntriesByType("resource")
      .filter(({ name }) => name.includes(".wasm"))
      .map((it) => it.transferSize),
  );
  assert.deepEqual(sizes, [0]);
  await close();
});
