/** The built site's story files, and the page's handling of story text. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { isTitled, readingMs } from "../../pure/story/playback.js";
import { parseSources } from "../../pure/story/sources.js";
import { decodeText } from "../../pure/text-encoding.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories, storyParser } from "../../tools/story-files.mjs";

const stories = await builtInStories(dist);

test("the engine module contains neither the parser nor story text", async () => {
  const [engine, parser] = [await readFile(`${dist}sim-wasm_bg.wasm`), await readFile(`${dist}story-wasm_bg.wasm`)];
  assert.deepEqual([engine.includes("invalid front matter"), parser.includes("invalid front matter")], [false, true]);
  assert.ok(!engine.includes(`# ${stories[0]?.title}`));
});

test("the error of a text that is no story has its line, if it has one", async () => {
  const { glue } = await storyParser(dist);
  const lines = ["# Title\n\nText\n\n\ufffd\n", "Only prose, about line 7"].map((text) => JSON.parse(glue.story_error_line(text)));
  assert.deepEqual(lines, [5, null]);
});

test("sources in docs/ link to existing sections of the manual", async () => {
  const sources = new Set(stories.flatMap((story) => story.sources).filter((source) => source.startsWith("docs/")));
  assert.ok(sources.size > 0);
  for (const source of sources) {
    const [page, anchor] = parseSources(source)[0]?.url?.split("#") ?? [];
    const html = await readFile(`${dist}${page}`, "utf8");
    if (source.includes("section")) assert.ok(html.includes(`id="${anchor}"`), source);
  }
  assert.deepEqual(parseSources("[Rules](docs/rules.md#m08)"), [{ label: "Rules", url: "docs/rules.html#m08" }]);
  assert.equal(parseSources("TigerBeetle, docs/internals/vsr.md")[0]?.url, null);
});

test("every form of title that the parser accepts is recognised when pasted", async () => {
  const { read } = await storyParser(dist);
  for (const text of [
    "T\n=\n\nCard\n--\n",
    "---\ntitle: T\n---\n# Card",
    "+++\ntitle = 'T'\n+++\n# Card",
    "<!-- c -->\n# T\n## Card",
    "#T\r##Card",
    "> # T\n> ## Card",
  ]) {
    assert.deepEqual([read(text).title, isTitled(text)], ["T", true], text);
  }
});

test("a byte order mark decides a file's encoding, then valid UTF-8, and Windows-1252 gets a notice", () => {
  const text = "# “Café”";
  const utf16 = () => Buffer.from(`\ufeff${text}`, "utf16le");
  const unmarked = [utf16().subarray(2), utf16().swap16().subarray(2)];
  for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`), utf16(), utf16().swap16(), ...unmarked]) {
    assert.equal(decodeText(bytes, assert.fail), text);
  }
  let notices = 0;
  const legacy = decodeText(Buffer.from("# \x93Caf\xe9\x94", "latin1"), () => (notices += 1));
  assert.deepEqual([legacy, notices], [text, 1]);
});

test("a damaged or binary file is refused", () => {
  const damaged = [Buffer.from("\xef\xbb\xbf# Caf\xe9", "latin1"), Buffer.from("\ufeff# Café", "utf16le").subarray(0, -1)];
  for (const bytes of [...damaged, Buffer.from("504b0304140006", "hex")]) {
    assert.equal(decodeText(bytes, assert.fail), null, bytes.toString("hex"));
  }
});

test("two Chinese characters take as long to read as a word", () => {
  const time = (/** @type {string} */ text) => readingMs({ title: "", text, answers: [], after_actions: 0 });
  assert.equal(time("副本".repeat(30)), time("word ".repeat(30)));
});
