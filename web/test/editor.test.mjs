/** Draft storage and completion in the story editor. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { completionsFor } from "../pure/editor/completion.js";
import { composeStory } from "../pure/editor/compose.js";
import { Drafts } from "../state/editor/drafts.js";

/** Node 20 has no localStorage. @returns {Storage} */
function memoryStorage(limit = 1000) {
  /** @type {any} */
  const storage = Object.create({
    getItem: (/** @type {string} */ key) => storage[key] ?? null,
    removeItem: (/** @type {string} */ key) => delete storage[key],
    setItem(/** @type {string} */ key, /** @type {string} */ value) {
      if (value.length > limit) throw new DOMException("", "QuotaExceededError");
      storage[key] = value;
    },
  });
  return storage;
}

/** @param {Drafts} drafts */
const texts = (drafts) => drafts.list().map(({ text }) => text).sort();

test("two tabs that edit one draft keep both versions", () => {
  const storage = memoryStorage();
  const [one, two] = [new Drafts(() => storage), new Drafts(() => storage)];
  const draft = one.create("a");
  assert.deepEqual(two.create("a"), draft);
  const [first, second] = [one.save(draft, "ab"), two.save(draft, "ac")];
  one.save(first, "abb");
  one.delete(second.id);
  two.save(second, "acc");
  assert.deepEqual(texts(one), ["abb", "acc"]);
});

test("a draft that does not fit stays in memory, and is stored once it fits", () => {
  const storage = memoryStorage(60);
  storage.setItem("vsr-draft:damaged", "{");
  const drafts = new Drafts(() => storage);
  const draft = drafts.save(drafts.create("a"), "b".repeat(99));
  assert.equal(drafts.failure(draft.id), "full");
  assert.deepEqual([texts(drafts), texts(new Drafts(() => storage))], [[draft.text], ["a"]]);
  drafts.save(draft, "c");
  assert.deepEqual([drafts.hasUnsaved, texts(drafts)], [false, ["c"]]);
});

test("a run with more actions than fit in a URL ends early, and skips none before that", () => {
  const summary = { phase: /** @type {const} */ ("available"), view: 0, primary: 0, members: [], down: [], commit: 0, writes: [], read: null, violations: [], narration: "" };
  const moments = Array.from({ length: 2000 }, (_, tick) => ({ tick, actions: [{ tick, action: "send.c0.hello", words: "C0 sends" }], expectation: "", summary, cards: [] }));
  const { markdown, end } = composeStory("seed=1", moments);
  const script = markdown.match(/a1\.send\S+/g) ?? [];
  assert.equal(script.length, end);
  assert.ok(end > 800 && script.join("_").length < 16_000);
  assert.equal(markdown.match(/^## /gm)?.length, 24);
});

test("completions depend on the place in the line", () => {
  const terms = (/** @type {string} */ label) => [{ label, detail: "" }];
  const settings = [{ label: "jitter", detail: "", values: ["no", "yes"], live: true }, { label: "seed", detail: "", values: [], live: false }];
  const vocabulary = { verbs: terms("crash.2"), conditions: terms("r1-up"), goals: terms("lost-write"), tools: terms("clog"), rules: terms("M01"), messages: terms("Commit"), fields: terms("Goal"), levels: terms("beginner"), settings };
  for (const [before, ...expected] of [
    ["    heal cr", "cr", "when-", "a10.", "crash.2"],
    ["    when-primary.meta.cr", "cr", "crash.2"],
    ["    5.crash.0", "crash.0"],
    ["    a5.expect-not-r2-", "r2-", "r2-up"],
    ["    set.j", "j", "jitter."],
    ["    hold.0to1.Prepare-C", "C", "Commit"],
    ["Settings: `load=0&s", "s", "jitter=", "seed="],
    ["Settings: `jitter=", "", "no", "yes"],
    ["Settings: mutations=M03-M", "M", "M01"],
    ["go", "go", "Goal: "],
    ["Goal: r1-up and l", "l", "lost-write", "r1-up"],
  ]) {
    const found = completionsFor(before, before.startsWith(" ") ? "code" : "header", vocabulary);
    assert.deepEqual([found?.typed, ...(found?.options.map(({ label }) => label) ?? [])], expected, before);
  }
  assert.equal(completionsFor("Go", "card", vocabulary), null);
});
