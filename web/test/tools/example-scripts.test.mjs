/** The scripts that the manual links to. `pgo.sh` installs tools and compiles twice, so it is only parsed. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { sized, soakTest, test } from "../soak.mjs";
import { builtCli, NEEDS_SHELL, openShell, ROOT } from "./shell.mjs";

const CLI = process.env.WORKLOAD_FUZZ ?? builtCli(sized("ci", "release"));
const EXAMPLES = join(ROOT, "cli/examples");

/** @param {string} path */
function readJsonLines(path) {
  const lines = readFileSync(path, "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line));
}

/** @param {import("node:child_process").SpawnSyncReturns<string>} result of a command that must succeed */
function outputOf({ status, stdout, stderr }) {
  assert.equal(status, 0, stderr);
  return stdout;
}

test("every example script parses", NEEDS_SHELL, () => {
  const scripts = readdirSync(EXAMPLES).filter((name) => name.endsWith(".sh"));
  assert.ok(scripts.length >= 3);
  for (const name of scripts) execFileSync("sh", ["-n", join(EXAMPLES, name)]);
});

test("slurm.sh gives each task its own seeds, resumes, and leaves files that merge", NEEDS_SHELL, (context) => {
  const { folder, run } = openShell(context, CLI);
  // With this many tasks, each has one seed.
  const job = { SLURM_ARRAY_TASK_COUNT: "4000000", SLURM_CPUS_PER_TASK: "1", SLURM_SUBMIT_DIR: folder };
  const seedsIn = (file) => readJsonLines(join(folder, file)).flatMap(({ seed }) => (seed ? [Number(seed)] : []));
  for (const task of [0, 1, 0]) {
    outputOf(run(`sh "${EXAMPLES}/slurm.sh"`, { ...job, SLURM_ARRAY_TASK_ID: String(task) }));
    assert.deepEqual(seedsIn(`shard-${task}.jsonl`), [task + 1]);
  }
  outputOf(run("cat shard-*.jsonl > all.jsonl && workload-fuzz sweep --seeds 1..=3 --all --resume all.jsonl"));
  assert.deepEqual(seedsIn("all.jsonl"), [1, 2, 3]);
});

// `cargo xtask test hosting` puts jq on PATH.
soakTest("knossos.sh turns one client's history into a register that reads its last write", NEEDS_SHELL, (context) => {
  const { folder, run } = openShell(context, CLI);
  outputOf(run("workload-fuzz trace 'v=1&load=1&at=5000' --format history --output history.jsonl"));
  const { key, value: stored } = readJsonLines(join(folder, "history.jsonl")).find(({ f }) => f === "store-offset");
  const register = JSON.parse(outputOf(run(`sh "${EXAMPLES}/knossos.sh" history.jsonl ${key} ${stored.consumer}`)));
  const valuesRead = new Set();
  let written;
  for (const { f, value } of register.filter(({ type }) => type === "ok")) {
    if (f === "write") written = value;
    else valuesRead.add(value);
    assert.equal(value, written);
  }
  assert.ok(valuesRead.has(-1) && valuesRead.size > 2, "it reads both missing and stored offsets");
});
