/** The finale's code review, with the real engine: its rules, what it withholds, its URLs, and when it counts. */

import assert from "node:assert/strict";
import { beforeEach } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { ruleFigure } from "../../pure/figure/task.js";
import { mergeLink } from "../../pure/link.js";
import { withBlame, withoutBlame } from "../../pure/rule/blame.js";
import { exerciseOf, parseExercise, RULE_NAMES, reviewOf } from "../../pure/rule/exercise.js";
import * as review from "../../pure/rule/review.js";
import { FINALE_ID } from "../../pure/story/course.js";
import { sized, sweep, test } from "../soak.mjs";
import { openPage } from "../state/node-page.mjs";

const { showExercise, viewQuery } = await import("../../browser/view-query.js");
const { Engine } = await import("../../sim/engine.js");
const { WorkerPool } = await import("../../sim/jobs.js");
const { whatHappenedIn } = await import("../../sim/what-happened.js");
const { RuleChecker } = await import("../../state/analysis/rule-checker.js");
const { forgetReviews, openReview, Reviewer } = await import("../../state/course/review.js");
const { savedProgress } = await import("../../state/course/saved-progress.js");

const { drawSeed, reviewedRules, reviewPuzzleQuery, RIGHT_FORMS, WRONG_FORMS } = review;
const glue = await engine("review");
const catalog = glue.rule_catalog();
/** Every combination of a wrong rule and two right ones. */
const SEEDS = Array.from({ length: WRONG_FORMS.length * 9 }, (_, seed) => String(seed));

/** @param {string[]} lines one for each rule */
function runWith(lines, link = "v=1") {
  const keys = catalog.map(({ name, key }, line) => [key, glue.parse_rule(name, lines[line]).value]);
  return mergeLink(link, Object.fromEntries(keys));
}

async function check(lines, seeds) {
  const advance = (await Engine.make()).errand({ kind: "check-rule", rules: runWith(lines), seeds });
  let outcome;
  while (!advance(1000, (report) => (outcome = report.outcome ?? outcome)));
  return outcome;
}

function freshStorage() {
  const items = new Map();
  return { getItem: (key) => items.get(key) ?? null, setItem: items.set.bind(items), removeItem: items.delete.bind(items) };
}

beforeEach(() => {
  Object.assign(globalThis, { localStorage: freshStorage(), sessionStorage: freshStorage() });
  savedProgress.reset();
});

test("each seed has one wrong rule, and no rule that a lesson gave", () => {
  assert.equal(new Set(SEEDS.map(reviewedRules)).size, SEEDS.length);
  for (const seed of SEEDS) {
    const lines = reviewedRules(seed).split("\n");
    assert.equal(lines.filter((text, line) => !RIGHT_FORMS[RULE_NAMES[line]].includes(text)).length, 1);
    for (const [line, { name, answer, start }] of catalog.entries()) {
      assert.equal(glue.parse_rule(name, lines[line]).text, lines[line], "as the engine prints it");
      assert.ok(![answer, start].includes(lines[line]));
    }
  }
  const shared = "acks >= replicas - (replicas - 1) / 2\nrequest - last == 1\n(max(log.view, log.last_op_view), log.length)";
  assert.equal(reviewedRules("31"), shared, "a shared URL keeps its rules");
  assert.equal(
    drawSeed(() => 0, "12"),
    "1",
    "another review has another bug",
  );
});

sweep("each wrong rule survives a failover, fails the check, and is the one that is blamed", async () => {
  let withheld = 0;
  const stressed = new Set();
  for (const seed of SEEDS.slice(0, sized(WRONG_FORMS.length, SEEDS.length))) {
    const lines = reviewedRules(seed).split("\n");
    const failover = runWith(lines, "v=1&clients=1&load=0&act=50.write.c0_150.crash.0_200.write.c0");
    const survived = await whatHappenedIn(failover, 2000);
    const kinds = survived.steps.flatMap((step) => step.sentences.map(({ kind }) => kind));
    assert.ok(!survived.is_harm && kinds.includes("view-start") && kinds.includes("reply"), `${survived.headline}: ${kinds}`);

    const { failure } = await check(lines, 0);
    assert.equal(failure?.decision.rule, WRONG_FORMS[seed % WRONG_FORMS.length].rule, lines.join("; "));

    const result = await whatHappenedIn(failure.link, failure.tick, { question: failure.invariant ?? "run" });
    const sentences = result.steps.flatMap((step) => step.sentences);
    const { steps } = withoutBlame(result);
    const others = sentences.filter(({ kind }) => kind !== "decision" && kind !== "merge");
    assert.ok(steps.length > 0 && steps.every(({ text }) => text));
    assert.equal(steps.map(({ text }) => text).join(" "), others.map(({ text }) => text).join(" "));
    withheld += sentences.length - others.length;

    const { rule, tick } = failure.decision;
    for (const logKind of ["decision", "merge"]) {
      const given = structuredClone(result);
      for (const each of given.steps.flatMap((step) => step.sentences)) {
        if (["decision", "merge"].includes(each.kind)) each.kind = logKind;
      }
      const bold = withBlame(given, failure.decision).steps.flatMap((step) => step.sentences.filter(({ kind }) => kind === "decision"));
      assert.ok(bold.length <= 1 && bold.every((each) => each.tick <= tick && tick <= each.until), `${seed}: ${logKind}`);
      if (bold.length > 0) stressed.add(`${rule} ${logKind}`);
      assert.deepEqual(withoutBlame(given).steps, steps);
    }
  }
  assert.equal(stressed.size, 2 * RULE_NAMES.length);
  assert.ok(withheld > 0);
});

sweep("the right forms pass together", async () => {
  for (const index of RIGHT_FORMS.commit.keys()) {
    const lines = RULE_NAMES.map((name) => RIGHT_FORMS[name][index]);
    const outcome = await check(lines, sized(5, undefined));
    assert.equal(outcome.kind, "passed", lines.join("; "));
  }
});

/** A page load, of the course's finale or of a URL. Its checks pass at once, because only the bookkeeping is tested. */
async function visit(t, query) {
  t.mock.method(WorkerPool.prototype, "start", (_, report) => report({ kind: "rule-checked", outcome: { kind: "passed" } }));
  const { store, jobs } = await openPage("v=1");
  const checker = jobs.get(RuleChecker);
  await checker.load(true);
  if (query) showExercise(store, new URLSearchParams(query), false);
  else openReview(store);
  store.route.showView("rule");
  const reviewer = new Reviewer(store, checker, true);
  return {
    store,
    reviewer,
    url: () => viewQuery(store.state),
    draft: () => checker.draftOf(store.state.jobs.exercise),
    type: (text) => reviewer.edit(() => checker.setDraft({ ...store.state.jobs.exercise, line: 2 }, text)),
    counts() {
      assert.ok(checker.start(store.state.jobs.exercise));
      reviewer.recordIfDone();
      return savedProgress.read().has(FINALE_ID);
    },
  };
}

test("a visitor's seed, guess and edits stay, and the review counts after a reload", async (t) => {
  savedProgress.merge([], { log: "(log.view, log.length)" });
  const first = await visit(t);
  assert.match(first.url(), /rule=all&review=\d+$/);
  assert.equal((await visit(t)).url(), first.url());
  assert.ok(!first.counts(), "no rule has been named");
  first.reviewer.name("commit");
  first.type("view, length");
  assert.match(first.url(), /&guess=commit&expr=/);
  assert.match(reviewPuzzleQuery(first.store.state), /^rule=all&review=\d+$/);
  assert.match(`${ruleFigure(first.store.state.jobs.exercise, first.draft()).query}`, /^rule=all&review=\d+$/);

  globalThis.sessionStorage = freshStorage();
  assert.equal((await visit(t)).url(), first.url());
  const reloaded = await visit(t, first.url());
  assert.equal(reloaded.draft(), first.draft());
  assert.ok(reloaded.counts());
  assert.deepEqual(savedProgress.rules(), { log: "(log.view, log.length)" });
});

test("someone's solution does not count, even when edited, and leaves the visitor's review alone", async (t) => {
  const own = await visit(t, "rule=all&review=2");
  own.reviewer.name("log");
  const solution = new URLSearchParams({ rule: "all", review: "2", guess: "log", expr: "2 * acks > replicas\nrequest > last\nview, len" });
  const friends = await visit(t, `${solution}`);
  assert.ok(!friends.counts());
  friends.type("view, length");
  assert.ok(!friends.counts());
  assert.equal((await visit(t)).url(), own.url());

  const puzzle = await visit(t, "rule=all&review=2&expr=true");
  assert.equal(puzzle.draft(), reviewedRules("2"));
  friends.reviewer.another();
  friends.reviewer.name("log");
  assert.ok(friends.counts());
});

test("another review leaves the one before it the visitor's own", async (t) => {
  const first = await visit(t, "rule=all&review=2");
  first.reviewer.name("log");
  first.type("view, length");
  const solution = first.url();
  first.reviewer.another();
  first.reviewer.name("commit");
  globalThis.sessionStorage = freshStorage();
  assert.equal((await visit(t)).url(), first.url());
  assert.ok((await visit(t, solution)).counts());
});

for (const isBlocked of [false, true]) {
  test(`a reset forgets the review, and Undo restores it${isBlocked ? ", without storage" : ""}`, async (t) => {
    if (isBlocked) Object.assign(globalThis, { localStorage: null, sessionStorage: null });
    const { store, reviewer, type, url } = await visit(t);
    reviewer.another();
    reviewer.name("log");
    type("view, length");
    const solution = url();
    const undo = forgetReviews(store);
    assert.ok(reviewer.isBorrowed);
    openReview(store);
    assert.match(url(), /review=\d+$/);
    undo();
    openReview(store);
    assert.equal(url(), solution);
    assert.ok(!reviewer.isBorrowed);
  });
}

test("a URL without a review is the plain check of three rules", () => {
  const parse = (query) => parseExercise(new URLSearchParams(query));
  assert.deepEqual(parse("rule=all&expr=true&guess=log"), exerciseOf("all", "true"));
  assert.deepEqual(parse("rule=all&review=7).&guess=vote"), reviewOf("7"));
  assert.deepEqual(parse("rule=all&review=x"), reviewOf(""));
  assert.deepEqual(parse("rule=log&review=7"), exerciseOf("log"));
});
