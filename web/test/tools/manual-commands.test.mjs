/** Runs the `workload-fuzz` commands in the manual's code blocks, as they are written. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { soakTest } from "../soak.mjs";
import { builtCli, NEEDS_SHELL, openShell, ROOT } from "./shell.mjs";

const CLI = process.env.WORKLOAD_FUZZ ?? builtCli("ci");
/** The CLI's own tests follow this page. */
const TESTED_ELSEWHERE = ["tutorial.md"];
/** These run for minutes, or until they are interrupted. The CLI's own tests run the searches. */
const LONG_RUNNING = /--seconds|--resume|--watch|^workload-fuzz search /;
const COMMAND = /^(?:\$ )?(?:workload-fuzz|cargo run --release -p cli --) (.+)/gm;
/** A code block that the text before it names as a file. */
const FILE = /`([\w-]+\.\w+)`:\n\n```\w+\n(.*?)```/gs;
/** The exit codes of the commands that demonstrate a failure, by a part of their arguments. */
const FAILURES = { "mutations=": 101, "view-change-quorum=2": 101, "rule log": 101, "class.csv": 1 };

soakTest("the manual's commands end as it says", NEEDS_SHELL, (context) => {
  const { folder, run } = openShell(context, CLI);
  const pages = readdirSync(join(ROOT, "docs")).filter((name) => name.endsWith(".md"));
  const untested = pages.filter((name) => !TESTED_ELSEWHERE.includes(name));
  const manual = untested.map((name) => readFileSync(join(ROOT, "docs", name), "utf8")).join("\n");
  for (const [, name, content] of manual.matchAll(FILE)) writeFileSync(join(folder, name), content);
  const commands = [...manual.matchAll(COMMAND)].map(([, rest]) => `workload-fuzz ${rest}`);
  const short = commands.filter((command) => !LONG_RUNNING.test(command));
  assert.ok(short.length >= 15, `only ${short.length} commands were found`);
  for (const command of short) {
    const expected = Object.entries(FAILURES).find(([part]) => command.includes(part))?.[1] ?? 0;
    const { status, stderr } = run(command);
    assert.equal(status, expected, `${command}\n${stderr}`);
  }
});
