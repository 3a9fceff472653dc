/** The site under a sub-path of other hosts, before and after a redeploy that deletes the old files. Playwright's routes would turn the HTTP cache off. */

import assert from "node:assert/strict";
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { dist, serve } from "../../tools/server.mjs";
import { embedCopy } from "../../tools/site/embed-copy.mjs";
import { expect } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { frameOf, openEmbedTab, pressPlay, replica } from "../host-page.mjs";
import { HOSTS } from "./hosts.mjs";

const scratch = await mkdtemp(join(tmpdir(), "vsr-hosts-"));
const site = await openSite();
after(() => Promise.all([site.close(), rm(scratch, { recursive: true })]));

const isCurrent = (path) => path !== join(dist, "v");
const filesIn = async (folder) =>
  (await readdir(folder, { recursive: true, withFileTypes: true })).filter((it) => it.isFile()).map((it) => join(it.parentPath ?? it.path, it.name));

/** Turns the site into a later build, in which every asset has another name. */
async function redeploy(folder) {
  const names = await readdir(join(folder, "assets"));
  const pattern = new RegExp(names.map((name) => name.replaceAll(".", "\\.")).join("|"), "g");
  const renamed = (name) => name.replace(/(\.|$)/, "2$1");
  for (const name of names) await rename(join(folder, "assets", name), join(folder, "assets", renamed(name)));
  for (const file of await filesIn(folder)) if (/\.(js|html)$/.test(file)) await writeFile(file, (await readFile(file, "utf8")).replace(pattern, renamed));
}

/** A post on another origin. */
async function openBlog(context, posts) {
  const root = await mkdtemp(join(scratch, "blog-"));
  const write = (name, html) => writeFile(join(root, name), `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">${html}`);
  for (const [name, html] of Object.entries(posts)) await write(name, html);
  const blog = await serve({ root });
  context.after(blog.close);
  return { url: blog.url, write };
}

const FIGURE = '<vsr-playground figure load="0" to="30" link="v=1" act="20.crash.2"></vsr-playground>';
const story = (page) => page.getByRole("heading", { name: "Split brain" }).waitFor();

for (const name of sized(["a CDN that ignores queries"], Object.keys(HOSTS))) {
  sweep(`${name} serves the page, a shared story and a figure, also after a redeploy`, async (context) => {
    const root = await mkdtemp(join(scratch, "host-"));
    await cp(dist, join(root, "vsr"), { recursive: true, filter: isCurrent });
    // Browsers keep old files for a long time without asking.
    for (const file of await filesIn(root)) await utimes(file, 1e9, 1e9);
    const host = await HOSTS[name](root, scratch);
    context.after(host.close);
    const url = `${host.url}vsr/`;
    const front = name.includes("without folder") ? `${url}index.html` : url;
    const script = `<script src="${url}embed.js"></script>`;
    const blog = await openBlog(context, { "figure.html": script + FIGURE, "player.html": `${script}<vsr-playground story="a3"></vsr-playground>` });
    const newReader = async () => {
      const reader = await site.browser.newContext({ reducedMotion: "reduce" });
      context.after(() => reader.close());
      return reader;
    };
    const visit = async (reader, address) => {
      const page = await reader.newPage();
      await page.goto(address);
      return page;
    };
    const showsFigure = async (page) => {
      const figure = page.frameLocator("iframe");
      await figure.locator("main.views[inert]").getByText("crashed").waitFor();
    };

    const [reader, returning] = [await newReader(), await newReader()];
    const tab = await visit(reader, `${url}story/a5.html`);
    await story(tab);
    await showsFigure(await visit(reader, `${blog.url}figure.html`));
    const player = await visit(reader, `${blog.url}player.html`);
    await frameOf(player).getByRole("img").first().waitFor();
    // This reader has the pages in their cache, but only some of the files that those name.
    await frameOf(await visit(returning, `${blog.url}player.html`))
      .getByRole("img")
      .first()
      .waitFor();
    const early = await visit(returning, `${front}#v=1&at=5`);
    await early.waitForFunction(() => document.querySelector("vsr-app").tick === 5);
    await early.close();

    await redeploy(join(root, "vsr"));
    host.invalidate?.();

    await tab.evaluate("window.isOld = true");
    await tab.getByRole("button", { name: "Share", exact: true }).click();
    await tab.waitForFunction(() => !window.isOld);
    await story(tab);
    await openEmbedTab(tab);
    await tab.getByRole("tab", { name: "Figure" }).click();
    await tab.getByLabel("Format").selectOption("html");
    const code = tab.getByLabel("Code", { exact: true });
    await expect(code).toHaveValue(/^<iframe/);
    await blog.write("frame.html", await code.inputValue());
    await (await visit(reader, `${blog.url}frame.html`)).frameLocator("iframe").getByRole("slider", { name: "Steps" }).waitFor();

    await player.bringToFront();
    await pressPlay(frameOf(player));
    await replica(frameOf(player), 0).waitFor();
    const [opened] = await Promise.all([reader.waitForEvent("page"), frameOf(player).getByRole("link", { name: "Open in the playground" }).click()]);
    await opened.getByRole("article", { name: "Story" }).waitFor();

    await story(await visit(returning, `${front}#v=1&story=a5`));
    await showsFigure(await visit(returning, `${blog.url}figure.html`));
    await showsFigure(await visit(reader, `${blog.url}figure.html`));
    await story(await visit(reader, `${url}story/a5.html`));
    if (name === "serve" || name === "nginx") await story(await visit(await newReader(), `${host.url}vsr#v=1&story=a5`));
  });
}

test("the copy for embeds only is small, and runs every view without a missing file", async (context) => {
  const files = embedCopy(dist);
  const bytes = files.reduce((sum, file) => sum + file.bytes.length, 0);
  context.diagnostic(`${files.length} files, ${bytes} bytes`);
  assert.ok(files.length < 100 && bytes < 4e6);
  const root = await mkdtemp(join(scratch, "small-"));
  for (const file of files) {
    await mkdir(join(root, "vsr", file.path, ".."), { recursive: true });
    await writeFile(join(root, "vsr", file.path), file.bytes);
  }
  const embeds = [
    ['figure steps story="await" show="executor"', "vsr-picture:has(.lane)"],
    ['story="a3" show="cluster logs messages charts clients summary" table="disk" follow="2" at="90"', "vsr-entry-card"],
    ['challenge="lose-hi"', "vsr-card .copies"],
    ['vary="replicas=3" seeds="2" ticks="100"', "vsr-distribution"],
    ['bug="retry"', "vsr-plant"],
  ];
  await writeFile(join(root, "index.html"), '<!doctype html><link rel="icon" href="data:,"><script src="vsr/embed.js"></script><body>');
  const small = await openSite({ root });
  context.after(small.close);
  const { page, close } = await small.open({ reducedMotion: "reduce" });
  await page.goto(small.url);
  for (const [attributes, element] of embeds) {
    await page.evaluate((html) => {
      document.body.innerHTML = html;
    }, `<vsr-playground ${attributes}></vsr-playground>`);
    if (!attributes.startsWith("figure")) await pressPlay(frameOf(page));
    await frameOf(page).locator(`${element}:defined`).waitFor({ state: "attached" });
    if (element === "vsr-entry-card") {
      await frameOf(page).getByRole("button", { name: "The rule and its code" }).first().click();
      await frameOf(page).getByRole("group", { name: "Source code" }).waitFor();
    }
    await frameOf(page).locator(".lazy").first().waitFor({ state: "detached" });
    await expect(frameOf(page).getByRole("link", { name: "Open in the playground" })).toHaveCount(0);
  }
  await page.goto(`${small.url}vsr/`);
  await page.getByText("It lacks").waitFor();
  await close();
});
