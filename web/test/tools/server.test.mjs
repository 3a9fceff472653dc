/** What the static server answers, over folders of its own: files, folders, and pages of earlier epochs on demand. */

import assert from "node:assert/strict";
import { mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test } from "node:test";
import { epochsOnDemand } from "../../tools/epochs.mjs";
import { serve } from "../../tools/server.mjs";

/**
 * @param {import("node:test").TestContext} context
 * @param {(epoch: string, root: string) => Promise<void>} [build]
 * @returns {Promise<{root: string, get: (path: string) => Promise<Response>}>}
 */
async function site(context, build) {
  const root = await mkdtemp(join(tmpdir(), "vsr-server-"));
  await writeFile(join(root, "index.html"), "today");
  const bring = build && epochsOnDemand(root, (epoch) => build(epoch, root));
  const server = await serve({ root, bring, compresses: true });
  context.after(async () => {
    await server.close();
    await rm(root, { recursive: true });
  });
  return { root, get: (path, headers) => fetch(new URL(path, server.url), { redirect: "manual", headers }) };
}

/**
 * Whole or not at all, as the real build does it.
 * @param {string} root
 * @param {string} epoch
 */
async function putPage(root, epoch) {
  await mkdir(join(root, "v", "part"), { recursive: true });
  await writeFile(join(root, "v", "part", "index.html"), `epoch ${epoch}`);
  await rename(join(root, "v", "part"), join(root, "v", epoch));
}

test("a folder is served at its own address, where relative addresses work", async (context) => {
  const { root, get } = await site(context);
  await putPage(root, "1");
  assert.equal(await (await get("")).text(), "today");
  assert.equal(await (await get("v/1/")).text(), "epoch 1");
  const moved = await get("v/1?a=b");
  assert.equal(moved.status, 301);
  assert.equal(new URL(moved.headers.get("Location") ?? "", moved.url).pathname, "/v/1/");
  assert.match(moved.headers.get("Location") ?? "", /\?a=b$/);
});

test("only files inside the folder are served, by their exact names, and never from a cache", async (context) => {
  const { root, get } = await site(context);
  await writeFile(`${root}.txt`, "outside");
  context.after(() => rm(`${root}.txt`));
  for (const path of ["index", "index.html/", "%", `..%2F${basename(root)}.txt`]) assert.equal((await get(path)).status, 404, path);
  await writeFile(join(root, "a b.xz"), "new");
  const answer = await get("a%20b.xz");
  assert.deepEqual([await answer.text(), answer.headers.get("Cache-Control"), answer.headers.get("Content-Encoding")], ["new", "no-cache", null]);
});

test("a file is gzipped only for a client that accepts it", async (context) => {
  const { get } = await site(context);
  for (const [accepted, encoding] of [["gzip, br", "gzip"], ["gzip;q=0.5", "gzip"], ["identity", null]]) {
    const answer = await get("", { "Accept-Encoding": accepted });
    assert.deepEqual([answer.headers.get("Content-Encoding"), await answer.text()], [encoding, "today"], accepted);
  }
});

test("without a builder an earlier epoch is not found, as on any host", async (context) => {
  const { get } = await site(context);
  assert.equal((await get("v/1/")).status, 404);
});

test("a page that takes long is built once, asks to come again, and is then served", async (context) => {
  let builds = 0;
  /** @type {() => void} */
  let finish = () => {};
  const { get } = await site(context, async (epoch, root) => {
    builds += 1;
    await new Promise((resolve) => (finish = () => resolve(undefined)));
    await putPage(root, epoch);
  });
  for (const answer of await Promise.all([get("v/1/"), get("v/1/app.js")])) {
    assert.equal(answer.status, 503);
    assert.ok(Number(answer.headers.get("Retry-After")) > 0);
    assert.match(await answer.text(), /^The page of epoch 1 is being built, .*\.\n$/);
  }
  finish();
  const served = await get("v/1/");
  assert.equal(served.status, 200);
  assert.equal(await served.text(), "epoch 1");
  assert.equal((await get("v/1/no-such-file")).status, 404);
  assert.equal(builds, 1);
});

test("a page that cannot be built is not found, and says why", async (context) => {
  let builds = 0;
  const { get } = await site(context, async () => {
    builds += 1;
    throw new Error("this clone is shallow");
  });
  for (const _ of [1, 2]) {
    const answer = await get("v/1/");
    assert.equal(answer.status, 404);
    assert.equal(await answer.text(), "this clone is shallow\n");
  }
  assert.equal(builds, 1);
  assert.equal((await get("v/one/")).status, 404);
  assert.equal(builds, 1);
});
