/** Labels from the engine that must not mislead beside the rest of the screen. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";

const { Playground } = await engine("labels");

function runAt(link, tick) {
  const run = new Playground(`v=1&${link}`);
  run.advance_ticks(tick);
  return run;
}

test("an action and its fault give their duration in seconds", () => {
  const run = runAt("act=5.delay.0to2.600", 10);
  assert.match(run.act("clog.0to1.1000").words, /for 10 s$/);
  assert.match(run.frame().active_faults[0].label, / 6 s$/);
});

test("the totals explain invalid requests, and more lost ops than writes", () => {
  const wipeAll = [0, 1, 2].map((id) => `900.crash.${id}_900.wipe.${id}`).join("_");
  const { refusals, lost } = runAt(`load=1&act=${wipeAll}`, 1000).strip(0, 0, 1).headline;
  assert.match(refusals, /^\d+ expected errors?$/);
  assert.match(lost, /^\d+ ops lost \(not only writes\)$/);
});

test("a network fault has its direction, and a dropped packet is on its receiver's lane", () => {
  const run = runAt("load=1&act=50.clog.0to2.0_60.crash.1", 100);
  const { packet } = run.events(0, 10_000).findLast((row) => row.packet?.startsWith("0to2."));
  run.act(`drop.${packet}`);
  run.advance_ticks(2);
  const { faults } = run.strip(0, 102, 100);
  assert.deepEqual(
    faults.map(({ links }) => links.join()),
    ["0,2", "", "0,2"],
  );
  assert.deepEqual(faults[2].replicas, [2]);
});
