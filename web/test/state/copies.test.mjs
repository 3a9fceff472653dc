/** A copy of the shown run equals a replay from tick 0, leaves the run as it is, and is freed when dropped. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { Engine, Sim } from "../../sim/engine.js";
import { nextSlice, startRun } from "../../sim/replay.js";
import { linkOf, rootBranch } from "../../state/branches.js";
import { findStep } from "../../state/milestone-steps.js";
import { branchOf } from "../../state/store.js";
import "../sim/node-engine.mjs";
import { sized, sweep } from "../soak.mjs";

// The bundler defines this for the page.
globalThis.STORIES = { opening: {}, index: [] };
const { makeParts } = await import("../../state/parts.js");

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");
const always = () => true;

async function show(cluster, acts, tick) {
  const { app, seeker } = makeParts();
  const root = rootBranch(app.store.run.nextBranch(), 1, cluster, acts, "root");
  app.store.run.set({ branches: [root] });
  await app.commands.send("move", () => seeker.go(root.id, { tick, step: 0 }));
  return { ...app, seeker };
}

const stateOf = (sim) => [sim.place(), sim.hash()];

sweep("a copy equals a replay: inside a tick, on branches, after a rewind and ahead of live", async () => {
  for (let seed = 1; seed <= sized(2, 30); seed += 1) {
    let random = seed;
    const below = (limit) => {
      random = (random * 48_271) % 2_147_483_647;
      return random % limit;
    };
    const position = () => ({ tick: 1 + below(500), step: below(2) * (1 + below(4)) });
    const cluster = `v=1&seed=${seed}&faults=chaos&partitions=2`;
    const { store, copies, commands, now, seeker } = await show(cluster, ["90.cut.0-1", "450.heal"], 300);
    now.showGroup("g1");
    const moves = [
      () => commands.seek(position()),
      () => commands.act(`cut.${below(2)}-2`),
      () => commands.actAndFinishTick("heal"),
      () => commands.undo(),
      () => commands.switchBranch(store.state.run.branches[below(store.state.run.branches.length)].id),
    ];
    let copy = null;
    for (let round = 0; round < 20; round += 1) {
      await moves[round < 2 ? round : below(moves.length)]();
      const before = stateOf(seeker.sim);
      const link = linkOf(branchOf(store.state), null);
      assert.deepEqual(stateOf(await copies.at(store.state.run.shown)), before, link);

      const at = position();
      copy = await copies.at(at, always, copy);
      const replay = await startRun(link);
      replay.advanceTo(at.tick, at.step);
      assert.deepEqual(stateOf(copy), stateOf(replay), `${link} at ${at.tick}.${at.step}`);
      assert.equal(copy.frame().group, "g1");
      for (const sim of [copy, replay]) sim.advanceTo(520, 0);
      assert.equal(copy.hash(), replay.hash(), `later actions are planned: ${link}`);
      assert.deepEqual(stateOf(seeker.sim), before);
    }
  }
});

test("a copy replays only the ticks since a checkpoint, and none at the shown position", async (t) => {
  const { store, copies, commands, seeker } = await show("v=1", [], 900);
  seeker.sim.maybeCheckpoint(900, store.state.run.branch, true);
  await commands.seek({ tick: 1000, step: 0 });
  const { mock } = t.mock.method(Sim.prototype, "advanceTicks");
  await copies.at(1000);
  assert.equal(mock.callCount(), 0);
  await copies.open(linkOf(branchOf(store.state), null), 910, always);
  assert.ok(mock.calls.reduce((ticks, call) => ticks + call.arguments[0], 0) <= 10);
  assert.equal((await copies.open("v=1&replicas=5", 20, always)).frame().replica_count, 5);
});

test("there is no copy once it is cancelled or another branch is shown, and only a copy runs ahead", async () => {
  const { copies, commands, seeker } = await show("v=1", [], 100);
  assert.equal(await copies.at(50, () => false), null);
  await commands.seek({ tick: 50, step: 0 });
  const distant = copies.at(10_000_000);
  await commands.act("crash.0");
  assert.equal(await distant, null);
  assert.throws(() => seeker.sim.arrival("0to1.1"), /use a copy/);
});

test("a copy's instance is freed with it, and a spare needs no new one", async () => {
  const { copies } = await show("v=1", [], 100);
  // A mock from `node:test` would keep the instance alive.
  const { blank } = Engine.prototype;
  const instances = new WeakMap();
  Engine.prototype.blank = function () {
    const copy = blank.call(this);
    instances.set(copy, new WeakRef(this.use((glue) => glue.Playground)));
    return copy;
  };
  let copy = await copies.at(50);
  Engine.prototype.blank = blank;
  const instance = instances.get(copy);
  assert.ok((await copies.at(70, always, copy)) === copy);
  copy = null;
  // A WeakRef keeps its target until the current task ends.
  await nextSlice();
  collectGarbage();
  assert.equal(instance.deref(), undefined);
});

test("a step back finds a milestone whose event the engine no longer retains", async () => {
  const app = await show("v=1&load=1&clients=4&ordered=yes", ["100.crash.0"], 12_000);
  assert.ok(app.seeker.sim.events(0, 1, [])[0].tick > 1000);
  const step = await findStep(app, -1);
  assert.ok(step.milestone && step.at.tick < 1000, JSON.stringify(step));
});
