/** Checks each claim in a built-in experiment's explanation against its measured results. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { parseExperiment, writeExperiment } from "../../pure/analysis/experiment.js";
import { notesOf } from "../../pure/analysis/experiment-text.js";
import { findReady, READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { glue, resultsOf } from "./measure.mjs";

const within = (value, low, high) => assert.ok(low <= value && value <= high, `${value} is not in ${low}..${high}`);
const verdict = (summary, name) => summary.versus_first.find(({ metric }) => metric === name)?.difference;
const percent = ({ availability_ppm }) => Math.round(availability_ppm / 10_000);
const failoverTenths = ({ failover_ticks }) => Math.round(failover_ticks.p50 / 10);

const CLAIMS = {
  heartbeat(variants) {
    const [short, ...others] = variants;
    assert.deepEqual(
      variants.map(({ failover_ticks }) => Math.round(failover_ticks.p50 / 10)),
      [13, 14, 23, 58],
    );
    assert.equal(Math.round(short.view_changes / short.seeds), 7);
    for (const { view_changes, seeds } of others) assert.equal(view_changes, seeds);
    assert.equal(verdict(others[0], "normal_latency_p50"), "lower");
  },
  "cluster-size"(variants, request) {
    const toAll = resultsOf({ ...request, base: `${request.base}&retry-to=all`, seeds: "60" }).summaries();
    for (const { failover_ticks } of toAll) within(failover_ticks.p50, 620, 640);
    const stalls = (acts) => resultsOf({ base: `v=1&replicas=5&act=${acts}`, vary: "replicas=5,7", seeds: "3", ticks: "40s" }).summaries();
    for (const { never_recovered } of stalls("300.crash.0_300.crash.4")) assert.equal(never_recovered, 0);
    for (const { never_recovered, seeds } of stalls("300.crash.0_300.crash.3_300.crash.4")) assert.equal(never_recovered, seeds);
    for (const [index, variant] of variants.entries()) {
      within(variant.new_view_ticks.p50, 475, 485);
      within(variant.failover_ticks.p50 - 400 * index, 845, 855);
      // The retry phase is longer than one client timeout, and grows with the cluster size.
      assert.ok(variant.client_retry_ticks.p50 > 200 * (1 + 2 * index));
    }
  },
  quorums([majority, smallCommit, largeCommit, unsafe]) {
    assert.equal(percent(smallCommit), 79);
    for (const other of [majority, largeCommit]) assert.ok(percent(other) < 79 && other.normal_latency_ticks.p50 > smallCommit.normal_latency_ticks.p50);
    within(majority.new_view_ticks.p50, 450, 550);
    assert.deepEqual([smallCommit.view_changes, smallCommit.failover_ticks], [0, null]);
    within(largeCommit.failover_ticks.p50, 1000, 1200);
    assert.ok(unsafe.unsafe_quorums && unsafe.runs_with_lost_ops > unsafe.seeds / 2 && percent(unsafe) > 79);
    for (const safe of [majority, smallCommit, largeCommit]) assert.deepEqual([safe.unsafe_quorums, safe.lost_ops, safe.violations], [false, 0, 0]);
  },
  regions([two, three]) {
    assert.deepEqual([two.normal_latency_ticks.p50, three.normal_latency_ticks.p50], [9, 24]);
    assert.deepEqual([two.never_recovered, three.never_recovered], [two.seeds, 0]);
    within(three.longest_outage_ticks.p50, 550, 650);
  },
  durability([persisted, replicated]) {
    assert.deepEqual([persisted.normal_latency_ticks.p50, replicated.normal_latency_ticks.p50], [8, 4]);
    assert.deepEqual([replicated.lost_ops, replicated.runs_with_lost_ops, replicated.seeds], [5, 5, 100]);
    assert.deepEqual([persisted.lost_ops, persisted.violations, replicated.violations], [0, 0, 0]);
  },
  members(variants, request) {
    assert.deepEqual([Math.ceil(variants[0].failover_ticks.max / 10), ...variants.slice(1).map(failoverTenths)], [8, 8, 12]);
    assert.equal(variants[0].longest_outage_ticks.max, 0);
    for (const { lost_ops, violations, view_changes, seeds } of variants) assert.deepEqual([lost_ops, violations, view_changes], [0, 0, seeds]);
    const smallState = resultsOf({ ...request, base: request.base.replace("&state-chunk=16", ""), seeds: "10" }).summaries();
    for (const { longest_outage_ticks } of smallState) assert.equal(longest_outage_ticks.max, 0);
  },
  "step-down"(variants) {
    assert.deepEqual(variants.map(failoverTenths), [3, 3, 3, 12, 22, 52]);
    for (const { view_changes, seeds } of variants) assert.equal(view_changes, seeds);
  },
};

for (const ready of READY_EXPERIMENTS) {
  test(`the reading of "${ready.title}" is true`, () => CLAIMS[ready.name](resultsOf(ready.request).summaries(), ready.request));
}

test("a reading survives the experiment's URL, but no change to the experiment", () => {
  assert.equal(READY_EXPERIMENTS.length, Object.keys(CLAIMS).length);
  for (const ready of READY_EXPERIMENTS) {
    const shown = new glue.Playground(ready.request.base).link();
    const query = new URLSearchParams();
    writeExperiment(ready.request, shown, query);
    assert.equal(query.get("base"), null);
    assert.equal(findReady(parseExperiment(query, shown)), ready);
    assert.equal(findReady({ ...ready.request, seeds: "7" }), undefined);
    assert.equal(findReady({ ...ready.request, base: `${ready.request.base}&heartbeat=7` }), undefined);
  }
});

test("the note on unsafe quorums counts the runs that lost an op", () => {
  const { request } = READY_EXPERIMENTS.find(({ title }) => title === "Flexible quorums");
  const summaries = resultsOf({ ...request, seeds: "4" }).summaries();
  const [note] = notesOf(summaries.at(-1));
  assert.match(note, /can lose acknowledged ops, as [1-4] of 4 runs did\.$/);
});
