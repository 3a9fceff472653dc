/** Recording a run for a story or a figure: which moments become cards, and what a late range skips. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { QUICK } from "../../e2e/person.mjs";
import { composeStory } from "../../pure/editor/compose.js";
import { replayRun } from "../../sim/replay.js";
import { recordSamples } from "../../state/editor/record.js";
import "../sim/node-engine.mjs";

const always = () => true;

async function record(settings, script, from, end) {
  const copied = [];
  const copyAt = (tick) => {
    copied.push(tick);
    return replayRun(`v=1&${settings}&act=${script}`, tick, always);
  };
  const source = { copyAt, acts: script.split("_"), from, end, group: "g0", cards: [], stops: "" };
  return { ...(await recordSamples(source, always)), copied };
}

test("a reply, a read, a takeover and a rejoin are each stated once, and generated load is not", async () => {
  const script = "50.send.c0.hi_200.crash.0_400.restart.0_600.read-back.c0_800.read-local.c0.to1";
  const { samples } = await record(QUICK, script, 1, 1000);
  const { markdown } = composeStory(QUICK, samples);
  assert.deepEqual(
    markdown.match(/C0 has the reply|compared logs|R\d is now a backup|C0 read\b/g),
    ["C0 has the reply", "compared logs", "R0 is now a backup", "C0 read", "C0 read"],
    markdown,
  );
});

test("a late recording skips from action to action, and has the same script as if it had not", async () => {
  const script = "100.crash.2_2500.restart.2_5100.crash.0";
  const [whole, late] = [await record("load=0", script, 1, 6000), await record("load=0", script, 5000, 6000)];
  const scriptOf = ({ samples }) => samples.flatMap(({ actions }) => actions.map((it) => `${it.tick}.${it.action}`));
  assert.deepEqual(late.copied.slice(-2), [2499, 4999]);
  assert.deepEqual([scriptOf(late).join("_"), scriptOf(whole).join("_")], [script, script]);
});
