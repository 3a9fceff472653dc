/** Background replay and the worker pool: time slices, cancellation, freeing and traps. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { Engine, EngineTrap } from "../../sim/engine.js";
import { poolSize } from "../../sim/jobs.js";
import { eachTick, ignoreTrap, inSlices, nextSlice, replayTo, resumable } from "../../sim/replay.js";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");
const always = () => true;
const trap = () => {
  throw new EngineTrap("unreachable");
};

/** Every instance made so far. A mock from `node:test` would keep them alive. */
const instances = [];
Engine.make = async () => {
  const engine = { calls: 0 };
  instances.push(new WeakRef(engine));
  return engine;
};

async function isLastFreed() {
  // A WeakRef keeps its target until the current task ends.
  await nextSlice();
  collectGarbage();
  return instances.at(-1).deref() === undefined;
}

test("an endless replay lets other tasks run, and takes no step once cancelled", async () => {
  let [steps, stepsAtCancel] = [0, -1];
  setTimeout(() => {
    stepsAtCancel = steps;
  }, 20);
  const result = await inSlices(
    () => ++steps < 0,
    () => stepsAtCancel < 0,
  );
  assert.equal(result, null);
  assert.ok(steps > 0);
  assert.equal(steps, stepsAtCancel);
});

test("a replay stops exactly at its last tick, or where its body says", async () => {
  let tick = 7;
  const sim = { tick: () => tick, advanceTicks: (ticks) => (tick += ticks) };
  assert.equal(await replayTo(sim, 133, always), true);
  assert.equal(await replayTo(sim, -1, always), true);
  assert.equal(await replayTo(sim, 500, () => false), null);
  assert.equal(tick, 133);

  const seen = [];
  await eachTick(1, 3, (tick) => seen.push(tick) > 0);
  await eachTick(7, 99, (tick) => seen.push(tick) < 5);
  assert.deepEqual(seen, [1, 2, 3, 7, 8]);
});

test("an instance is kept after a result, and freed after a cancellation or a trap", async () => {
  const resume = resumable((engine) => engine);
  const count = (engine) => ++engine.calls;
  assert.deepEqual([await resume(count, always), await resume(count, always)], [1, 2]);
  assert.equal(await isLastFreed(), false);

  assert.equal(await resume(count, () => false), null);
  assert.equal(await isLastFreed(), true);
  assert.equal(await resume(count, always), 1);

  await assert.rejects(resume(trap, always), EngineTrap);
  assert.equal(await isLastFreed(), true);
  assert.equal(await resume(count, always), 1);
});

test("a lookahead ignores a trap, but no other error", async () => {
  assert.equal(await inSlices(trap).catch(ignoreTrap), null);
  await assert.rejects(inSlices(() => JSON.parse("{")).catch(ignoreTrap), SyntaxError);
});

test("a pool spares a core, and has 1 to 8 workers but no more than jobs", () => {
  const sizes = [undefined, 1, 4, 64].map((hardwareConcurrency) => {
    Object.defineProperty(globalThis, "navigator", { value: { hardwareConcurrency }, configurable: true });
    return [poolSize(), poolSize(2), poolSize(100, 0)].join();
  });
  assert.deepEqual(sizes, ["1,1,2", "1,1,1", "3,2,4", "8,2,8"]);
});

test("no state module defines its own slice length or pool size", () => {
  const folder = new URL("../../state/", import.meta.url);
  const files = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith(".js"));
  assert.ok(files.includes("forecaster.js"));
  const own = /\bSLICE_\w+ =|MessageChannel|hardwareConcurrency|WORKERS_MAX|openWorker|new Worker\(/;
  assert.deepEqual(
    files.filter((file) => own.test(readFileSync(new URL(file, folder), "utf8"))),
    [],
  );
});
