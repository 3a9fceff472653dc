/** Log columns and cell labels. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { entryName, logColumns } from "../pure/data.js";

test("pinned ops keep a column, and leave half of the columns to the newest ops", () => {
  assert.deepEqual(logColumns(2, 4, [2]), [1, 2, 3, 4]);
  assert.deepEqual(logColumns(90, 4, [89, 5]), [5, 88, 89, 90]);
  assert.deepEqual(logColumns(90, 4, [7, 7, 5, 3]), [5, 7, 89, 90]);
});

test("requests of different clients have different labels", () => {
  const labels = [0, 1].map((client) => entryName({ client, request: 2 }));
  assert.deepEqual(labels, ["C0 #2", "C1 #2"]);
});
