/**
 * Golden hashes, URL verification and an embed in Firefox, if it is on PATH or in VSR_FIREFOX. The page reports its results in
 * a request to the server, so no driver is needed. Firefox is optional, so nothing may be tested only here.
 */

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { test } from "node:test";
import { advance } from "../../tools/facade.mjs";
import { dist, serve } from "../../tools/server.mjs";
import { fold } from "../../tools/table.mjs";

const folders = (process.env.PATH ?? "").split(delimiter);
const found = ["firefox-esr", "firefox"].flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
const program = process.env.VSR_FIREFOX || found;
const options = { skip: program === undefined ? "there is no Firefox here" : false, timeout: 300_000 };

/**
 * Has Firefox run a function in a page beside the site, which lies below `./site/` there.
 * @template Given, Found
 * @param {(given: Given) => Promise<Found>} work takes nothing but its argument and what browsers have
 * @param {Given} given
 * @param {AbortSignal} signal of the test: the browser must not outlive it
 * @returns {Promise<Found>}
 */
async function inFirefox(work, given, signal) {
  const folder = await mkdtemp(join(tmpdir(), "vsr-firefox-"));
  await mkdir(join(folder, "profile"));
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
  const browser = spawn(program ?? "", ["--headless", "--no-remote", "--profile", join(folder, "profile"), site.url], { stdio: "ignore" });
  browser.on("error", fail);
  signal.addEventListener("abort", () => fail(new Error("the page never answered")));
  try {
    const { found: outcome, error } = await answered;
    assert.equal(error, undefined);
    return outcome;
  } finally {
    const ended = new Promise((resolve) => browser.once("exit", resolve));
    browser.kill();
    await ended;
    await site.close();
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

test("every Run of the golden table has its hash", options, async ({ signal }) => {
  /** @type {import("../../tools/table.mjs").GoldenRun[]} */
  const table = JSON.parse(await readFile(new URL("../../../golden.json", import.meta.url), "utf8"));
  const runs = table.flatMap(({ links, link, ticks }) => (links ?? [link ?? ""]).map((each) => ({ link: each, ticks })));
  // A frame that goes takes its instances along, which a page would keep.
  const play = /** @type {(given: { runs: { link: string, ticks: number }[], advance: string }) => Promise<string[]>} */ (
    async ({ runs, advance }) => {
      const hashes = [];
      for (const run of runs) {
        const frame = document.createElement("iframe");
        // Until it has loaded, Firefox has another window in its place.
        const isLoaded = new Promise((resolve) => (frame.onload = resolve));
        frame.srcdoc = "<!doctype html>";
        document.body.append(frame);
        await isLoaded;
        const inside = /** @type {any} */ (frame.contentWindow);
        const { hash } = await inside.eval(`(${advance})`)({ glue: new URL("./site/sim-wasm.js", location.href).href, ...run });
        hashes.push(hash);
        frame.remove();
      }
      return hashes;
    }
  );
  const hashes = await inFirefox(play, { runs, advance: String(advance) }, signal);
  assert.ok(hashes.length > 50);
  for (const { name, links, hash } of table) {
    const own = hashes.splice(0, links?.length ?? 1);
    assert.equal(links ? fold(own) : own[0], hash, name);
  }
});

test("a link opens to verified, and a figure runs when it is pressed", options, async ({ signal }) => {
  const seen = await inFirefox(async () => {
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
    // A figure that nobody sees stands still.
    first.remove();
    again.remove();
    const figure = open("./site/embed.html#v=1&story=a3");
    (await until(() => figure.contentDocument?.querySelector("#play:not([hidden])"))).click();
    await until(() => pageOf(figure)?.tick > 0);
    return "all";
  }, null, signal);
  assert.equal(seen, "all");
});
