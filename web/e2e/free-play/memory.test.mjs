/** The memory limit in a real tab. `test/state/memory.test.mjs` has the quick cases. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { soakTest } from "../../test/soak.mjs";
import { openSite } from "../harness.mjs";

const LARGE = "v=1&seed=7&faults=chaos&replicas=9&clients=8&partitions=8&load=1&batch=32&retention=65536&at=50000";
const TAB_MEBIBYTES_MAX = 1280;
const OPENING_MS = 600_000;

/** @param {import("playwright-core").Browser} browser @returns {Promise<number>} the highest peak RSS, in MiB */
async function peakOfTabs(browser) {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const tabs = processInfo.filter(({ type }) => type === "renderer");
  const statuses = await Promise.all(tabs.map(({ id }) => readFile(`/proc/${id}/status`, "utf8")));
  return Math.max(...statuses.map((status) => Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1024));
}

soakTest("a run stops at the memory limit, and its tab stays small", { timeout: 2 * OPENING_MS }, async (t) => {
  const site = await openSite();
  t.after(() => site.close());
  const { page, complaints } = await site.open({ reducedMotion: "reduce" });
  await page.goto(`${site.url}#${LARGE}`);
  await page.getByText("at its memory limit of 512 MiB").first().waitFor({ timeout: OPENING_MS });
  await page.getByText("too large to replay").first().waitFor();

  assert.deepEqual(complaints, []);
  const footprint = await page.locator("vsr-app").evaluate((app) => /** @type {any} */ (app).footprint);
  t.diagnostic(JSON.stringify(footprint));
  assert.ok(footprint.checkpoints <= footprint.budget);
  assert.ok(footprint.memory <= 512 << 20);
  if (process.platform !== "linux") return;
  const peak = await peakOfTabs(site.browser);
  t.diagnostic(`peak RSS: ${Math.round(peak)} MiB`);
  assert.ok(peak < TAB_MEBIBYTES_MAX, `${peak} MiB`);
});
