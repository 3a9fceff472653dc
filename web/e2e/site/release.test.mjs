/** The files of a release, used as the hosting guide describes. Nothing is served from `dist/`. */

import assert from "node:assert/strict";
import { execFileSync, execSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { after } from "node:test";
import { fileURLToPath } from "node:url";
import { BUILT_EPOCHS, epochTest, sized, sweep, test } from "../../test/soak.mjs";
import { packCli, packEmbeds, packNpm, packSite } from "../../tools/release.mjs";
import { dist, serve } from "../../tools/server.mjs";
import { EMBEDS_ZIP } from "../../tools/site/file-list.mjs";
import { openSite } from "../harness.mjs";
import { buttonsInView, openEmbedTab, pressPlay, replica } from "../host-page.mjs";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const CLI = process.env.WORKLOAD_FUZZ ?? resolve(ROOT, process.env.CARGO_TARGET_DIR ?? "target", sized("ci", "release"), "workload-fuzz");
const hosting = readFileSync(join(ROOT, "docs/hosting.md"), "utf8");
const scratch = mkdtempSync(join(tmpdir(), "vsr-release-"));
after(() => rmSync(scratch, { recursive: true }));

/**
 * Unpacks with 7-Zip, which shares no code with the packer.
 * @param {string} archive a file in the scratch folder
 */
function unpack(archive) {
  execFileSync(process.execPath, [join(ROOT, "web/node_modules/7z-wasm/cli.js"), "x", "-y", basename(archive)], { cwd: scratch });
}

epochTest(BUILT_EPOCHS, "the site's zip", async (context) => {
  const zip = packSite(dist, scratch, sized(BUILT_EPOCHS, undefined));
  assert.ok(hosting.includes(`\`${basename(zip)}\``));
  unpack(zip);
  mkdirSync(join(scratch, "blog"));
  const [host, blog] = await Promise.all([openSite({ root: scratch }), serve({ root: join(scratch, "blog") })]);
  context.after(() => Promise.all([host.close(), blog.close()]));
  const url = `${host.url}vsr/`;

  await context.test("a post on another origin plays a story at 390 px, with its buttons in view", async () => {
    const author = await host.open({ reducedMotion: "reduce" });
    await author.page.goto(`${url}story/kill9.html`);
    await author.page.getByRole("article", { name: "Story" }).waitFor();
    const code = await (await openEmbedTab(author.page))();
    await author.close();
    writeFileSync(join(scratch, "blog/index.html"), `<!doctype html><meta charset="utf-8"><meta name="viewport" content="width=device-width">${code}`);
    const page = await host.browser.newPage({ viewport: { width: 390, height: 844 }, hasTouch: true, reducedMotion: "reduce" });
    await page.goto(blog.url);
    await page.evaluate('addEventListener("message", ({ data: { status } }) => (window.hasEnded ||= status?.steps > 0 && status.step === status.steps))');
    const embed = page.frameLocator("iframe");
    await pressPlay(embed);
    const card = embed.getByRole("article", { name: "Story" });
    for (let taps = 0; !(await page.evaluate("window.hasEnded")); taps += 1) {
      assert.ok(taps < 200, "the story never reaches its last card");
      await buttonsInView(embed);
      await card.locator(".row button").first().tap();
    }
    await buttonsInView(embed);
    await replica(embed, 0).waitFor();
    await page.close();
  });

  await context.test("a URL of each earlier epoch opens in its own build", async () => {
    const { page, close } = await host.open({ reducedMotion: "reduce" });
    for (const epoch of BUILT_EPOCHS) {
      await page.goto("about:blank");
      await page.goto(`${url}#v=1&seed=7&act=101.crash.0&at=120&epoch=${epoch}`);
      await replica(page.frameLocator(`iframe[src*="/vsr/v/${epoch}/"]`), 0, "crashed").waitFor();
    }
    await close();
  });

  await context.test("the documented command makes preview images absolute", { skip: spawnSync("perl", ["-v"]).status !== 0 && "no perl" }, async () => {
    execSync(/^perl .*/m.exec(hosting)?.[0] ?? assert.fail("no command"), { cwd: scratch });
    for (const [page, image] of Object.entries({ "": "preview.png", "story/a1.html": "story/a1.png", "experiment/quorums.html": "experiment/quorums.png" })) {
      const html = await (await fetch(url + page)).text();
      assert.ok(html.includes(`"og:image" content="https://example.org/vsr/${image}"`), page);
      const response = await fetch(url + image);
      assert.ok(response.ok, image);
    }
  });
});

test("a site without its earlier epochs is refused", () => {
  const site = join(scratch, "shallow");
  mkdirSync(site);
  writeFileSync(join(site, "index.html"), "");
  assert.throws(() => packSite(site, scratch), /1.index\.html is missing.*git history/);
});

test("the npm tarball has the site and its command", () => {
  const tarball = packNpm(dist, scratch);
  assert.ok(hosting.includes(basename(tarball)));
  execFileSync("tar", ["-xzf", basename(tarball)], { cwd: scratch });
  execFileSync(process.execPath, ["package/build/cli.mjs", "copy", "copied"], { cwd: scratch });
  for (const file of ["copied/story/a1.png", "copied/embed.js", "package/LICENSE", "package/README.md"]) assert.ok(existsSync(join(scratch, file)), file);
  assert.ok(existsSync(join(dist, EMBEDS_ZIP)) && !existsSync(join(scratch, "copied", EMBEDS_ZIP)));
  assert.ok(!readFileSync(join(scratch, "copied/index.html"), "utf8").includes(EMBEDS_ZIP), "Share must not offer it");
});

test("the zip for embeds only has what the npm command copies", () => {
  const zip = packEmbeds(dist, scratch);
  assert.ok(hosting.includes(`\`${basename(zip)}\``));
  rmSync(join(scratch, "vsr"), { recursive: true, force: true });
  unpack(zip);
  execFileSync(process.execPath, ["package/build/cli.mjs", "copy", "--embeds-only", "small"], { cwd: scratch });
  const [unpacked, copied] = ["vsr", "small"].map((folder) => readdirSync(join(scratch, folder), { recursive: true }).sort());
  assert.deepEqual(unpacked, copied);
  assert.ok(copied.includes("embed.js") && !copied.includes("docs"));
});

sweep("the CLI's zip has the program, its licences and shell completions", () => {
  const zip = packCli(CLI, scratch);
  unpack(zip);
  const folder = zip.replace(/\.zip$/, "");
  const read = (/** @type {string} */ file) => readFileSync(join(folder, file), "utf8");
  assert.match(execFileSync(join(folder, "workload-fuzz"), ["--version"], { encoding: "utf8" }), /^workload-fuzz \d/);
  assert.match(read("THIRD-PARTY-NOTICES.txt"), /^clap_complete \(/m);
  for (const file of ["workload-fuzz.bash", "_workload-fuzz", "workload-fuzz.fish", "_workload-fuzz.ps1"])
    assert.match(read(`completions/${file}`), /sweep/, file);
});

test("the CLI, the npm packages and the page's menu give one version, with the epoch", async (context) => {
  const printed = execFileSync(CLI, ["--version"], { encoding: "utf8" });
  const [label, version] = /(\S+) \(epoch \d+\)/.exec(printed);
  for (const path of ["package.json", "web/package.json"]) {
    assert.equal(JSON.parse(readFileSync(join(ROOT, path), "utf8")).version, version);
  }
  const site = await openSite();
  context.after(() => site.close());
  const { page } = await site.open({ reducedMotion: "reduce" });
  await page.goto(site.url);
  await page.getByRole("button", { name: "Menu", exact: true }).click();
  await page.getByText(`Version ${label}`).waitFor();
});
