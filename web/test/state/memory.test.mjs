/** A run stops at its memory limit, and a large one is neither copied nor replayed. */

import assert from "node:assert/strict";
import { openPage } from "./node-page.mjs";
import { Engine, limitRunMemory, RunTooLarge } from "../../sim/engine.js";
import { replayRun } from "../../sim/replay.js";
import { EventSearch } from "../../state/analysis/event-search.js";
import { test } from "../soak.mjs";

const GROWING = "v=1&seed=7&clients=8&load=1&batch=32&retention=65536";
limitRunMemory(4);

test("a run stops at the memory limit, says why, and goes on after a rewind", async () => {
  const { store, commands, copies } = await openPage(`${GROWING}&at=20000`);
  const { shown, frame, memoryStop } = store.state.run;
  assert.ok(shown.tick < 20_000);
  assert.equal(frame.verdict.kind, "memory-limit");
  assert.match(memoryStop, new RegExp(`tick ${shown.tick}\\), at its memory limit of 4 MiB`));

  await commands.act("crash.0");
  await commands.seek({ tick: shown.tick + 100, step: 0 });
  assert.deepEqual(store.state.run.shown, shown);
  assert.deepEqual(store.state.run.branches[0].acts, []);

  await commands.seek({ tick: 100, step: 0 });
  assert.equal(store.state.run.memoryStop, null);
  assert.equal((await copies.at(150)).tick(), 150);
});

test("no second instance starts for a run above a quarter of the memory limit", async (t) => {
  const { store, copies, whatHappened } = await openPage(`${GROWING}&at=4000`);
  assert.equal(store.state.run.memoryStop, null);
  const make = t.mock.method(Engine, "make");
  await assert.rejects(copies.at(4000), RunTooLarge);
  await assert.rejects(whatHappened.current(), /too large to replay/);
  assert.equal(make.mock.callCount(), 0);
});

test("a replay of another run ends when it outgrows a quarter of the memory limit", async () => {
  await assert.rejects(
    replayRun(GROWING, 20_000, () => true),
    RunTooLarge,
  );
});

test("an event search says that it did not cover a large run", async () => {
  const app = await openPage(`${GROWING}&at=4000`);
  const search = new EventSearch(app, Boolean, () => {});
  await search.extendTo(app.store.state.run.shown);
  assert.match(search.refusal, /too large to replay/);
});
