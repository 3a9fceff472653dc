/**
 * The journey that `.github/workflows/pages.yml` takes on the site that it is about to upload. It must change no file
 * there, and need no other build.
 */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { unzipSync } from "fflate";
import { dist, serve } from "../../tools/server.mjs";
import { poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { openEmbedTab, pressPlay, replica } from "../host-page.mjs";
import { Person, QUICK } from "../person.mjs";

const CRASHED = "v=1&seed=7&act=101.crash.0&at=120";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("a visitor opens the site, crashes the primary, and shares the failover", async () => {
  const person = await Person.calm(site);
  await person.page.goto(site.url);
  await person.replica(0).waitFor();
  await person.open(`v=1&seed=7&${QUICK}&at=204`);
  await person.replica(0, "primary, view 0").click();
  await person.acts(person.button("Crash replica 0"));
  await person.playUntil(person.replica(1, "primary, view 1"));
  const friend = await Person.calm(site);
  await friend.open((await person.place()).link);
  await friend.page.getByText("verified", { exact: true }).waitFor();
  await friend.replica(1, "primary, view 1").waitFor();
  await Promise.all([person.close(), friend.close()]);
});

test("Share offers the copy for embeds, which plays on another site", async (context) => {
  const author = await Person.calm(site);
  await author.open(CRASHED);
  const readCode = await openEmbedTab(author.page);
  await author.page.getByLabel("Address of your copy").fill("/vsr/");
  await poll(readCode).toMatch(/^<iframe src="\/vsr\/embed\.html/);
  const code = await readCode();
  const link = author.page.getByRole("link", { name: "download the copy for embeds" });
  const [download] = await Promise.all([author.page.waitForEvent("download"), link.click()]);
  const files = unzipSync(readFileSync(await download.path()));
  await author.close();

  const root = mkdtempSync(join(tmpdir(), "vsr-blog-"));
  context.after(() => rmSync(root, { recursive: true }));
  const post = `<!doctype html><meta charset="utf-8">${code}`;
  for (const [path, content] of Object.entries({ ...files, "index.html": post })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
  const blog = await serve({ root });
  context.after(() => blog.close());
  const page = await site.browser.newPage({ reducedMotion: "reduce" });
  await page.goto(blog.url);
  const embed = page.frameLocator("iframe");
  await pressPlay(embed);
  await replica(embed, 0, "crashed").waitFor();
  await page.close();
});

test("a URL of each earlier epoch that the site has opens in its own build", async () => {
  const { page, close } = await site.open({ reducedMotion: "reduce" });
  const current = Number(/epoch=(\d+)/.exec(JSON.parse(readFileSync(join(dist, "stories.json"), "utf8"))[0].link)[1]);
  const folders = existsSync(join(dist, "v")) ? readdirSync(join(dist, "v")) : [];
  for (const epoch of folders.filter((name) => Number(name) < current)) {
    await page.goto("about:blank");
    await page.goto(`${site.url}#${CRASHED}&epoch=${epoch}`);
    await replica(page.frameLocator(`iframe[src*="/v/${epoch}/"]`), 0, "crashed").waitFor();
  }
  await close();
});
