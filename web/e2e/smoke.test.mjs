/**
 * The page starts: it loads its engine and has nothing to complain of. It must never test what one panel does.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { advance } from "../tools/facade.mjs";
import { poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("the page loads without a complaint, and two instances of its engine do not share a run", async () => {
  const { page, picture, close } = await site.open();
  const loaded = page.waitForResponse((response) => response.url().includes("/assets/sim-wasm_bg-"));
  await page.goto(site.url);
  const response = await loaded;
  assert.equal(response.status(), 200);
  await page.locator("vsr-stage").first().waitFor();
  await picture("smoke");

  const glue = (/** @type {string} */ name) => new URL(`sim-wasm.js?n=${name}`, site.url).href;
  const run = (/** @type {string} */ name, /** @type {number} */ ticks) =>
    page.evaluate(advance, { glue: glue(name), link: "v=1", ticks });
  const [first, second, third] = [await run("a", 300), await run("b", 600), await run("c", 300)];
  assert.equal(first.hash, third.hash);
  assert.notEqual(first.hash, second.hash);
  await close();
});

test("the policy of the page allows frames of its own site alone, and no inline script", async () => {
  const { page, complaints } = await site.open();
  await page.goto(site.url);
  /** @param {string} address */
  const frame = (address) =>
    page.evaluate(
      (src) =>
        new Promise((resolve) => {
          const frame = document.createElement("iframe");
          frame.onload = () => resolve(frame.contentDocument?.title ?? null);
          frame.src = src;
          document.body.append(frame);
        }),
      address,
    );
  const title = await frame("./index.html");
  assert.equal(title, "VSR Playground");
  assert.deepEqual(complaints, []);
  await frame("data:text/html,<title>foreign</title>");
  await poll(() => complaints.join("\n")).toMatch(/Content Security Policy[\s\S]*frame-src 'self'/);

  const ran = await page.evaluate(() => {
    const script = document.createElement("script");
    script.textContent = "window.ranInline = true";
    document.head.append(script);
    return "ranInline" in window;
  });
  assert.equal(ran, false);
  await poll(() => complaints.join("\n")).toMatch(/inline script.*Content Security Policy/);
});
