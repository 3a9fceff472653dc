/** Checks that the page rebuilds the engine's full frames from compact ones. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../e2e/person.mjs";
import { frameExpander, withCacheFaults } from "../sim/frames.js";

const { Playground } = await engine("frames");

test("a compact frame and the tables make the whole frame, from less than two thirds of the text", () => {
  const expand = frameExpander(new Playground("v=1").frame_tables());
  const broken = "v=1&story=a1&mutations=M06";
  for (const link of ["v=1&seed=3", broken, `${broken}&act=1700.mutate.M06.off`]) {
    const run = new Playground(link);
    run.advance_ticks(1800);
    const [whole, compact] = [run.frame(), run.compact_frame()];
    assert.equal(
      whole.checks.some((/** @type {{ state: string }} */ { state }) => state === "violated"),
      link.startsWith(broken),
    );
    assert.deepEqual(expand(compact), withCacheFaults(whole, run.frame_tables()), link);
    if (!link.startsWith(broken)) assert.ok(JSON.stringify(compact).length < (JSON.stringify(whole).length * 2) / 3);
    run.free();
  }
});
