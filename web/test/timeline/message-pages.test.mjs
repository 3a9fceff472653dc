/** The range on which Messages opens, in a run whose early events the engine no longer retains. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { fullCapacity } from "../../pure/messages/scale.js";
import { findActivity } from "../../state/analysis/message-focus.js";
import { MessagePages } from "../../state/analysis/message-pages.js";
import { rootBranch } from "../../state/branches.js";

// The bundler defines this for the page.
globalThis.STORIES = { opening: {}, index: [] };
const { makeParts } = await import("../../state/parts.js");

test("every outage opens on messages, with its view change if it has one, and the run stays where it is", async () => {
  const { app, seeker } = makeParts();
  const acts = ["200.crash.0", "1500.restart.0", "4000.crash.1"];
  const root = rootBranch(app.store.run.nextBranch(), 1, "v=1&seed=3&replicas=5&clients=3&load=0.3&faults=light", acts, "root");
  app.store.run.set({ branches: [root] });
  await app.commands.send("move", () => seeker.go(root.id, { tick: 12_000, step: 0 }));
  const { hash } = app.store.state.run.frame;
  const { outages, roles } = app.now.strip(0, 12_000, 700);
  assert.ok(app.now.sequence(0, 1).retained_from > outages[0].until);
  const pages = new MessagePages(app);
  let failovers = 0;
  for (const { from, until } of outages) {
    const span = { from, to: until ?? 12_000 };
    const isFailover = roles.some((role) => role.role === "primary" && role.from > from && role.from <= span.to);
    failovers += Number(isFailover);
    for (const capacity of [360, 1400].map(fullCapacity)) {
      const bounds = await findActivity(app, pages, span, capacity);
      const { runs } = await pages.load({ bounds, tick: bounds.to, capacity, past: 0.6, showsAll: false });
      const where = JSON.stringify({ span, bounds });
      assert.ok(runs[0].arrows.length > 0 && bounds.from <= span.to && bounds.to >= from, where);
      assert.ok(!isFailover || runs[0].decisions.some(({ kind }) => kind === "merge"), where);
    }
  }
  assert.ok(failovers >= 2);
  assert.equal(app.store.state.run.frame.hash, hash);
});
