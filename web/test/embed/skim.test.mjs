/** A poster cannot load the story parser. It must still agree with it, however an author spells things. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import MarkdownIt from "markdown-it";
import { skimStory } from "../../embed/skim.js";
import { statedLanguage } from "../../embed/stated-language.js";
import { pairsOf } from "../../pure/link.js";
import { outlineOf } from "../../pure/share/story-embed.js";
import { languageOf } from "../../pure/story/language.js";
import { dist } from "../../tools/server.mjs";
import { storyParser } from "../../tools/story-files.mjs";

const parser = await storyParser(dist);

// The poster decodes entities with a <textarea>. `e2e/embed/agreement.test.mjs` checks the real one.
const { unescapeAll } = new MarkdownIt().utils;
globalThis.document = {
  createElement: () => ({
    get value() {
      return unescapeAll(this.innerHTML);
    },
  }),
};

const SETTINGS = "Settings: `replicas=5&clients=2&load=0`";
const PLAIN = `# Failover

The primary crashes.

${SETTINGS}

## A write

    0.warm.1

LINE

## The crash

    a5.crash.0

Who is next?

- [x] R1
- [ ] R2

## The end

    a5.heal
`;
const lines = (text) => text.split("¦").map((each) => each.replaceAll("⏎", "\n"));
const withLine = (line) => PLAIN.replace("LINE", () => line);
const replacing = (from) => (to) => withLine("Text.").replace(from, () => to);

/** Ways to write a line of a card. */
const FORMS = [
  ...lines("L: V¦L:V¦L : V¦L：V¦**L:** V¦**L**: V¦__L:__ V¦**L:**V¦*L: V*¦L: `V`¦`L: V`¦L: **V**.¦<b>L:</b> V¦L\\: V"),
  ...lines("- L: V¦* **L:** V¦1. L: V¦> L: V¦> - L: V¦> [!NOTE] L: V¦  L: V  ¦Text.⏎L: V¦Text.<br>L: V¦L:&nbsp;V"),
  ...lines("L: V <!-- why -->¦<!-- L: V -->¦<!--⏎L: V⏎-->¦%% L: V %%¦{/* L: V */}¦Text. L: V¦```⏎# L: V⏎a1.heal⏎```"),
];
const spelled = (label, value) =>
  FORMS.flatMap((form) => [label, label.toLowerCase(), label.toUpperCase()].map((name) => form.replace(/\bL(?=\W)|(?<=_)L/, name).replace("V", value)));
const SHOWN = "logs¦Log¦Disks, op 3¦view-change¦view change 2¦ops 1..10¦op3¦table logs¦auto¦cluster¦tasks¦seed 7¦options¦logs of R1¦";
const ANSWER = "\n\n    mutate.M25\n\n## Lost\n\nWait: 5 ticks\n";
const OUTCOME = "\n\n### Down\n\nOutcome: r0-down\n\n";

/** Every word in the parser's and the poster's tables of languages. */
const LANGUAGE_WORDS = ["../../../engine/src/scenario/story/language.rs", "../../embed/stated-language.js"].flatMap((path) => {
  const source = readFileSync(new URL(path, import.meta.url), "utf8");
  const tables = source.match(/const (CODES|NAMES|LANGUAGES|RIGHT_TO_LEFT)\b[^;]*/g);
  assert.ok(tables.length >= 2, path);
  return tables.join(" ").match(/[\p{L}\p{M}-]+/gu);
});

const SPELLINGS = {
  "Show:": [...spelled("Show", "logs"), ...lines(SHOWN).map((value) => `Show: ${value}`)].map(withLine),
  "Show: in the header": lines("Show: disk¦show: auto").map(replacing("The primary crashes.")),
  "Break it": lines("Wait: 5 ticks¦Text.").map((line) => `${replacing(SETTINGS)("Rules: M08")}\n## Break it\n\n## Lost\n\n${line}\n\nShow: logs`),
  "If chosen:": lines("## If chosen: R2¦## if chosen : R2¦### **If chosen:** R2¦##If Chosen：R2¦<h2>If chosen: R2</h2>").map(
    (heading) => `${withLine("Show: logs")}\n${heading}${ANSWER}`,
  ),
  "no decision": lines("If chosen: nothing happens.¦## If chosen: no quiz yet").map(withLine),
  walkthrough: [
    ...spelled("Pause", "yes").map((line) => `Wait: reader${OUTCOME}${line}`),
    ...spelled("Wait", "for the reader").map((line) => `${line}${OUTCOME}Pause: on`),
    `Pause: yes\n\nWait: reader${OUTCOME}Pause: no`,
  ].map(withLine),
  challenge: [
    ...lines("Goal: `r1-primary`⏎Tools: crash¦**goal:** r1-primary⏎⏎- allowed tools: crash¦Goal: see why."),
    ...lines("| Goal | r1-primary |⏎|-|-|⏎| Tools | crash |¦## Goal⏎⏎r1-primary⏎⏎## Tools⏎⏎crash"),
  ].map((fields) => replacing(SETTINGS)(`${SETTINGS}\n\n${fields}`)),
  title: [
    ...lines("# a < b¦# a \\< b¦# a &lt; b &amp; c&eacute;¦# Vec<Op> in a `Box<b>`¦# <b>Bold</b> and \\<b>¦# 2 * 2 * 2"),
    ...lines("# **Fail**over #¦# The *new* __primary__¦# ***Both***¦# snake_case_name¦# ~~Old~~ new¦# C# and #1¦# `*a*`"),
    ...lines("# [A link](https://example.org)¦# [[Page|Wiki]]¦# Failover {#id}¦# Failover <!-- draft -->¦#   Two  spaces"),
    ...lines('#Failover¦#\u00a0Failover¦% Failover¦Failover⏎===¦<h1 align="center">Failover</h1>¦> # Quoted¦# 故障转移'),
    ...lines("<!--⏎# Draft⏎-->⏎# Failover¦---⏎# Failover¦---⏎---⏎# Failover¦\ufeff# Failover¦# replicas=7"),
    ...lines("---⏎title: A post: part 2⏎---¦---⏎# draft⏎title: \"A \\\"post\\\"\"⏎---¦---⏎title: 'It''s' # why⏎..."),
    ...lines('---⏎title: Post⏎---⏎# Failover¦+++⏎# draft⏎title = \'Post\'⏎+++¦{⏎  "title": "Post"⏎}¦---⏎title: >⏎  Post⏎---'),
  ].map(replacing("# Failover")),
  "Settings:": [
    ...spelled("Settings", "replicas=5&clients=2").filter((line) => !/```|^Text\./.test(line)),
    ...lines("`replicas=5 clients=2`¦`replicas=5`, `clients=2`.¦“Replicas = 5; clients = 2”¦load=0&amp;replicas=5").map((it) => `Settings: ${it}`),
    ...lines("Settings: load=0 &⏎replicas=5¦Settings: load=0 (replicas=5 is slow)¦Settings: load=0⏎⏎Try replicas=5 later."),
    ...lines("Settings: https://example.org/#v=1&replicas=5¦Settings: [run](https://example.org/#v=1&replicas=5)"),
    ...lines("Settings:⏎⏎- replicas: 5⏎⏎- clients: 2¦Settings:⏎⏎    replicas=5¦Settings⏎: replicas=5¦settings:: replicas=5"),
    ...lines("## Settings⏎⏎```⏎load=0⏎replicas=5⏎```¦| Key | Value |⏎|-|-|⏎| replicas | 5 |¦It fails. Settings: replicas=5"),
    ...lines("| Field | Value |⏎|-|-|⏎| Settings | `replicas=5&clients=2` |¦| Settings | Rules |⏎|-|-|⏎| replicas=5 | M06 |"),
    ...lines("Topic: Disks Settings: replicas=5&members=012¦With replicas=5 it is slow, as you see."),
  ].map(replacing(SETTINGS)),
  "Language:": [
    ...lines("# Ausfall⏎⏎Language: de¦# 故障⏎⏎**lang:** zh-Hant¦---⏎lang: pt_BR⏎---⏎# Falha¦# Ask⏎⏎Language: mind it."),
    ...lines("# R0 يتعطل⏎⏎Language: ar¦# VSR بعد تعطل الخادم⏎⏎Language: ar¦+++⏎lang = 'he'⏎+++⏎# R0 קורס"),
    ...lines('# يتعطل الخادم⏎⏎Language: en¦{⏎  "lang": "ar",⏎  "title": "Post"⏎}¦---⏎lang: he # why⏎---⏎# Raft'),
    ...[
      ...spelled("Language", "ar").filter((line) => !line.includes("```")),
      ...[...new Set(LANGUAGE_WORDS), "Go", "Deutsch", "Tiếng Việt", "de facto Rust"].map((it) => `Language: ${it}`),
      ...lines("az-arab¦ur_latn¦AR-eg¦es-419¦de-toolongsubtag¦ar\u200f¦“he”").map((it) => `Language: ${it}`),
      ...lines("Level: beginner Language: de¦Language: de Level: beginner¦Language: ar · Topic: Disks"),
      ...lines("Language: Go⏎⏎Language: fa¦| A | B |⏎|-|-|⏎| Language | fa |"),
    ].map((fields) => `# Raft vs VSR\n\n${fields}`),
  ].map((header) => replacing("# Failover")(header).replace(/^## .*/gm, "$&\n\nMarks: none")),
  "Language: in a card": lines("Text.¦---¦***").map((line) =>
    `${withLine("Text.")}\nText.\n\n${line}\n\nLanguage: ar`.replace(/^## .*/gm, "$&\n\nMarks: none"),
  ),
  "front matter": [
    "---\nsettings:\n  replicas: 5\n  clients: 2\n---",
    "---\nSettings: `replicas=5`\ngoal: r1-primary\ntools: [crash]\n---",
    "+++\n[params]\nsettings = { replicas = 5, load = 0 }\n+++",
    "+++\n[params.settings]\nreplicas = 5\n+++",
    '{\n  "settings": {\n    "replicas": 5\n  }\n}',
  ].map((front) => `${front}\n${replacing(SETTINGS)("")}`),
  "whole file": [
    (text) => text.replaceAll("\n", "\r\n"),
    (text) => text.replaceAll("\n", "\r"),
    (text) => text.replaceAll("\n\n", "\n"),
    (text) => text.replaceAll("# ", "## "),
    (text) => text.replaceAll("# ", "#"),
    (text) => text.replace(/^/gm, "> "),
    (text) => text.replace(/^## (.*)/gm, "$1\n---"),
    (text) => text.replace("# Failover", "---\ntitle: Failover\n---").replaceAll("## ", "# "),
  ].map((rewrite) => rewrite(withLine("Show: logs"))),
  "built in": ["stories", "challenges"].flatMap((name) => {
    const folder = new URL(`../../../engine/${name}/`, import.meta.url);
    const files = readdirSync(folder).filter((file) => file.endsWith(".md"));
    return files.map((file) => readFileSync(new URL(file, folder), "utf8"));
  }),
};

/** What a poster shows of a story. */
function factsOf({ language, ...outline }, link) {
  const { replicas = "3", clients = "1", members = "" } = Object.fromEntries(pairsOf(link.toLowerCase()).reverse());
  return { ...outline, ...languageOf(outline.title, language), replicas, clients, members };
}

test("the poster reads from a story what the parser reads", (context) => {
  const wrong = [];
  let count = 0;
  for (const [name, texts] of Object.entries(SPELLINGS)) {
    let accepted = 0;
    for (const text of texts) {
      const skimmed = skimStory(text, statedLanguage);
      let story;
      try {
        story = parser.read(text);
      } catch {
        continue;
      }
      if (story.problems.some(({ warning }) => !warning)) continue;
      accepted += 1;
      const found = factsOf(skimmed, skimmed.settings);
      const expected = factsOf(outlineOf(story), story.link);
      const keys = Object.keys(expected).filter((key) => found[key] !== expected[key]);
      const input = text.split("\n").filter((line) => !PLAIN.split("\n").includes(line));
      wrong.push(...keys.map((key) => `${key}: ${found[key]}, not ${expected[key]}, in ${JSON.stringify(input).slice(0, 150)}`));
    }
    assert.ok(accepted > 0.8 * texts.length, `the parser accepts ${accepted} of ${texts.length} for ${name}`);
    count += accepted;
  }
  context.diagnostic(`${count} stories`);
  assert.deepEqual(wrong, []);
});
