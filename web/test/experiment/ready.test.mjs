/** Checks each claim in a built-in experiment's explanation against its measured results. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { parseExperiment, writeExperiment } from "../../pure/analysis/experiment.js";
import { findReady, READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";

const glue = await engine("ready-experiments");

function summariesOf({ base, vary, seeds, ticks }) {
  const results = new glue.ExperimentResults(base, vary, seeds, ticks);
  new glue.Errand({ kind: "compare", run: base, vary, seeds, ticks, first: 0, step: 1 }).go_on(Infinity, (report) => {
    for (const text of report.runs ?? []) results.add(text);
  });
  return results.summaries();
}

const within = (value, low, high) => assert.ok(low <= value && value <= high, `${value} is not in ${low}..${high}`);
const mean = ({ sum, count }) => sum / count;
const verdict = (summary, name) => summary.versus_first.find(({ metric }) => metric === name)?.difference;

const CLAIMS = {
  heartbeat(variants) {
    for (const [index, timeout] of [60, 120, 250, 500].entries()) within(variants[index].failover_ticks.p50 - timeout, 30, 130);
    const [short, medium] = variants;
    within(short.view_changes / short.seeds, 2.5, 3.5);
    within(medium.view_changes / medium.seeds, 1, 1.15);
    within(medium.failover_ticks.p50 - short.failover_ticks.p50, 0, 49);
  },
  "cluster-size"(variants) {
    for (const [index, variant] of variants.entries()) {
      const untilNewView = mean(variant.detection_ticks) + mean(variant.view_change_ticks);
      within(untilNewView, 475, 500);
      within(variant.failover_ticks.p50 - variants[0].failover_ticks.p50 - 400 * index, -30, 30);
      // The retry phase is longer than one client timeout, and grows with the cluster size.
      assert.ok(variant.client_retry_ticks.p50 > 200 * (1 + 2 * index));
    }
  },
  quorums([majority, smallCommit, largeCommit, unsafe]) {
    const latencies = [smallCommit, majority, largeCommit].map(({ latency_ticks }) => latency_ticks.p50);
    assert.ok(latencies[0] < latencies[1] && latencies[1] < latencies[2] && unsafe.latency_ticks.p50 < latencies[1]);
    assert.deepEqual([verdict(smallCommit, "latency_p50"), verdict(largeCommit, "latency_p50")], ["lower", "higher"]);
    assert.ok(majority.failover_ticks.p90 < 1000);
    assert.deepEqual([smallCommit.view_changes, smallCommit.failover_ticks], [0, null]);
    within(largeCommit.failover_ticks.p50, 1000, 1200);
    assert.ok(unsafe.runs_with_lost_ops > unsafe.seeds / 2);
    for (const safe of [majority, smallCommit, largeCommit]) assert.deepEqual([safe.unsafe_quorums, safe.lost_ops, safe.violations], [false, 0, 0]);
    assert.ok(unsafe.unsafe_quorums);
  },
  regions([two, three]) {
    within(two.latency_ticks.p50 / three.latency_ticks.p50, 0.4, 0.6);
    assert.deepEqual([two.never_recovered, three.never_recovered, three.failover_ticks.count], [two.seeds, 0, three.seeds]);
    within(three.failover_ticks.p50, 550, 650);
  },
  durability([persisted, replicated]) {
    within(replicated.latency_ticks.p50 / persisted.latency_ticks.p50, 0.45, 0.55);
    within(replicated.runs_with_lost_ops, 2, replicated.seeds / 2);
    assert.deepEqual([persisted.lost_ops, persisted.violations, replicated.violations], [0, 0, 0]);
  },
};

for (const ready of READY_EXPERIMENTS) {
  test(`the reading of "${ready.title}" is true`, () => CLAIMS[ready.name](summariesOf(ready.request)));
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
