/** Outage cards of generated runs tell only what the trace and a replay confirm. */

import assert from "node:assert/strict";
import { sized, sweep, test } from "../soak.mjs";
import { isInTrace, OutageTally, PROVED_MIN } from "./outages.mjs";

sweep("every fact is in the trace, every cause holds in a replay, and most outages have one", async () => {
  const tally = new OutageTally();
  for (let seed = 1; seed <= sized(8, 60); seed += 1) await tally.checkScript(seed);
  for (let seed = 1; seed <= sized(1, 15); seed += 1) await tally.checkChaos(seed);
  assert.deepEqual(tally.failures, []);
  assert.ok(tally.outages >= sized(8, 100) && tally.proved >= PROVED_MIN * tally.outages, `${tally.proved} of ${tally.outages}`);
});

test("a fact with another tick, replica or view, or of an unknown kind, fails the check", () => {
  const rows = [{ tick: 5, replica: 1, act: null, text: "started view 1" }];
  const facts = [
    [5, "R1 became primary of view 1"],
    [6, "R1 became primary of view 1"],
    [5, "R2 became primary of view 1"],
    [5, "R1 became primary of view 4"],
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
