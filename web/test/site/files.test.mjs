/** The built site's static files, served under a sub-path: link previews, the manual's links, and asset names. */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { CASES } from "../../e2e/shell/view-cases.mjs";
import { READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { GLOSSARY, termUrl } from "../../pure/help/glossary.js";
import { dist, serve } from "../../tools/server.mjs";
import { builtInChallenges, builtInStories } from "../../tools/story-files.mjs";

const root = await mkdtemp(join(tmpdir(), "vsr-files-"));
await symlink(dist, join(root, "vsr"));
const site = await serve({ root });
const base = `${site.url}vsr/`;
after(async () => {
  await site.close();
  await rm(root, { recursive: true });
});

async function deadLinks(urls) {
  const dead = [];
  /** Many links differ only in their anchor. */
  const pages = new Map();
  for (const url of new Set(urls)) {
    const [page] = url.split("#");
    if (!pages.has(page)) {
      const response = await fetch(page);
      pages.set(page, { ok: response.ok, text: await response.text() });
    }
    const { ok, text } = pages.get(page);
    const id = decodeURIComponent(new URL(url).hash.slice(1));
    const isAnchor = id !== "" && !id.startsWith("v=1");
    if (!ok || (isAnchor && !text.includes(` id="${id}"`))) dead.push(url);
  }
  return dead;
}

test("every docs page is in the manual, and no link is dead", async () => {
  const sources = (await readdir(new URL("../../../docs/", import.meta.url))).filter((name) => name.endsWith(".md"));
  const pages = ["readme.md", "architecture.md", "changelog.md", "contributing.md", ...sources].map((name) => `${base}docs/${name.replace(/md$/, "html")}`);
  const urls = [...pages, ...Object.keys(GLOSSARY).map((term) => base + termUrl(term))];
  for (const page of pages) {
    const html = await (await fetch(page)).text();
    assert.doesNotMatch(html, /<t[hd] style=/, `the content security policy blocks the styles in ${page}`);
    urls.push(...[...html.matchAll(/ (?:href|src)="([^"]+)"/g)].map(([, url]) => new URL(url, page).href));
  }
  assert.ok(urls.length > 500);
  const dotfile = urls.find((url) => url.startsWith(`${base}docs/.`));
  assert.equal(dotfile, undefined, "some hosts do not serve dotfiles");
  const dead = await deadLinks(urls.filter((url) => url.startsWith(site.url)));
  assert.deepEqual(dead, []);
});

test("no heading takes an id that the site's styles select", async () => {
  const styles = await readFile(new URL("../../style.css", import.meta.url), "utf8");
  const styled = new Set(styles.match(/(?<=#)[\w-]+/g));
  const pages = (await readdir(join(dist, "docs"))).filter((name) => name.endsWith(".html"));
  assert.ok(styled.size > 0 && pages.length > 10);
  for (const page of pages) {
    const html = await readFile(join(dist, "docs", page), "utf8");
    for (const [, id] of html.matchAll(/<h\d id="([^"]+)"/g)) assert.ok(!styled.has(id), `rename ${page}#${id}`);
  }
});

test("without scripts, each story, challenge and experiment has its own title, description and PNG", async () => {
  const builtIn = { story: await builtInStories(dist), challenge: await builtInChallenges(dist), experiment: READY_EXPERIMENTS };
  const seen = new Set();
  for (const [kind, items] of Object.entries(builtIn)) {
    for (const { name, title, hook } of items) {
      const url = `${base}${kind}/${name}.html`;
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
});

test("the manual's pages have previews, and the notices say where to get MPL code", async () => {
  const read = async (/** @type {string} */ path) => (await fetch(base + path)).text();
  const html = await read("docs/presenting.html");
  for (const tag of ['title" content="Presenting', 'description" content="Full screen', 'image" content="../preview.png'])
    assert.ok(html.includes(`og:${tag}`), tag);
  const notices = await read("THIRD-PARTY-NOTICES.txt");
  assert.match(notices, /mediabunny \(MPL-2.0\)\nSource code: https:\/\/github.com\/Vanilagy\/mediabunny, version/);
});

test("the site has fewer than 1,000 files, and only the assets may be cached for good", async () => {
  const entries = await readdir(dist, { recursive: true, withFileTypes: true });
  const files = entries.filter((it) => it.isFile()).map((it) => join(it.parentPath ?? it.path, it.name));
  const { length } = files.filter((file) => !file.startsWith(join(dist, "v/")));
  assert.ok(length < 1000, `${length} files`);
  for (const name of await readdir(join(dist, "assets"))) assert.match(name, /-([a-f\d]{10}|[A-Z\d]{8})(\.|$)/);
  assert.ok(files.includes(join(dist, "404.html")));
});

test("the browser's cases cover every view parameter of the manual", async () => {
  const manual = await readFile(new URL("../../../docs/links.md", import.meta.url), "utf8");
  const [, section] = /## View parameters(.*?)\n## /s.exec(manual);
  const documented = [...section.matchAll(/^\| (`[^|]*) \|/gm)].flatMap(([, names]) => names.match(/\w+/g));
  const covered = ["theme", ...CASES.flatMap(([query]) => [...new URLSearchParams(query).keys()])];
  assert.deepEqual(new Set(covered), new Set(documented));
});
