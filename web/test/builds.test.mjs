/** Where builds of other epochs are, asked of a real server over a folder of its own. */

import assert from "node:assert/strict";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { serve } from "../tools/server.mjs";
import { findBuild, siteAbove } from "../state/builds.js";

test("a page below v/ and its own epoch leaves other epochs to the site above it", () => {
  assert.equal(siteAbove("https://a.example/vsr/v/2/?theme=dark#v=1", 2), "https://a.example/vsr/");
  assert.equal(siteAbove("https://a.example/vsr/v/2/index.html", 2), "https://a.example/vsr/");
  assert.equal(siteAbove("https://a.example/vsr/", 2), null);
  assert.equal(siteAbove("https://a.example/v/3/", 2), null, "a folder that is only called so");
});

test("a build is there if its script is, and not because a host answers with some page", async (context) => {
  const root = await mkdtemp(join(tmpdir(), "vsr-builds-"));
  await mkdir(join(root, "v/1"), { recursive: true });
  await mkdir(join(root, "v/2/embed.js"), { recursive: true });
  await writeFile(join(root, "v/1/app.js"), "export {};");
  // What a host does that sends its start page for every address.
  await writeFile(join(root, "v/2/embed.js/index.html"), "<title>today</title>");
  const server = await serve({ root });
  context.after(async () => {
    await server.close();
    await rm(root, { recursive: true });
  });
  const page = `${server.url}index.html?x=1#v=1`;
  assert.deepEqual(await findBuild(page, 1), { is: "there", address: `${server.url}v/1/`, text: "", retryMs: 0 });
  assert.equal((await findBuild(page, 2)).is, "missing");
  const { is, text } = await findBuild(page, 3);
  assert.deepEqual([is, text], ["missing", ""], "a host's own words for what it lacks are no sentence");
});

test("where the server cannot be reached there is no build", async () => {
  const server = await serve({ root: tmpdir() });
  await server.close();
  assert.equal((await findBuild(server.url, 1)).is, "missing");
});
