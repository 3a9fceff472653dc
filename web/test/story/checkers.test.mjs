/** The editor and `workload-fuzz story` each check a story. They must find the same mistakes, on the same lines. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { builtCli } from "../tools/shell.mjs";

const CLI = process.env.WORKLOAD_FUZZ ?? builtCli("ci");

// The bundler defines these two, and the page downloads the parser.
globalThis.STORIES = { opening: (await builtInStories(dist))[0], index: [] };
const glue = `data:text/javascript;base64,${readFileSync(`${dist}story-wasm.js`, "base64")}#`;
globalThis.PARSER = { file: "parser", glue };
const { setModuleLoader } = await import("../../sim/compile.js");
setModuleLoader(() => WebAssembly.compile(readFileSync(`${dist}story-wasm_bg.wasm`)));
const { StoryChecker } = await import("../../state/editor/check.js");

const START = "# T\n\nSettings: `load=0&retry=100&delay-mean=1`\n\n## Start\n\n    0.warm.1\n\n";
const ASK = "## Ask\n\n    a5.write.c0\n\n[Crash](crash.0)\n\nWait: reader\n\n### Replaced\n\nOutcome: r1-primary\n";
const DECIDE = `## Decide

    a5.cut.0c0-12

- [x] Wait for a quorum
- [ ] Reply now

## Safe

    a5.send.c0.hi a600.heal

## If chosen: Reply now

    mutate.M25

## Lost

Wait: violation
`;
const BROKEN = START.replace("\n\n## Start", "\nRules: M01\n\n## Start");
const BREAK = "## Cut\n\n    a5.cut.0c0-12 send.c0.hi a600.heal\n\n## Break it\n\n## Lost\n\nWait: violation\n";

/** A decision with `count` other answers, each of which ends at `tick`. @param {number} count @param {number} tick */
function manyAnswers(count, tick) {
  const names = Array.from({ length: count }, (_, index) => `A${index + 1}`);
  const answers = ["Own", ...names].map((name) => `- [x] ${name}\n`).join("");
  const sections = names.map((name) => `## If chosen: ${name}\n\n    write.c0\n\n## End\n\nWait: tick ${tick}\n\n`);
  return `${START}${answers}\n## Next\n\n    write.c0\n\n${sections.join("")}`;
}

/** A name, a story, and the line at fault, or null if the story is right. @type {[string, string, string | null][]} */
const CASES = [
  ["a button", START + ASK, null],
  ["a decision", START + DECIDE, null],
  ["a broken run", BROKEN + BREAK, null],
  ["an action after tick 100,000", `${START}## Late\n\n    100500.write.c0\n`, null],
  ["an unknown verb", `${START}## Next\n\n    crush.0\n`, "    crush.0"],
  ["a card that is never reached", `${START}## Never\n\nWait: r2-primary\n`, "## Never"],
  ["two cards in one tick", `${START}## A\n\n    200.crash.1\n\n## Same\n\n    200.crash.2\n`, "## Same"],
  ["a button that is refused", START + ASK.replace("crash.0", "restart.0"), "## Ask"],
  ["a button without an outcome", START + ASK.replace("crash.0", "crash.2"), "## Ask"],
  ["an answer that is refused", START + DECIDE.replace("mutate.M25", "restart.0"), "## If chosen: Reply now"],
  ["an answer that comes too late", START + DECIDE.replace("mutate", "a100000.mutate"), "## If chosen: Reply now"],
  ["a harmless wrong answer", START + DECIDE.replace("Wait: violation", "Wait: 2 ticks"), "## If chosen: Reply now"],
  ["an answer's card that comes at once", START + DECIDE.replace("Wait: violation", "Wait: r0-up"), "## Lost"],
  ["an answer's card that is never reached", START + DECIDE.replace("M25", "M63"), "## Lost"],
  ["a broken run's card that is never reached", BROKEN + BREAK.replace("violation", "r2-down"), "## Lost"],
  ["too many buttons", START + ASK.replace("[Crash](crash.0)", "[Crash](crash.0) ".repeat(500)), "## Ask"],
  ["too many answers", manyAnswers(400, 90_000), "## If chosen: A12"],
];

/** @param {string} markdown @returns {{ isPassed: boolean, lines: number[], report: string }} */
function checkWithCli(markdown) {
  const { status, stdout, stderr } = spawnSync(CLI, ["story", "-"], { input: markdown, encoding: "utf8" });
  const linesOf = (/** @type {RegExp} */ pattern) => [...stdout.matchAll(pattern)].map(([, line]) => Number(line));
  const errors = linesOf(/^stdin:(\d+): (?!warning)/gm);
  // An error also leaves the cards after it unreached.
  const lines = errors.length > 0 ? errors : linesOf(/^ +never .*\(line (\d+)\)$/gm);
  return { isPassed: status === 0, lines: [...new Set(lines)], report: stdout + stderr };
}

for (const [name, markdown, wrongLine] of CASES) {
  test(`both checkers ${wrongLine ? "flag" : "accept"} ${name}`, async () => {
    const expected = wrongLine ? [markdown.split("\n").indexOf(wrongLine) + 1] : [];
    const { problems } = await new StoryChecker().check(markdown, () => true);
    const lines = problems.map(({ line }) => line);
    assert.deepEqual(lines, expected, JSON.stringify(problems));
    const cli = checkWithCli(markdown);
    assert.deepEqual([cli.isPassed, cli.lines], [wrongLine === null, expected], cli.report.slice(-2000));
  });
}

const LESSON = readFileSync(new URL("../../../engine/challenges/fix-commit.md", import.meta.url), "utf8");

/** A name, a story, and the start of the line that gets a warning. */
const WARNINGS = [
  ["a button without quotation marks", `${START}Button: Crash R0\n`, "Button:"],
  ["a marked write that is never sent", `${START}Marks: “mlik”\n`, "Marks:"],
  ["a marked op that is never written", `${START}Marks: op 99\n`, "## Start"],
  ["a rule that does not replace the bug", LESSON.replace("Write: commit", "Write: log"), "Write:"],
  ["a goal part that never holds", LESSON.replace("`lone-write`", "`r2-down`"), "Goal part: `r2-down`"],
];

for (const [name, markdown, start] of WARNINGS) {
  test(`both checkers warn of ${name}`, async () => {
    const expected = markdown.split("\n").findIndex((line) => line.startsWith(start)) + 1;
    const { problems } = await new StoryChecker().check(markdown, () => true);
    const found = problems.map(({ line, isWarning }) => [line, isWarning]);
    assert.deepEqual(found, [[expected, true]], JSON.stringify(problems));
    const { isPassed, report } = checkWithCli(markdown);
    assert.deepEqual([isPassed, report.match(/^stdin:\d+: warning/gm)], [true, [`stdin:${expected}: warning`]], report);
  });
}

test("the editor reports its progress, and plays no further answer once the text has changed", async () => {
  const seen = [];
  const isWanted = () => seen.length < 2;
  await new StoryChecker().check(manyAnswers(5, 200), isWanted, ({ done, count }) => seen.push(`${done}/${count}`));
  assert.deepEqual(seen, ["1/5", "2/5"]);
});
