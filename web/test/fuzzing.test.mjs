/** Pure helpers for fuzzing, failure probability text and charts. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { axisValues } from "../pure/analysis/axis.js";
import { columnsOf } from "../pure/analysis/charts.js";
import { faultPhaseTicks, fuzzedRun, groupFailures, survivalText, sweepCommand, sweepText } from "../pure/analysis/fuzzing.js";
import { answerOf } from "../pure/analysis/probability.js";
import { squaresOf } from "../pure/bugs/field.js";

const cluster = { replicas: 5, clients: 2, mutations: ["M03"] };

test("fuzzing keeps the cluster, its disabled rules and the user's actions", () => {
  const link = "v=1&seed=7&replicas=5&clients=2&heartbeat=60&act=9.crash.0_12.mutate.M03_15.pick.1.2&at=20&hash=00";
  assert.equal(fuzzedRun(link, cluster, "here"), "v=1&replicas=5&clients=2&heartbeat=60&mutations=M03&act=9.crash.0");
  assert.match(fuzzedRun(link, cluster, "storm"), /^v=1&replicas=5&clients=2&heartbeat=60&faults=heavy&.*&mutations=M03&act=9\.crash\.0$/);
  assert.equal(fuzzedRun(link, cluster, "all"), "v=1&mutations=M03");
  assert.equal(sweepCommand(["M03", "M09"], 5, 10), "workload-fuzz sweep --all --seeds 5..=14 --mutations M03-M09");
  assert.equal(fuzzedRun(link, cluster, "swarm"), "v=1&faults=swarm-4&mutations=M03");
  assert.equal(fuzzedRun("v=1&seed=211&story=a9", { ...cluster, mutations: [] }, "here"), "v=1&replicas=5&clients=2");
});

test("no kept action ends the chosen faults, or needs a story's regions", () => {
  const acts = "9.crash.0_9.set.crash.0_9.profile.none_20.skew.1.500_30.settle";
  assert.ok(fuzzedRun(`v=1&act=${acts}`, cluster, "storm").endsWith("act=9.crash.0_20.skew.1.500"));
  assert.ok(fuzzedRun(`v=1&act=${acts}`, cluster, "here").endsWith(acts));
  assert.ok(fuzzedRun("v=1&story=a9&act=5.fail-region.a_9.heal", cluster, "here").endsWith("act=9.heal"));
});

test("the fault phase outlasts the last action", () => {
  const lengths = ["v=1", "v=1&act=9.crash.0", "v=1&act=9.crash.0_5000.heal"].map((run) => faultPhaseTicks(run, 4000));
  assert.deepEqual(lengths, [4000, 4000, 6000]);
});

test("a seed that passed with lost data is not said to have survived", () => {
  const text = survivalText({ crashes: 6, view_changes: 0, commits: 9, replies: 4, seeds_without_replies: 0, seeds_with_loss: 1, seeds_stalled: 0 }, 2, 0);
  assert.match(text, /^2 seeds went through 6 crashes, .* In 1 seed, faults destroyed/);
});

test("failures are named as failures, and later findings move no row", () => {
  const found = (/** @type {number} */ seed, /** @type {[string, string] | null} */ property, tick = 100) => ({
    seed,
    verdict: property ? "violation" : "stuck",
    property,
    words: "",
    tick,
    link: "",
  });
  const kinds = groupFailures([found(1, null), found(2, ["I4", "Durability"], 300), found(3, ["I4", "Durability"], 200)]);
  assert.deepEqual(
    kinds.map(({ name, found }) => [name, found.map(({ seed }) => seed)]),
    [
      ["Unexpected stall", [1]],
      ["Durability violated (I4)", [2, 3]],
    ],
  );
  assert.deepEqual([sweepText(5, 62), sweepText(0, 1)], ["5 of 62 seeds failed", "1 seed passed"]);
});

test("a square that stands for several runs shows their first failure", () => {
  assert.deepEqual(squaresOf(3, [1]), { size: 1, runs: [0, 1, 2] });
  const { size, runs } = squaresOf(2501, [4, 5, 2500]);
  assert.deepEqual([size, runs.length, runs.slice(0, 3), runs.at(-1)], [3, 834, [0, 4, 6], 2500]);
});

/** @type {Record<number, [number, number]>} */
const INTERVALS = { 0: [0, 0.194], 8: [0.28, 0.72], 16: [0.806, 1] };

const moment = (/** @type {number} */ tick, /** @type {number} */ came) => ({
  tick,
  futures: 16,
  came: Array.from({ length: came }, (_, luck) => luck + 1),
  interval: INTERVALS[came] ?? [0, 1],
});

test("an estimate names the decisive event, or says that there is none", () => {
  const jump = { before: 63, after: 64, events: [{ tick: 64, step: 1, text: "R0 crashed" }] };
  const told = answerOf({ of: "violation", moments: [moment(0, 0), moment(63, 0), moment(64, 16)], jumps: [jump] });
  assert.equal(
    told.text,
    "The probability jumps at 0.64 s (R0 crashed): an invariant is violated in 0 of 16 runs (95% CI 0–19%) before, and in 16 of 16 runs (95% CI 81–100%) after.",
  );
  assert.deepEqual(told.at, jump.events[0]);
  const flat = (/** @type {number} */ came) => answerOf({ of: "new-view", moments: [moment(0, came), moment(9, came)], jumps: [] }).text;
  assert.match(flat(16), /^Almost certain from the start/);
  assert.match(flat(0), /^Unlikely throughout: a new view starts in 0 of 32/);
  assert.match(flat(8), /Reseeded at 0\.09 s, .* in 8 of 16 runs \(95% CI 28–72%\)/);
});

test("an axis covers its data with round values", () => {
  assert.deepEqual(axisValues(20.15, 5), [0, 5, 10, 15, 20, 25]);
  assert.deepEqual(axisValues(100, 3), [0, 50, 100]);
  assert.deepEqual(axisValues(0, 4), [0, 1]);
  assert.deepEqual(axisValues(7, 0), [0, 10]);
});

test("seconds are merged when they outnumber the columns", () => {
  const second = (/** @type {number} */ replies) => ({ delivered: [replies, 0, 0, 0, 0, 2], replies, median_ticks: replies, slowest_ticks: 2 * replies });
  const few = columnsOf([second(1), second(3)], 200);
  assert.deepEqual(
    few.map(({ from, to, replies }) => [from, to, replies]),
    [
      [0, 100, 1],
      [100, 200, 3],
    ],
  );
  assert.equal(few[1]?.slowest, 6);
  const many = columnsOf(
    Array.from({ length: 480 }, () => second(2)),
    48_000,
  );
  assert.equal(many.length, 240);
  assert.equal(many[0]?.replies, 2);
});
