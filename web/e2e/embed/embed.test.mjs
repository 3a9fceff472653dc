/** Embeds in a cross-origin page: before and after Play, scripted by the host, sandboxed, and several at once. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { gzipSync } from "node:zlib";
import { dist } from "../../tools/server.mjs";
import { frameOf, openHost } from "../host-page.mjs";

const STILL_BYTES_MAX = 40_000;

const host = await openHost();
const { site, post } = host;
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

test("before Play an embed is a poster and caption under 40 kB, and then it runs", async () => {
  const { page, context, answers, complaints } = await post('<vsr-playground story="a3" height="400"></vsr-playground>');
  const figure = frameOf(page);
  await figure.getByText("The new primary lacks a committed op").waitFor();
  await figure.getByRole("img", { name: /replica/i }).waitFor();
  await page.waitForLoadState("networkidle");
  const bytes = (await Promise.all(answers.map((answer) => answer.bytes))).reduce((sum, each) => sum + each, 0);
  assert.ok(bytes > 2000 && bytes < STILL_BYTES_MAX, `${bytes} bytes of ${answers.map(({ address }) => address).join(" ")}`);
  assert.equal(answers.filter(({ address }) => /wasm|app\.js/.test(address)).length, 0);
  assert.equal(await statusOf(page), null);

  await figure.getByRole("button", { name: "Play" }).click();
  await until(page, "vsr-playground", "status.tick > 0");
  await figure.getByRole("button", { name: /^Replica 0, primary/ }).waitFor();
  await figure.getByRole("button", { name: "Pause" }).click();
  const [tab] = await Promise.all([context.waitForEvent("page"), figure.getByRole("link", { name: "Open in the playground" }).click()]);
  await tab.waitForFunction(() => /** @type {any} */ (document.querySelector("vsr-app"))?.tick > 0);
  assert.match(tab.url(), /story=a3.*&at=\d+/);
  assert.deepEqual(complaints, []);
  await context.close();
});

test("the largest poster is also under 40 kB", async (context) => {
  const folder = `${dist}assets/${readdirSync(`${dist}assets`).find((name) => name.startsWith("stills-"))}/`;
  const size = (/** @type {string} */ file) => gzipSync(readFileSync(folder + file)).length;
  const [largest = ""] = readdirSync(folder).sort((a, b) => size(b) - size(a));
  const [story] = largest.split(".");
  const { embed, answers, close } = await post(`<vsr-playground story="${story}" show="cluster messages" theme="dark"></vsr-playground>`);
  await embed.getByRole("img", { name: "messages" }).waitFor();
  const bytes = (await Promise.all(answers.map((answer) => answer.bytes))).reduce((sum, each) => sum + each, 0);
  context.diagnostic(`${bytes} bytes`);
  assert.ok(bytes < STILL_BYTES_MAX, `${bytes} bytes`);
  assert.doesNotMatch(await embed.locator("body").innerHTML(), /undefined|NaN/);
  await close();
});

test("a released poster code of the logs is drawn as it was", async () => {
  const { embed, close } = await post('<vsr-playground seed="7" show="logs" still="*logs.l51i5i1i5iR0_f030296r90op 1"></vsr-playground>');
  const logs = embed.getByRole("img", { name: "logs" });
  assert.equal(await logs.locator("rect").getAttribute("fill"), "#00579a");
  assert.equal(await logs.getByText("R0").getAttribute("fill"), "#555a65");
  await logs.getByText("op 1").waitFor();
  await close();
});

test("the host page controls an embed, and receives its step events", async () => {
  const { page, context, complaints } = await post('<vsr-playground story="a3"></vsr-playground>');
  await page.evaluate(() => {
    const figure = /** @type {any} */ (document.querySelector("vsr-playground"));
    const heard = /** @type {any} */ (window);
    heard.steps = [];
    figure.addEventListener("step", (/** @type {CustomEvent} */ event) => heard.steps.push(event.detail.step));
    figure.step(2);
  });
  await until(page, "vsr-playground", "status.step === 2 && !status.isPlaying");
  await page.evaluate(() => /** @type {any} */ (document.querySelector("vsr-playground")).seek(10));
  await until(page, "vsr-playground", "status.tick === 10");
  await page.evaluate(() => /** @type {any} */ (document.querySelector("vsr-playground")).load("v=1&replicas=5&seed=4"));
  await frameOf(page)
    .getByRole("button", { name: /^Replica 4, / })
    .waitFor();
  assert.ok((await page.evaluate(() => /** @type {any} */ (window).steps)).includes(2));
  assert.deepEqual(complaints, []);
  await context.close();
});

test("wrapped content runs, and is readable without the script", async () => {
  const story = "# Mine\n\nA story of my own.\n\nSettings: `load=0`\n\n## One\n\n    0.warm.1\n\nIt wrote.\n";
  const body = `<vsr-playground><pre>${story}</pre></vsr-playground>`;
  const { page, context } = await post(body);
  const figure = frameOf(page);
  await figure.getByText("Mine").waitFor();
  await figure.getByRole("button", { name: "Play" }).click();
  await figure.getByRole("article", { name: "Story" }).getByText("A story of my own.").last().waitFor();
  await context.close();
  const plain = await post(body, { javaScriptEnabled: false });
  await plain.page.getByText("A story of my own.").waitFor();
  await plain.context.close();
});

test("it runs where the browser refuses storage to frames", async () => {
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
    const frame = document.createElement("iframe");
    frame.width = "700";
    frame.height = "320";
    frame.src = address;
    document.querySelector("#here")?.append(frame);
  }, `${site.url}embed.html#v=1&seed=7`);
  const figure = page.locator("iframe").contentFrame();
  await figure.getByRole("button", { name: "Play" }).click();
  await figure.getByRole("button", { name: /^Replica 0, primary/ }).waitFor();
  assert.deepEqual(complaints, []);
  await context.close();
});

test("a sandboxed embed links to the playground instead of staying blank", async () => {
  const { page, context } = await post(`<iframe sandbox="allow-scripts" width="700" height="320" src="${site.url}embed.html#v=1&seed=7"></iframe>`);
  const figure = page.locator("iframe").contentFrame();
  await figure.getByRole("button", { name: "Play" }).click();
  await figure.getByRole("alert").getByText("sandbox blocks the simulator").waitFor();
  assert.match((await figure.getByRole("link", { name: "Open in the playground" }).getAttribute("href")) ?? "", /v=1&seed=7/);
  await context.close();
});

test("an embed takes neither focus nor scrolling from its host, and pauses off screen", async () => {
  const far = '<div style="height: 2000px"></div>';
  const { page, context } = await post(
    `<input id="mine"><vsr-playground id="near" seed="7" height="300"></vsr-playground>${far}<vsr-playground id="far" seed="8"></vsr-playground>${far}`,
  );
  await page.locator("#mine").focus();
  await page.evaluate(() => /** @type {any} */ (document.querySelector("#near")).play());
  await until(page, "#near", "status.tick > 3");
  assert.equal(await page.evaluate(() => document.activeElement?.id), "mine");
  assert.equal(await page.evaluate(() => scrollY), 0);
  const box = await page.locator("#near").boundingBox();
  assert.ok(box);
  await page.mouse.move(box.x + 200, box.y + 100);
  await page.mouse.wheel(0, 1500);
  await page.waitForFunction(() => scrollY > 1000);
  // The embed learns that it is off screen, and reports its tick, only after a delay.
  await page.waitForTimeout(600);
  const { tick } = await statusOf(page, "#near");
  await page.waitForTimeout(1000);
  assert.equal((await statusOf(page, "#near")).tick, tick, "time stands still out of sight");
  assert.equal(await statusOf(page, "#far"), null);
  await context.close();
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
  const { page, context, complaints } = await post(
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
  await frameOf(page, "#c")
    .getByRole("button", { name: /^Replica 0, primary/ })
    .waitFor();
  assert.equal(
    await frameOf(page, "#c")
      .getByRole("button", { name: /^Replica 1/ })
      .count(),
    0,
  );
  await until(page, "#a", "status.tick === 200000");
  const { checkpoints } = await frameOf(page, "#a")
    .locator("vsr-app")
    .evaluate((app) => /** @type {any} */ (app).footprint);
  assert.ok(checkpoints <= 16 * 1024 * 1024, `${checkpoints} bytes to go back in time`);
  assert.deepEqual(complaints, []);
  await context.close();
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

test("the embed code from Share works on another origin", async () => {
  const { page, close } = await site.open({ reducedMotion: "reduce" });
  await page.goto(`${site.url}#v=1&story=a3&at=300`);
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("tab", { name: "Embed" }).click();
  await page.getByLabel("caption").fill('Mine & "yours"');
  await page.getByLabel("caption").press("Tab");
  const code = await page.getByLabel("Code", { exact: true }).inputValue();
  await close();
  const given = await post(code);
  const figure = given.page.locator("iframe").contentFrame();
  await figure.getByText('Mine & "yours"').waitFor();
  await figure.getByRole("button", { name: "Play" }).click();
  await figure.getByRole("button", { name: /^Replica 0, crashed/ }).waitFor();
  assert.deepEqual(given.complaints, []);
  await given.context.close();
});

test("a custom story plays in the embed from Share, starting at the shared tick", async () => {
  const words =
    "# Far away\n\nOne of three answers late.\n\nSettings: `load=0&delay-mean=1`\n\n## It is far away\n\n    0.warm.1\n    a0.write.c0\n\nEvery copy takes longer.\n\n## Nobody noticed\n\n    when-replied-c0-2.expect-primary\n\nTwo of three were enough.";
  const { page, close } = await site.open({ reducedMotion: "reduce" });
  await page.goto(site.url);
  await page.getByRole("button", { name: /^Replica 0, / }).waitFor();
  await page.evaluate((text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    document.body.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, composed: true }));
  }, words);
  const card = page.getByRole("article", { name: "Story" });
  await card.getByRole("paragraph").filter({ hasText: "One of three answers late." }).waitFor();
  await card.getByRole("button", { name: "Next" }).click();
  await card.getByRole("paragraph").filter({ hasText: "Every copy takes longer." }).waitFor();
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("tab", { name: "Embed" }).click();
  const code = await page.getByLabel("Code", { exact: true }).inputValue();
  await close();
  const given = await post(code);
  const figure = given.page.locator("iframe").contentFrame();
  assert.match(code, /epoch="\d+".*# Far away/s, "it is pinned, and carries the story");
  assert.match(code, /<vsr-playground [^>]* at="[1-9]/);
  await figure.getByText("Far away").waitFor();
  await figure.getByRole("button", { name: "Play" }).click();
  await figure.getByRole("paragraph").filter({ hasText: "Every copy takes longer." }).waitFor();
  assert.deepEqual(given.complaints, []);
  await given.context.close();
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
    const { page, context, complaints } = await post(kind === "html" ? code : '<vsr-playground story="a3"></vsr-playground>');
    if (kind === "js") await page.evaluate(code);
    for (const frame of await page.locator("iframe").all()) {
      const figure = frame.contentFrame();
      await frame.scrollIntoViewIfNeeded();
      if (kind === "html" && !code.includes(" figure")) await figure.getByRole("button", { name: "Play" }).click();
      if (code.includes('type="range"')) {
        await page.getByRole("slider").press("End");
        await figure.getByText("waiting 6 s for a heartbeat").first().waitFor();
      } else if (code.includes(" rule=")) {
        assert.equal(await figure.getByRole("textbox").inputValue(), "log.view");
      } else await figure.getByRole("button", { name: /^Replica 0, / }).waitFor();
    }
    assert.ok((await page.locator("iframe").count()) > 0, code);
    assert.deepEqual(complaints, [], code);
    await context.close();
  }
});
