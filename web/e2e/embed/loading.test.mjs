/** How embeds and figures load: one engine for a page, posters that stay until the drawing, and early presses. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { articleStories } from "../../tools/figures/article.mjs";
import { bundleOne } from "../../tools/site/assets.mjs";
import { dist } from "../../tools/server.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { frameOf, idle, openHost, passFrames, pressPlay, STORY } from "../host-page.mjs";

const host = await openHost();
const { site } = host;
after(() => host.close());

const CALM = { reducedMotion: "reduce" };
const ENGINE = "**/sim-wasm_bg*";
const figure = (id, attributes, content = "") => `<vsr-playground id="${id}" figure poster="${site.url}favicon.svg" ${attributes}>${content}</vsr-playground>`;
const write = (page, html) => page.evaluate((body) => (document.body.innerHTML = body), html);
const isLive = (page, id) => page.locator(`#${id} iframe:not(.loading)`).waitFor();

const hasFonts = (embed) => poll(() => embed.locator("html").evaluate(() => document.fonts.size)).toBeGreaterThan(0);

/** Resizes the element `#a`, and waits until its frame has been laid out again. */
async function resize(page, embed, width, height) {
  await page.evaluate(`a.width = ${width}; a.height = ${height}`);
  await poll(() => embed.locator("html").evaluate(() => [innerWidth, innerHeight])).toEqual([width, height]);
  await passFrames(embed, 3);
}

/** Holds back the requests for a file. Routes also turn the cache off, so every use of the file is counted. */
async function hold(page, pattern) {
  const held = { count: 0 };
  const released = new Promise((resolve) => (held.release = resolve));
  held.requested = page.waitForRequest(pattern);
  await page.route(pattern, async (route) => {
    // An article only prefetches the engine into the cache.
    if (route.request().frame() !== page.mainFrame()) held.count += 1;
    await released;
    await route.continue().catch(() => {});
  });
  return held;
}

/** On another origin, frames share nothing until the element's hidden frame has loaded. */
async function writeShared(page, html) {
  const app = await hold(page, "**/app-embed-main-*");
  await write(page, html);
  await page.frameLocator("head iframe").locator("title").waitFor({ state: "attached" });
  app.release();
}

test("a post loads the engine and the parser once and together, and a prepared figure plays only when seen", async () => {
  const { page, close } = await host.post("");
  const modules = [await hold(page, ENGINE), await hold(page, "**/story-wasm_bg*")];
  const story = `<pre>${STORY}</pre>`;
  await writeShared(page, `${figure("a", "steps", story)}<p style="height:900px"></p>${figure("b", 'from="5" to="9"', story)}`);
  await Promise.all(modules.map(({ requested }) => requested));
  for (const { release } of modules) release();
  await page.waitForFunction("a.status && b.status?.tick === 5");
  await page.evaluate("scrollTo(0, b.offsetTop - innerHeight + 60)");
  await isLive(page, "b");
  await passFrames(page, 30);
  await poll(() => page.evaluate("b.status.tick")).toBe(5);
  await page.evaluate("b.scrollIntoView()");
  await page.waitForFunction("b.status.tick === 9");
  for (const { count } of modules) assert.equal(count, 1);
  await close();
});

test("a figure takes over from a removed one that was loading the engine, and takes no module from its host", async () => {
  const { page, context } = await host.post("", CALM);
  const files = JSON.parse(await readFile(`${dist}embed-files.json`, "utf8"));
  await page.evaluate(
    (path) => (window[Symbol.for(path.split("/")[1])] = new WebAssembly.Module(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]))),
    files.find((path) => path.includes("sim-wasm_bg")),
  );
  const engine = await hold(page, ENGINE);
  await writeShared(page, figure("a", 'seed="7" to="5"') + figure("b", 'seed="7" to="5" hidden'));
  await engine.requested;
  await page.evaluate("b.hidden = false");
  await frameOf(page, "#b").locator("vsr-embed").waitFor({ state: "attached" });
  await page.evaluate("a.remove()");
  engine.release();
  await page.waitForFunction("b.status?.tick === 5");
  await context.close();
});

test("an article needs no parser, and its poster is marked as loading and remembers a press", async () => {
  const { page, close } = await site.open(CALM);
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  const engine = await hold(page, ENGINE);
  await page.goto(`${site.url}article.html`);
  const first = page.locator("vsr-playground").first();
  await first.getByRole("progressbar", { name: "Loading…" }).waitFor();
  await first.locator("img").last().click();
  await first.getByText("Starting…").waitFor();
  engine.release();
  await page.waitForFunction(() => document.querySelector("vsr-playground").status?.step > 1);
  await expect(first.getByRole("progressbar")).toHaveCount(0);
  assert.deepEqual([engine.count, requests.filter((url) => url.includes("story-wasm"))], [1, []]);

  const reader = await bundleOne("embed/content.js", { globalName: "content" });
  const contents = await page.evaluate(`(async () => {
    ${reader}
    const pages = await Promise.all(["article.html", "simulation.html"].map(async (url) => (await fetch(url)).text()));
    const parsed = new DOMParser().parseFromString(pages.join(""), "text/html");
    return [...parsed.querySelectorAll("vsr-playground:has(pre)")].map(content.contentOf);
  })()`);
  const stories = await articleStories();
  assert.deepEqual(contents, stories);
  await close();
});

test("a figure's replicas are where its poster has them, in a column and on a phone", async () => {
  const { poster } = await import(pathToFileURL(`${dist}poster.mjs`));
  const { page, context, embed, close } = await host.post(figure("a", "steps", `<pre>${STORY}</pre>`), CALM);
  await isLive(page, "a");
  await hasFonts(embed);
  const image = await context.newPage();
  const svg = poster(`?steps#${encodeURIComponent(STORY)}`);
  await image.setContent(`<style>body>svg{position:fixed;inset:0;width:100%;height:100%}</style>${svg}`);
  const placeOf = (root, name) =>
    root
      .getByText(name, { exact: true })
      .filter({ visible: true })
      .evaluate((it) => it.getBoundingClientRect().toJSON());
  for (const width of [700, 378]) {
    await image.setViewportSize({ width, height: 440 });
    await resize(page, embed, width, 440);
    for (const name of ["R0", "R1", "R2"]) {
      const [before, live] = [await placeOf(image, name), await placeOf(embed.locator("vsr-stage"), name)];
      assert.ok(Math.hypot(before.x - live.x, before.y - live.y) < 6, JSON.stringify({ width, before, live }));
    }
  }
  await close();
});

/** A wide column, a slide and a phone. */
const PLAYER_SIZES = [
  [1000, 580],
  [720, 420],
  [374, 760],
];
const SHIFT_MAX = 8;

/** The edges of each view, at each size. */
async function viewEdges(page, embed, selector) {
  const edges = [];
  for (const [width, height] of PLAYER_SIZES) {
    await resize(page, embed, width, height);
    const views = embed.locator(selector);
    const boxes = await views.evaluateAll((all) => all.map((view) => view.getBoundingClientRect().toJSON()));
    for (const [index, box] of boxes.entries()) {
      for (const edge of ["left", "top", "right", "bottom"]) {
        edges.push({ name: `${edge} of view ${index} at ${width}x${height}`, at: box[edge] });
      }
    }
  }
  return edges;
}

/** The attributes of each player, and its number of views. */
const PLAYERS = [
  ['seed="7" replicas="5" show="cluster logs" caption="Five replicas"', 2],
  ['seed="7" show="messages charts"', 2],
  ['story="a3"', 2],
  ['story="a49" show="cluster messages logs"', 3],
  ['story="a3" show="logs" still="*logs.l51i5i1i5iR0"', 1],
  ['story="a3" show="compare"', 2],
  ['story="pull-the-plug"', 1],
];

test("a player's views are where its poster has them", async () => {
  const options = { ...CALM, viewport: { width: 1100, height: 900 } };
  for (const [attributes, count] of PLAYERS) {
    const { page, embed, close } = await host.shared(`<vsr-playground id="a" ${attributes}></vsr-playground>`, options);
    await embed.locator(attributes.includes("story") ? '#picture[data-title*=" "]' : "#picture[data-title]").waitFor();
    const before = await viewEdges(page, embed, "#picture div");
    await page.evaluate(attributes.includes("story") ? "a.step(1)" : "a.seek(1)");
    const views = "vsr-stage, vsr-timeline, vsr-logs";
    await embed
      .locator(views)
      .nth(count - 1)
      .waitFor();
    await hasFonts(embed);
    await idle(embed);
    const live = await viewEdges(page, embed, views);
    assert.equal(before.length, live.length, attributes);
    const moves = before.map(({ name, at }, index) => ({ name, by: live[index].at - at }));
    const jumps = moves.filter(({ by }) => Math.abs(by) > SHIFT_MAX);
    assert.deepEqual(jumps, [], `adjust embed/surroundings.js or card-height.mjs for ${attributes}: ${JSON.stringify(jumps)}`);
    await close();
  }
});

test("a poster stays until its figure's code has loaded and its job has ended", async () => {
  const { page, embed, close } = await host.post("", CALM);
  for (const [attributes, file, words] of [
    ['poll="22.1"', "**/app-embed-figures-*", /tick 22/],
    ['show="crashes" from="20" to="22"', "**/sim-worker-*", /crashes: all recovered/],
  ]) {
    const held = await hold(page, file);
    await write(page, figure("a", `load="0" act="20.send.c0.hi" ${attributes}`));
    await embed.locator("main.views").waitFor({ state: "attached" });
    await passFrames(page, 10);
    await expect(page.locator("#a img")).toBeVisible();
    held.release();
    await isLive(page, "a");
    const drawnAtReveal = await embed.locator("vsr-picture svg").first().textContent();
    assert.match(drawnAtReveal, words);
  }
  await close();
});

test("a poster stays until its first card is drawn, whose picture downloads beside the engine", async () => {
  const { page, embed, close } = await host.post("", CALM);
  const withCard = (line) => figure("a", "steps", `<pre># Story\n\n## Card\n\nWait: tick 300\n\n${line}</pre>`);
  const [engine, picture] = [await hold(page, ENGINE), await hold(page, "**/app-embed-card-*")];
  await write(page, withCard("Show: seed 1, seed 2"));
  await picture.requested;
  for (const { release } of [engine, picture]) release();
  await isLive(page, "a");
  const picturesAtReveal = await embed.locator("vsr-card-picture vsr-picture").count();
  assert.equal(picturesAtReveal, 1);

  const drawing = await hold(page, "**/app-embed-focus-*");
  await write(page, withCard("Subject: R0"));
  await drawing.requested;
  await embed.locator("vsr-stage[aria-busy=true]").waitFor({ state: "attached" });
  await passFrames(page, 10);
  await expect(page.locator("#a img")).toBeVisible();
  drawing.release();
  await isLive(page, "a");
  await close();
});

test("an embed plays if an attribute changes between Play and the engine's start", async () => {
  const { page, embed, close } = await host.post('<vsr-playground id="a" seed="7"></vsr-playground>');
  const engine = await hold(page, ENGINE);
  await pressPlay(embed);
  await engine.requested;
  await page.evaluate("a.seed = 8; a.caption = 'Another seed'");
  await passFrames(page, 2);
  engine.release();
  await embed.locator("vsr-embed").getByText("Another seed").waitFor();
  await page.waitForFunction("a.status?.isPlaying && a.status.tick > 0");
  await poll(() => embed.locator("vsr-app").evaluate((app) => app.link)).toMatch(/seed=8/);
  await close();
});

test("queued calls outlast the reload after a deployment", async () => {
  for (const missing of ["**/app-embed-main-*", ENGINE]) {
    const { page, embed, context } = await host.post('<vsr-playground id="a" seed="7"></vsr-playground>');
    // The frame is then of an earlier build, with a file that the host's page no longer names.
    await embed.locator("#picture svg").evaluate(() => document.querySelector("script[src]").setAttribute("src", "./assets/old.js"));
    let isReloaded = false;
    page.on("request", (request) => (isReloaded ||= request.isNavigationRequest()));
    await page.route(missing, (route) => (isReloaded ? route.continue() : route.fulfill({ status: 404 })));
    await page.evaluate("a.load('v=1&seed=9'); a.play(); a.pause(); a.seek(70)");
    await page.waitForFunction("/seed=9.*at=70/.test(a.state) && !a.status.isPlaying");
    assert.ok(isReloaded);
    await context.close();
  }
});

test("as a module, the script finds its own folder, and a host's Copy button is no part of a story", async () => {
  const { page, close } = await site.open();
  const body = `<link rel="icon" href="data:,"><script type="text/plain" src="comments/embed.js"></script>
    <script type="module" src="embed.js"></script><vsr-playground><pre>${STORY}<button>Copy</button></pre></vsr-playground>`;
  await page.route("**/post.html", (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto(`${site.url}post.html`);
  await eventually(async () => {
    const { pathname, hash } = new URL(await page.locator("iframe").getAttribute("src"));
    assert.deepEqual([pathname, decodeURIComponent(hash)], ["/embed.html", `#${STORY}`]);
  });
  await close();
});
