/** A browser test that asserts on one read of the page fails whenever the page is a little late. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const E2E = new URL("../../e2e/", import.meta.url);

/** @returns {{ start: number, end: number }[]} the extent of each call whose opening matches, up to its closing parenthesis */
function calls(source, opening) {
  // Parentheses that are escaped, as in a regular expression, or within quotes do not count.
  const code = source.replace(/\\.|"(?:\\.|[^"\\\n])*"/g, (text) => " ".repeat(text.length));
  return [...code.matchAll(opening)].map(({ index: start, 0: text }) => {
    let end = start + text.length;
    for (let depth = 1; depth > 0 && end < code.length; end++) depth += { "(": 1, ")": -1 }[code[end]] ?? 0;
    return { start, end };
  });
}

/** @returns {number[]} the lines of the assertions that await a value and do not retry */
function earlyReads(source) {
  const retried = calls(source, /\beventually\(/g);
  return calls(source, /\bassert(?!\.rejects)(?:\.\w+)?\(/g)
    .filter(({ start, end }) => /\bawait\b/.test(source.slice(start, end)))
    .filter(({ start }) => !retried.some((block) => block.start < start && start < block.end))
    .map(({ start }) => source.slice(0, start).split("\n").length);
}

test("an assertion that awaits a value is found, unless it retries", () => {
  const lines = [
    'assert.equal(await text(":)"), 1);',
    "await eventually(async () => assert.ok(await isShown()));",
    "assert.match(text, /\\(/); await next();",
    "assert.ok(\n  await isShown());",
  ];
  assert.deepEqual(earlyReads(lines.join("\n")), [1, 4]);
});

test("no browser test asserts on a single read", () => {
  const files = readdirSync(E2E, { recursive: true }).filter((name) => name.endsWith(".mjs"));
  assert.ok(files.length > 50);
  const found = files.flatMap((file) => earlyReads(readFileSync(new URL(file, E2E), "utf8")).map((line) => `${file}:${line}`));
  assert.deepEqual(found, [], "use `expect`, `poll` or `eventually` from e2e/expect.mjs");
});
