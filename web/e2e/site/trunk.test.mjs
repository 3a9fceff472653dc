/** Trunk builds and serves the same site as `cargo xtask`. */

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after } from "node:test";
import { promisify } from "node:util";
import { soakTest, test } from "../../test/soak.mjs";
import { dist, serve } from "../../tools/server.mjs";
import { openSite } from "../harness.mjs";

const trunk = process.env.VSR_TRUNK ?? "trunk";
const root = join(dist, "..");
const golden = JSON.parse(await readFile(join(root, "golden.json"), "utf8")).find(({ name }) => name === "three-heavy");
const scratch = await mkdtemp(join(tmpdir(), "vsr-trunk-"));
after(() => rm(scratch, { recursive: true }));

/** Other tests read dist/ meanwhile, so Trunk gets an output folder of its own. */
async function outputFolder() {
  const folder = await mkdtemp(join(scratch, "site-"));
  return { folder, env: { ...process.env, NO_COLOR: "1", TRUNK_BUILD_DIST: folder, VSR_TEST_EPOCHS: "quick" } };
}

async function verifyGoldenUrl(page, url) {
  await page.goto(`${url}#${golden.link}&at=${golden.ticks}&hash=${golden.hash}`);
  await page.waitForFunction((hash) => document.querySelector("vsr-app").runHash === hash, golden.hash);
  await page
    .getByText(/\bverified\b/i)
    .first()
    .waitFor();
}

async function assertSameAsDist(folder, isCompared) {
  const list = async (site) => (await readdir(site, { recursive: true })).filter(isCompared).sort();
  const [built, expected] = await Promise.all([folder, dist].map(list));
  assert.deepEqual(built, expected);
  // Equal pages prove equal builds, since they name their scripts and the engine by content hash.
  for (const file of ["index.html", "embed.html", "embed.js"]) {
    const [text, expectedText] = await Promise.all([folder, dist].map((site) => readFile(join(site, file), "utf8")));
    assert.equal(text, expectedText, file);
  }
}

test("the hook in Trunk.toml builds the site into Trunk's staging folder", async () => {
  const [, command, args] = /^command = "(.*)"\ncommand_arguments = (.*)/m.exec(await readFile(join(root, "Trunk.toml"), "utf8"));
  const { folder, env } = await outputFolder();
  const hookEnv = { ...env, TRUNK_STAGING_DIR: folder, TRUNK_PROFILE: "release", VSR_TEST_EPOCHS: "none" };
  await promisify(execFile)(command, JSON.parse(args), { cwd: root, env: hookEnv });
  await assertSameAsDist(folder, (path) => !/^v($|\W)/.test(path));
});

soakTest("`trunk build --release` builds the whole site, and a golden URL verifies on it", async (t) => {
  const { folder, env } = await outputFolder();
  await promisify(execFile)(trunk, ["build", "--release"], { cwd: root, env });
  await assertSameAsDist(folder, (path) => path !== ".trunk-lock");
  const site = await openSite({ root: folder });
  t.after(site.close);
  const { page, close } = await site.open();
  await verifyGoldenUrl(page, site.url);
  await close();
});

soakTest("`trunk serve` serves a site on which a golden URL verifies", async (t) => {
  const { env } = await outputFolder();
  // Below the ephemeral range, so that no other test takes the port while Trunk builds.
  const free = await serve({ port: 18080 });
  await free.close();
  // The package tests write below web/ meanwhile, and a rebuild would replace the files under test.
  const server = spawn(trunk, ["serve", "--watch", "Trunk.toml"], {
    cwd: root,
    env: { ...env, TRUNK_SERVE_PORT: free.port },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(server, "exit");
  t.after(() => server.kill() && exited);
  for await (const line of createInterface(server.stdout)) if (line.includes(free.url)) break;
  server.stdout.resume();
  const site = await openSite();
  t.after(site.close);
  await verifyGoldenUrl(await site.browser.newPage(), free.url);
  const [script, archive] = await Promise.all(["embed.js", "v/999/"].map((path) => fetch(free.url + path)));
  assert.deepEqual([script.status, archive.status], [200, 404]);
});
