/** Outage cards of generated runs tell only what the trace and a replay confirm. */

import assert from "node:assert/strict";
import { sized, sweep, test } from "../soak.mjs";
import { isInTrace, missingFaults, OutageTally, PROVED_MIN } from "./outages.mjs";

sweep("every fact is in the trace, every cause holds in a replay, and most outages have one", async () => {
  const tally = new OutageTally();
  for (let seed = 1; seed <= sized(8, 60); seed += 1) await tally.checkScript(seed);
  for (let seed = 1; seed <= sized(1, 15); seed += 1) await tally.checkChaos(seed);
  assert.deepEqual(tally.failures, []);
  assert.ok(tally.outages >= sized(8, 100) && tally.proved >= PROVED_MIN * tally.outages, `${tally.proved} of ${tally.outages}`);
});

test("facts agree with the diagnosis, begin with their own outage, and lack no fault", async () => {
  const link = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
  const tally = new OutageTally();
  await tally.check(`${link}&replicas=9`, ["200.crash.0", "201.crash.1", "202.crash.2", "203.crash.3", "400.restart.0"], 600);
  await tally.check(link, ["200.crash.0", "1000.restart.0", "1200.cut.c0-1", "1210.send.c0.hi"], 1600);
  await tally.check(link, ["200.cut.0-12", "400.heal", "420.cut.0-12", "620.heal", "640.cut.0-12", "840.heal"], 1000);
  await tally.check(link, ["300.crash.0", "400.crash.0"], 1000);
  assert.deepEqual([...tally.failures, ...tally.unproved], []);
  assert.ok(tally.quorumFacts > 0);
});

test("a fault whose beginning or end is not told fails the check", () => {
  const spans = [{ kind: "crashed", label: "Region B down (R1, R2)", from: 5, until: 9 }];
  const facts = [
    { tick: 5, text: "Region B down (R1, R2)" },
    { tick: 9, text: "R1 restarted" },
    { tick: 9, text: "R2 restarted" },
  ];
  const missing = (some) => missingFaults(some, spans, { from: 1, until: 20 }).length;
  assert.deepEqual([facts, facts.slice(1), facts.slice(0, 2)].map(missing), [0, 1, 1]);
});

test("a joint cause is about the named client, a view change names its voters, and a role is that of its time", async () => {
  const link = "v=1&clients=2&load=0.1&retry=50&ordered=yes";
  const tally = new OutageTally();
  await tally.check(`${link}&own-client=yes`, ["200.cut.c1-0", "600.cut.c0-012", "700.send.c0.hi"], 3000);
  await tally.check(`${link}&replicas=5`, ["200.crash.0", "202.crash.1", "203.hang.2"], 1900);
  await tally.check(link, ["200.cut.0-12", "201.crash.0"], 1000);
  await tally.check("v=1&seed=5018&clients=2&load=0.1", ["1.slow.0.100"], 7301);
  assert.deepEqual([...tally.failures, ...tally.unproved], []);
  assert.ok(tally.jointParts > 0 && tally.viewChanges > 1 && tally.roles > 1, JSON.stringify(tally));
});

test("a fact with another tick, replica or view, or of an unknown kind, fails the check", () => {
  const rows = [{ tick: 5, replica: 1, act: null, text: "started view 1" }];
  const facts = [
    [5, "R1 started view 1"],
    [6, "R1 started view 1"],
    [5, "R2 started view 1"],
    [5, "R1 started view 4"],
    [5, "R1 was slow"],
  ];
  assert.deepEqual(
    facts.map(([tick, text]) => isInTrace({ tick, text }, rows)),
    [true, false, false, false, false],
  );
});

test("a cause that the independent replay does not confirm fails the check", async () => {
  const tally = new OutageTally();
  // The replay is given a second crash, which the engine's trials never saw.
  await tally.check("v=1&load=1", ["100.crash.0"], 1000, "v=1&load=1&do=110.crash.0");
  assert.match(tally.failures.join(), /without “R0 crashed”.*does not survive reseeding/s);
});
