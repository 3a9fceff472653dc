/** An experiment's results as Markdown, and its threshold on the way through a URL and a command. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { compareCommand, parseExperiment, valuesForForm, valuesFromForm, writeExperiment } from "../../pure/analysis/experiment.js";
import { experimentMarkdown } from "../../pure/analysis/experiment-markdown.js";
import { resultsOf } from "./measure.mjs";

const request = {
  base: "v=1&act=10.clog.1to2.5_20.clog.1to2.5_30.clog.1to2.5_40.send.c0.hex.612a627c63_50.hang.0_70.hang.0.off",
  vary: "50.length=200ms,1s",
  seeds: "2",
  ticks: "3s",
  threshold: "500ms",
};

test("the Markdown has the question, the note, the figures, the assumption and every action, and a user's text stays text", () => {
  const results = resultsOf(request);
  const state = { request, plan: results.plan(), summaries: results.summaries(), table: results.table(), done: 4, isRunning: false };
  const sender = { url: "https://example.org/#v=1", note: "*See* @ada", measure: "longest_outage" };
  const markdown = experimentMarkdown(state, sender);
  assert.ok(markdown.startsWith("**How does changing the length of the disk stall affect clients?**\n\n> The sender’s note: \\*See\\* `@ada`\n"), markdown);
  assert.match(markdown, /^\| {2}\| disk stall lasts 200 ms \| disk stall lasts 1 s \|$/m);
  for (const row of ["Throughput", "Longest wait p50", "Longest outage p50"]) assert.ok(markdown.includes(`\n| ${row} | `), row);
  assert.equal(markdown.match(/^- /gm).length, 6);
  for (const text of ["a\\*b\\|c", "keeps sending heartbeats", "more than 500 ms", "<https://example.org/#v=1>"])
    assert.ok(markdown.includes(text), `${text} in ${markdown}`);
  assert.doesNotMatch(markdown, /incomplete/);
  assert.match(experimentMarkdown({ ...state, done: 3 }, sender), /incomplete\. Stopped: 3 of 4 runs/);
});

test("a bare number for a fault is seconds in the form, and ticks in a URL", () => {
  const typed = {
    "1, 2.5, forever": "1s, 2.5s, forever",
    "1 2 forever": "1s 2s forever",
    "500 ms, 2": "500 ms, 2s",
    "100, 200 ms": "100, 200 ms",
    "1;loss=0,1": "1s;loss=0,1",
  };
  for (const [values, expected] of Object.entries(typed)) assert.equal(valuesFromForm("300.length", values), expected);
  assert.equal(valuesFromForm("replicas", "3, 5"), "3, 5");
  assert.equal(valuesForForm("300.crash.1.start", "50,420"), "500 ms,4.2 s");
  assert.equal(valuesForForm("300.length", "1,2,4s"), "1,2,4s");
});

test("the threshold is in the experiment's URL and in its command", () => {
  const query = new URLSearchParams();
  writeExperiment(request, request.base, query);
  assert.deepEqual(parseExperiment(query, request.base), request);
  assert.match(compareCommand(request), / --threshold '500ms'$/);
});
