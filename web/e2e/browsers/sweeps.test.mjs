/** Golden hashes, URL verification and embeds in Firefox and WebKit. */

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { soakTest } from "../../test/soak.mjs";
import { advance } from "../../tools/facade.mjs";
import { dist, serve } from "../../tools/server.mjs";
import { fold } from "../../tools/table.mjs";
import { overflowingLayouts } from "../embed/layouts.mjs";
import { FIREFOX, WEBKIT } from "./launchers.mjs";
import { Visitor } from "./visitor.mjs";

/** The test gets a visitor on a blank page that has the built site at `./site/`. */
function testEach(title, body) {
  for (const browser of [FIREFOX, WEBKIT]) {
    soakTest(`${browser.name}: ${title}`, { skip: browser.skip }, async (t) => {
      const visitor = await Visitor.start(browser, t);
      const root = await mkdtemp(join(tmpdir(), "vsr-host-"));
      t.after(() => rm(root, { recursive: true }));
      await symlink(dist, join(root, "site"));
      await writeFile(join(root, "index.html"), "<!doctype html><title>A test</title><body>");
      const site = await serve({ root });
      t.after(() => site.close());
      await visitor.open(site.url);
      await body(visitor);
    });
  }
}

testEach("every run of the golden table has its hash", async (visitor) => {
  /** @type {import("../../tools/table.mjs").GoldenRun[]} */
  const table = JSON.parse(await readFile(new URL("../../../golden.json", import.meta.url), "utf8"));
  const runs = table.flatMap(({ links, link, ticks }) => (links ?? [link ?? ""]).map((each) => ({ link: each, ticks })));
  // The runs share one instance, because compiling the engine for each would take minutes in WebKit.
  const play = async ({ runs, advance }) => {
    const advanceRun = new Function(`return ${advance}`)();
    const glue = new URL("./site/sim-wasm.js", location.href).href;
    const hashes = [];
    for (const run of runs) hashes.push((await advanceRun({ glue, ...run })).hash);
    return hashes;
  };
  const hashes = await visitor.evaluate(play, { runs, advance: String(advance) });
  assert.ok(hashes.length > 50);
  for (const { name, links, hash } of table) {
    const own = hashes.splice(0, links?.length ?? 1);
    assert.equal(links ? fold(own) : own[0], hash, name);
  }
});

testEach("a URL opens verified, and an embed runs when it is pressed", async (visitor) => {
  // An off-screen embed does not play, so each frame replaces the one before.
  const open = (address) =>
    visitor.evaluate((src) => {
      document.body.replaceChildren(Object.assign(document.createElement("iframe"), { width: 900, height: 600, src }));
    }, address);
  const linkAtTick500 = () => {
    const app = frames[0].document.querySelector("vsr-app");
    return app?.tick === 500 && app.link;
  };
  await open("./site/#v=1&seed=9&at=500");
  const link = await visitor.until(linkAtTick500);
  await open(`./site/#${link}`);
  await visitor.until(linkAtTick500);
  await visitor.until(() => {
    const shadowRoots = (node) => [...node.querySelectorAll("*")].flatMap(({ shadowRoot }) => shadowRoot ?? []);
    const isVerified = (node) => /verified/i.test(node.textContent) || shadowRoots(node).some(isVerified);
    return isVerified(frames[0].document);
  });
  await open("./site/embed.html#v=1&story=a3");
  await visitor.until(() => frames[0].document.querySelector("#play:not([hidden])") !== null);
  await visitor.evaluate(() => frames[0].document.querySelector("#play").click());
  await visitor.until(() => frames[0].document.querySelector("vsr-app")?.tick > 0);
});

testEach("an embed fits a narrow column in every layout", async (visitor) => {
  const overflowing = await visitor.evaluate(overflowingLayouts, "./site/embed.js");
  assert.deepEqual(overflowing, []);
});
