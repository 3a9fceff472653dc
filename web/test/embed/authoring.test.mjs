/** What authors of embeds rely on: the package's posters, a host's actions, and the markup of our own examples. */

import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { ARTICLES, figuresIn } from "../../tools/figures/article.mjs";
import { dist } from "../../tools/server.mjs";
import { openPage } from "../state/node-page.mjs";

// A static import would run before `node-page.mjs` has finished.
const { actForHost } = await import("../../browser/embed/act.js");
const { poster } = await import(pathToFileURL(`${dist}poster.mjs`));

const repository = new URL("../../../", import.meta.url);
const sourceOf = (name) => readFile(new URL(`web/article/${name}`, repository), "utf8");
const figures = figuresIn((await Promise.all(ARTICLES.map(sourceOf))).join());

test("a host that sends the same setting 900 times adds one action to the link", async () => {
  const app = await openPage("v=1&replicas=5&load=0&at=100");
  for (let count = 0; count < 900; count += 1) {
    const refusal = await app.commands.send("edit", (controls) => actForHost(controls, "set.loss.100000"));
    assert.equal(refusal, "");
  }
  assert.match(app.now.link(), /&act=101\.set\.loss\.100000&/);
});

test("a poster that cannot be drawn says why at once", () => {
  assert.throws(() => poster("v=1"), /names no moment/);
  assert.throws(() => poster("?hide=log#v=1&at=5"), /no layer "log"/);
  assert.throws(() => poster("?show=summary#v=1&at=5"), /no poster of summary/);
  assert.throws(() => poster("?to=9999999#v=1"), /only the first 1,000,000 ticks/);
  assert.throws(() => poster("?steps&step=9#v=1&story=await"), /step must be 1 to 3/);
  assert.match(poster("?steps&step=2&show=executor#v=1&story=await"), /R1 loses power/);
});

test("the poster of a step shows its card's tasks or seeds", () => {
  assert.match(poster("?steps&step=2#v=1&story=await"), /class="task dropped"/);
  assert.match(poster("?steps&step=3#v=1&story=replay"), /same hash/);
});

test("the poster of two runs' messages names both seeds", () => {
  for (const url of ["?show=messages&compare=seed%3D8&to=50#v=1&seed=7", "?show=messages&to=50#v=1&seed=7&compare=seed%3D8"]) {
    assert.match(poster(url), />seed 7<.*>seed 8<.*>Prepare/);
  }
});

test("reader modes, which see no shadow DOM, get no figure's script", () => {
  assert.ok(figures.length > 10);
  for (const { markup } of figures) {
    assert.equal(markup.replace(/<pre hidden>.*<\/pre>|<[^>]*>/gs, "").trim(), "");
  }
});

test("the articles use only documented attributes", async () => {
  const manual = await readFile(new URL("docs/embedding.md", repository), "utf8");
  assert.ok(figures.length > 10);
  for (const { attributes } of figures) {
    for (const name of Object.keys(attributes)) assert.ok(name === "id" || name === "figure" || manual.includes(`\`${name}\``), name);
  }
});

test("every element in the documentation has content for readers without scripts", async () => {
  const manual = (await readdir(new URL("docs/", repository))).filter((name) => name.endsWith(".md")).map((name) => `docs/${name}`);
  let count = 0;
  for (const path of ["README.md", "web/README.md", ...manual]) {
    // Code spans only name the element.
    const text = (await readFile(new URL(path, repository), "utf8")).replace(/`<vsr-playground[^`]*`/g, "");
    for (const [example] of text.matchAll(/<vsr-playground.*?(<\/vsr-playground>|\/>)/gs)) {
      assert.match(example, /slot="fallback"|<pre>|<p>/, path);
      count += 1;
    }
  }
  assert.ok(count > 10);
});
