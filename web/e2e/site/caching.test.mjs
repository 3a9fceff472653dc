/** The page recovers from a wrong or missing file on a host that lets browsers cache it for a year. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { dist } from "../../tools/server.mjs";
import { poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";

const TYPES = { html: "text/html", js: "text/javascript", css: "text/css" };

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/**
 * Opens a story on a host of its own. Playwright's routes would turn the HTTP cache off.
 * @param {import("node:test").TestContext} context
 * @param {(file: string, count: number) => number | undefined} fault the status of a wrong response to the count-th request for a file
 * @param {string} start the page and its query
 */
async function visit(context, fault, start = "") {
  /** @type {string[]} */
  const requests = [];
  let wrongResponses = 0;
  const count = (/** @type {string} */ file) => requests.filter((each) => each === file).length;
  const server = createServer(async (request, response) => {
    const path = new URL(request.url ?? "", "http://host").pathname.slice(1) || "index.html";
    const file = path.replace(/^assets\/(.*)-\w+\./, "$1.");
    requests.push(file);
    const status = fault(file, count(file));
    if (status) wrongResponses += 1;
    const type = Object.entries(TYPES).find(([ending]) => file.endsWith(`.${ending}`))?.[1] ?? "application/octet-stream";
    response.writeHead(status ?? 200, { "Content-Type": type, "Cache-Control": file === "index.html" ? "no-cache" : "max-age=31536000, immutable" });
    response.end(status ? "<html>Deploying</html>" : await readFile(dist + path).catch(() => ""));
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", () => resolve(undefined)));
  const page = await site.browser.newPage({ reducedMotion: "reduce" });
  context.after(async () => {
    await page.close();
    server.close().closeAllConnections();
  });
  await page.goto(`http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}/${start}#v=1&story=a5`);
  const runs = async () => {
    await page.getByRole("heading", { name: "Split brain" }).waitFor();
    assert.ok(wrongResponses > 0, "the page never requested the faulty file");
  };
  return { page, count, runs };
}

test("one wrong response for the engine or a story is replaced in the cache", async (context) => {
  const files = ["sim-wasm_bg.wasm.xz", "stories.json"];
  const { page, count, runs } = await visit(context, (file, nth) => (files.includes(file) && nth === 1 ? 200 : undefined));
  await runs();
  await page.reload();
  await runs();
  assert.deepEqual([...files, "sim-wasm_bg.wasm"].map(count), [2, 2, 0]);
});

test("without the .xz file the page uses the .wasm file, and a wrong response for its glue is bypassed", async (context) => {
  const { count, runs } = await visit(context, (file, nth) => {
    if (file.endsWith(".xz")) return 404;
    return file === "sim-glue.js" && nth === 1 ? 200 : undefined;
  });
  await runs();
  assert.deepEqual(["sim-wasm_bg.wasm", "sim-glue.js"].map(count), [1, 2]);
});

test("an embed replaces a cached 404 for any of its scripts and styles", async (context) => {
  const files = ["embed-still.js", "style.css", "app-embed-main.js", "app-embed-chunk.js"];
  const fault = (/** @type {string} */ file, /** @type {number} */ nth) => (files.includes(file) && nth === 1 ? 404 : undefined);
  const { page, count } = await visit(context, fault, "embed.html?figure&show=clients&to=50");
  await page.locator("vsr-figure-view text").first().waitFor();
  for (const file of files) await poll(() => count(file), file).toBeGreaterThan(1);
});

test("after a wrong response for the page's bundle, a reload works", async (context) => {
  const { page, runs } = await visit(context, (file, nth) => (file === "app-main.js" && nth === 1 ? 200 : undefined));
  await page.getByText("The page could not be loaded.").waitFor();
  await page.reload();
  await runs();
});
