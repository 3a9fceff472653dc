/** The manual's search, over the built site's index, and what the docs say about a story's disabled rules. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { ManualIndex } from "../../manual/search.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";

const read = (page) => readFileSync(new URL(`../../../docs/${page}.md`, import.meta.url), "utf8");
const file = readdirSync(`${dist}assets`).find((name) => /^search-.*\.json$/.test(name));
const index = new ManualIndex(JSON.parse(readFileSync(`${dist}assets/${file}`, "utf8")));
const firstFor = (query) => index.search(query)[0];

test("every term of the glossary finds its definition first, also as a plural and in capitals", () => {
  const rows = [
    ...read("glossary")
      .replaceAll("`", "")
      .matchAll(/^\| (?!Term )(.+?) \|/gm),
  ].map(([, cell]) => cell);
  assert.ok(rows.length > 50);
  const html = readFileSync(`${dist}docs/glossary.html`, "utf8");
  for (const term of rows.flatMap((row) => row.split(", "))) {
    const plural = term.replace(/(?<=[^aeiou])y$/, "ie").replace(/(?<=s|sh)$/, "e");
    for (const query of [term, term.toUpperCase(), `${plural}s`]) {
      const { id, heading } = firstFor(query);
      assert.ok(heading.split(", ").includes(term), `${query} finds ${id}`);
      assert.ok(html.includes(`<tr id="${id.replace("glossary.html#", "")}"`), id);
    }
  }
});

test("other forms of a term, and the protocol's terms, find a definition too", () => {
  const cases = {
    "glossary.html#term-clog": ["clogged", "clogging", " Clog ", "What is a clog?", "what does clog mean"],
    "glossary.html#term-fsync": ["fsync", "fsynced", "fsync()"],
    "glossary.html#term-view-change": ["view-change", "viewchange"],
    "glossary.html#term-quiesce-phase-core": ["quiesce"],
    "protocol.html#term-nack": ["nacks"],
    "protocol.html#term-op": ["ops"],
  };
  for (const [id, queries] of Object.entries(cases)) for (const query of queries) assert.equal(firstFor(query).id, id, query);
  const ids = index.search("clog").map(({ id }) => id);
  assert.ok(ids.length > 10 && new Set(ids).size === ids.length, "the other matches follow");
  for (const query of ["", "?", "zzzz"]) assert.deepEqual(index.search(query), []);
});

test("the tutorial names every rule that Break it disables", async () => {
  const [, text, id] = /^(.*\*\*Break it\*\*.*)\n\nExample: .*\/(\w+)\.md/m.exec(read("tutorial"));
  const { rules } = (await builtInStories(dist)).find(({ name }) => name === id);
  assert.deepEqual(text.match(/\bM\d\d\b/g).sort(), rules.toSorted());
  assert.equal(text.includes("disables both"), rules.length === 2);
});
