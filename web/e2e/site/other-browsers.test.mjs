/**
 * Golden hashes, URL verification and an embed in Firefox and WebKit, where they are installed. The page reports its results in
 * a request to the server. These browsers are optional, so nothing may be tested only here.
 */

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { advance } from "../../tools/facade.mjs";
import { dist, serve } from "../../tools/server.mjs";
import { fold } from "../../tools/table.mjs";
import { overflowingLayouts } from "../embed/layouts.mjs";
import { OTHER_BROWSERS } from "./launchers.mjs";

/**
 * @param {string} title
 * @param {(launch: import("./launchers.mjs").Launch, signal: AbortSignal) => Promise<void>} body
 */
function testEach(title, body) {
  for (const { name, skip, launch } of OTHER_BROWSERS) test(`${name}: ${title}`, { skip, timeout: 300_000 }, ({ signal }) => body(launch, signal));
}

/**
 * Runs a function in the browser, on a blank page that has the built site at `./site/`.
 * @template Given, Found
 * @param {import("./launchers.mjs").Launch} launch
 * @param {(given: Given) => Promise<Found>} work is serialised, so it may use only its argument and browser globals
 * @param {Given} given
 * @param {AbortSignal} signal the test's signal, which closes the browser when the test ends
 * @returns {Promise<Found>}
 */
async function inBrowser(launch, work, given, signal) {
  const folder = await mkdtemp(join(tmpdir(), "vsr-browser-"));
  await symlink(dist, join(folder, "site"));
  const report = 'const tell = (answer) => fetch("./answer/" + encodeURIComponent(JSON.stringify(answer)));';
  const call = `(${work})(${JSON.stringify(given)}).then((found) => tell({ found }), (error) => tell({ error: String(error) }));`;
  await writeFile(join(folder, "index.html"), `<!doctype html><title>A test</title><body><script type="module">${report}\n${call}</script>`);
  /** @type {(answer: { found: Found, error?: string }) => void} */
  let answer = () => {};
  /** @type {(reason: unknown) => void} */
  let fail = () => {};
  /** @type {Promise<{ found: Found, error?: string }>} */
  const answered = new Promise((resolve, reject) => {
    [answer, fail] = [resolve, reject];
  });
  const site = await serve({
    root: folder,
    bring: async (path) => {
      if (path.startsWith("answer/")) answer(JSON.parse(path.slice("answer/".length)));
      return null;
    },
  });
  const browser = launch(site.url, folder);
  browser.catch(fail);
  signal.addEventListener("abort", () => fail(new Error("the page never answered")));
  try {
    const { found: outcome, error } = await answered;
    assert.equal(error, undefined);
    return outcome;
  } finally {
    await (await browser.catch(() => null))?.close();
    await site.close();
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

testEach("every run of the golden table has its hash", async (launch, signal) => {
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
  const hashes = await inBrowser(launch, play, { runs, advance: String(advance) }, signal);
  assert.ok(hashes.length > 50);
  for (const { name, links, hash } of table) {
    const own = hashes.splice(0, links?.length ?? 1);
    assert.equal(links ? fold(own) : own[0], hash, name);
  }
});

testEach("a URL opens verified, and an embed runs when it is pressed", async (launch, signal) => {
  const seen = await inBrowser(
    launch,
    async () => {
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
    },
    null,
    signal,
  );
  assert.equal(seen, "all");
});

testEach("an embed fits a narrow column in every layout", async (launch, signal) => {
  assert.deepEqual(await inBrowser(launch, overflowingLayouts, "./site/embed.js", signal), []);
});
