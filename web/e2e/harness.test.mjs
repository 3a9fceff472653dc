/**
 * The harness itself: a page that complains must fail its test. It must never depend on what the page shows.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { serve } from "../tools/server.mjs";
import { expect } from "./expect.mjs";
import { openSite } from "./harness.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("a console error fails the page", async () => {
  const { page, close } = await site.open();
  await page.evaluate(() => console.error("it broke"));
  await assert.rejects(close, /console error: it broke/);
});

test("an exception fails the page", async () => {
  const { page, close } = await site.open();
  const thrown = page.waitForEvent("pageerror");
  await page.evaluate(() => {
    setTimeout(() => {
      throw new Error("it threw");
    });
  });
  await thrown;
  await assert.rejects(close, /exception: it threw/);
});

test("a request to another host fails the page and goes nowhere", async (t) => {
  const other = await serve();
  t.after(other.close);
  const { page, close } = await site.open();
  await assert.rejects(page.goto(other.url), /ERR_FAILED/);
  await assert.rejects(close, /request to another host/);
});

test("text that the live region repeats is found once, also in a frame", async () => {
  const { page, close } = await site.open();
  const twice = '<p>R0 is down.</p><div data-testid="live">R0 is down.</div>';
  await page.setContent(`${twice}<iframe srcdoc='${twice}'></iframe>`);
  for (const scope of [page, page.frameLocator("iframe")]) {
    await expect(scope.getByText("is down")).toHaveJSProperty("localName", "p");
  }
  await close();
});
