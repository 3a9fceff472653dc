/** Properties of Compare's figures on random scenarios. `SCENARIOS=1..200` picks other ones than the usual few. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { glue, resultsOf } from "./measure.mjs";

const [FIRST, LAST] = (process.env.SCENARIOS ?? "1..8").split("..").map(Number);

/** Calls `check` with a random fault-free run for each scenario, and a function that picks further values. */
function forEachScenario(check) {
  for (let scenario = FIRST; scenario <= LAST; scenario += 1) {
    let state = scenario * 7919;
    const pick = (...values) => {
      state = (state * 48_271) % 2_147_483_647;
      return values[Math.floor(state / 16) % values.length];
    };
    const network = `delay-mean=${pick(1, 3, 4, 8, 25)}&regions=${pick(1, 1, 3)}&client-regions=${pick(1, 1, 3)}&region-latency=${pick(4, 12, 40)}&region-jitter=${pick(0, 3)}`;
    const clients = `clients=${pick(1, 1, 2, 4)}&load=${pick(0.02, 0.1, 1)}&retry=${pick(10, 50, 200)}&retry-to=${pick("next", "all")}`;
    check(`v=1&replicas=${pick(3, 3, 5)}&${network}&${clients}`, pick, `${scenario}..=${scenario}`);
  }
}

const FAULTS = ["crash.0", "pause.0", "hang.0", "cut.0-12", "cut.c0-012", "crash.0_200.crash.1_900.restart.1"];

test("without a fault there is no outage", () => {
  forEachScenario((base, _, seeds) => {
    const [summary] = resultsOf({ base, vary: "heartbeat-wait=5s", seeds, ticks: "1500" }).summaries();
    assert.ok(summary.replies > 0, base);
    assert.deepEqual([summary.availability_ppm, summary.longest_outage_ticks.max, summary.unanswered], [1_000_000, 0, 0], `${base}, seeds ${seeds}`);
  });
});

test("a variant's figures are the same alone and beside others, at the same threshold", () => {
  forEachScenario((run, pick, seeds) => {
    const base = `${run}&act=200.${pick(...FAULTS)}`;
    const [key, own, other] = pick(["heartbeat-wait", "2s", "20s"], ["retry", "1s", "5s"], ["replicas", "3", "5"], ["delay-mean", "2", "30"]);
    const figures = (values) => ({
      ...resultsOf({ base, vary: `${key}=${values}`, seeds, threshold: "8s" })
        .summaries()
        .at(-1),
      versus_first: null,
    });
    assert.deepEqual(figures(`${other},${own}`), figures(own), base);
  });
});

test("a variant that never recovers is not shown as better on latency or availability", () => {
  forEachScenario((run, pick) => {
    // Without R0, a replication quorum of three cannot commit.
    const base = `${run.replace(/replicas=\d/, "replicas=3").replace(/load=[\d.]+/, "load=0.02")}&heartbeat-wait=150&view-change-wait=150&abdicate=300`;
    const request = { base: `${base}&act=${pick(100, 400, 590)}.crash.0`, vary: "replication-quorum/view-change-quorum=2/2,3/1", seeds: "9", ticks: "700" };
    const results = resultsOf(request);
    const [alive, dead] = results.summaries();
    // After a late crash, some runs end before a client sends anything.
    assert.ok(alive.never_recovered === 0 && dead.never_recovered > 4, request.base);
    assert.deepEqual([dead.latency_ticks.p50, dead.longest_outage_ticks.p50], [null, null], request.base);
    for (const { metric, difference } of dead.versus_first) {
      if (/^(latency|failover|longest_outage|availability)/.test(metric))
        assert.notEqual(difference, metric === "availability" ? "higher" : "lower", request.base);
    }
    const { rows, lead } = results.table();
    assert.equal(rows[lead].label, "Never recovered");
    for (const { label, cells } of rows.filter((row) => /latency|availability/i.test(row.label)))
      assert.match(`${cells[1].text} ${cells[1].note}`, /never|no reply|n\/a/, `${label} of ${request.base}`);
  });
});

test("a run that is opened has the outage that Compare measured", () => {
  forEachScenario((run, pick, seeds) => {
    const base = `${run}&act=200.${pick(...FAULTS)}`;
    const results = resultsOf({ base, vary: "heartbeat-wait=3s", seeds });
    const opened = new glue.Playground(results.link_before_fault(0, 0));
    opened.advance_to(glue.read_link(results.link(0, 0)).tick, 0);
    const outages = opened.series().outages.filter(({ from }) => from <= results.plan().ticks);
    opened.free();
    const longest = outages.every(({ is_answered }) => is_answered) ? Math.max(0, ...outages.map(({ ticks }) => ticks)) : null;
    assert.equal(results.summaries()[0].longest_outage_ticks.max, longest, `${base}, seeds ${seeds}`);
  });
});
