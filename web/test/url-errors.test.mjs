/** The errors that the built engine gives the page for invalid URLs. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../e2e/person.mjs";

const INVALID = [
  ["a pair without a value", "v=1&seed", /URL: seed; expected key=value/],
  ["an unknown key", "v=1&colour=red", /colour: unknown URL key; expected v, seed/],
  ["a key given twice", "v=1&seed=1&seed=2", /seed: given twice, as 1 and as 2; expected one value/],
  ["a seed over 2^64", "v=1&seed=18446744073709551616", /seed: 18446744073709551616; expected .*2\^64/],
  ["a seed that is not a number", "v=1&seed=lucky", /seed: lucky; expected a whole number/],
  ["no replica", "v=1&replicas=0", /replicas: 0; expected .*1 to 9/],
  ["ten replicas", "v=1&replicas=10", /replicas: 10; expected .*1 to 9/],
  ["a probability over 1", "v=1&crash=1.5", /crash: 1\.5; expected a probability from 0 to 1/],
  ["an action on a replica that does not exist", "v=1&act=9.crash.7", /act, action 9\.crash\.7: replica 7; expected .*0 to 2/],
  ["an action cut off", "v=1&act=20.crash.1_31.cra", /act, action 2 \(31\.cra\): cra; expected a verb/],
  ["a truncated URL", "v=1&act=20.crash.", /act, action 1 \(20\.crash\): crash without arguments; expected one replica/],
  ["a bad hash", "v=1&at=5&hash=12345", /hash: 12345; expected 16 hex digits/],
  ["more than 16 KiB", `v=1&act=${"9.heal_".repeat(2500)}9.heal`, /URL: \d+ bytes; expected at most 16384/],
  ["another version", "v=2&seed=1", /v: 2; expected v=1/],
  ["no version", "seed=1", /v: missing; expected v=1/],
  ["a mistyped key", "v=1&sede=5", /sede: unknown URL key; expected seed/],
  ["plain text", "hello", /hello/],
];

test("each kind of invalid URL has its own error, and the engine stays usable", async () => {
  const { Playground, read_link } = await engine("url-errors");
  const messages = new Set();
  for (const [what, url, expected] of INVALID) {
    assert.throws(
      () => new Playground(read_link(url).link),
      (error) => {
        assert.match(error.message, expected, what);
        messages.add(error.message);
        return true;
      },
      what,
    );
    const run = new Playground("v=1");
    run.advance_ticks(10);
    assert.equal(run.frame().tick, 10, what);
    run.free();
  }
  assert.equal(messages.size, INVALID.length);
});
