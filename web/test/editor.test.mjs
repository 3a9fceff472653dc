/** Draft storage, generated scripts and completion in the story editor. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { completionsFor } from "../pure/editor/completion.js";
import { scriptOf } from "../pure/editor/compose.js";
import { recognizerOf } from "../pure/editor/old-captions.js";
import { Drafts } from "../state/editor/drafts.js";
import { dist } from "../tools/server.mjs";
import { storyParser } from "../tools/story-files.mjs";

const { sentences: EXAMPLES } = JSON.parse((await storyParser(dist)).glue.vocabulary());
const isGeneratedWording = recognizerOf(EXAMPLES);
const EPOCH = 10;
const story = (name) => `# ${name}\n\n${Array.from({ length: 40 }, (_, index) => name + index).join(" ")}`;
const texts = (records) => records.map(({ text }) => text);

/** Node's own localStorage needs a file. */
function browser(quota = Number.POSITIVE_INFINITY) {
  const storage = Object.create({
    getItem: (key) => storage[key] ?? null,
    removeItem: (key) => delete storage[key],
    setItem(key, value) {
      if (Object.values({ ...storage, [key]: value }).join("").length > self.quota) throw new DOMException("", "QuotaExceededError");
      storage[key] = value;
    },
  });
  const self = {
    storage,
    quota,
    now: 0,
    tab: () =>
      new Drafts(
        () => storage,
        () => ++self.now,
      ),
  };
  return self;
}

test("two tabs that edit one draft keep both texts", () => {
  const { tab } = browser();
  const [one, two] = [tab(), tab()];
  const draft = one.create("a", EPOCH);
  assert.deepEqual(two.create("a", EPOCH), draft);
  const [first, second] = [one.save(draft, "ab"), two.save(draft, "ac")];
  one.save(first, "abb");
  one.delete(second);
  two.reconcile(second);
  assert.equal(two.failure(second.id), "deleted");
  two.save(second, "acc");
  assert.deepEqual(texts(one.list()), ["acc", "abb"]);
});

test("text that only another tab still shows becomes a version", () => {
  const { tab } = browser();
  const [one, two] = [tab(), tab()];
  const draft = one.create(story("a"), EPOCH);
  one.save(draft, `${draft.text}!`);
  assert.deepEqual(one.versions(draft.id), []);
  two.reconcile(draft);
  assert.deepEqual(texts(one.versions(draft.id)), [draft.text]);
});

test("a held Backspace keeps the whole text, once", () => {
  const drafts = browser().tab();
  let draft = drafts.create(story("a"), EPOCH);
  while (draft.text.length > 5) draft = drafts.save(draft, draft.text.slice(0, -1));
  assert.deepEqual(texts(drafts.versions(draft.id)), [story("a")]);
});

test("minor versions are thinned out, replaced stories never, and Undo brings both back", () => {
  const page = browser();
  const drafts = page.tab();
  const stories = Array.from({ length: 10 }, (_, index) => story(`s${index}x`));
  let draft = drafts.create("", EPOCH);
  for (const text of stories) {
    draft = drafts.save(draft, text);
    for (let word = 0; word < 20; word += 1) {
      page.now += 5000;
      draft = drafts.save(draft, `${draft.text} more`);
    }
  }
  const versions = texts(drafts.versions(draft.id));
  assert.equal(versions.length, 50);
  for (const text of stories.slice(0, -1)) assert.ok(versions.includes(text + " more".repeat(20)), text);
  const undo = drafts.delete(draft);
  assert.deepEqual(Object.keys(page.storage), []);
  undo();
  assert.deepEqual(texts(drafts.versions(drafts.list()[0].id)), versions);
});

test("at any quota, a stored story is not overwritten before it is stored as a version", () => {
  const outcomes = new Set();
  for (let quota = 250; quota < 900; quota += 10) {
    const page = browser(quota);
    page.storage["vsr-draft:damaged"] = "{";
    const drafts = page.tab();
    const draft = drafts.save(drafts.create(story("a"), EPOCH), story("bb"));
    const everything = (tab) => texts([...tab.list(), ...tab.versions(draft.id)]);
    assert.ok(everything(page.tab()).includes(story("a")), `quota ${quota}`);
    assert.equal(everything(page.tab()).includes(story("bb")), drafts.failure(draft.id) === null);
    outcomes.add(drafts.failure(draft.id));
    page.quota = 2000;
    drafts.save(draft, draft.text);
    assert.deepEqual([drafts.hasUnsaved, everything(page.tab())], [false, [story("bb"), story("a")]]);
  }
  assert.deepEqual([...outcomes], ["full", null]);
});

test("a full storage gives up minor versions for the draft", () => {
  const page = browser(1500);
  const drafts = page.tab();
  let draft = drafts.save(drafts.create(story("a"), EPOCH), story("b"));
  for (let word = 0; word < 30; word += 1) {
    page.now += 5000;
    draft = drafts.save(draft, `${draft.text} more`);
  }
  assert.equal(drafts.hasUnsaved, false);
  assert.ok(texts(page.tab().versions(draft.id)).includes(story("a")));
});

/** A story of about 60 kB that shares no word with another. */
const longStory = (name) => `# ${name}\n\n${`${name}-`.padEnd(599, "x").concat(" ").repeat(100)}`;

for (const quota of [5_000_000, 400_000]) {
  test(`100 rewrites of a long story are all saved in ${quota} characters, at the cost of its own oldest versions`, () => {
    const page = browser(quota);
    const drafts = page.tab();
    const other = drafts.save(drafts.save(drafts.create(story("a"), EPOCH), story("b")), story("c"));
    let draft = drafts.create(longStory("0"), EPOCH);
    for (let rewrite = 1; rewrite <= 100; rewrite += 1) {
      page.now += 5000;
      draft = drafts.save(draft, longStory(`${rewrite}`));
      assert.equal(drafts.hasUnsaved, false, `rewrite ${rewrite}`);
    }
    const reloaded = page.tab();
    assert.deepEqual(texts(reloaded.list()), [longStory("100"), story("c")]);
    assert.deepEqual(texts(reloaded.versions(draft.id)).slice(0, 3), ["99", "98", "97"].map(longStory));
    assert.equal(reloaded.versions(other.id).length, 2);
    assert.ok(Object.values(page.storage).join("").length < 1_200_000);
  });
}

test("a run with more actions than fit in a URL ends early, and skips none before that", () => {
  const samples = Array.from({ length: 2000 }, (_, index) => ({
    tick: index + 1,
    actions: [{ tick: index + 1, action: "send.c0.hello", words: "C0 sends" }],
    cards: [],
  }));
  const { actions, cutAt } = scriptOf("seed=1", samples);
  const lines = actions.map(({ line }) => line);
  assert.deepEqual(lines, Array(cutAt).fill("a1.send.c0.hello"));
  assert.ok(cutAt > 800 && lines.join("_").length < 16_000);
});

test("completions depend on the place in the line", () => {
  const terms = (/** @type {string} */ label) => [{ label, detail: "" }];
  const settings = [
    { label: "jitter", detail: "", values: ["no", "yes"], live: true },
    { label: "seed", detail: "", values: [], live: false },
  ];
  const vocabulary = {
    verbs: terms("crash.2"),
    conditions: terms("r1-up"),
    conditions_by_replica: [0, 1, 2, 3, 4].map((id) => terms(`r${id}-up`)),
    goals: terms("lost-write"),
    outcomes: terms("serving"),
    placeholders: terms("copies"),
    tools: terms("clog"),
    rules: terms("M01"),
    messages: terms("Commit"),
    fields: terms("Goal"),
    levels: terms("beginner"),
    invariants: terms("I4"),
    settings,
  };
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
  for (const [before, ...expected] of [
    ["Go"],
    ["S"],
    ["Goal: l"],
    ["Sh", "Show: "],
    ["fo", "Follow: "],
    ["Show: ", "logs", "view change", "disk", "auto", "tasks", "seed ", "cluster", "op ", "ops "],
    ["**Show:** view c", "view change"],
    ["Show: view change 2, o", "op ", "ops "],
    ["Show: what the d"],
    ["Follow: ", "op ", "I4"],
    ["Follow: op 9"],
    ["Ou", "Outcome: "],
    ["Wait: re", "reader", "before ", "r1-up"],
    ["Wait: 5 ticks before r", "r1-up"],
    ["## If", "If chosen: "],
    ["Subject: R2, o", "op ", "ops "],
    ["Outcome: r1-up, not-s", "serving", "r1-up"],
    ["Outcome: the write is l"],
    ["It is on {c", "copies}"],
  ]) {
    assert.deepEqual(completionsFor(before, "card", vocabulary)?.options.map(({ label }) => label) ?? [], expected, before);
  }
});

test("captions that gave an unchecked reason in stored drafts are still recognised", () => {
  for (const sentence of [
    "R0 needs no quorum to commit, because rule M01 is disabled.",
    "R1 needs no quorum to commit, because of the written commit rule.",
    "The timeout heartbeat-wait=56 is too short for a round trip of 0.5 seconds.",
    "Clients are evicting each other: C3 lost its session, because the table holds only 2.",
  ]) {
    assert.ok(isGeneratedWording(sentence), sentence);
  }
});
