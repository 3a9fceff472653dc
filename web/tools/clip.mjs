/**
 * Saves the clip that Share offers for a URL. It is made by the built site: the URL's host only appears in the clip.
 *
 * Usage: node web/tools/clip.mjs [URL FILE]    FILE ends in .gif, .mp4 or .webm. The default records the README's clip.
 */

import { extname } from "node:path";
import { openSite } from "../e2e/harness.mjs";

const given = process.argv.slice(2);
if (given.length === 0) {
  await import("./readme/record.mjs");
  process.exit();
}
const [url = "", file = ""] = given;
if (!/^https?:/.test(url) || !URL.canParse(url) || !/\.(gif|mp4|webm)$/.test(file)) {
  console.error("usage: node web/tools/clip.mjs [URL FILE], where URL is a share URL and FILE ends in .gif, .mp4 or .webm");
  process.exit(2);
}

const site = await openSite();
try {
  const { page } = await site.open({ reducedMotion: "reduce" });
  const { search, hash } = new URL(url);
  await page.goto(site.url + search + hash);
  await page.waitForFunction(() => /** @type {any} */ (document.querySelector("vsr-app"))?.runHash);
  // A URL that the page rejects opens the default cluster instead.
  const problem = await page.evaluate(() => /** @type {any} */ (document.querySelector("vsr-page"))?.state.notices.broken?.text);
  if (problem) throw new Error(problem);
  await page.getByRole("button", { name: "Share", exact: true }).click();
  await page.getByRole("tab", { name: "Picture" }).click();
  await page.locator("vsr-clip .summary").waitFor();
  await page.locator("vsr-clip").evaluate((clip, siteUrl) => void Object.assign(clip, { siteUrl }), url);
  const downloaded = page.waitForEvent("download", { timeout: 0 }).catch(() => null);
  await page.getByRole("button", { name: file.endsWith(".gif") ? "Save as GIF" : "Save as video" }).click();
  const message = await page.locator("vsr-clip :is(.result, strong)").filter({ hasText: /\w/ }).innerText({ timeout: 0 });
  const download = message.startsWith("Saved") && (await downloaded);
  if (!download) throw new Error(message);
  const extension = extname(download.suggestedFilename());
  if (extension !== extname(file)) throw new Error(`This browser encodes video as ${extension}. Use that extension.`);
  await download.saveAs(file);
  console.log(message.replace(download.suggestedFilename(), () => file));
} catch (error) {
  console.error(`error: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
} finally {
  await site.close();
}
