/** The Rust that the page shows is the engine's source, and each excerpt can be read by itself. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { codeRows, joinComments, tokensOf } from "../../pure/help/code.js";
import { dist } from "../../tools/server.mjs";
import { excerptOf, excerptsOf, sourceLines } from "../../tools/site/excerpts.mjs";

test("every line that an event can name has a short excerpt that equals the source", async () => {
  const sources = await sourceLines(dist);
  const excerpts = await excerptsOf(sources);
  assert.ok(sources.length > 150);
  for (const { path, line } of sources) {
    const place = `${path}:${line}`;
    const file = readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8").split(/\r?\n/);
    const rows = codeRows(excerpts[place]).filter((row) => row.line !== null);
    for (const row of rows) {
      const shown = tokensOf(row.text).map(({ text }) => text);
      assert.equal(shown.join(""), file[row.line - 1].trim(), place);
    }
    assert.ok(rows.length <= 45, `${place} has ${rows.length} lines`);
    assert.ok(
      rows.some((row) => row.line === line),
      place,
    );
    if (line > 1) assert.doesNotMatch(file[line - 1], /^\s*(\/\/|use )/, `${place} is not code`);
    assert.match(rows.map(({ text }) => text).join("\n"), line === 1 ? /^\/\/! / : /\bfn \w+/, place);
  }
});

test("a long function keeps its comment and the conditions around the line, and marks what it leaves out", () => {
  const source = `impl Replica {
    fn other() {}

    /// Decides.
    fn decide(&self) {
        if self.is_primary() {
${"            work();\n".repeat(30)}        } else {
            // A backup refuses.
            refuse();
        }
    }
}`;
  const line = source.split("\n").findIndex((text) => text.includes("refuse()")) + 1;
  assert.deepEqual(
    codeRows(excerptOf(source, line)).map(({ depth, text }) => " ".repeat(depth) + text),
    ["/// Decides.", "fn decide(&self) {", " if self.is_primary() {", " …", " } else {", "  // A backup refuses.", "  refuse();", "  …"],
  );
});

test("a comment is joined by paragraph and list item", () => {
  const rows = codeRows(excerptOf("//! One\n//! two.\n//!\n//! Unless:\n//! - three\n//!   four\n\nuse std;", 1));
  const texts = joinComments(rows).map(({ text }) => text);
  assert.deepEqual(texts, ["//! One two.", "//!", "//! Unless:", "//! - three four"]);
});
