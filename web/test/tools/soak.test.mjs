/** The soak does not repeat a plain `test`, so a full size inside one would never run. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

test("every test that depends on the tier is a sweep", () => {
  const web = new URL("../../", import.meta.url);
  const files = ["e2e/", "test/"].flatMap((folder) => readdirSync(new URL(folder, web), { recursive: true }).map((name) => folder + name));
  let checked = 0;
  for (const file of files.filter((name) => name.endsWith(".test.mjs"))) {
    const source = readFileSync(new URL(file, web), "utf8");
    if (!/^import .*soak\.mjs/m.test(source)) continue;
    for (const [block] of source.matchAll(/^(?:for .*\n)?( *)test\([\s\S]*?^\1\}\);/gm)) {
      assert.doesNotMatch(block, /\bsized\(|\bisSoak\b/, file);
      checked += 1;
    }
  }
  assert.ok(checked > 50, `${checked} tests`);
});
