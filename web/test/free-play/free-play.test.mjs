/** Free play on the real state layer: goals, stepping, and what a group's cards and announcements say. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { QUICK, replayer } from "../../e2e/person.mjs";
import { GOALS } from "../../pure/help/goals.js";
import { freePlayLink } from "../../pure/new-run.js";
import { FREE_PLAY_SEED } from "../../pure/routes.js";
import { openPage } from "../state/node-page.mjs";

test("the fault tools reach every goal of “Try this”, and Undo takes each back", async () => {
  const { commands, store, tools } = await openPage(`${freePlayLink(FREE_PLAY_SEED)}&at=100`);
  const crash = (replica) => {
    tools.arm("crash");
    tools.pickNode(replica);
  };
  const partition = (...sides) => {
    tools.arm("partition");
    for (const [index, nodes] of sides.entries()) {
      if (index > 0) tools.addSide();
      for (const node of nodes) tools.pickNode(node);
    }
    tools.partition(store.state.selection.tool.draft);
  };
  const reached = new Set();
  const reachAndUndo = async (goal, ticks) => {
    const isReached = () => store.state.run.frame.goals.includes(goal);
    await commands.idle();
    assert.ok(!isReached(), `${goal}, before playing`);
    await commands.stepTicks(ticks);
    assert.ok(isReached(), goal);
    await commands.undo();
    assert.ok(!isReached(), `${goal}, after Undo`);
    reached.add(goal);
  };

  crash("0");
  await reachAndUndo("new-primary", 700);

  partition(["0"]);
  await reachAndUndo("two-primaries", 800);

  partition(["0"], ["1"]);
  await reachAndUndo("stall", 1200);

  crash("2");
  await commands.stepTicks(1500);
  tools.heal();
  await reachAndUndo("state-transfer", 300);
  await commands.undo();
  assert.equal(store.state.run.shown.tick, 100);

  partition(["0", "c0"]);
  await commands.act("send.c0.hi");
  await commands.stepTicks(700);
  tools.heal();
  await reachAndUndo("truncation", 300);
  // One goal compares two runs, and is tested with the fault editor.
  assert.deepEqual(reached, new Set(GOALS.map(({ id }) => id).filter((id) => id !== "shorter-partition")));
});

test("after every step and seek, the shown hash is that of a replay of the URL", async () => {
  const { commands, now, store } = await openPage(`v=1&seed=7&${QUICK}&at=204`);
  const replay = await replayer();
  const start = ["seek", { tick: 0, step: 0 }];
  const live = ["returnToLive"];
  const step = (ticks) => ["stepTicks", ticks];
  const byKeys = [["stepEvent"], ["stepEventBack"], step(-100), start, live, start, live, step(100)];
  const bySlider = [...[303, 203, 0, 1, 101].map((tick) => ["seek", { tick, step: 0 }]), live];
  for (const [command, argument] of [...byKeys, ...bySlider]) {
    const before = now.link();
    await commands[command](argument);
    assert.notEqual(now.link(), before, command);
    assert.equal(store.state.run.frame.hash, replay(now.link()), now.link());
  }
});

test("a replica's events are those of the shown group", async () => {
  const { now } = await openPage("v=1&seed=211&load=0.1&retry=50&ordered=yes&act=100.crash.0&at=580");
  const events = () => now.details("replica", "1").moments.map(({ text }) => text);
  assert.match(events().join(), /op \d/);
  assert.doesNotMatch(events().join(), /primary of view 1/);
  now.showGroup("meta");
  assert.match(events().join(), /primary of view 1/);
});

test("stepping announces the events of the shown group only", async () => {
  const { commands, store } = await openPage("v=1&load=0&act=100.crash.0&at=101");
  const said = [];
  store.notices.say = (text) => {
    const { rows, shown } = store.state.run;
    const events = rows.filter((row) => row.big && row.tick === shown.tick && text.endsWith(row.text));
    if (events.length > 0) said.push({ text, groups: events.map(({ group }) => group) });
  };
  const isFailingOver = () => store.state.run.frame.groups.some(({ view, primary }) => view === 0 || primary === null);
  while (isFailingOver()) {
    assert.ok(store.state.run.shown.tick < 2000, "the failover ends");
    await commands.stepEvent();
  }
  assert.ok(said.length > 0);
  for (const { text, groups } of said) assert.ok(groups.includes("g0"), text);
});
