/**
 * Sends random sequences of inputs to the page's state layer, under a seeded scheduler. A failure is shrunk, and prints
 * its seed and path. `VSR_SEED` and `VSR_PATH` replay it, and `VSR_SEQUENCES=5000` tries that many from a fresh seed.
 */

import { check, counts } from "./check.mjs";
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { isSoak, sized, sweep, test } from "../soak.mjs";
import { SCENES } from "./scenes.mjs";

const { VSR_SEED, VSR_PATH, VSR_SEQUENCES } = process.env;
const INPUTS_MAX = 5;

const sequenceIn = (scene) => {
  const input = fc.record({
    name: fc.constantFrom(...Object.keys(SCENES[scene].inputs)),
    tasks: fc.constantFrom(0, 0, 0, 1, 1, 2, 3, 5, 12),
    isSlow: fc.constantFrom(false, false, true),
  });
  const inputs = fc.array(input, { minLength: 2, maxLength: INPUTS_MAX });
  return fc.record({ scene: fc.constant(scene), inputs, seed: fc.nat(), isEarly: fc.boolean() });
};

sweep("overlapping inputs end as they would one by one", async (t) => {
  const numRuns = Number(VSR_SEQUENCES ?? sized(60, 1000));
  const seed = Number(VSR_SEED ?? (VSR_SEQUENCES || isSoak ? Date.now() % 2 ** 31 : 1));
  t.diagnostic(`seed ${seed}`);
  const property = fc.asyncProperty(fc.oneof(...Object.keys(SCENES).map(sequenceIn)), async (sequence) => {
    await check(sequence);
  });
  await fc.assert(property, { numRuns, seed, path: VSR_PATH, includeErrorInReport: true });
  t.diagnostic(JSON.stringify(counts));
  if (!VSR_PATH) for (const [name, count] of Object.entries(counts)) assert.ok(count > 0, `no sequence counts as ${name}`);
});

/** Each input comes one task after the last. */
const send = (scene, names, how) => check({ scene, inputs: names.map((name) => ({ name, tasks: 1 })), ...how });

test("an action during a seek lands at its end, also if another seek follows", async () => {
  const { acts, shown } = await send("free play", ["seek far", "crash R1", "seek to 50"]);
  assert.deepEqual(acts, ["101.crash.2", "901.crash.1"]);
  assert.match(shown, /^50\.0 /);
});

test("after a reload, an action waits for the story of the branch that was chosen before it", async () => {
  const { link, branches } = await send("reloaded", ["stored story", "crash R1"]);
  assert.match(link, /story=one-write.*crash\.1/);
  assert.equal(branches.length, 3);
});

test("an action after Undo during a seek is shown", async () => {
  const { acts } = await send("free play", ["seek far", "undo", "crash R1"]);
  assert.deepEqual(acts, ["101.crash.1"]);
});

test("an action that waits for a seek does not land in a run that opens later", async () => {
  const { acts, link, branches } = await send("free play", ["seek far", "insert an action", "paste a URL"]);
  assert.deepEqual(acts, []);
  assert.match(link, /seed=2/);
  assert.ok(branches.some((branch) => branch.endsWith("[101.crash.2,150.luck.1]")));
});

test("a refused action does not cancel a card that is being looked for", async () => {
  const { card, warnings } = await send("lesson", ["card 4", "refused action"], { isEarly: true });
  assert.match(card, /^card 4 /);
  assert.equal(warnings.length, 1);
});

test("a rejected link does not drop an action that waits", async () => {
  const inputs = [{ name: "seek far" }, { name: "crash R1" }, { name: "paste a bad URL", isSlow: true }];
  const { acts, error } = await check({ scene: "free play", inputs });
  assert.deepEqual(acts, ["101.crash.2", "901.crash.1"]);
  assert.match(error, /replicas/);
});

test("two cursor moves in the editor do not undo a step back", async () => {
  const inputs = ["seek far", "cursor to card 1", "cursor to card 2", "back"].map((name) => ({ name }));
  const { card } = await check({ scene: "editor", inputs });
  assert.match(card, /^card 1 /);
});

test("an action during a slow download goes to the run on screen", async () => {
  const inputs = [{ name: "enter a URL", isSlow: true }, { name: "crash R1" }];
  const { link, branches } = await check({ scene: "free play", inputs });
  assert.match(link, /seed=3/);
  assert.match(branches[0], /201\.crash\.1\]$/);
});

test("a new seed cancels a slow download", async () => {
  const inputs = [{ name: "paste a URL", isSlow: true }, { name: "new seed" }];
  assert.match((await check({ scene: "free play", inputs })).link, /seed=7/);
});

test("a URL that is entered while another is being replayed adds no history entry of its own", async () => {
  const inputs = [
    { name: "enter a URL", tasks: 2 },
    { name: "enter another URL", isSlow: true },
  ];
  const { link, entries } = await check({ scene: "free play", inputs });
  assert.match(link, /seed=5/);
  assert.equal(entries, 3);
});

test("a new seed that waits for a seek cancels a download that ends meanwhile", async () => {
  const inputs = ["seek far", "crash R1", "paste a URL", "new seed"].map((name) => ({ name }));
  assert.match((await check({ scene: "free play", inputs })).link, /seed=7/);
});

test("the address returns to the shown run if a rejected link cancels the download of an entered one", async () => {
  const inputs = [{ name: "enter a URL", isSlow: true }, { name: "paste a bad URL" }];
  assert.match((await check({ scene: "free play", inputs })).address, /seed=1/);
});

test("a seek, a switch of branches or an open aborts a long seek", async () => {
  for (const name of ["seek to 50", "first branch", "paste a URL"]) {
    const { live } = await send("free play", ["seek far", name]);
    assert.equal(live, 200, name);
  }
});

test("a card to which the reader has gone back stays when the lookahead finds the next", async () => {
  const { card } = await check({ scene: "decision", inputs: [{ name: "answer" }, { name: "back" }], seed: 0 });
  assert.match(card, /^card 3 /);
});

test("a URL counts when it is entered again before it has opened", async () => {
  const inputs = ["enter a URL", "paste an old URL", "enter a URL"].map((name) => ({ name }));
  assert.match((await check({ scene: "free play", inputs })).link, /seed=3/);
});
