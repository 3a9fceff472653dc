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
  const seen = await visitor.evaluate(async () => {
    const until = async (/** @type {() => any} */ look) => {
      for (let tries = 0; tries < 600; tries += 1) {
        const there = look();
        if (there) return there;
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
      throw new Error(`never seen: ${look}`);
    };
    const open = (/** @type {string} */ address) => {
      const frame = document.createElement("iframe");
      frame.width = "900";
      frame.height = "600";
      frame.src = address;
      document.body.append(frame);
      return frame;
    };
    const first = open("./site/#v=1&seed=9&at=500");
    const pageOf = (/** @type {HTMLIFrameElement} */ frame) => /** @type {any} */ (frame.contentDocument?.querySelector("vsr-app"));
    const link = await until(() => pageOf(first)?.tick === 500 && pageOf(first).link);
    const again = open(`./site/#${link}`);
    await until(() => pageOf(again)?.tick === 500);
    /** @type {(node: any) => string} */
    const textOf = (node) => [node.textContent, ...[...node.querySelectorAll("*")].map((each) => (each.shadowRoot ? textOf(each.shadowRoot) : ""))].join(" ");
    await until(() => /verified/i.test(textOf(again.contentDocument)));
    // An off-screen embed does not play, so remove the frames above it.
    first.remove();
    again.remove();
    const figure = open("./site/embed.html#v=1&story=a3");
    (await until(() => figure.contentDocument?.querySelector("#play:not([hidden])"))).click();
    await until(() => pageOf(figure)?.tick > 0);
    return "all";
  });
  assert.equal(seen, "all");
});

testEach("an embed fits a narrow column in every layout", async (visitor) => {
  assert.deepEqual(await visitor.evaluate(overflowingLayouts, "./site/embed.js"), []);
});
