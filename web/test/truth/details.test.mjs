/** The checks of `details.mjs` over generated runs. `TRUTH_SEEDS=1001..2000` chooses others. */

import assert from "node:assert/strict";
import { sweep, test } from "../soak.mjs";
import { checkDetails } from "./details.mjs";
import { generate } from "./generate.mjs";
import { generatorInputs, open } from "./runs.mjs";

const [first, last] = (process.env.TRUTH_SEEDS ?? "1..300").split("..").map(Number);

sweep("nothing that a card says about generated runs is false", async (context) => {
  const [inputs, failures, checked] = [await generatorInputs(), [], {}];
  for (let seed = first; seed <= last; seed += 1) {
    const { link, moments } = await generate(seed, inputs);
    const { run, copy } = await open(link);
    for (const { tick, step, group = "g0" } of moments) {
      run.advance_to(tick, step);
      if (run.frame().groups.some(({ name }) => name === group)) run.select_group(group);
      checkDetails(run, copy, (claim, isTrue, detail) => {
        checked[claim] = (checked[claim] ?? 0) + 1;
        if (!isTrue) failures.push(`${claim} (${detail}) in ${group} of ${link}&at=${tick}.${step}`);
      });
    }
    run.free();
  }
  context.diagnostic(JSON.stringify(checked));
  assert.equal(failures.length, 0, failures.join("\n"));
  for (const claim of [
    "a replica that lags or changes views names what it awaits",
    "a message keeps its fields while its sender moves on",
    "an entry in the page cache survives a kill",
    "an entry in the disk survives a crash",
    "any other entry is lost in a kill",
    "any other entry is lost in a crash",
  ]) {
    assert.ok(checked[claim] >= 5, `${claim}: checked ${checked[claim]} times`);
  }
});

test("a card that takes the page cache for the disk fails the check", async () => {
  const { run, copy } = await open("v=1&load=0.2&act=50.lie.0");
  run.advance_to(150, 0);
  const failed = new Set();
  const judge = (claim, isTrue) => isTrue || failed.add(claim);
  checkDetails(run, copy, judge);
  assert.deepEqual([...failed], []);
  const falsified = Object.create(run);
  falsified.details = (...name) => {
    const card = run.details(...name);
    card.layers[2]?.entries.push(...card.layers[1].entries);
    return card;
  };
  checkDetails(falsified, copy, judge);
  run.free();
  assert.deepEqual([...failed], ["an entry in the disk survives a crash"]);
});
