/** What readers see and do inside an embed: controls, views, and story cards on a phone. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { dist } from "../../tools/server.mjs";
import { expect, poll } from "../expect.mjs";
import { buttonsInView, frameOf, idle, openEmbedTab, openHost, passFrames, pressPlay, replica } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());

const PHONE = { hasTouch: true, viewport: { width: 376, height: 900 }, reducedMotion: /** @type {const} */ ("reduce") };
const ANY_CONTROL = /^(Crash|Restart|Partition|Clog|Heal|Send|Reset)\b/;

test("a reader uses every control by touch, the author can limit them, and they fit beside the client chooser", async () => {
  const { page, embed, close } = await host.shared('<vsr-playground id="v" seed="7"></vsr-playground>', PHONE);
  await page.evaluate("v.seek(200)");
  const button = (/** @type {string} */ name) => embed.getByRole("button", { name, exact: true });
  /** @type {[RegExp, ...(string | number)[]][]} */
  const steps = [
    [/crash\.1/, "Crash", 1],
    [/restart\.1/, "Restart", 1],
    [/clog\.0to2/, "Clog", 0, 2],
    [/cut\.0-12/, "Partition", 0, "Apply partition"],
    [/cut.*heal/, "Heal"],
    [/heal.*\.c0/, "Send"],
    [/^v=1&seed=7&(at=0&)?epoch/, "Reset"],
  ];
  for (const [link, ...taps] of steps) {
    if (taps[0] === "Send") await embed.getByRole("textbox").fill("hello");
    for (const target of taps) await (typeof target === "number" ? replica(embed, target) : button(target)).tap();
    await page.evaluate("v.pause()");
    await page.waitForFunction(`${link}.test(v.state)`);
  }

  await page.evaluate('v.controls = "Crash"');
  await button("Reset").waitFor({ state: "detached" });
  await expect(embed.getByRole("button", { name: ANY_CONTROL })).toHaveText(["Crash"], { useInnerText: true });
  await page.evaluate("v.controls = false");
  await button("Crash").waitFor({ state: "detached" });
  await replica(embed, 0).tap();
  await idle(embed);
  await expect(embed.getByRole("button", { name: ANY_CONTROL })).toHaveCount(0);

  await page.evaluate("v.clients = 4; v.seek(10)");
  await page.waitForFunction("v.status.tick === 10");
  for (const controls of ["all", "crash send", "crash restart send"]) {
    await page.evaluate(`v.controls = "${controls}"`);
    await button("Restart").waitFor({ state: controls === "crash send" ? "detached" : "visible" });
    await poll(() => embed.getByLabel("Send from").evaluate(isChooserClipped), controls).toBe(false);
  }
  await close();
});

/** Runs in the frame. Whether the client chooser is narrower than its text, or its row overflows. @param {HTMLElement} chooser */
function isChooserClipped(chooser) {
  const { width } = chooser.getBoundingClientRect();
  const outside = [...(chooser.parentElement?.children ?? [])].filter((part) => part.getBoundingClientRect().right > innerWidth);
  chooser.style.cssText = "position: absolute; min-width: max-content";
  const needed = chooser.getBoundingClientRect().width;
  chooser.style.cssText = "";
  return outside.length > 0 || width < needed;
}

test("Play starts at the poster's moment and keeps the height, and a numbered step does not play its way there", async () => {
  const all = ['story="a49" show="cluster logs"', 'seed="7" show="cluster logs"', 'challenge="view-change"'].map(
    (run, index) => `<vsr-playground id="v${index}" ${run}></vsr-playground>`,
  );
  const { page, embed, close } = await host.shared(all.join(""), PHONE);
  await embed.getByRole("img", { name: /Replica 2: crashed/ }).waitFor();
  for (const id of ["v0", "v1", "v2"]) {
    const frame = frameOf(page, `#${id}`);
    await frame.getByRole("img").first().waitFor();
    const height = await page.evaluate(`${id}.offsetHeight`);
    await pressPlay(frame);
    await replica(frame, 2, id === "v0" ? "crashed" : "").waitFor();
    await frame.locator("vsr-transport").waitFor({ state: "attached" });
    await passFrames(frame, 2);
    await page.evaluate(`${id}.pause()`);
    const liveHeight = await page.evaluate(`${id}.offsetHeight`);
    assert.equal(liveHeight, height, id);
  }
  await page.evaluate('v0.scrollIntoView(); window.played = false; v0.addEventListener("status", ({ detail }) => (played ||= detail.isPlaying)); v0.step(2)');
  await page.waitForFunction("v0.status.step === 2");
  const hasPlayed = await page.evaluate("played");
  assert.equal(hasPlayed, false);
  await close();
});

test("the views chosen in Share appear in the poster and in the running embed", async () => {
  const author = await Person.calm(host.site);
  await author.open("v=1&seed=7&act=300.crash.0&at=400");
  const code = await openEmbedTab(author.page);
  for (const name of ["Logs", "Messages", "Charts", "Two runs side by side"]) await author.page.getByRole("checkbox", { name }).check();
  await author.page.getByLabel("Format").selectOption("element");
  await author.page.locator('iframe[src*="*compare."]').waitFor();
  await poll(code).toMatch(/<vsr-playground .*\*compare\./s);
  const { page, embed, close } = await host.post(await code());
  await author.close();

  for (const [name, text] of Object.entries({ logs: "op ", messages: "Prepare", charts: "Throughput" }))
    await embed.getByRole("img", { name }).filter({ hasText: text }).waitFor();
  await expect(embed.locator(".cluster > svg")).toHaveAttribute("aria-label", /crashed/);
  await expect(embed.locator(".compare > svg")).toHaveAttribute("aria-label", /^(?!.*crashed)/s);
  await pressPlay(embed);
  await embed.getByRole("heading", { name: "No actions" }).waitFor();
  const parts = ["vsr-stage", "vsr-logs", "vsr-timeline section.messages", "vsr-timeline section.overview"];
  for (const part of parts) await embed.locator(part).first().waitFor();
  const count = () => Promise.all(parts.map((part) => embed.locator(`${part}:visible`).count()));
  await poll(count).toEqual([2, 2, 1, 1]);
  await page.evaluate('document.querySelector("vsr-playground").show = "logs"');
  await embed.locator("vsr-pair").waitFor({ state: "detached" });
  await poll(count).toEqual([0, 1, 0, 0]);
  await close();
});

sweep("a card's buttons are in view in Share's iframe on a phone, and in one that is too short", async () => {
  const author = await Person.calm(host.site);
  for (const run of ["story=kill9", "challenge=lost-write"]) {
    await author.visit(`v=1&${run}`);
    await author.page.locator("vsr-card article").waitFor();
    await author.share("Playground");
    const field = author.page.getByLabel("Code", { exact: true });
    await expect(field).toHaveValue(new RegExp(run));
    await expect(field).toHaveValue(/height="560"/);
    const code = await field.inputValue();
    await author.button("Close").click();
    for (const height of sized([260], [560, 420, 260])) {
      const { embed, close } = await host.shared(code.replace('height="560"', `height="${height}"`), PHONE);
      await pressPlay(embed);
      await buttonsInView(embed);
      if (run.startsWith("story")) {
        await embed.getByRole("button", { name: "Next", exact: true }).tap();
        await embed
          .getByRole("button", { name: "Back", exact: true })
          .or(embed.getByRole("button", { name: "Skip ahead" }))
          .first()
          .waitFor();
        await buttonsInView(embed);
      }
      await close();
    }
  }
  await author.close();
});

sweep(`every card of ${sized("three built-in stories", "every built-in story")} fits at 360 px`, async () => {
  const stories = sized(
    ["a3", "kill9", "raft"],
    JSON.parse(await readFile(`${dist}stories.json`, "utf8")).map(({ name }) => name),
  );
  const { page, close } = await host.post('<vsr-playground id="v" seed="7"></vsr-playground>', PHONE);
  const frame = page.frames()[1] ?? assert.fail("no frame");
  await expect(page.locator("#v")).toHaveJSProperty("offsetWidth", 360);
  // Shorten the frame's timers: the embed debounces its state reports, and the delay adds up over all stories.
  await frame.evaluate(() => {
    const timeout = window.setTimeout.bind(window);
    Object.assign(window, { setTimeout: (/** @type {() => void} */ then, ms = 0) => timeout(then, Math.min(ms, 50)) });
  });
  let cards = 0;
  for (const story of stories) {
    await page.evaluate(`v.load("v=1&story=${story}&at=0")`);
    await page.waitForFunction(`v.state.includes("story=${story}&")`);
    for (let step = Number(await page.evaluate("v.status.steps")); step >= 0; step -= 1) {
      await page.evaluate(showCard, step).catch(() => assert.fail(`card ${step} of ${story} never shows`));
      await poll(() => frame.evaluate(isCardWhole), `card ${step} of ${story} is clipped`).toBe(true);
      cards += 1;
    }
  }
  assert.ok(cards > sized(10, 200), `${cards} cards`);
  await close();
});

/** Runs in the host page. @param {number} step */
function showCard(step) {
  const embed = /** @type {any} */ (document.querySelector("#v"));
  return new Promise((resolve, reject) => {
    const check = () => {
      if (embed.status.step === step && embed.status.title !== "") resolve(undefined);
      else embed.addEventListener("status", check, { once: true });
    };
    setTimeout(reject, 30_000);
    embed.step(step);
    check();
  });
}

/** Runs in the frame. */
function isCardWhole() {
  const layout = document.querySelector("vsr-embed");
  const card = layout?.shadowRoot?.querySelector("vsr-card");
  const parts = [...(card?.shadowRoot?.querySelectorAll(".stack, .words h2, .words p, .words .answers button, .row button") ?? [])];
  if (!layout || !card || parts.length === 0) return false;
  const isInside = (/** @type {DOMRect} */ box) => box.height > 0 && box.left >= 0 && box.right <= innerWidth && box.bottom <= innerHeight + 1;
  const overflows = (/** @type {Element} */ part) => part.scrollHeight > part.clientHeight + 1 || part.scrollWidth > part.clientWidth + 1;
  return parts.every((part) => isInside(part.getBoundingClientRect())) && ![layout, ...parts].some(overflows);
}
