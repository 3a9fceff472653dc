/** The editor's buttons, an exercise's URL, and the places that carry a run's written rules. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { FAULT_MODES, fuzzedRun, sweepCommand } from "../../pure/analysis/fuzzing.js";
import { comparisonOf } from "../../pure/comparison.js";
import { exerciseOf, parseExercise, writeExercise } from "../../pure/rule/exercise.js";
import { isRaftChoice, opsBeyond } from "../../pure/rule/explain.js";
import { deleteToken, insertToken } from "../../pure/rule/typing.js";
import { ruleOfKey, writtenLabel } from "../../pure/rule/written.js";
import { slideOf } from "../../pure/share/slide.js";
import { renderPoster } from "../../sim/poster.js";

const glue = await engine("rule");
const EMPTY = { text: "", start: 0, end: 0 };
const KEY = `rule-commit=${glue.parse_rule("commit", "1 < acks").value}`;
const RUN = `v=1&${KEY}`;

test("the buttons alone can write and delete each answer", () => {
  for (const { name, key, answer, names, symbols } of glue.rule_catalog()) {
    const tokens = answer.match(/[\w.]+|[<>=!]=|\S/g);
    const buttons = [...names.map((each) => each.name), ...symbols];
    for (const token of tokens) assert.ok(buttons.includes(token), token);
    const line = tokens.reduce(insertToken, EMPTY);
    assert.equal(line.text, answer);
    assert.deepEqual(tokens.reduce(deleteToken, line), EMPTY);
    assert.equal(ruleOfKey(key), name);
  }
});

test("a decision tells Raft's choice from others, and counts the ops beyond its tiles", () => {
  const { names } = glue.rule_catalog().find(({ name }) => name === "log");
  const row = (is_chosen, log) => {
    return { is_chosen, reads: names.map(({ name }) => ({ name, value: log[name.slice(4)], is_used: true })) };
  };
  const carried = row(false, { length: 3, view: 2, last_op_view: 0 });
  const rival = (view) => row(true, { length: 9, view, last_op_view: view });
  assert.ok(isRaftChoice({ rows: [carried, rival(1)] }));
  assert.ok(!isRaftChoice({ rows: [carried, rival(0)] }));
  assert.equal(opsBeyond({ ops: [2, 3, 4, 5, 6] }, rival(1)), 3);
  assert.equal(opsBeyond({ ops: [2, 3, 4, 5, 6] }, carried), 0);
});

test("a button edits at the selection", () => {
  assert.equal(insertToken({ text: "acks>1", start: 4, end: 5 }, ">=").text, "acks >= 1");
  assert.equal(["min", "(", "1", "0", ","].reduce(insertToken, EMPTY).text, "min(10,");
  assert.equal(deleteToken({ text: "acks >= 1", start: 7, end: 7 }).text, "acks 1");
});

test("a URL keeps the draft and the attack", () => {
  const query = new URLSearchParams();
  writeExercise(exerciseOf("commit", null, RUN), new Map([["commit", "acks + 1 ≥ && #"]]), query);
  assert.deepEqual(parseExercise(new URLSearchParams(`${query}`)), exerciseOf("commit", "acks + 1 ≥ && #", RUN));
});

test("posters and images quote a rule as text", () => {
  const poster = (query) => renderPoster(glue, { link: RUN, at: 20, story: null }, new URLSearchParams(query), "");
  const rules = writtenLabel(new glue.Playground(RUN).frame());
  const { svg } = slideOf({ title: "", text: "", look: "light", size: "post", faces: "", rules, draw: () => "" });
  for (const markup of [svg, poster(""), poster("show=logs")]) assert.match(markup, /Written commit rule: 1 &#60; acks/);
  assert.match(poster("rule=log&expr=<b>"), /Which log.*&#60;b&#62;/);
  assert.throws(() => poster("rule=vote"), /commit, new-request, log/);
});

test("every way to fuzz a run keeps its written rule", () => {
  for (const mode of Object.keys(FAULT_MODES)) {
    const run = fuzzedRun(`${RUN}&story=a1`, { replicas: 3, clients: 1, mutations: [] }, mode);
    assert.equal(writtenLabel(new glue.Playground(run).frame()), "Written commit rule: 1 < acks", mode);
  }
  assert.ok(sweepCommand([], 1, 1, RUN).endsWith(` --set ${KEY}`));
});

test("a run with a written rule is compared with the built-in rule", () => {
  assert.deepEqual(comparisonOf(RUN, "", []), { other: "v=1", names: ["Written commit rule", "Built-in commit rule"] });
});
