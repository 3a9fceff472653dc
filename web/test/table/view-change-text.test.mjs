/** The text under the view change table. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { explanationOf } from "../../pure/table/view-change-text.js";

test("a view change that waits for a replica says when that replica is down", () => {
  const rows = ["down", "received", "silent"].map((standing) => ({ standing }));
  const table = { view: 1, primary: 1, progress: "in-progress", have: 1, need: 2, ops: [], rows, merge: null, by_rule: null, mutations: [] };
  assert.match(String(explanationOf(table, false)), /Waiting for 1 more DoViewChange, from R0, R2 \(R0 is down\)\./);
});

test("a view change whose primary is down is not said to time out", () => {
  const rows = ["silent", "down", "silent"].map((standing) => ({ standing }));
  for (const progress of ["in-progress", "abandoned"]) {
    const table = { view: 1, primary: 1, progress, have: 0, need: 2, ops: [], rows, merge: null };
    assert.deepEqual(explanationOf(table, false), ["R1, this view’s primary, is down."]);
  }
});
