/** Moments of built-in stories and challenges that the page must not hide or hurry past. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { clusterOf } from "../../pure/share/still.js";
import { withCacheFaults } from "../../sim/frames.js";
import { tempoOf } from "../../state/pacing.js";
import { dist } from "../../tools/server.mjs";

const glue = await import(`data:text/javascript;base64,${await readFile(`${dist}sim-wasm.js`, "base64")}`);
glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });

/** @param {string} link @param {number} tick */
function frameAt(link, tick) {
  const run = new glue.Playground(link);
  run.advance_ticks(tick);
  const frame = withCacheFaults(run.frame());
  run.free();
  return frame;
}

test("a local read points at the replica that answered it, with its result", () => {
  const frame = frameAt("v=1&story=iggy4433", 2792);
  assert.notEqual(frame.clients[0].target, 0);
  const [{ target, note }] = clusterOf(frame).clients;
  assert.deepEqual([target, note], [0, "read: empty"]);
});

test("playback does not skip the time between an acknowledgement and its first fsync", () => {
  const link = "v=1&load=0&delay-mean=1&mutations=M17&do=0.warm.1_a0.slow.0.1000_a0.slow.1.1000_a0.slow.2.1000&act=100.send.c0.hi";
  const isIdleAt = (/** @type {number} */ tick) => tempoOf(frameAt(link, tick), [], 100, 8).isIdle;
  assert.deepEqual([90, 300, 5000].map(isIdleAt), [true, false, true]);
});
