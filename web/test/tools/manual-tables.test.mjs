/** Markdown silently drops the cells of a table row that its header lacks. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const root = new URL("../../../", import.meta.url);

test("every table row in the manual has the cells of its header", () => {
  const files = ["", "docs/"].flatMap((folder) => readdirSync(new URL(folder, root)).map((name) => folder + name));
  const cells = (row) => row.replace(/\|$/, "").split(/(?<!\\)\|/).length;
  for (const page of files.filter((name) => name.endsWith(".md"))) {
    for (const [table] of readFileSync(new URL(page, root), "utf8").matchAll(/^\|[-|: ]+\|(\n.+)+/gm)) {
      const [header, ...rows] = table.split("\n");
      for (const row of rows) assert.equal(cells(row), cells(header), `${page}: ${row}`);
    }
  }
});
