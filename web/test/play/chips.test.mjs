/** Each fault has its own chip, which ends only that fault, also if several began in one tick. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage } from "../state/node-page.mjs";

const CASES = {
  "clog.0to1.0 clog.0to2.0": ["R0 → R1 clogged", "R0 → R2 clogged"],
  "clog.0to1.0 clog.1to0.0 clog.0to2.0 clog.2to0.0 clog.0to3.0 clog.3to0.0": ["R0–R1 clogged", "R0–R2 clogged", "R0–R3 clogged"],
  "clog.c0to0.500 clog.1to0.500": ["C0 → R0 clogged", "R1 → R0 clogged"],
  "delay.0to1.9 delay.0to23.9": ["R0 → R1 delayed 90 ms", "R0 → R2, R3 delayed 90 ms"],
  "hold.0to1.Commit hold.2to1.Commit": ["R0 → R1 holds Commit", "R2 → R1 holds Commit"],
  "filter.0to1.Prepare filter.0to2.Prepare": ["R0 → R1 drops Prepare", "R0 → R2 drops Prepare"],
  "cut.0-1 cut.0-2": ["R0–R1 cut", "R0–R2 cut"],
  "mute.0-1 mute.0-2": ["R0 → R1 cut", "R0 → R2 cut"],
  "skew.1.500 skew.2.500": ["R1 clock skew", "R2 clock skew"],
  "clog.0to12.0": ["R0 → R1, R2 clogged"],
};

for (const [acts, expected] of Object.entries(CASES)) {
  test(`each fault of ${acts} is named, and ends alone`, async () => {
    const { commands, tools } = await openPage("v=1&replicas=5&at=100");
    const labels = () => tools.faults.map(({ label }) => label).sort();
    await commands.act(...acts.split(" "));
    await commands.stepTicks(5);
    assert.deepEqual(labels(), expected);
    assert.equal(new Set(tools.faults.map(({ incident }) => incident)).size, expected.length, "each opens its own card");
    for (const [index, label] of expected.entries()) {
      await commands.act(...tools.faults.find((fault) => fault.label === label).undo);
      assert.deepEqual(labels(), expected.slice(index + 1));
    }
  });
}
