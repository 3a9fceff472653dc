/** Test support: writes a Markdown post with figures from Share, in a project that has the site in `vsr/`, and reads it. */

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import MarkdownIt from "markdown-it";
import { FIREFOX, WEBKIT } from "../browsers/launchers.mjs";
import { Visitor } from "../browsers/visitor.mjs";
import { poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { openFigureEditor } from "../share/figure-editor.mjs";

/** The library behind Firefox's reader mode, which the project must depend on. */
export const READER_MODE = { "@mozilla/readability": "0.6.0" };
const VIEWS = ["cluster", "messages", "clients"];
const STEPS_MAX = 25;
/** What the caller and `openFigureEditor` do. */
const FIRST_STEPS = ["install", "copy the site", "serve it", "open the run", "Share", "Embed", "Figure"];
const PROSE = "When the primary crashes, the backups wait for its heartbeat, and then they change the view. ".repeat(3);

/** @param {import("node:test").TestContext} t @param {string} folder */
export async function checkPostFromShare(t, folder) {
  const site = await openSite({ root: folder });
  t.after(site.close);
  const { source, steps } = await writeSource(site, folder);
  t.diagnostic(`${steps.length} steps: ${steps.join(", ")}`);
  assert.ok(steps.length <= STEPS_MAX, steps.join(", "));
  const head = '<!doctype html><meta charset="utf-8"><title>Failover</title><link rel="icon" href="data:,">';
  const body = new MarkdownIt({ html: true }).render(source);
  await writeFile(join(folder, "post.html"), `${head}<article style="max-width:700px">${body}</article>`);
  const url = `${site.url}post.html`;

  await t.test("Chromium, with print and reader mode", async () => {
    const { page, close } = await site.open();
    await page.goto(url);
    await assertPrints(page);
    await assertReaderMode(page, folder);
    for (const view of VIEWS) await page.waitForFunction(showsCorrection, view, { polling: 200 });
    await assertPrints(page);
    await close();
  });
  for (const browser of [FIREFOX, WEBKIT]) {
    await t.test(browser.name, { skip: browser.skip }, async (t) => {
      const visitor = await Visitor.start(browser, t);
      await visitor.open(url);
      for (const view of VIEWS) await visitor.until(showsCorrection, view);
      await visitor.picture(`post-from-share-${browser.name}`);
    });
  }
}

/** @returns Markdown with Share's proposals, and the steps that it took. Rewording them is optional, and not counted */
async function writeSource(site, folder) {
  const { person, dialog, view, savePoster, copy } = await openFigureEditor(site, "vsr/");
  const steps = [...FIRST_STEPS];
  const step = (name, action) => {
    steps.push(name);
    return action();
  };
  await step("Public address", () => dialog.getByLabel("Public address").fill("/vsr/"));
  const parts = ["# Failover"];
  for (const name of VIEWS) {
    await step("View", () => view.selectOption(name));
    const poster = await step("Save poster", savePoster);
    await step("move the poster", () => poster.saveAs(join(folder, poster.suggestedFilename())));
    const code = await step("Copy code", copy);
    const reworded = code.replace(/^## .*/m, `## The ${name} \\&lt;/vsr-playground\\&gt;`);
    step("paste", () => parts.push(PROSE, reworded));
  }
  await person.close();
  return { source: parts.join("\n\n"), steps };
}

/** Runs in the page: whether that figure has its poster, is live, and has the corrected sentence at its first step. */
function showsCorrection(view) {
  const figure = document.querySelector(`[show=${view}]`);
  figure.scrollIntoView();
  if (!figure.shadowRoot?.querySelector("iframe:not(.loading) ~ img")?.naturalWidth) return false;
  if (figure.status?.step !== 1) figure.step(1);
  return figure.status?.title === `The ${view} </vsr-playground>`;
}

async function assertPrints(page) {
  await page.emulateMedia({ media: "print" });
  for (const view of VIEWS) {
    const poster = page.locator(`[show=${view}] img[src*=${view}]:visible`);
    await poster.evaluate((image) => image.decode());
    await poll(() => poster.boundingBox(), view).toMatchObject({ height: 440 });
  }
  await page.emulateMedia({ media: null });
}

async function assertReaderMode(page, folder) {
  await page.addScriptTag({ path: join(folder, "node_modules/@mozilla/readability/Readability.js") });
  const { content, textContent } = await page.evaluate("new Readability(document.cloneNode(true)).parse()");
  assert.deepEqual(content.match(/(?<=<img src="[^"]*\/vsr-)\w+/g), VIEWS);
  assert.doesNotMatch(textContent, /Wait:|crash\.0/);
}
