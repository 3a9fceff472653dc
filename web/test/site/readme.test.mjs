/** The fronts of the project: the README, the manual's index and the npm package's README. */

import { openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { whatHappenedMarkdown } from "../../pure/share/markdown.js";

const root = new URL("../../../", import.meta.url);
const read = (path) => readFileSync(new URL(path, root), "utf8");
const readme = read("README.md");

test("the README quotes what the page says about its URL", async () => {
  const [link] = /^v=1\S+/m.exec(readme);
  const page = await openPage(link);
  const [headline, table] = whatHappenedMarkdown(await page.whatHappened.current(), link, "").split("\n\n");
  const [quoted] = /^\*\*.+\*\*\n\n(\|.+\n)+/m.exec(readme);
  assert.equal(quoted, `${headline}\n\n${table}\n`);
});

test("the README links the index, and at most a dozen pages in all", () => {
  const pages = new Set(readme.match(/(?<=\]\()[\w/-]+\.(md|html)/g));
  assert.ok(pages.has("docs/index.md"));
  assert.ok(pages.size <= 12, [...pages].join(", "));
});

test("the index lists every page once", () => {
  const pagesIn = (folder) => readdirSync(new URL(folder, root)).filter((name) => name.endsWith(".md"));
  const pages = [...pagesIn("docs/"), ...pagesIn("./").map((name) => `../${name}`)];
  const rows = read("docs/index.md").match(/(?<=^\| \[.+\]\()[\w./-]+(?=\) \|)/gm);
  assert.deepEqual(["index.md", ...rows].sort(), pages.sort());
});

test("the package's README names every attribute of the manual's element", () => {
  const [, section] = /## The element(.*?)\n### /s.exec(read("docs/embedding.md"));
  const attributes = [...section.matchAll(/^\| (`[^|]*) \|/gm)].flatMap(([, names]) => names.match(/\w+/g));
  const named = new Set(read("web/README.md").match(/(?<=`)\w+(?=`)|\w+(?==")/g));
  assert.ok(attributes.length > 30);
  assert.deepEqual(
    attributes.filter((name) => !named.has(name)),
    [],
  );
});
