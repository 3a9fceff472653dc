/** Undo actions and narration, checked against the real engine without a browser. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { activeFaults, partitionActs, partitionPresets } from "../pure/faults.js";
import { narrate } from "../pure/stage/narration.js";
import { pictureOf } from "../pure/share/picture.js";
import { clusterOf, idleStill } from "../pure/share/still.js";
import { engine } from "../e2e/person.mjs";
import { withCacheFaults } from "../sim/frames.js";

/** @typedef {import("../pure/types.js").Playground} Run */

const { Playground } = await engine("reaction");

/** @param {Run} run @param {string[]} acts */
function apply(run, acts) {
  for (const act of acts) run.act(act);
  run.advance_ticks(1);
  return run;
}

/** @param {string} settings @param {string[]} acts */
function running(settings, ...acts) {
  const run = new Playground(`v=1&${settings}`);
  run.advance_ticks(300);
  return apply(run, acts);
}

test("a poster without a run knows the quorum sizes", () => {
  for (let count = 1; count <= 9; count += 1)
    assert.deepEqual(idleStill(count, 1).quorums, clusterOf(withCacheFaults(new Playground(`v=1&replicas=${count}`).frame())).quorums);
});

test("each preset replaces the partition before it", () => {
  const run = running("replicas=5");
  const labels = partitionPresets(withCacheFaults(run.frame())).map(({ split }) =>
    activeFaults(withCacheFaults(apply(run, partitionActs(withCacheFaults(run.frame()), split)).frame())).map(({ label }) => label),
  );
  assert.deepEqual(labels, [["R0 cut off"], ["R0 and R4 cut off"], ["R0 ← R1 R2 R3 R4 cut"], ["R0 R4 | R1 R2, bridge R3"]]);
});

test("each undo removes its own fault and no other, and Heal removes all", () => {
  const acts = [
    "cut.0c0-1234",
    "crash.4",
    "pause.3",
    "lie.1",
    "hang.0",
    "delay.3to1.9.exact",
    "slow.2.20",
    "fill.2",
    "skew.1.500",
    "clog.1to2.0",
    "mute.2-3",
    "delay.1to3.5",
    "filter.1to23.Prepare",
    "hold.2to1.Commit",
  ];
  const start = () => running("replicas=5", ...acts);
  // Cuts of one tick share an incident until one of them is undone.
  const faultsOf = (run) => activeFaults(withCacheFaults(run.frame())).map((fault) => ({ ...fault, incident: null }));
  const faults = faultsOf(start());
  assert.equal(faults.length, acts.length);
  for (const fault of faults) assert.deepEqual(new Set(faultsOf(apply(start(), fault.undo))), new Set(faults.filter((other) => other !== fault)), fault.label);
  assert.deepEqual(activeFaults(withCacheFaults(withCacheFaults(apply(start(), start().frame().heal).frame()))), []);
});

test("the narration says what the cluster is waiting for", () => {
  for (const [acts, ticks, expected] of /** @type {[string[], number, RegExp][]} */ ([
    [[], 0, /^R0 is the primary of view 0/],
    [["crash.4"], 0, /^R4 is down\. R0 still has a quorum/],
    [["crash.0"], 100, /^R0 is down\. Timeout: 4 replicas are waiting for a heartbeat from R0\.$/],
    [["cut.01-234"], 600, /^R0 and R1 are cut off from R2, R3 and R4\. DoViewChange: R2, R3 and R4 are waiting for R1 to start view 1/],
    [["mute.1234-0"], 300, /cannot send to R0\. R0 has 1 of the 3 acks/],
    [["crash.2", "crash.3", "crash.4"], 0, /No quorum: a commit needs 3 of 5/],
  ])) {
    const run = running("replicas=5", ...acts);
    run.advance_ticks(ticks);
    assert.match(narrate(withCacheFaults(run.frame())).text, expected);
  }
});

test("any state of a swarm run can be drawn and described", () => {
  for (let seed = 0; seed < 12; seed += 1) {
    const run = running(`faults=swarm&seed=${seed}&replicas=${1 + (seed % 9)}`);
    for (let look = 0; look < 8; look += 1) {
      run.advance_ticks(90);
      const frame = withCacheFaults(run.frame());
      const picture = pictureOf(clusterOf(frame), { width: 320, height: 40 + 50 * look, look: "dark" });
      assert.doesNotMatch(picture + narrate(frame).text + JSON.stringify(activeFaults(frame)), /NaN|undefined|Infinity| (width|height|r)="-/);
    }
  }
});
