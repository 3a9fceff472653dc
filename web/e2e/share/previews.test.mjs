/** Link previews, and the URLs that Share makes: where they start, and which site they name. */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { isLocal, parseSiteAddress } from "../../pure/share/address.js";
import { dist } from "../../tools/server.mjs";
import { builtInChallenges, builtInStories } from "../../tools/story-files.mjs";
import { openSite } from "../harness.mjs";
import { openEmbedTab } from "../host-page.mjs";
import { Person } from "../person.mjs";

const root = await mkdtemp(join(tmpdir(), "vsr-previews-"));
await symlink(dist, join(root, "vsr"));
const host = await openSite({ root });
const site = { ...host, url: `${host.url}vsr/` };
after(async () => {
  await host.close();
  await rm(root, { recursive: true });
});

/** @param {Person} person */
const urlField = ({ page }) => page.getByRole("textbox", { name: "URL", exact: true });

/** @param {Person} person */
async function share(person) {
  await person.button("Share").click();
  const url = await urlField(person).inputValue();
  await person.button("Close").click();
  return url;
}

test("without scripts, each story, challenge and experiment has its own title, description and PNG", async () => {
  const builtIn = { story: await builtInStories(dist), challenge: await builtInChallenges(dist), experiment: READY_EXPERIMENTS };
  const seen = new Set();
  for (const [kind, items] of Object.entries(builtIn)) {
    for (const { name, title, hook } of items) {
      const url = `${site.url}${kind}/${name}.html`;
      const html = await (await fetch(url)).text();
      const meta = (/** @type {string} */ key) =>
        new RegExp(`"og:${key}" content="([^"<]+)"`).exec(html)?.[1]?.replace(/&#(\d+);/g, (_, code) => String.fromCharCode(code)) ??
        assert.fail(`${url}: ${key}`);
      assert.ok(meta("title").endsWith(title), url);
      assert.equal(meta("description"), hook);
      const png = Buffer.from(await (await fetch(new URL(meta("image"), url))).arrayBuffer());
      assert.deepEqual([png.toString("latin1", 1, 4), png.readUint32BE(16), png.readUint32BE(20)], ["PNG", 1200, 627], url);
      for (const part of [meta("title"), createHash("sha256").update(png).digest("hex")]) assert.ok(!seen.has(part) && seen.add(part), url);
    }
  }
  assert.ok(seen.size > 200);

  const { page, close } = await site.open({ javaScriptEnabled: false });
  await page.goto(`${site.url}story/kill9.html`);
  await page.getByRole("heading", { name: "kill -9 hides a missing fsync" }).waitFor();
  await page.getByRole("link", { name: "Open in VSR Playground" }).click();
  assert.match(page.url(), /\/vsr\/index\.html#v=1.*story=kill9/);
  await close();
});

test("the manual's pages have previews, and the notices say where to get MPL code", async () => {
  const read = async (/** @type {string} */ path) => (await fetch(site.url + path)).text();
  const html = await read("docs/presenting.html");
  for (const tag of ['title" content="Presenting', 'description" content="Full screen', 'image" content="../preview.png'])
    assert.ok(html.includes(`og:${tag}`), tag);
  assert.match(await read("THIRD-PARTY-NOTICES.txt"), /mediabunny \(MPL-2.0\)\nSource code: https:\/\/github.com\/Vanilagy\/mediabunny, version/);
});

test("a preview page opens its run, and Share uses it until the run is changed", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await page.goto(`${site.url}experiment/durability.html`);
  await page.getByText(READY_EXPERIMENTS.find(({ name }) => name === "durability")?.answer ?? "").waitFor();
  assert.match(await share(person), /\/vsr\/experiment\/durability\.html\?view=experiment&vary=/);

  await page.goto(`${site.url}challenge/failover.html?theme=dark#_=_`);
  await page.getByRole("heading", { name: "Trigger a failover" }).waitFor();
  assert.equal(await page.locator("html").getAttribute("data-theme"), "dark");
  assert.match(await share(person), /\/vsr\/challenge\/failover\.html.*challenge=failover$/);

  await page.goto(`${site.url}story/a5.html`);
  await page.getByRole("heading", { name: "Split brain" }).waitFor();
  await person.open("v=1&story=a5&at=100", "?view=messages");
  const url = await share(person);
  assert.match(url, /\/vsr\/story\/a5\.html\?view=messages#.*&at=100&.*hash=/);
  await page.goto(url);
  await person.at(100);
  assert.equal(page.url(), url.replace("story/a5.html", "index.html"));

  for (const changed of ["story=a5&seed=8", "story=a5&mutations=M01", "story=a5&act=5.crash.2&at=10", "challenge=failover&act=60.crash.0&at=70", "seed=211"]) {
    await person.visit(`v=1&${changed}`);
    assert.equal(new URL(await share(person)).pathname, "/vsr/index.html", changed);
  }
  await person.close();
});

test("a recipient can start just before the fault, and sees it happen", async () => {
  const sender = await Person.calm(site);
  await sender.open("v=1&seed=7&act=100.crash.2_150.restart.2_300.crash.0&at=900");
  await sender.button("Share").click();
  const start = sender.page.getByLabel("Start at");
  await start.waitFor();
  const labels = ["This moment: tick 900", "Just before the last fault: R0 crashed", "Just before the first fault: R2 crashed", "The beginning"];
  assert.deepEqual(await start.locator("option").allInnerTexts(), labels);
  await start.selectOption({ index: 3 });
  assert.doesNotMatch(await urlField(sender).inputValue(), /at=|hash=/);
  await start.selectOption({ index: 1 });
  const recipient = await Person.calm(site);
  await recipient.page.goto(await urlField(sender).inputValue());
  await sender.close();
  await recipient.at(280);
  await recipient.replica(0, "primary").waitFor();
  await recipient.button("Play").click();
  await recipient.replica(0, "crashed").waitFor();
  await recipient.close();
});

test("on a local server Share warns, and remembers the public address for URLs and embed code", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&story=a5&at=10");
  const code = await openEmbedTab(page);
  await page.getByText(/Other people cannot reach 127\.0\.0\.1/).waitFor();
  const field = page.getByLabel("Public address");
  await field.fill("my blog");
  await page.getByText("That is not a web address.").waitFor();
  await field.fill("/vsr/");
  assert.match(await code(), /^<iframe src="\/vsr\/embed\.html.*href="\/vsr\/story\/a5\.html#/);
  await field.fill("example.org/lab");
  assert.match(await code(), /^<iframe src="https:\/\/example\.org\/lab\/embed\.html.*href="https:\/\/example\.org\/lab\/story\/a5\.html#/);
  await page.getByLabel("Format").selectOption("element");
  assert.match(await code(), /^<script src="https:\/\/example\.org\/lab\/embed\.js">(?!.*127\.0)/s);
  await page.frameLocator('iframe[title="Preview"]').getByRole("button", { name: "Play" }).waitFor();
  await person.share("Clip");
  await page.getByRole("button", { name: "Copy Markdown", disabled: false }).waitFor();
  assert.match(await page.getByLabel("Markdown").inputValue(), /\]\(https:\/\/example\.org\/lab\/#v=1/);
  await page.reload();
  await person.at(10);
  assert.match(await share(person), /^https:\/\/example\.org\/lab\/story\/a5\.html#/);
  await person.close();
});

test("local and public addresses are told apart, however they are typed", () => {
  for (const name of ["localhost:8080", "127.0.0.1", "[::1]:81", "0.0.0.0", "192.168.1.4", "172.20.0.1", "10.1.1.1", "laptop", "mac.local", "a.localhost"])
    assert.ok(isLocal(`http://${name}/`), name);
  for (const name of ["example.org", "10.example.org", "172.32.0.1", "[2001:db8::1]", "local.example.org"]) assert.ok(!isLocal(`http://${name}/`), name);
  for (const text of [
    "example.org/vsr",
    " <HTTPS://Example.org/vsr/> ",
    "https://example.org/vsr/index.html#v=1",
    "https://me:secret@example.org/vsr/story/a1.html?x",
  ])
    assert.equal(parseSiteAddress(text), "https://example.org/vsr/", text);
  for (const text of ["/vsr", "/vsr/embed.js", "/.//vsr/"]) assert.equal(parseSiteAddress(text), "/vsr/", text);
  for (const text of ["", "//example.org", "/a b", "./vsr", "javascript:alert(1)", "ftp://example.org", "https:/example.org", "a b"])
    assert.equal(parseSiteAddress(text), null, text);
});
