/** A figure's code and poster in a post: without scripts, while it loads, and when a download fails. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { MILK } from "../../test/what-happened/runs.mjs";
import { expect, poll } from "../expect.mjs";
import { pictures, takesScreenshots } from "../harness.mjs";
import { openHost, pressPlay, replica, STORY } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());
const { site } = host;

const PHONE = { viewport: { width: 360, height: 740 }, reducedMotion: "reduce" };
const ENGINE = "**/sim-wasm_bg*";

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
async function open({ code, svg }, options, style = "") {
  const context = await site.browser.newContext({ ...PHONE, ...options });
  const page = await context.newPage();
  const body = `<!doctype html><meta charset="utf-8"><style>img{height:auto}${style}</style>${code}<p id="after">Text</p>`;
  await page.route("**/post.html", (route) => route.fulfill({ contentType: "text/html", body }));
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

  // The element knows its page's theme, so there the page shows through.
  const { page, go, close } = await open(figures.steps, { colorScheme: "dark" }, "body{background:#ddd}");
  await page.route("**/app-embed-main-*", () => {});
  await go();
  const image = page.locator("iframe ~ img");
  await image.evaluate((it) => it.decode());
  const { paper, ink } = await meter.evaluate(measureInk, (await image.screenshot()).toString("base64"));
  assert.ok(paper === 0xdd && ink > 0.003, JSON.stringify({ paper, ink }));
  await Promise.all([close(), meter.close()]);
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
  for (const [figure, file, isRetried] of [
    [story, "**/embed.html*", true],
    [story, "**/embed-still*"],
    [story, "**/app-embed-main-*"],
    [story, ENGINE, true],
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
    if (isRetried) {
      await page.unroute(file);
      await page.locator("iframe ~ img").click();
      await page.locator("iframe:not(.loading, .failed)").waitFor();
    }
    await close();
  }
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
