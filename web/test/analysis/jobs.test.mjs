/** Fuzzing, searching, comparing and checking a rule, with the real engine behind a fake worker. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { ruleTable } from "../../e2e/rule/editor.mjs";
import { groupFailures, survivalText, sweepText } from "../../pure/analysis/fuzzing.js";
import { actsOf } from "../../pure/link.js";
import { exerciseOf } from "../../pure/rule/exercise.js";
import { resultsOf } from "../experiment/measure.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { openPage } from "../state/node-page.mjs";
import { builtCli } from "../tools/shell.mjs";

const { useFakeWorkers } = await import("./fake-workers.mjs");
const { Fuzzer } = await import("../../state/analysis/fuzzer.js");
const { RuleChecker } = await import("../../state/analysis/rule-checker.js");
const { Searcher } = await import("../../state/analysis/search.js");

const CLI = process.env.WORKLOAD_FUZZ ?? builtCli("ci");

// Two cores give each job one worker.
Object.defineProperty(globalThis, "navigator", { value: { hardwareConcurrency: 2 } });

/** Resolves once the app's jobs satisfy `isDone`. */
function until({ store }, isDone) {
  return new Promise((resolve) => {
    const unsubscribe = store.subscribe(() => {
      if (!isDone(store.state.jobs)) return;
      unsubscribe();
      resolve(store.state.jobs);
    });
  });
}

async function fuzz(app, faultMode, seeds, keepsActions = true) {
  app.jobs.get(Fuzzer).fuzzShown(faultMode, { first: 1, seeds, ticks: 4000 }, "", keepsActions);
  const jobs = await until(app, (each) => !each.sweep.isRunning);
  assert.equal(jobs.sweep.error, "");
  return jobs.sweep;
}

test("every seed repeats the user's actions, and a pass says what was survived", async (t) => {
  useFakeWorkers(t);
  const app = await openPage("v=1&seed=5&act=100.crash.0_200.crash.0&at=300");
  const summary = ({ survival, done, run }) => survivalText(survival, done, actsOf(run).length);
  const kept = await fuzz(app, "here", 3);
  assert.match(summary(kept), /^3 seeds survived your 2 actions, 3 crashes and .* skipped, in 3 cases\./);
  const omitted = await fuzz(app, "here", 3, false);
  assert.match(summary(omitted), /^3 seeds had no crash, .* with 0 view changes/);
});

test("seeds in which nothing was written say so, and random faults come with load even for a lone own client", async (t) => {
  useFakeWorkers(t);
  const app = await openPage("v=1&load=0&own-client=yes&at=100");
  const summary = ({ survival, done }) => survivalText(survival, done, 0);
  assert.match(
    summary(await fuzz(app, "here", 2)),
    /0 replies in total\. No request was answered, so no write was acknowledged or checked\. Send a write, then/,
  );
  assert.doesNotMatch(summary(await fuzz(app, "storm", 2)), /no write was acknowledged/);
});

test("a seed that crashes the engine is reported, and fuzzing continues after it", async (t) => {
  useFakeWorkers(t, 3);
  const { found, done } = await fuzz(await openPage("v=1&seed=5&at=100"), "storm", 6);
  const failures = groupFailures(found).map((kind) => [kind.name, kind.found.map(({ seed }) => seed)]);
  assert.deepEqual(failures, [["Engine error", [3]]]);
  assert.equal(sweepText(found.length, done), "1 of 6 seeds failed");
});

test("a search reaches a goal by changing the members", async (t) => {
  useFakeWorkers(t);
  const app = await openPage("v=1&replicas=4&members=012&at=100");
  app.jobs.get(Searcher).start({ goal: "r3-member", tools: "crash,restart,partition,members", seconds: 30 });
  const { search } = await until(app, (jobs) => ["finished", "stopped"].includes(jobs.search.phase));
  assert.equal(search.error, "");
  assert.match(search.result.steps.join("\n"), /change the members to .*R3/);
});

test("Compare's figures are the same natively and in wasm", () => {
  const base = "v=1&clients=2&faults=heavy&crash=0.002&restart=0.02&crash-primary=yes&act=400.crash.0_900.restart.0";
  const [vary, seeds] = ["replicas/mutations=3/none,4/M01", "4"];
  const output = execFileSync(CLI, ["compare", base, "--vary", vary, "--seeds", seeds, "--json"], { encoding: "utf8" });
  const native = output.trim().split("\n").map(JSON.parse);
  assert.deepEqual(
    resultsOf({ base, vary, seeds }).summaries(),
    native.map(({ runs, ticks, ...summary }) => summary),
  );
  assert.ok(native.every((variant) => variant.seeds === 4 && variant.latency_ticks.count > 0));
});

sweep("the rules of the engine's table get the same verdict in wasm, at the same stage", async (t) => {
  useFakeWorkers(t);
  const table = ruleTable();
  // A pass takes all its seeds, and `e2e/rule/write.test.mjs` checks one.
  const few = ["commit case", "new-request case", "log case", "log seeds", "log sized", "log refused"];
  const firstOf = (kind) => table.find(({ name, verdict }) => `${name} ${verdict}` === kind);
  const app = await openPage("v=1");
  const checker = app.jobs.get(RuleChecker);
  await checker.load(false);
  assert.ok(table.length > 32);
  for (const { name, verdict, text } of sized(few.map(firstOf), table)) {
    const exercise = exerciseOf(name, null, null);
    checker.setDraft(exercise, text);
    assert.ok(checker.start(exercise), text);
    await until(app, () => !checker.checkOf(exercise).isRunning);
    const { error, progress, outcome } = checker.checkOf(exercise);
    if (verdict === "refused") {
      assert.match(error, new RegExp(`^rule-${name}: needs a run`), text);
      assert.equal(outcome, null, text);
      continue;
    }
    assert.equal(error, "", text);
    const states = progress.steps.map(({ state }) => state);
    assert.equal(states.at(-1), { pass: "passed", seeds: "failed", sized: "failed", case: "waiting" }[verdict], text);
    assert.equal(states.includes("failed"), verdict !== "pass", text);
    if (verdict === "pass") assert.match(outcome.summary, /seeds/, text);
    else assert.ok(outcome.failure.decision.rows.length > 0, text);
  }
});
