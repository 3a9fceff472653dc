/** Story text in URLs: round trips, damaged values and size limits. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { deflateSync } from "node:zlib";
import { packStory, splitStory, STORY_BYTES_MAX, unpackStory, withStory } from "../../pure/story/url.js";

test("any story up to the limit survives a URL", async () => {
  for (const story of ["# 脑裂 & <b>שלום</b> 100% 🎉\r\n\n    0.warm.1\n", randomBytes(STORY_BYTES_MAX).toString("ascii")]) {
    const link = withStory("v=1&seed=7", await packStory(story));
    assert.match(link, /^[\w&=-]+[a-z]$/);
    const { rest, packed } = splitStory(`See (https://example.org/#${link}).`);
    assert.equal(rest, "See (https://example.org/#v=1&seed=7).");
    assert.equal(await unpackStory(packed ?? ""), story);
  }
});

test("a damaged or truncated value is reported", async () => {
  const packed = await packStory("# A title\n\nAnd some more text below it.");
  for (const value of ["hello", packed.slice(0, -9), packed.toLowerCase()]) await assert.rejects(unpackStory(value), /damaged or cut off/);
});

test("oversized text is refused in both directions", async () => {
  await assert.rejects(packStory("é".repeat(STORY_BYTES_MAX / 2 + 1)), /larger than 64 KiB/);
  await assert.rejects(unpackStory("A".repeat(1_000_000)), /larger than 64 KiB/);
});

test("a value that would inflate to 60 MB is refused in under 20 MB of memory", () => {
  const input = `${deflateSync(Buffer.alloc(60_000_000, "a")).toString("base64url")}z`;
  const script = `
    import { readFileSync } from "node:fs";
    import { packStory, unpackStory } from "${new URL("../../pure/story/url.js", import.meta.url)}";
    await unpackStory(await packStory("warm up"));
    const before = process.memoryUsage.rss();
    const message = await unpackStory(readFileSync(0, "utf8")).catch((error) => error.message);
    console.log(JSON.stringify({ message, grown: process.memoryUsage.rss() - before }));`;
  const { message, grown } = JSON.parse(
    execFileSync(process.execPath, ["--max-old-space-size=32", "--input-type=module", "-e", script], { input, encoding: "utf8" }),
  );
  assert.match(message, /larger than 64 KiB/);
  assert.ok(grown < 20_000_000, `${grown} bytes`);
});

test("a percent-encoded fragment keeps its story", () => {
  assert.deepEqual(splitStory("v%3D1%26seed%3D7%26text%3DeJ%2Dx_z"), { rest: "v%3D1%26seed%3D7", packed: "eJ-x_z" });
});
