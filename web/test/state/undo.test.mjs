/** Undo and Redo name what an action did, also if it came in a URL. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { rootBranch } from "../../state/branches.js";
import "../sim/node-engine.mjs";

// The bundler defines this for the page.
globalThis.STORIES = { opening: {}, index: [] };
const { makeParts } = await import("../../state/parts.js");

test("an action that ends a fault is not named by the verb that it shares with the fault", async () => {
  for (const [begin, end, words] of [
    ["clog.0to1.0", "clog.0to1.1", "unclog the link from R0 to R1"],
    ["delay.0to1.9", "delay.0to1.0", "remove the delay from R0 to R1"],
    ["hang.1", "hang.1.off", "release R1's hung disk"],
    ["fail-region.a", "fail-region.a.off", "restore region A"],
  ]) {
    const { app, seeker } = makeParts();
    const root = rootBranch(app.store.run.nextBranch(), 1, "v=1", [`10.${begin}`, `20.${end}`], "root");
    app.store.run.set({ branches: [root] });
    await app.commands.send("move", () => seeker.go(root.id, { tick: 30, step: 0 }));
    assert.equal(app.commands.undoable?.words, `${words} at 0.20 s`);
    await app.commands.undo();
    assert.equal(app.commands.redoable?.words, `${words} at 0.20 s`);
  }
});
