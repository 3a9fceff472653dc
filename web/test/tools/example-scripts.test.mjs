/** The manual links to these scripts. They need other software to run, so only their syntax is checked. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const folder = new URL("../../../cli/examples/", import.meta.url);

test("every example script parses", { skip: process.platform === "win32" && "Windows has no sh" }, () => {
  const scripts = readdirSync(folder).filter((name) => name.endsWith(".sh"));
  assert.ok(scripts.length >= 3);
  for (const name of scripts) execFileSync("sh", ["-n"], { input: readFileSync(new URL(name, folder)) });
});
