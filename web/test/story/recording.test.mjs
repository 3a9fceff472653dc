/** Recording a run for a story or a figure: the script that it gives, and what a late range skips. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { scriptOf } from "../../pure/editor/compose.js";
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

test("a warm-up that completes stays one action, and the script has the run's hash", async () => {
  const link = "v=1&load=0&do=0.warm.2_a0.crash.2_a5.crash.0";
  const copyAt = (tick) => replayRun(link, tick, always);
  const { samples } = await recordSamples({ copyAt, acts: [], from: 1, end: 300, group: "g0", cards: [], stops: "" }, always);
  const lines = scriptOf("load=0", samples).actions.map(({ line }) => line);
  assert.match(lines.join("_"), /^1\.warm\.2_\d+\.crash\.2_\d+\.crash\.0$/);
  const replay = await replayRun(`v=1&load=0&do=${lines.join("_")}`, 300, always);
  assert.equal(replay.frame().hash, (await copyAt(300)).frame().hash);
});

test("a late recording skips from action to action, and has the same script as if it had not", async () => {
  const script = "100.crash.2_2500.restart.2_5100.crash.0";
  const [whole, late] = [await record("load=0", script, 1, 6000), await record("load=0", script, 5000, 6000)];
  const linesOf = ({ samples }) => samples.flatMap(({ actions }) => actions.map((it) => `${it.tick}.${it.action}`));
  assert.deepEqual(late.copied.slice(-2), [2499, 4999]);
  assert.deepEqual([linesOf(late).join("_"), linesOf(whole).join("_")], [script, script]);
});
