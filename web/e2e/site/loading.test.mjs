/** What a visitor sees before the engine runs, and when it cannot be loaded. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { BROWSERS } from "../../pure/browsers.js";
import { watchDownloads } from "../../tools/visit.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("the engine downloads once behind a loading screen, which is laid out as the first card will be", async () => {
  const { page, close } = await site.open({ reducedMotion: "reduce" });
  let downloads = 0;
  page.on("request", (request) => (downloads += Number(request.url().includes(".wasm"))));
  const bundle = new Promise((resolve) => void page.route("**/app-main-*", resolve));
  const screens = ["1440x900", "1280x720", "390x844", "844x390"].map((size) => size.split("x").map(Number));
  const measure = async (card, picture) => {
    const centres = [];
    const replicas = ["R0", "R1", "R2"].map((name) => picture.locator("text:visible").getByText(name, { exact: true }));
    for (const [width, height] of screens) {
      await page.setViewportSize({ width, height });
      await picture.waitFor();
      for (let frames = 0; frames < 4; frames += 1) await page.evaluate(() => new Promise(requestAnimationFrame));
      for (const part of [card.locator("h2"), card.getByRole("button", { name: "Next" }), ...replicas]) {
        const box = await part.boundingBox();
        centres.push({ name: `${part} at ${width}`, x: box.x + box.width / 2, y: box.y });
      }
    }
    return centres;
  };
  await page.goto(site.url, { waitUntil: "commit" });
  await page.getByRole("heading", { name: "VSR Playground" }).waitFor();
  await page.getByRole("img", { name: /cluster/ }).waitFor();
  await page.locator('progress[value="1"]').waitFor();
  await page.waitForFunction(() => document.styleSheets.length > 0);
  const before = await measure(page.locator("#loading"), page.locator("#loading"));
  await expect(page.locator("#loading").getByText("bugs by deterministic simulation")).toBeInViewport({ ratio: 1 });
  await (await bundle).continue();
  await page.waitForFunction(() => document.fonts.size > 0);
  const after = await measure(page.locator("vsr-card"), page.locator("vsr-stage"));
  const moves = before.map(({ name, x, y }, index) => ({ name, x: after[index].x - x, y: after[index].y - y }));
  const jumps = moves.filter(({ x, y }) => Math.hypot(x, y) > 16);
  assert.deepEqual(jumps, [], `adjust #loading in style.css, and SIZES in first-paint.mjs: ${JSON.stringify(jumps)}`);
  await expect(page.locator("#loading")).toHaveCount(0);
  assert.equal(downloads, 1);
  await close();
});

test("a shared run does not load behind the opening's image, and shows a download that ended before the body", async () => {
  const { page, close } = await site.open();
  await page.route("**/sim-glue-*", () => {});
  const parser = new Promise((resolve) => void page.route("**/block-parser.js", resolve));
  await page.route("**/boot-*", async (route) => {
    const boot = await (await route.fetch()).text();
    await route.fulfill({ contentType: "text/javascript", body: `${boot};document.write('<script src="block-parser.js"></script>')` });
  });
  await page.goto(`${site.url}#v=1&replicas=5`, { waitUntil: "commit" });
  const blocked = await parser;
  await page.evaluate(async () => (await window.earlyEngine).verified);
  await blocked.fulfill({ contentType: "text/javascript", body: "" });
  await page.locator('progress[value="1"]').waitFor();
  await page.getByRole("img", { name: /cluster/ }).waitFor({ state: "hidden" });
  await close();
});

test("a pressed embed shows its progress", async () => {
  const { page, close } = await site.open();
  await page.route("**/sim-glue-*", () => {});
  await page.goto(`${site.url}embed.html#v=1&replicas=5`);
  let downloads = 0;
  page.on("request", (request) => (downloads += Number(request.url().includes(".wasm"))));
  await page.getByRole("button", { name: "Play" }).click();
  await page.locator('progress[value="1"]').waitFor();
  assert.equal(downloads, 1);
  await close();
});

test("a first visit downloads at most 1,400 kB gzipped until the cluster runs, and fonts after that", async (context) => {
  const person = new Person(await site.open(), site.url);
  const { page } = person;
  const weigh = watchDownloads(page);
  await page.goto(site.url);
  await page.waitForFunction(() => /** @type {any} */ (document.querySelector("vsr-app")).tick > 0 && document.fonts.size > 0);
  const [engine, font] = await page.evaluate(() =>
    [".wasm", ".woff2"].map((type) =>
      performance
        .getEntriesByType("resource")
        .find(({ name }) => name.includes(type))
        ?.toJSON(),
    ),
  );
  await person.close();
  const { gzipBytes, fontBytes } = await weigh();
  context.diagnostic(`${gzipBytes - fontBytes} bytes, then ${fontBytes} of fonts`);
  assert.ok(font.startTime >= engine.responseEnd);
  assert.ok(gzipBytes - fontBytes <= 1_400_000, `${gzipBytes - fontBytes} bytes; see "Download size" in docs/performance.md`);
});

test("a failed download is reported, and a page never runs with the engine of another build", async () => {
  const emptyModule = { contentType: "application/wasm", body: Buffer.from([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]) };
  const wrongFile = "The host sent a wrong file for the simulator. Reload the page.";
  for (const [file, respond, message] of [
    ["**/app-main-*", (route) => route.abort(), "Check your connection"],
    ["**/*.wasm*", (route) => route.abort(), "Check your connection"],
    ["**/sim-wasm_bg*", (route) => route.fulfill(emptyModule), wrongFile],
  ]) {
    const { page } = await site.open();
    await page.route(file, respond);
    await page.goto(site.url);
    await expect(page.getByRole("alert"), file).toContainText(message, { useInnerText: true });
    await page.close();
  }
});

test("without JavaScript the page asks for it", async () => {
  const { page } = await site.open({ javaScriptEnabled: false });
  await page.goto(site.url);
  await expect(page.locator("noscript p")).toBeVisible();
  await expect(page.locator("progress")).toBeHidden();
  await page.close();
});

test("the engine loads without Web Crypto, and a view or dialog that fails to download loads on a retry", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  // As over plain HTTP.
  await page.addInitScript(() => Object.defineProperty(crypto, "subtle", { value: undefined }));
  await person.open("v=1&at=15");
  await page.route("**/app-*.js*", (route) => route.abort());
  await person.view("Messages");
  await page.getByRole("alert").getByText("Could not load the messages.").waitFor();
  await person.button("Share").click();
  const failure = page.getByRole("alert").filter({ hasText: "Could not load the Share dialog." });
  await failure.waitFor();
  await page.unroute("**/app-*.js*");
  await failure.getByRole("button", { name: "Retry" }).click();
  await person.button("Copy URL").waitFor();
  await page.keyboard.press("Escape");
  await person.button("Retry").click();
  await page.getByRole("region", { name: "Messages" }).getByText("R1", { exact: true }).waitFor();
  await poll(() => person.place()).toMatchObject({ tick: 15 });
  await page.close();
});

test("Reload recovers from a shared chunk that failed, and keeps the latest action and view", async () => {
  // The clock stands still, so the throttled write to the address is pending at any machine speed.
  const person = await Person.clocked(site, { reducedMotion: "reduce" });
  const { page } = person;
  await person.open("v=1&at=10");
  await person.write();
  const { link } = await person.place();
  await page.route("**/app-chunk-*.js*", (route) => route.abort());
  await person.view("Messages");
  await page.getByRole("alert").getByText("Could not load the messages.").waitFor();
  await page.unroute("**/app-chunk-*.js*");
  await page.getByRole("region", { name: "Messages" }).getByRole("button", { name: "Reload" }).click();
  await page.getByRole("region", { name: "Messages" }).getByText("R1", { exact: true }).waitFor();
  await poll(() => person.place()).toMatchObject({ link });
  await page.close();
});

test("without wasm SIMD the page names it, and the README's browsers", async () => {
  const { page } = await site.open();
  await page.addInitScript(() => {
    const { validate } = WebAssembly;
    WebAssembly.validate = (bytes) => !(/** @type {Uint8Array} */ (bytes).includes(0x7b)) && validate(bytes);
  });
  await page.goto(site.url);
  for (const words of ["needs WebAssembly SIMD", BROWSERS]) {
    await expect(page.getByRole("alert")).toContainText(words, { useInnerText: true });
  }
  const readme = await readFile(new URL("../../../README.md", import.meta.url), "utf8");
  assert.ok(readme.replace(/\s+/g, " ").includes(BROWSERS));
  await page.close();
});
