/** The goals of “Try this”, as the engine judges them. */

import assert from "node:assert/strict";
import { engine } from "../../e2e/person.mjs";
import { GOALS, hintOf } from "../../pure/help/goals.js";
import { mergeLink } from "../../pure/link.js";
import { freePlayLink } from "../../pure/new-run.js";
import { sized, sweep, test } from "../soak.mjs";

const { Playground } = await engine("goals");

function frameAt(tick, settings, advance = (run) => run.advance_ticks(tick)) {
  const run = new Playground(mergeLink(freePlayLink("211"), settings));
  advance(run);
  const frame = run.frame();
  run.free();
  return frame;
}

const goalsAt = (tick, act, settings = {}) => frameAt(tick, { ...settings, act }).goals;

sweep("following a hint reaches its goal, in any cluster that can spare a replica", () => {
  for (let seed = 1; seed <= sized(3, 60); seed += 1) {
    const replicas = [3, 5, 9, 4][(seed - 1) % 4];
    const backups = "12345678".slice(0, replicas - 1);
    const isolateAll = [...backups].map((_, id) => `200.cut.${id}-${backups.slice(id)}`).join("_");
    const expect = (tick, act, goals) => assert.deepEqual(goalsAt(tick, act, { seed, replicas }), goals, `seed ${seed}: ${act}`);
    const split = ["new-primary", "two-primaries"];
    expect(1500, "200.crash.0", ["new-primary"]);
    expect(1000, `200.cut.0-${backups}`, split);
    expect(1400, isolateAll, ["stall"]);
    expect(1200, `200.cut.0c0-${backups}_210.send.c0.hi_900.heal`, [...split, "truncation"]);
    expect(2300, "200.crash.2_2000.restart.2", ["state-transfer"]);
  }
});

test("a write that a state transfer discards counts as truncated", () => {
  assert.ok(goalsAt(6500, "200.cut.0c0-12_210.send.c0.hi_6000.heal").includes("truncation"));
});

test("near misses do not count", () => {
  assert.deepEqual(goalsAt(2000, "200.crash.1_200.crash.2"), [], "a stall with a crash");
  assert.deepEqual(goalsAt(2000, "200.cut.2-01", { load: 0 }), [], "no commit, but no request either");
  assert.deepEqual(goalsAt(1000, "200.crash.2_400.restart.2"), [], "log repair");
  assert.deepEqual(goalsAt(1000, "200.step-down.0"), ["new-primary"], "one primary at a time");
  assert.deepEqual(goalsAt(1500, "200.crash.0_300.restart.0", { replicas: 1 }), [], "the same primary again");
});

sweep("no goal is reached without a fault of the user", () => {
  let viewChanges = 0;
  for (let seed = 1; seed <= sized(1, 20); seed += 1) {
    for (const faults of ["none", "light", "heavy", "chaos", "swarm-4"]) {
      for (const act of [null, "50.send.c0.hi_60.heal_70.profile.chaos"]) {
        const { goals, totals } = frameAt(5000, { seed, faults, act });
        assert.deepEqual(goals, [], `seed ${seed}, ${faults}, ${act}`);
        viewChanges += totals.view_changes;
      }
    }
  }
  assert.ok(viewChanges > 0);
  const scripted = frameAt(4000, { do: "3000.crash.0", act: "100.crash.2_150.restart.2" });
  assert.deepEqual([scripted.diagnosis.primary, scripted.goals], [1, []], "long after the user's fault");
});

test("a goal is reached in the same tick, however the run advances", () => {
  const act = "200.cut.0-12_900.cut.1-2";
  const ticks = [];
  frameAt(0, { act }, (run) => {
    while (run.tick() < 2100) {
      run.trace_tick();
      if (run.compact_frame().frame.goals.length > ticks.length) ticks.push(run.tick());
    }
  });
  const counts = ticks.flatMap((tick) => [goalsAt(tick - 1, act).length, goalsAt(tick, act).length]);
  assert.deepEqual(counts, [0, 1, 1, 2, 2, 3]);
});

test("hints follow the run", () => {
  const hint = (id, tick, settings) =>
    hintOf(
      GOALS.find((goal) => goal.id === id),
      frameAt(tick, settings),
    );
  assert.match(hint("truncation", 900, { act: "151.cut.0c0-12_151.send.c0.hi" }), /“hi” is on a stale primary/);
  assert.match(hint("two-primaries", 900, { act: "100.crash.0" }), /^Restart R0 first\. R1 must stay up/);
  assert.match(hint("two-primaries", 10, { replicas: 2 }), /cannot spare a replica/);
});
