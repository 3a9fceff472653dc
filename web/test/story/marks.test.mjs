/** A card's picture follows its `Marks:` line, whatever its words and their language. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { completionsFor } from "../../pure/editor/completion.js";
import { cardsAsMarkdown, escapeMarkdown, headerAsMarkdown } from "../../pure/editor/compose.js";
import { marksLine } from "../../pure/editor/marks-line.js";
import { deciderAt } from "../../pure/focus/card.js";
import { slideOf } from "../../pure/share/slide.js";
import { marksAt } from "../../pure/story/card-marks.js";
import { knowledgeOf } from "../../pure/story/knowledge.js";
import { languageOf } from "../../pure/story/language.js";
import { marksInText } from "../../pure/story/prose-marks.js";
import { cardTicks, renderPoster } from "../../sim/poster.js";
import { replayRun } from "../../sim/replay.js";
import { articleStories } from "../../tools/figures/article.mjs";
import { dist } from "../../tools/server.mjs";
import { builtInChallenges, builtInStories, storyParser } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { FORMS, glue, picturesOf } from "./card-pictures.mjs";

/** @import { Telling } from "../../pure/types.js" */

const { read, glue: parser } = await storyParser(dist);
const figures = (await articleStories()).map(read);
const stories = [...(await builtInStories(dist)), ...(await builtInChallenges(dist)), ...figures];

/** @param {Telling} story @returns {Telling} with every character of its prose replaced */
function masked(story) {
  const isProse = (/** @type {string} */ key) => ["title", "text", "hook"].includes(key);
  return JSON.parse(JSON.stringify(story, (key, value) => (isProse(key) ? value.replace(/\S/g, "x") : value)));
}

/** @param {Telling} one @param {Telling} other @returns {string[]} the cards whose pictures differ */
function differences(one, other) {
  const [ours, theirs] = [one, other].map((story) => picturesOf(story, one.name ?? one.title));
  return [...ours.keys()].filter((name) => ours.get(name)?.join() !== theirs.get(name)?.join());
}

const SETTINGS = "Settings: `load=0&retry=100&delay-min=2&delay-mean=2&heartbeat-wait=200`";
const CARDS = [
  { lines: ["    0.send.c0.fig", "Wait: r0-commit-2", "Subject: R0, R1, R2"], marks: "“fig”, acks, quorum" },
  { lines: ["    when-executed-c0-1.send.c0.pear", "Wait: replied-c0-2"], marks: "R1, “fig”" },
  { lines: ["    a20.crash.0", "Wait: 100 ticks", "Subject: R1, R2"], marks: "timer" },
];
const TRANSLATIONS = {
  en: ["Two acks for “fig” are a quorum", "R1 still has “fig”", "The backups wait for their timeout"],
  de: ["Zwei Bestätigungen für „fig“ sind die Mehrheit", "R1 hat noch „fig“", "Die Frist der Backups läuft"],
  fr: ["Deux réponses pour « fig » suffisent", "R1 a encore « fig »", "Les autres attendent la fin du délai"],
  ja: ["「fig」に過半数が応答した", "R1にはまだ「fig」がある", "バックアップは時間切れを待つ"],
  ar: ["تأكيدان من أجل «fig» أغلبية", "R1 ما زال يملك «fig»", "النسخ تنتظر انتهاء المهلة"],
};

/** @param {string[]} titles @param {{ hasMarks?: boolean, header?: string }} options */
function storyOf(titles, { hasMarks = false, header = "" } = {}) {
  const cards = CARDS.flatMap(({ lines, marks }, index) => {
    return [`## ${titles[index]}`, ...lines, hasMarks ? `Marks: ${marks}` : ""];
  });
  return read(["# T", header, SETTINGS, ...cards].join("\n\n"));
}

test("a mark labels each replica with its value, and a write of the same name does not", () => {
  const drawn = (/** @type {string} */ marks) => {
    const lines = ["# T", SETTINGS, "## A", ...CARDS[0].lines, `Marks: ${marks}`];
    return (
      picturesOf(read(lines.join("\n\n")), "t")
        .get("t/1")
        ?.join() ?? ""
    );
  };
  for (const [mark, label] of [
    ["log.view", "log.view = 0"],
    ["log.last_op_view", "log.last_op_view = 0"],
    ["commit numbers", "commit number 2"],
    ["saved replies", "saved reply: C0 #1"],
  ]) {
    assert.deepEqual([drawn(mark).includes(label), drawn(`“${mark}”`).includes(label)], [true, false], mark);
  }
});

test("in the lesson on two logs, every replica has its values, all in one form", () => {
  const story = stories.find(({ name }) => name === "fix-log");
  for (const picture of picturesOf(story, "").get("/1").slice(0, FORMS.length)) {
    const labels = [...picture.matchAll(/<text[^>]*font-size="([\d.]+)"[^>]*>([^<]*last_op_view[^<]*)</g)];
    const forms = labels.map(([, size, text]) => `${size} ${text.replace(/\d/g, "")}`);
    assert.deepEqual(forms, Array(3).fill(forms[0]));
  }
});

test("every built-in card and outcome names its marks", () => {
  const unmarked = stories.flatMap((story) => {
    const runs = [{ ...story, staging: story }, story.broken ?? [], story.alternatives ?? []].flat();
    const cards = runs.flatMap(({ cards, staging }) => {
      return cards.filter((_, index) => !staging.marked.some(({ card, marks }) => card === index + 1 && marks));
    });
    const outcomes = story.questions.flatMap((question) => question.outcomes).filter(({ marked }) => !marked.marks);
    return [...cards, ...outcomes].map(({ line }) => `${story.name ?? story.title}, line ${line}`);
  });
  assert.deepEqual(unmarked, []);
});

sweep("with every word of their prose masked, the built-in cards draw the same pictures", () => {
  const sample = stories.filter((story, index) => index % 12 === 0 || ["split-it", "two-logs"].includes(story.name));
  const changed = sized(sample, stories).flatMap((story) => differences(story, masked(story)));
  assert.deepEqual(changed, []);
});

test("with its prose masked, a decision has the same decider, who knows the same", async () => {
  let panels = 0;
  for (const story of stories.filter(({ alternatives }) => alternatives)) {
    const [{ card }] = story.alternatives;
    const sim = await replayRun(story.link, cardTicks(glue, story.link, story)[card - 1], () => true);
    const [known, unworded] = [story, masked(story)].map((each) => knowledgeOf(sim, each, card));
    assert.deepEqual(unworded, known, story.title);
    assert.equal(deciderAt(masked(story), card), deciderAt(story, card), story.title);
    if (known) panels += 1;
  }
  assert.ok(panels >= 8, `${panels} panels`);
});

test("with marks named, a story draws in every language what its English words alone would", () => {
  const english = storyOf(TRANSLATIONS.en);
  assert.deepEqual(english.problems, []);
  assert.match(picturesOf(english, "").get("/1")[1], /a quorum/);
  for (const [tag, titles] of Object.entries(TRANSLATIONS)) {
    const story = storyOf(titles, { hasMarks: true, header: `Language: ${tag}` });
    assert.deepEqual([story.problems, differences(english, story)], [[], []], tag);
    if (tag === "en") continue;
    // Only the quoted write is understood.
    const unmarked = storyOf(titles);
    assert.deepEqual(differences(english, unmarked), ["T/1", "T/3"], tag);
    assert.match(unmarked.problems.map(({ found, warning }) => warning && found).join(), /names no marks/, tag);
  }
});

test("a card that names no marks names a write in any quotation marks", () => {
  const writesIn = (/** @type {string} */ title) => marksAt(storyOf(["A", title, "C"]), 2).writes;
  for (const quoted of ['"x"', "'x'", "‘x’", "„x“", "„x”", "”x”", "«x»", "« x »", "»x«", "「x」", "『x』", '"x,"']) {
    const [fig, pear] = ["fig", "pear"].map((word) => quoted.replace("x", word));
    assert.deepEqual(writesIn(`C0's „other“ words: ${pear} and ${fig} aren't R1's`), ["pear", "fig"], quoted);
  }
  // These quote no write, so they read as in earlier releases.
  const { nodes, writes } = marksAt(storyOf(["A", `"R1" has a fig, and 'lags'`, "C"]), 2);
  assert.deepEqual([nodes, writes], [["1"], []]);
});

test("Marks: none overrides the words, and Decider: replaces “You are”", () => {
  const decision = (/** @type {string} */ title, /** @type {string} */ lines) => {
    const quiz = `## ${title}\n\n    1.warm.1\n\nSubject: R0, R2\n\n${lines}\n\n- [x] A\n- [x] B`;
    return read(`# T\n\n${quiz}\n\n## A\n\n    crash.0\n\n## If chosen: B\n\n    crash.1\n\n## B\n\nWait: r1-down`);
  };
  const deciders = [decision("You are R0", ""), decision("You are R0", "Marks: none"), decision("Du", "Decider: R2")];
  assert.deepEqual(
    deciders.map((story) => deciderAt(story, 1)),
    [0, undefined, 2],
  );
  const inAnswer = ["", "Marks: none"].map((line) => decision("Who?", `${line}\n\n- [ ] You are R0, so wait`));
  assert.deepEqual(
    inAnswer.map((story) => deciderAt(story, 1)),
    [0, undefined],
  );
  assert.deepEqual(marksAt(decision("R1 acks op 2?", "Marks: none"), 1), marksInText(""));
});

test("a generated Marks: line reads back as the marks that it was written from", () => {
  const lineOf = (/** @type {string} */ line) => {
    const story = read(`# T\n\n## A\n\n${escapeMarkdown(line)}`);
    // This story has no script, so it warns of any marked write.
    const problems = story.problems.filter(({ found }) => !found.endsWith("is never sent"));
    assert.deepEqual([story.cards[0].text, problems], ["", []], line);
    return marksAt(story, 1);
  };
  const mentions = ({ nodes, ops, writes, requests, kinds }) => ({ nodes, ops, writes, requests, kinds });
  for (const text of [
    "Nothing.",
    "R2 sends a heartbeat, a reply and a Prepare of C0's request #2, after acks for ops 3 to 5.",
    "Votes and a StartView reach R1 with “*it's* <b>, {op} & R7”.",
  ]) {
    const marks = marksInText(text);
    assert.deepEqual(mentions(lineOf(marksLine(marks))), mentions(marks), text);
  }
  assert.deepEqual(lineOf(marksLine(marksInText(`R0 has “a "b", c” as op 0.`))).nodes, ["0"]);
});

test("a story that is continued keeps its language and marks", () => {
  const story = storyOf(TRANSLATIONS.ar, { hasMarks: true, header: "Language: ar" });
  const cards = cardsAsMarkdown(story).map(({ title, body }) => `## ${title}\n\n${body}`);
  const continued = read([headerAsMarkdown(story, "load=0"), ...cards, "    a1.send.c0.fig"].join("\n\n"));
  assert.deepEqual([continued.language, continued.problems], [story.language, []]);
  assert.deepEqual(marksAt(continued, 2), marksAt(story, 2));
});

test("the editor completes the fields and their values", () => {
  const vocabulary = JSON.parse(parser.vocabulary());
  const offered = (/** @type {string} */ line, place = "card") => {
    return completionsFor(line, place, vocabulary)?.options.map(({ label }) => label);
  };
  assert.deepEqual([offered("Mar"), offered("Dec"), offered("Lan", "header")], [["Marks: "], ["Decider: "], ["Language: "]]);
  assert.deepEqual([offered("Marks: R0, qu"), offered("Marks: no")], [["quorum", "question"], ["none"]]);
  assert.deepEqual([offered("Language: a", "header"), offered("Terms: maj", "header")], [["ar"], ["majority"]]);
  assert.deepEqual(offered("Decider: R8"), ["R8"]);
  assert.deepEqual(
    ["Wri", "Write: n"].map((line) => offered(line)),
    [["Write: "], ["new-request"]],
  );
  assert.ok(offered("Marks: {wr").includes("write}"));
});

test("a story's language sets lang and the direction, also of a text that starts with R0", () => {
  const [stated, unstated] = ["Language: ar", ""].map((header) => storyOf(TRANSLATIONS.ar, { header }));
  const { title } = stated.cards[1];
  assert.deepEqual(languageOf(title, stated.language), { lang: "ar", dir: "rtl" });
  assert.deepEqual(languageOf("Prepare", unstated.language), { lang: "", dir: "rtl" });
  assert.deepEqual([languageOf(title, undefined).dir, languageOf("“שלום” is op 2", undefined).dir], ["rtl", "ltr"]);

  const options = new URLSearchParams("steps&step=2&width=480&theme=light");
  const poster = renderPoster(glue, { link: stated.link, at: null, story: stated }, options, "");
  assert.match(poster, /<g lang="ar" direction="rtl">(<g[^>]*>)*<text[^>]*>R1 /);
  const slide = { title, text: "", language: stated.language, look: "light", size: "post", faces: "", draw: () => "" };
  assert.match(slideOf(slide).svg, /lang="ar" direction="rtl"[^>]*>R1 /);
});
