/** A figure's code and poster in a post: without scripts, while it loads, and when a download fails. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { MILK } from "../../test/what-happened/runs.mjs";
import { seedsPosterOf } from "../../pure/share/figure-poster.js";
import { codeFor } from "../../pure/share/snippets.js";
import { expect, poll } from "../expect.mjs";
import { pictures, takesScreenshots } from "../harness.mjs";
import { openHost, pressPlay, replica, STORY } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());
const { site } = host;

const PHONE = { viewport: { width: 360, height: 740 }, reducedMotion: "reduce" };
const ENGINE = "**/sim-wasm_bg*";
const retryButton = (page) => page.getByRole("button", { name: "Could not load. Retry" });

async function savedFromShare(person) {
  const dialog = await person.share("Figure");
  const field = dialog.getByLabel("Code", { exact: true });
  await expect(field).toHaveValue(/<vsr-playground/);
  const [download] = await Promise.all([person.page.waitForEvent("download"), person.button("Save poster").click()]);
  await expect(field).toHaveValue(new RegExp(`poster="${download.suggestedFilename()}"`));
  return { code: await field.inputValue(), svg: await readFile(await download.path(), "utf8") };
}

/** The code and the poster of each kind of figure. */
const figures = await (async () => {
  const person = await Person.calm(site);
  await person.open("v=1&load=0.2&act=300.crash.0&at=900");
  const steps = await savedFromShare(person);
  await person.open("v=1&act=20.crash.0", "?vary=replicas=3,5&seeds=2&ticks=100");
  await person.page.getByRole("combobox", { name: "Distribution" }).waitFor();
  const compare = await savedFromShare(person);
  await person.open(`${MILK}&at=900`);
  const told = await savedFromShare(person);
  await person.close();
  return { steps, compare, told };
})();

/** Opens a post that has only that figure, and a theme's usual rule for images. The post loads the script by the code's own tag. */
async function open({ code, svg, headers = {} }, options, style = "") {
  const context = await site.browser.newContext({ ...PHONE, ...options });
  const page = await context.newPage();
  const body = `<!doctype html><meta charset="utf-8"><style>img{height:auto}${style}</style>${code}<p id="after">Text</p>`;
  await page.route("**/post.html", (route) => route.fulfill({ contentType: "text/html", body, headers }));
  await page.route("**/vsr-*.svg", (route) => route.fulfill({ contentType: "image/svg+xml", body: svg }));
  return { page, go: () => page.goto(`${site.url}post.html`, { waitUntil: "domcontentloaded" }), close: () => context.close() };
}

/** Runs in a page. The lightness of the commonest colour, and the share of pixels that stand out from it. */
async function measureInk(base64) {
  const image = await createImageBitmap(new Blob([Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0))]));
  const context = new OffscreenCanvas(image.width, image.height).getContext("2d");
  context.drawImage(image, 0, 0);
  const greens = context.getImageData(0, 0, image.width, image.height).data.filter((_, index) => index % 4 === 1);
  const counts = new Array(256).fill(0);
  for (const green of greens) counts[green] += 1;
  const paper = counts.indexOf(Math.max(...counts));
  return { paper, ink: greens.filter((green) => Math.abs(green - paper) > 120).length / greens.length };
}

test("without scripts, a poster fits a phone and is readable on a white and a black page, in either system theme", async () => {
  const meter = await site.browser.newPage();
  for (const [name, figure] of Object.entries(figures)) {
    const { page, go, close } = await open(figure, { javaScriptEnabled: false });
    for (const colorScheme of ["light", "dark"]) {
      await page.emulateMedia({ colorScheme });
      await go();
      const image = page.locator("img");
      await poll(() => image.evaluate((it) => it.naturalWidth)).toBeGreaterThan(0);
      const { x, width } = await image.boundingBox();
      assert.deepEqual([x, width], [8, 344], name);
      for (const background of ["white", "black"]) {
        await page.evaluate((colour) => (document.body.style.background = colour), background);
        const shot = await image.screenshot(takesScreenshots ? { path: `${pictures}poster-${name}-${colorScheme}-${background}.png` } : {});
        const { paper, ink } = await meter.evaluate(measureInk, shot.toString("base64"));
        const isOwnPaper = colorScheme === "light" ? paper > 230 : paper < 30;
        assert.ok(isOwnPaper && ink > 0.003, JSON.stringify({ name, colorScheme, background, paper, ink }));
      }
    }
    await close();
  }
  await meter.close();
});

test("in the element, a poster is drawn on the page's background, whether or not it is fluid", async () => {
  const meter = await site.browser.newPage();
  const fixed = seedsPosterOf(new Array(100).fill(true), { width: 480, height: 320, theme: null, faces: "", isFluid: false });
  for (const [name, svg] of Object.entries({ fluid: figures.steps.svg, fixed })) {
    for (const [style, green] of [
      ["body{background:#ddd}", 0xdd],
      ["body{background:#333;color:#fff}", 0x33],
    ]) {
      const { page, go, close } = await open({ ...figures.steps, svg }, { colorScheme: "dark" }, style);
      await page.route("**/app-embed-main-*", () => {});
      await go();
      const image = page.locator("iframe ~ img");
      await image.evaluate((it) => it.decode());
      const { paper, ink } = await meter.evaluate(measureInk, (await image.screenshot()).toString("base64"));
      assert.ok(paper === green && ink > 0.0015, JSON.stringify({ name, style, paper, ink }));
      await close();
    }
  }
  await meter.close();
});

test("where a policy blocks inline styles, a figure keeps its height, and no code overflows its column", async () => {
  const embed = { address: `${site.url}embed.html#v=1`, page: site.url, image: "vsr-1.svg", caption: "", height: 420 };
  const code = `<table width="340"><td>${figures.told.code}</table>${codeFor("html", embed)}${codeFor("image-html", embed)}`;
  const width = 500;
  const heights = [];
  for (const headers of [{}, { "content-security-policy": "style-src 'self'" }]) {
    const { page, go, close } = await open({ ...figures.told, code, headers }, { viewport: { width, height: 740 } });
    await page.route("**/app-embed-main-*", () => {});
    await go();
    await page.locator("vsr-playground iframe").waitFor();
    heights.push((await page.locator("vsr-playground").boundingBox()).height);
    for (const part of await page.locator("body > iframe, body > a > img").all()) {
      const box = await part.boundingBox();
      assert.ok(box.width <= width - 16, `${box.width} px wide`);
    }
    await close();
  }
  assert.equal(heights[1], heights[0]);
});

test("a figure does not move the post as it loads, even with an async script", async () => {
  for (const [name, width] of [
    ["steps", 360],
    ["compare", 360],
    ["told", 360],
    ["told", 620],
  ]) {
    const { code, svg } = figures[name];
    const { page, go, close } = await open({ code: code.replace("<script", "<script async"), svg }, { viewport: { width, height: 740 } });
    const script = Promise.withResolvers();
    await page.route("**/embed.js", (route) => script.promise.then(() => route.continue()));
    await go();
    await page.evaluate(() => {
      window.tops = new Set([document.getElementById("after").offsetTop]);
      new ResizeObserver(() => window.tops.add(document.getElementById("after").offsetTop)).observe(document.body);
    });
    script.resolve();
    await page.locator("iframe:not(.loading, .failed)").waitFor();
    if (takesScreenshots) await page.screenshot({ path: `${pictures}poster-${name}-live-${width}.png`, fullPage: true });
    const tops = await page.evaluate(() => [...window.tops]);
    assert.equal(tops.length, 1, `${name} at ${width} px: ${tops}`);
    await close();
  }
});

test("a failed download leaves the poster, tells the host, and is tried again on a press", async () => {
  const story = { ...figures.steps, code: figures.steps.code.replace(/<pre hidden>.*<\/pre>/s, `<pre hidden>${STORY}</pre>`) };
  for (const [figure, file, retry] of [
    [story, "**/embed.html*", (page) => page.locator("iframe ~ img").click({ position: { x: 10, y: 100 } })],
    [story, "**/embed-still*"],
    [story, "**/app-embed-main-*"],
    [story, ENGINE, (page) => retryButton(page).press("Enter")],
    [story, "**/story-wasm_bg*"],
    [figures.told, "**/app-embed-{figures,views}-*"],
  ]) {
    const { page, go, close } = await open({ ...figure, code: `<script>addEventListener("failed", () => (window.hasFailed = true))</script>${figure.code}` });
    await page.route(file, (route) => route.abort());
    await go();
    await poll(() => page.evaluate("window.hasFailed"), file).toBe(true);
    await expect(page.locator("iframe ~ img"), file).toBeVisible();
    await expect(page.locator("iframe"), file).toBeHidden();
    await expect(page.getByRole("progressbar"), file).toHaveCount(0);
    await expect(retryButton(page), file).toBeVisible();
    if (retry) {
      await page.unroute(file);
      await retry(page);
      await page.locator("iframe:not(.loading, .failed)").waitFor();
      await expect(retryButton(page), file).toHaveCount(0);
    }
    await close();
  }
});

test("a figure whose early download is dropped loads it again, and does not fail", async () => {
  const { code, svg } = figures.told;
  const { page, go, close } = await open({ svg, code: `<script>addEventListener("failed", () => (window.hasFailed = true))</script>${code}` });
  // The view is first rendered once the engine has arrived. The second attempt at a download has a query.
  const dropped = Promise.withResolvers();
  await page.route(ENGINE, (route) => dropped.promise.then(() => route.continue()));
  await page.route("**/app-embed-{figures,views}-*", async (route) => {
    await route.abort();
    if (!route.request().url().includes("?retry=")) return;
    await page.unroute("**/app-embed-{figures,views}-*");
    dropped.resolve();
  });
  await go();
  await page.locator("iframe:not(.loading)").waitFor({ state: "attached" });
  const hasFailed = await page.evaluate("window.hasFailed");
  assert.equal(hasFailed, undefined);
  await page.locator("iframe").contentFrame().locator("vsr-what-happened-view svg").first().waitFor();
  await close();
});

test("without a poster image, a failed download is told beside the frame's own poster, and Play tries again", async () => {
  const { page, embed, context } = await host.post(
    `<vsr-playground seed="7"></vsr-playground><vsr-playground id="f" figure seed="7" poster="none.svg"></vsr-playground>`,
  );
  await page.route(ENGINE, (route) => route.abort());
  await page.reload();
  await page.locator("#f iframe:not(.loading, .failed)").contentFrame().getByRole("alert").waitFor();
  await pressPlay(embed);
  await embed.getByRole("alert").getByText("could not start").waitFor();
  await expect(embed.getByRole("img", { name: /Replica 0/ })).toBeVisible();
  await page.unroute(ENGINE);
  await pressPlay(embed);
  await replica(embed, 0).waitFor();
  await context.close();
});
