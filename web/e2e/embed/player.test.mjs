/** Share's player in a post: what Play shows, and swipes on a phone. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { packStory } from "../../pure/story/url.js";
import { expect, poll } from "../expect.mjs";
import { idle, openEmbedTab, openHost, pressPlay, replica } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());

const RUN = "v=1&seed=211&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes&act=50.cut.0c0-12_70.send.c0.milk_700.heal";
const PHONE = { viewport: { width: 376, height: 740 }, hasTouch: true, isMobile: true, reducedMotion: "reduce" };
const VIEWPORT = '<meta name="viewport" content="width=device-width">';

const codes = await (async () => {
  const author = await Person.calm(host.site);
  const { page } = author;
  await author.open(`${RUN}&at=900`);
  const code = await openEmbedTab(page);
  const usual = await code();
  await page.getByLabel("Start at").selectOption("here");
  for (const name of ["Logs", "Messages"]) await page.getByRole("checkbox", { name }).check();
  await poll(code).toMatch(/show=cluster\+messages\+logs/);
  const iframe = await code();
  await page.getByLabel("Format").selectOption("element");
  await poll(code).toMatch(/<vsr-playground/);
  const element = await code();
  await author.close();
  return { usual, iframe, element };
})();

test("Play in Share's default embed starts before the author's first action, unless they choose the moment on screen", async () => {
  assert.match(codes.iframe, /<iframe src="[^"]*&amp;at=900/);
  const listen = '<script>window.ticks = []; addEventListener("message", ({ data }) => data.status?.isPlaying && ticks.push(data.status.tick))</script>';
  const { page, embed, close } = await host.post(listen + codes.usual);
  await expect(embed.getByRole("img", { name: /Replica 1: primary/ }), "the poster has the author's moment").toBeVisible();
  await pressPlay(embed);
  await replica(embed, 0, "primary").waitFor();
  await page.waitForFunction("ticks.at(-1) > 70");
  await embed.locator("vsr-stage").getByText("milk").first().waitFor();
  const [first] = await page.evaluate("ticks");
  assert.ok(first < 50, `${first}`);
  await close();
});

/** Swipes up from the middle of a part of the embed, which must scroll the post. */
async function swipe(page, part) {
  await part.evaluate((it) => it.scrollIntoView({ block: "center" }));
  const { x, y, width, height } = await part.boundingBox();
  const before = await page.evaluate("scrollY");
  const session = await page.context().newCDPSession(page);
  const touch = (type, up) =>
    session.send("Input.dispatchTouchEvent", { type, touchPoints: up === undefined ? [] : [{ x: x + width / 3, y: y + height / 2 - up }] });
  await touch("touchStart", 0);
  for (let up = 10; up <= 60; up += 10) await touch("touchMove", up);
  await touch("touchEnd");
  await poll(() => page.evaluate("scrollY"), "the post scrolls").toBeGreaterThan(before + 20);
}

async function started(code) {
  const tab = await host.shared(`${VIEWPORT}${code}<p style="height:3000px">Text</p>`, PHONE);
  await pressPlay(tab.embed);
  await tab.embed.locator("vsr-embed footer").waitFor();
  await idle(tab.embed);
  return tab;
}

test("on a phone, Share's three views fit, and a swipe over Messages scrolls the post", async () => {
  for (const code of [codes.iframe, codes.element]) {
    const { page, embed, close } = await started(code);
    const lanes = embed.locator("vsr-timeline .lanes");
    await lanes.getByText("R2", { exact: true }).first().waitFor();
    await poll(() => lanes.evaluate((it) => it.scrollHeight - it.clientHeight)).toBe(0);
    await swipe(page, lanes);
    await close();
  }
});

test("a story's code has one height, however many views it has", async () => {
  const author = await Person.calm(host.site);
  const story = "# Mine\n\n## R0 crashes\n\n    20.crash.0\n";
  await author.open(`v=1&do=20.crash.0&text=${await packStory(story)}`);
  const code = await openEmbedTab(author.page);
  for (const name of ["Logs", "Messages"]) await author.page.getByRole("checkbox", { name }).check();
  await poll(code).toMatch(/<vsr-playground [^>]*show="cluster messages logs".*R0 crashes/s);
  const text = await code();
  assert.doesNotMatch(text, /cqw/);
  await author.close();
});

test("on a phone, a view that does not fit leaves the swipe to the post, and scrolls by buttons", async () => {
  for (const [query, selector] of [
    ["show=cluster+messages+logs", "vsr-timeline .lanes"],
    ["show=cluster+summary", "vsr-account"],
    ["show=cluster+what-happened", "vsr-what-happened-view section"],
  ]) {
    const { page, embed, close } = await started(`<iframe src="${host.site.url}embed.html?${query}#${RUN}&at=900" width="100%" height="620"></iframe>`);
    const part = embed.locator(selector);
    const down = embed.getByRole("button", { name: "Scroll down" });
    await poll(() => part.evaluate((it) => it.style.overflowY), query).toBe("hidden");
    const top = await part.evaluate((it) => it.scrollTop);
    if (selector === "vsr-account") {
      await down.tap();
      await poll(() => part.evaluate((it) => it.scrollTop)).toBeGreaterThan(top);
      await embed.getByRole("button", { name: "Scroll up" }).tap();
      await expect(part).toHaveJSProperty("scrollTop", top);
    }
    await swipe(page, part);
    await expect(part, query).toHaveJSProperty("scrollTop", top);
    await close();
  }
});
