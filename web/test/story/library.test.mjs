/** Library sections, search and source links, checked against the built engine's stories. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { CHALLENGES, DEEPER, LESSONS, lessonTitle, SLOWER_START, UNITS } from "../../pure/story/course.js";
import { ARTICLES, FINALE, LESSON_TEXTS, UNIT_TEXTS } from "../../pure/story/course-texts.js";
import { parseSources } from "../../pure/story/sources.js";
import { searchEntry, StorySearch } from "../../pure/story/search.js";
import { SYNONYMS } from "../../pure/story/synonyms.js";
import { isListedChallenge, REAL_BUGS, REPLACED_BY, replacementOf, sectionsOf, storyAfter } from "../../pure/story/topics.js";
import { dist } from "../../tools/server.mjs";
import { builtInChallenges, builtInStories } from "../../tools/story-files.mjs";

// A data URL is a module, whichever package.json is above the site.
const glue = await import(`data:text/javascript;base64,${await readFile(`${dist}sim-wasm.js`, "base64")}`);
glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });

/** @type {import("../../pure/types.js").Telling[]} */
const stories = await builtInStories(dist);
/** @type {import("../../pure/types.js").Frame} */
const frame = new glue.Playground(glue.default_link()).frame();
const challenges = await builtInChallenges(dist);
const search = new StorySearch([...stories, ...challenges.filter(({ name }) => LESSONS.includes(name))], frame);
const find = (/** @type {string} */ query) => search.find(query).stories.map(({ name }) => name);
const listedAs = (id) => replacementOf({ name: id }) ?? id;
const realBugs = stories.filter(({ name }) => REAL_BUGS.includes(name));
const listed = sectionsOf(stories).flatMap((section) => section.stories.map(({ name }) => name));

/** Story id → queries that must rank it in the top three. The relevance judgements are model-labelled. */
const EXPECTED = {
  opening: "failover, leader crash, tutorial",
  unheard: "view change, leader election, commit index, high watermark",
  m01: "quorum, ISR, acks=all, min.insync.replicas, qourum",
  m03: "nack",
  m14: "fencing token, term",
  m29: "checkpoint, ENOSPC, log compaction",
  m41: "higher term, zombie leader",
  m46: "back pressure, flow control",
  m58: "packet loss, dropped messages, AppendEntries",
  a2: "figure 8",
  a3: "unclean leader election, https://github.com/apache/iggy/pull/3824",
  a5: "split brain, two leaders, split br, what is split brain?",
  a9: "partition, netsplit, CAP",
  kill9: "kill -9, SIGKILL, page cache, missing fsync, M74",
  "dirty-boot": "page cache, M75",
  a21: "bit rot, bitrot",
  a22: "data loss, lost writes",
  a24: "WAL, write-ahead log",
  a25: "fsync, fsyncgate",
  a26: "torn write, partial writes",
  a31: "asymmetric partition, one-way partition, asymetric",
  a32: "CheckQuorum",
  a33: "Cloudflare, bridge",
  a36: "clog, clogged, latency, Jepsen",
  a37: "election timeout, backoff",
  a42: "stale read, linearizability, linearisable, lineariz, I6, ReadIndex",
  a43: "pre-vote, PreVote",
  a44: "clock skew, NTP",
  a45: "idempotent, idempotency, exactly-once, retries",
  a52: "state transfer, InstallSnapshot",
  swap: "joint consensus",
  replace: "decommission, node replacement",
  "step-down": "leadership transfer",
};

test("common terms rank a relevant story in the top three", () => {
  const misses = Object.entries(EXPECTED).flatMap(([id, queries]) =>
    queries.split(", ").flatMap((query) => (find(query).slice(0, 3).includes(listedAs(id)) ? [] : [`${query}: wanted ${id}, got ${find(query).slice(0, 3)}`])),
  );
  assert.deepEqual(misses, []);
});

test("the number of Iggy's pull request finds the story of its test first", () => {
  for (const query of ["4433", "#4433", "iggy#4433", "PR 4433", "https://github.com/apache/iggy/pull/4433"])
    assert.equal(find(query)[0], listedAs("rolling-restart"), query);
});

test("case, hyphens, plurals and zero padding do not change the results", () => {
  for (const query of ["Torn-Writes", ' "TORN  write" ', "torn_write", "torn–write"]) assert.deepEqual(find(query), find("torn write"));
  assert.deepEqual(find("m8"), find("M08"));
});

test("every story, and the one that replaces it, is found by its id, tags, rules and invariants", () => {
  for (const { name, tags, rules } of stories) {
    const codes = frame.mutations.filter(({ id }) => rules.includes(id)).flatMap(({ oracles }) => oracles);
    const names = frame.checks.filter(({ id }) => codes.includes(id)).map((check) => check.name);
    for (const query of [name ?? "", ...tags, ...rules, ...codes, ...names]) {
      const found = find(query);
      assert.ok(found.includes(name) && found.includes(listedAs(name)), `${query} finds ${name}`);
    }
  }
});

test("the title of a story or a challenge finds it first, or just after a lesson of the same title", () => {
  const all = [...stories, ...challenges];
  const searchAll = new StorySearch(all, frame);
  for (const { name, title } of all) {
    const namesakes = all.filter((other) => [other.title, LESSON_TEXTS[other.name]?.title].includes(title));
    const found = searchAll.find(title).stories.map((story) => story.name);
    assert.ok(found.slice(0, namesakes.length).includes(name), `${title} finds ${found.slice(0, 3)}`);
    if (namesakes.length > 1) assert.equal(found[0], listedAs(name));
  }
});

test("each number, title and heading of the course page finds what it stands for first", () => {
  const all = [...stories, ...challenges, searchEntry(FINALE, ""), ...ARTICLES.map((each) => searchEntry({ ...each, name: each.url }, "Articles"))];
  const searchAll = new StorySearch(all, frame);
  const titleOf = (id) => LESSON_TEXTS[id]?.title ?? lessonTitle(all.find(({ name }) => name === id));
  const sixth = "Lesson 6, lesson6, lesson #6, lesson 06, L6, 6, lesson six, the sixth lesson, 6th lesson, Lesson 6 of 11, lesson 6/11";
  const cases = [
    ...sixth.split(", ").map((query) => [query, [LESSONS[5]]]),
    ...LESSONS.flatMap((id, index) => [`lesson ${index + 1}`, `Lesson ${index + 1}: ${titleOf(id)}`].map((query) => [query, [id]])),
    ...[...LESSONS, ...SLOWER_START, ...DEEPER, ...CHALLENGES].map((id) => [titleOf(id), [id]]),
    ...["finale", "The Finale", "code review", "review", "final", FINALE.title].map((query) => [query, [FINALE.name]]),
    ...UNITS.map((ids, index) => [UNIT_TEXTS[index][0], ids]),
    ...ARTICLES.map(({ title, url }) => [title, [url]]),
    ["slower start", SLOWER_START],
    ["Slower start 2 of 3", [SLOWER_START[1]]],
    ["go deeper", DEEPER],
    ["challenges", CHALLENGES],
    ["I know Raft", ["from-raft"]],
  ];
  const misses = cases.flatMap(([query, ids]) => {
    const { stories: found, isPartial } = searchAll.find(query);
    const first = found.slice(0, ids.length).map(({ name }) => name);
    return first.join() === ids.join() && !isPartial ? [] : `${query}: wanted ${ids}, got ${first}`;
  });
  assert.deepEqual(misses, []);
  for (const id of LESSONS) assert.ok(find(LESSON_TEXTS[id].recap).slice(0, 3).includes(id), `the recap of ${id}`);
  for (const query of ["two leaders", "2 primaries", "one-way partition"])
    assert.ok(!LESSONS.slice(0, 2).includes(searchAll.find(query).stories[0].name), query);
});

test("every synonym finds the best story for its term", () => {
  for (const [term, queries] of Object.entries(SYNONYMS)) {
    for (const query of queries.split(", ")) assert.ok(find(query).includes(find(term)[0] ?? ""), `${query} finds ${term}`);
  }
});

test("unknown words give no results, or results marked as partial", () => {
  for (const query of ["blockchain", "M99", "(*", "共识", "x".repeat(10_000)]) assert.deepEqual(find(query), []);
  assert.equal(search.find("fsync").isPartial, false);
  assert.deepEqual(search.find("postgres fsync"), { stories: search.find("fsync").stories, isPartial: true });
});

test("All stories lists about 40 under their topics, and none that is a lesson or is replaced", () => {
  assert.equal(listed.length, 40);
  assert.equal(new Set(listed).size, listed.length);
  const taught = [...LESSONS, ...SLOWER_START, ...DEEPER, ...Object.keys(REPLACED_BY)];
  assert.deepEqual(
    listed.filter((id) => taught.includes(id)),
    [],
  );
  for (const { title, stories: members } of sectionsOf(stories)) {
    for (const { name, shelf } of members) assert.ok(title === "Real bugs" ? REAL_BUGS.includes(name) : shelf === title, name);
  }
  // "I know Raft" opens its own story.
  const shown = ["from-raft", ...LESSONS, ...SLOWER_START, ...DEEPER, ...listed, ...challenges.filter(isListedChallenge).map(({ name }) => name)];
  assert.ok([...Object.keys(REPLACED_BY).map(listedAs), ...CHALLENGES].every((id) => shown.includes(id)));
});

test("Next story follows the list and wraps around, and after an unlisted story it stays on the topic", () => {
  const visited = [];
  while (visited.length <= listed.length) visited.push(storyAfter(stories, visited.at(-1) ?? null).name);
  assert.deepEqual(visited, [...listed, listed[0]]);
  for (const { name, shelf } of stories.filter((story) => !listed.includes(story.name))) {
    const next = storyAfter(stories, name);
    assert.ok(listed.includes(next.name) && next.shelf === shelf, name);
  }
});

test("a search for real bugs finds the unlisted ones too", () => {
  for (const id of REAL_BUGS) assert.ok(find("real bugs").includes(id), id);
  assert.ok(realBugs.every(({ sources }) => /Iggy|TigerBeetle/.test(sources.join())));
});

test("every real bug narrates its broken run, and ends on how the model differs", () => {
  const replaced = stories.filter(({ name }) => ["iggy4433", "a8", "a16"].includes(name));
  for (const story of [...realBugs, ...replaced]) {
    const { cards } = story.rules.length > 0 ? story.broken : story;
    assert.ok(cards.length >= 4, story.name);
    assert.match(cards.at(-1).title, /differ/, story.name);
  }
});

test("every story has a source with a URL", () => {
  for (const { name, sources } of stories)
    assert.ok(
      sources.flatMap(parseSources).some(({ url }) => url !== null),
      `${name}`,
    );
});

test("sources are read in the usual spellings, and only HTTP(S) URLs become links", () => {
  const url = "https://example.org/Raft_(algorithm)";
  for (const line of [`Raft, ${url}`, `[Raft](${url})`, `*Raft*: <${url}>`, `Raft (${url}).`, `Raft ${url}.`]) {
    assert.deepEqual(parseSources(line), [{ label: "Raft", url }], line);
  }
  assert.deepEqual(parseSources(`<${url}>; B, ${url}`), [
    { label: "example.org/Raft_(algorithm)", url },
    { label: "B", url },
  ]);
  assert.deepEqual(parseSources("Lecture 3 (2026)"), [{ label: "Lecture 3 (2026)", url: null }]);
  assert.deepEqual(
    parseSources("[x](javascript:alert(1))").map((source) => source.url),
    [null],
  );
});

test("the course page has a recap of every lesson, and the title of each that is a challenge", () => {
  for (const id of LESSONS) {
    assert.ok(LESSON_TEXTS[id].recap, id);
    assert.equal(LESSON_TEXTS[id].title, challenges.find(({ name }) => name === id)?.title, id);
  }
});
