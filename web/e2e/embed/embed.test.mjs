/** Embeds in a cross-origin page: before and after Play, scripted by the host, sandboxed, and several at once. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { gzipSync } from "node:zlib";
import { dist } from "../../tools/server.mjs";
import { expect, poll } from "../expect.mjs";
import { frameOf, openHost, replica, stoppedTick } from "../host-page.mjs";
import { Person } from "../person.mjs";

const STILL_BYTES_MAX = 45_000;

const host = await openHost();
const { site, post, shared } = host;
after(() => host.close());

/**
 * @param {import("playwright-core").Page} page
 * @param {string} selector
 * @returns {Promise<any>} the embed's last reported status
 */
const statusOf = (page, selector = "vsr-playground") => page.locator(selector).evaluate((figure) => /** @type {any} */ (figure).status);

/**
 * @param {import("playwright-core").Page} page
 * @param {string} selector
 * @param {string} wanted a condition on `status`
 */
const until = (page, selector, wanted) =>
  page.waitForFunction(
    ([which, condition]) => {
      const { status } = /** @type {any} */ (document.querySelector(which ?? ""));
      return status && new Function("status", `return ${condition}`)(status);
    },
    [selector, wanted],
  );

test("before Play an embed is a poster and caption under 45 kB, and then it runs", async () => {
  const { page, context, answers, complaints } = await post('<vsr-playground story="a3" height="400"></vsr-playground>');
  const figure = frameOf(page);
  await figure.getByText("The new primary lacks a committed op").waitFor();
  await figure.getByRole("img", { name: /replica/i }).waitFor();
  await page.waitForLoadState("networkidle");
  const bytes = (await Promise.all(answers.map((answer) => answer.bytes))).reduce((sum, each) => sum + each, 0);
  assert.ok(bytes > 2000 && bytes < STILL_BYTES_MAX, `${bytes} bytes of ${answers.map(({ address }) => address).join(" ")}`);
  assert.equal(answers.filter(({ address }) => /wasm|app\.js/.test(address)).length, 0);
  await poll(() => statusOf(page)).toBeNull();

  await page.evaluate('addEventListener("message", ({ data }) => (window.isPressed ||= data.type === "pressed"))');
  await figure.getByRole("button", { name: "Play" }).click();
  await page.waitForFunction("window.isPressed");
  await until(page, "vsr-playground", "status.tick > 0");
  await figure.getByRole("button", { name: /^Replica 0, primary/ }).waitFor();
  await figure.getByRole("button", { name: "Pause" }).click();
  const [tab] = await Promise.all([context.waitForEvent("page"), figure.getByRole("link", { name: "Open in the playground" }).click()]);
  await tab.waitForFunction(() => /** @type {any} */ (document.querySelector("vsr-app"))?.tick > 0);
  await expect(tab).toHaveURL(/story=a3.*&at=\d+/);
  assert.deepEqual(complaints, []);
  await context.close();
});

test("the largest poster is also under 45 kB", async (context) => {
  const folder = `${dist}assets/${readdirSync(`${dist}assets`).find((name) => name.startsWith("stills-"))}/`;
  const size = (/** @type {string} */ file) => gzipSync(readFileSync(folder + file)).length;
  const [largest = ""] = readdirSync(folder).sort((a, b) => size(b) - size(a));
  const [story] = largest.split(".");
  const { embed, answers, close } = await post(`<vsr-playground story="${story}" show="cluster messages" theme="dark"></vsr-playground>`);
  await embed.getByRole("img", { name: "messages" }).waitFor();
  const bytes = (await Promise.all(answers.map((answer) => answer.bytes))).reduce((sum, each) => sum + each, 0);
  context.diagnostic(`${bytes} bytes`);
  assert.ok(bytes < STILL_BYTES_MAX, `${bytes} bytes`);
  const drawn = await embed.locator("body").innerHTML();
  assert.doesNotMatch(drawn, /undefined|NaN/);
  await close();
});

test("a poster draws a released code of the logs as it was, and a spare as one, and its link keeps the overrides", async () => {
  const { page, embed, close } = await shared(`
    <vsr-playground seed="7" show="logs" still="*logs.l51i5i1i5iR0_f030296r90op 1"></vsr-playground>
    <vsr-playground id="spare" replicas="4" members="012"></vsr-playground>
    <vsr-playground id="story" link="v=1&amp;story=a49" mutations="M38" show="messages"></vsr-playground>`);
  const logs = embed.getByRole("img", { name: "logs" });
  await expect(logs.locator("rect")).toHaveAttribute("fill", "#00579a");
  await expect(logs.getByText("R0")).toHaveAttribute("fill", "#555a65");
  await logs.getByText("op 1").waitFor();
  await frameOf(page, "#spare").getByText("spare", { exact: true }).first().waitFor();
  const link = frameOf(page, "#story").locator("a[href*=a49]").first();
  await expect(link).toHaveAttribute("href", /view=messages.*mutations=M38/);
  await close();
});

test("the host page controls an embed, and hears of its steps, its state and refused actions", async () => {
  const { page, embed, close } = await shared('<vsr-playground id="v" story="a3"></vsr-playground>');
  await page.evaluate(() => {
    window.heard = { step: [], state: [], refused: [] };
    for (const [type, details] of Object.entries(window.heard)) {
      window.v.addEventListener(type, ({ detail }) => details.push(detail));
    }
    window.v.step(2);
  });
  await until(page, "#v", "status.step === 2 && !status.isPlaying");
  await poll(() => page.evaluate("heard.step.map(({ step }) => step)")).toContain(2);
  await page.evaluate("v.seek(10)");
  await until(page, "#v", "status.tick === 10");
  await page.evaluate('v.load("v=1&replicas=5&seed=4"); v.seek(20)');
  await replica(embed, 4).waitFor();
  await page.evaluate("v.act('crash.primary_crash.4'); v.act('a50.restart.4'); v.act('explode.1'); v.seek(100)");
  const link = /act=21\.crash\.0_21\.crash\.4_72\.restart\.4&at=100/;
  await poll(() => page.evaluate("[v.state, heard.state.at(-1)?.link]")).toEqual(Array(2).fill(expect.stringMatching(link)));
  await poll(() => page.evaluate("heard.refused.map(({ action }) => action)")).toEqual(["explode.1"]);
  await close();
});

test("at and seek take a time with a unit, and a wrong one is an error", async () => {
  const { page, embed, close } = await shared('<vsr-playground id="v" seed="7" at="3 s"></vsr-playground>');
  await embed.getByText("Press Play to open the run at 3 s").waitFor();
  await page.evaluate('window.heard = []; v.addEventListener("refused", ({ detail }) => heard.push(detail.reason)); v.seek("soon")');
  await poll(() => page.evaluate("heard")).toEqual([expect.stringMatching(/^at: soon/)]);
  await until(page, "#v", "status.tick === 300");
  await page.evaluate('v.seek("1.5s")');
  await until(page, "#v", "status.tick === 150");
  await close();
});

test("wrapped content runs, and is readable without the script", async () => {
  const story = "# Mine\n\nA story of my own.\n\nSettings: `load=0`\n\n## One\n\n    0.warm.1\n\nIt wrote.\n";
  const body = `<vsr-playground><pre>${story}</pre></vsr-playground>`;
  const { page, close } = await shared(body);
  const figure = frameOf(page);
  await figure.getByText("Mine").waitFor();
  await figure.getByRole("button", { name: "Play" }).click();
  await figure.getByRole("article", { name: "Story" }).getByText("A story of my own.").last().waitFor();
  await close();
  const plain = await post(body, { javaScriptEnabled: false });
  await plain.page.getByText("A story of my own.").waitFor();
  await plain.context.close();
});

test("a plain iframe obeys and sends the documented messages, even where the browser refuses storage to frames", async () => {
  const { page, context, complaints } = await post('<p id="here"></p>');
  await context.addInitScript(() => {
    for (const name of ["localStorage", "sessionStorage"]) {
      Object.defineProperty(window, name, {
        get() {
          throw new DOMException("refused", "SecurityError");
        },
      });
    }
  });
  await page.evaluate((address) => {
    window.last = {};
    addEventListener("message", ({ data }) => (window.last[data.type] = data));
    const frame = document.createElement("iframe");
    frame.width = "700";
    frame.height = "320";
    frame.src = address;
    document.querySelector("#here")?.append(frame);
  }, `${site.url}embed.html?speed=1#v=1&seed=7`);
  const figure = page.locator("iframe").contentFrame();
  const envelope = { app: "vsr-playground", version: 1 };
  const send = (type, fields) => page.evaluate((data) => frames[0].postMessage(data, "*"), { ...envelope, type, ...fields });
  const hears = (type, fields) => poll(() => page.evaluate(`last.${type} ?? {}`), type).toMatchObject({ ...envelope, ...fields });
  const reportedTick = () => page.evaluate("last.status.status.tick");

  await hears("ready");
  await hears("height", { height: 420 });
  await send("theme", { theme: "dark" });
  await expect(figure.locator("html")).toHaveAttribute("data-theme", "dark");
  await send("prepare");
  await hears("status", { status: { isRunning: true, isPlaying: false, tick: 0 } });
  await send("play");
  await poll(reportedTick).toBeGreaterThan(0);
  await replica(figure, 0, "primary").waitFor();
  await send("visible", { isVisible: false });
  const hiddenAt = await stoppedTick(page, reportedTick);
  await send("visible", { isVisible: true });
  await poll(reportedTick).toBeGreaterThan(hiddenAt);
  await send("pause");
  await send("seek", { tick: 10 });
  await hears("status", { status: { isPlaying: false, tick: 10 } });
  await send("act", { action: "crash.1" });
  await hears("state", { link: expect.stringContaining("act=11.crash.1&") });
  await send("act", { action: "explode.1" });
  await hears("refused", { action: "explode.1", reason: expect.stringContaining("explode") });
  await send("reset");
  await hears("state", { link: expect.not.stringContaining("act=") });
  await replica(figure, 0).press("PageDown");
  await hears("key", { key: "PageDown" });
  await send("load", { run: "v=1&story=a3" });
  await send("step", { to: 2 });
  await hears("status", { status: { step: 2 } });
  await send("load", { run: "v=1&replicas=99" });
  await hears("failed", { reason: expect.stringContaining("replicas") });
  assert.deepEqual(complaints, []);
  await context.close();
});

test("a sandboxed embed links to the playground instead of staying blank", async () => {
  const { page, context } = await post(`<iframe sandbox="allow-scripts" width="700" height="320" src="${site.url}embed.html#v=1&seed=7"></iframe>`);
  const figure = page.locator("iframe").contentFrame();
  await figure.getByRole("button", { name: "Play" }).click();
  await figure.getByRole("alert").getByText("sandbox blocks the simulator").waitFor();
  await expect(figure.getByRole("link", { name: "Open in the playground" })).toHaveAttribute("href", /v=1&seed=7/);
  await context.close();
});

test("an embed takes neither focus nor scrolling from its host, and pauses off screen", async () => {
  const far = '<div style="height: 2000px"></div>';
  const { page, close } = await shared(
    `<input id="mine"><vsr-playground id="near" seed="7" speed="1" height="300"></vsr-playground>${far}<vsr-playground id="far" seed="8"></vsr-playground>${far}`,
  );
  await page.locator("#mine").focus();
  await page.evaluate(() => /** @type {any} */ (document.querySelector("#near")).play());
  await until(page, "#near", "status.tick > 3");
  await expect(page.locator("#mine")).toBeFocused();
  const scrolled = await page.evaluate(() => scrollY);
  assert.equal(scrolled, 0);
  const box = await page.locator("#near").boundingBox();
  assert.ok(box);
  await page.mouse.move(box.x + 200, box.y + 100);
  await page.mouse.wheel(0, 1500);
  await page.waitForFunction(() => scrollY > 1000);
  await stoppedTick(page, () => page.evaluate("near.status.tick"));
  await poll(() => statusOf(page, "#far")).toBeNull();
  await close();
});

test("touch scrolls the host page over an embed, before and after Play", async () => {
  const figures = ["near", "next"].map((id) => `<vsr-playground id="${id}" seed="7" height="300"></vsr-playground>`).join("");
  const { page, context } = await post(`${figures}<div style="height: 3000px"></div>`, { hasTouch: true, viewport: { width: 390, height: 844 } });
  await page.evaluate(() => /** @type {any} */ (document.querySelector("#near")).play());
  await until(page, "#near", "status.tick > 3");
  const finger = await context.newCDPSession(page);
  for (const id of ["near", "next"]) {
    await page.evaluate(() => scrollTo(0, 0));
    const box = await page.locator(`#${id}`).boundingBox();
    assert.ok(box);
    const [x, y] = [box.x + 200, box.y + 200];
    await finger.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y }] });
    for (let moved = 15; moved <= 150; moved += 15) {
      await finger.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [{ x, y: y - moved }] });
    }
    await finger.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    await page.waitForFunction(() => scrollY > 50);
  }
  await context.close();
});

test("a long seek in one embed does not block the others, and an embed can load another URL at any time", async () => {
  const { page, close } = await shared(
    '<vsr-playground id="a" seed="1" height="260"></vsr-playground><vsr-playground id="b" seed="2" height="260"></vsr-playground><vsr-playground id="c" seed="3" height="260"></vsr-playground>',
  );
  await page.evaluate(() => {
    const [a, b, c] = /** @type {any[]} */ ([...document.querySelectorAll("vsr-playground")]);
    b.play();
    a.seek(200_000);
    c.play();
    setTimeout(() => c.load("v=1&replicas=1"), 50);
  });
  await until(page, "#b", "status.tick > 5");
  const { tick } = await statusOf(page, "#b");
  await until(page, "#b", `status.tick > ${tick + 5}`);
  await replica(frameOf(page, "#c"), 0, "primary").waitFor();
  await expect(replica(frameOf(page, "#c"), 1)).toHaveCount(0);
  await until(page, "#a", "status.tick === 200000");
  const { checkpoints } = await frameOf(page, "#a")
    .locator("vsr-app")
    .evaluate((app) => /** @type {any} */ (app).footprint);
  assert.ok(checkpoints <= 16 * 1024 * 1024, `${checkpoints} bytes to go back in time`);
  await close();
});

test("three embeds stay under 100 MiB after five minutes of virtual time each", async (t) => {
  const { page, context, close } = await post(
    ['seed="1" faults="light"', 'seed="2" replicas="5"', 'story="a3"'].map((run) => `<vsr-playground ${run} height="260"></vsr-playground>`).join(""),
  );
  await page.evaluate('window.all = [...document.querySelectorAll("vsr-playground")]; for (const v of all) { v.seek(30000); v.play(); }');
  await page.waitForFunction("all.every((v) => v.status?.tick > 30000)", null, { timeout: 120_000 });
  const devtools = await context.newCDPSession(page);
  await devtools.send("HeapProfiler.collectGarbage");
  // The frames are same-site, so they share this heap. Checkpoints are in its backing storage; wasm memory is not.
  const { usedSize, embedderHeapUsedSize, backingStorageSize } = await devtools.send("Runtime.getHeapUsage");
  let bytes = usedSize + embedderHeapUsedSize + backingStorageSize;
  for (const frame of page.frames().filter((each) => each.url().includes("embed.html")))
    bytes += await frame.locator("vsr-app").evaluate((app) => /** @type {any} */ (app).footprint.memory);
  t.diagnostic(`${Math.round(bytes / 2 ** 20)} MiB`);
  assert.ok(bytes < 100 * 2 ** 20, `${bytes} bytes`);
  await close();
});

test("the code from Share plays on another origin from the shared tick, for a built-in and a custom story", async () => {
  const words =
    "# Far away\n\nOne of three answers late.\n\nSettings: `load=0&delay-mean=1`\n\n## It is far away\n\n    0.warm.1\n    a0.write.c0\n\nEvery copy takes longer.\n\n## Nobody noticed\n\n    when-replied-c0-2.expect-primary\n\nTwo of three were enough.";
  const person = await Person.calm(site);
  const { page } = person;
  const field = page.getByLabel("Code", { exact: true });
  await person.open("v=1&story=a3&at=300");
  await person.share("Playground");
  await page.getByLabel("caption").fill('Mine & "yours"');
  await page.getByLabel("caption").press("Tab");
  await expect(field).toHaveValue(/yours/);
  const builtIn = await shared(await field.inputValue());
  await builtIn.embed.getByText('Mine & "yours"').waitFor();
  await builtIn.embed.getByRole("button", { name: "Play" }).click();
  await replica(builtIn.embed, 0, "crashed").waitFor();
  await builtIn.close();

  await page.getByLabel("caption").fill("");
  await page.getByLabel("caption").press("Tab");
  await person.button("Close").click();
  await page.evaluate((text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    document.body.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, composed: true }));
  }, words);
  const card = page.getByRole("article", { name: "Story" });
  await card.getByRole("paragraph").filter({ hasText: "One of three answers late." }).waitFor();
  await card.getByRole("button", { name: "Next" }).click();
  await card.getByRole("paragraph").filter({ hasText: "Every copy takes longer." }).waitFor();
  await person.share("Playground");
  await expect(field, "it is pinned, and carries the story").toHaveValue(/epoch="\d+".*# Far away/s);
  await expect(field).toHaveValue(/<vsr-playground [^>]* at="[1-9]/);
  const code = await field.inputValue();
  await person.close();
  const { embed: figure, close } = await shared(code);
  await figure.getByText("Far away").waitFor();
  await figure.getByRole("button", { name: "Play" }).click();
  await figure.getByRole("paragraph").filter({ hasText: "Every copy takes longer." }).waitFor();
  await close();
});

test("every piece of code in the manual does what it says", async () => {
  const manual = await readFile(new URL("../../../docs/embedding.md", import.meta.url), "utf8");
  // Skip the recipes, which package.test.mjs runs.
  const codes = [...manual.slice(0, manual.indexOf("## Recipes")).matchAll(/```(html|js)\n([\s\S]*?)```/g)].map(([, kind, code]) => ({
    kind,
    code: (code ?? "").replaceAll("https://example.org/vsr/", site.url),
  }));
  assert.ok(codes.length >= 4);
  for (const { kind, code } of codes) {
    const { page, close } = await shared(kind === "html" ? code : '<vsr-playground story="a3"></vsr-playground>');
    if (kind === "js") await page.evaluate(code);
    await expect(page.locator("iframe").first(), code).toBeAttached();
    for (const frame of await page.locator("iframe").all()) {
      const figure = frame.contentFrame();
      await frame.scrollIntoViewIfNeeded();
      if (kind === "html" && !code.includes(" figure")) await figure.getByRole("button", { name: "Play" }).click();
      if (code.includes(" adjust=")) {
        await figure.getByRole("slider").press("End");
        await figure.getByText("Heartbeat timeout of 6 s:").last().waitFor();
      } else if (code.includes(" rule=")) {
        await expect(figure.getByRole("textbox")).toHaveValue("log.view");
      } else if (code.includes("what-happened")) {
        await figure.getByRole("heading", { name: /milk/ }).waitFor();
      } else await figure.getByRole("button", { name: /^Replica 0, / }).waitFor();
    }
    await close();
  }
});
