/** The built engine and its client: damaged checkpoints, and the instructions that the module may use. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import loadWabt from "wabt";
import { engine } from "../../e2e/person.mjs";
import { Engine } from "../../sim/engine.js";
import { Slots } from "../../sim/slots.js";
import { dist } from "../../tools/server.mjs";
import { bytesOf } from "../../tools/wat.mjs";

for (const name of ["sums", "packs"]) globalThis[name.toUpperCase()] = Buffer.from(await bytesOf(`sim/${name}.wat`)).toString("base64");

const LINEAGE = [{ branch: 1, until: Infinity }];

async function newEngine(name) {
  const glue = await engine(name);
  return new Engine(glue, glue.memory);
}

/** A run at tick 600 with checkpoints at 0 and 300, and one flipped bit in the next page that is read from them. */
async function damagedRun(t, name) {
  const sim = (await newEngine(name)).start("v=1&seed=7&faults=chaos");
  for (const tick of [0, 300]) {
    sim.maybeCheckpoint(tick, 1, true);
    sim.advanceTicks(300);
  }
  const { read } = Slots.prototype;
  function readDamaged(slot) {
    const bytes = read.call(this, slot);
    bytes[0] ^= 1;
    return bytes;
  }
  t.mock.method(Slots.prototype, "read", readDamaged, { times: 1 });
  t.mock.method(console, "warn", () => {});
  return sim;
}

test("a rewind to a damaged checkpoint replays from the start, and later checkpoints work", async (t) => {
  const sim = await damagedRun(t, "rewound");
  const hash = sim.hash();
  assert.equal(sim.restore(400, LINEAGE), 0);
  sim.advanceTicks(300);
  sim.maybeCheckpoint(300, 1, true);
  for (const tick of [300, 0]) {
    assert.equal(sim.restore(tick + 100, LINEAGE), tick);
    sim.advanceTicks(600 - tick);
    assert.equal(sim.hash(), hash);
  }
  assert.equal(console.warn.mock.callCount(), 1);
});

test("a copy from a damaged checkpoint starts at tick 0, and the run stays where it is", async (t) => {
  const copy = (await newEngine("fork")).blank();
  const sim = await damagedRun(t, "copied");
  sim.restoreInto(copy, 400, LINEAGE);
  assert.deepEqual([copy.tick(), sim.tick()], [0, 600]);
  copy.advanceTicks(600);
  assert.equal(copy.hash(), sim.hash());
});

test("the modules use no SIMD, with which WebKit freezes the page during a search", async () => {
  const wabt = await loadWabt();
  for (const name of ["sim-wasm", "story-wasm"]) {
    const bytes = await readFile(`${dist}${name}_bg.wasm`);
    assert.doesNotThrow(() => wabt.readWasm(bytes, { simd: false }).destroy(), name);
  }
});
