/** Copy as Markdown: its layout, and that text stays text. */

import { openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import MarkdownIt from "markdown-it";
import { whatHappenedMarkdown } from "../../pure/share/markdown.js";
import { cleanNote, withNote } from "../../pure/share/note.js";

const URL_OF_RUN = "https://vsr.test/#v=1&act=20.crash.0_30.heal&at=40";
const parser = new MarkdownIt({ html: true, linkify: true });
parser.linkify.set({ fuzzyLink: true });

const cell = (role, entry = null, isPaused = false) => ({ role, view: 0, is_paused: isPaused, entry, text: "" });
const entry = (holding, label, isTyped = true) => ({ holding, label, is_typed: isTyped, op: 13, view: 1 });
const since = (tick, kind = "request") => [{ tick, kind }];
const result = (headline, steps, setup = [], folded = null) => ({ headline, steps, setup, folded_label: folded });

test("it has the headline, the note, a row for each step and wait, and the URL", () => {
  const first = [cell("primary", entry("stored", "milk")), cell("backup", null, true)];
  const second = [cell("down", entry("lost", "milk")), cell("primary", entry("committed", "op 13", false))];
  const steps = [
    { tick: 623, sentences: since(623), waits: [], text: "C0 sends “milk” as request #1.", cells: first },
    { tick: 783, sentences: since(783), waits: ["the backups wait 5 s"], text: "R1 starts view 1.", cells: second },
  ];
  assert.equal(
    whatHappenedMarkdown(result("“milk” was lost", steps, ["2 replicas."], "12 more faults"), URL_OF_RUN, "Why?"),
    `**“milk” was lost**

> The sender’s note: Why?

| Time | What happened | R0 | R1 |
| --: | --- | --- | --- |
| 6.23 s | C0 sends “milk” as request \`#1\`. | primary, has “milk” (op 13) | backup, paused |
|  | *the backups wait 5 s* |  |  |
| 7.83 s | R1 starts view 1. | down, lost “milk” (op 13) | primary, committed op 13 |

Not in the table: 12 more faults.

Setup: 2 replicas.

Replay it: <${URL_OF_RUN}>
`,
  );
  const uneventful = whatHappenedMarkdown(result("No fault", []), URL_OF_RUN, "");
  assert.equal(uneventful, `**No fault**\n\nReplay it: <${URL_OF_RUN}>\n`);
});

test("a step has the time that the page gives it: its range, or for a summary its end", () => {
  const step = (tick, sentences) => ({ tick, sentences, waits: [], text: "Text.", cells: [] });
  const steps = [step(604, since(596)), step(756, since(756, "summary"))];
  const times = whatHappenedMarkdown(result("A restart", steps), URL_OF_RUN, "").match(/(?<=^\| ).+(?= \| Text)/gm);
  assert.deepEqual(times, ["5.96–6.04 s", "By 7.56 s"]);
});

test("whatever is typed stays text, in its own cell", async () => {
  const marks = [..."|`\\*_~[]()<>&$#@!:./ \n\r\t\u202e\x1ba1é主", "```", "\\|", "&amp;", "&#64;", "<b>", "<!--"];
  const links = ["[a](b)", "![a](b)", "https://a.test/x", "www.a.test", "a.com", "//a.test", "a@b.org", "@all", "#12"];
  const typed = fc.array(fc.constantFrom(...marks, ...links, ":+1:", "GH-1"), { minLength: 1, maxLength: 8 });
  const check = (parts) => {
    const text = `“${parts.join("")}”`;
    const step = { tick: 1, sentences: since(1), waits: [text], text, cells: [cell("down", entry("lost", parts.join("")))] };
    const tokens = parser.parse(whatHappenedMarkdown(result(text, [step], [text]), URL_OF_RUN, text), {});
    const lines = tokens.filter(({ type }) => type === "inline").map(({ children }) => children);
    const shown = cleanNote(text);
    assert.deepEqual(
      lines.map((line) => line.map(({ content }) => content).join("")),
      [
        [shown, `The sender’s note: ${shown}`],
        ["Time", "What happened", "R0"],
        ["", shown, ""],
        ["0.01 s", shown, `down, lost ${shown} (op 13)`],
        [`Setup: ${shown}`, `Replay it: ${URL_OF_RUN}`],
      ].flat(),
    );
    const markup = lines.flat().filter(({ type }) => type !== "text" && type !== "code_inline");
    assert.equal(markup.map(({ tag }) => tag).join(), "strong,strong,em,em,a,a");
    // GitHub links these after it has parsed the Markdown, except in code.
    for (const { type, content } of lines.flat()) if (type === "text") assert.doesNotMatch(content, /@|#\d|GH-1|:\+1:/);
  };
  await fc.assert(fc.property(typed, check), { seed: 1, numRuns: 1000 });
});

test("the Markdown of a run opens that run when it is pasted into the page", async () => {
  const sender = await openPage("v=1&clients=2&load=0.1&own-client=yes&act=200.send.c0.milk_300.crash.0&at=1300");
  const told = await sender.whatHappened.current();
  const note = "Is *this* right?";
  const markdown = whatHappenedMarkdown(told, withNote(`https://vsr.test/#${sender.now.link()}`, note), note);
  assert.match(markdown, /^\*\*.*milk/);
  assert.equal(markdown.match(/^\| \d/gm).length, told.steps.length);
  const recipient = await openPage(markdown);
  assert.equal(recipient.now.link(), sender.now.link());
  assert.equal(recipient.store.state.senderNote, note);
});
