/** Test support: an author who has only a hosted playground takes the zip, posters and code from its Share, and a reader opens the post. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { unzipSync } from "fflate";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { frameOf } from "../host-page.mjs";
import { openFigureEditor } from "../share/figure-editor.mjs";

const FORMATS = ["HTML or Markdown", "MDX", "VitePress", "Hugo"];
/** A figure with steps and an inline story, and a still one. */
const VIEWS = ["cluster", "what-happened"];

/**
 * The playground is closed afterwards, so a post cannot depend on it.
 * @param {{ label: string, value: string }[]} fields what to enter in Share
 */
export async function takeFromHostedShare(fields) {
  const site = await openSite({ isHosted: true });
  try {
    const { person, dialog, view, savePoster } = await openFigureEditor(site);
    await expect(dialog.getByLabel("Public address"), "the page takes itself for a hosted one").toHaveCount(0);
    const link = dialog.getByRole("link", { name: "download the copy for embeds" });
    const [zip] = await Promise.all([person.page.waitForEvent("download"), link.click()]);
    const unzipped = unzipSync(await readFile(await zip.path()));
    for (const { label, value } of fields) await dialog.getByLabel(label).fill(value);

    /** By file name. @type {Record<string, Buffer>} */
    const posters = {};
    /** By format, with the code of each view. @type {Record<string, string[]>} */
    const codes = Object.fromEntries(FORMATS.map((format) => [format, []]));
    for (const name of VIEWS) {
      await view.selectOption(name);
      const poster = await savePoster();
      posters[poster.suggestedFilename()] = await readFile(await poster.path());
      for (const label of FORMATS) {
        await dialog.getByRole("combobox", { name: "Format" }).selectOption({ label });
        codes[label].push(await copyAndPaste(person, dialog));
      }
    }
    await person.close();
    return { unzipped, posters, codes, playground: site.url };
  } finally {
    await site.close();
  }
}

/**
 * The host is plain http, where a page may not read the clipboard. So this pastes into another tab.
 * @param {import("../person.mjs").Person} person
 * @param {import("playwright-core").Locator} dialog
 */
async function copyAndPaste(person, dialog) {
  await person.button("Copy code").click();
  await dialog.getByText("Copied.").waitFor();
  const editor = await person.page.context().newPage();
  await editor.setContent("<textarea></textarea>");
  const field = editor.getByRole("textbox");
  await field.press("ControlOrMeta+V");
  await expect(field).toHaveValue(/<vsr-playground /);
  const code = await field.inputValue();
  await editor.close();
  return code;
}

/**
 * @param {import("playwright-core").Page} page a post with the code of each view
 * @param {Awaited<ReturnType<typeof takeFromHostedShare>>} taken
 */
export async function assertSharedFiguresWork(page, { posters, codes, playground }) {
  await page.emulateMedia({ reducedMotion: "reduce" });
  for (const [index, name] of Object.keys(posters).entries()) {
    const figure = page.locator(`vsr-playground[show=${VIEWS[index]}]`);
    await figure.scrollIntoViewIfNeeded();
    // One is in the fallback link, for feeds, and the element shows the other.
    const images = figure.locator(`img[src*="${name}"]`);
    await expect(images).toHaveCount(2);
    await poll(() => images.evaluateAll((all) => all.every((image) => image.naturalWidth > 0)), `${name} loads`).toBe(true);
    const href = await figure.locator("a[slot=fallback]").getAttribute("href");
    assert.ok(href.startsWith(playground), `${href} leads to the full playground`);
  }

  const still = frameOf(page, "[show=what-happened]");
  await expect(still.getByRole("list", { name: "Steps" }).getByRole("listitem").nth(1)).toBeAttached();
  await expect(page.locator("[show=what-happened] iframe:not(.loading)"), "the figure has replaced its poster").toBeVisible();

  const stepped = page.locator("vsr-playground[show=cluster]");
  await stepped.scrollIntoViewIfNeeded();
  const [story] = codes[FORMATS[0]];
  const steps = story.match(/^## /gm).length;
  assert.ok(steps > 1, story);
  const frame = frameOf(page, "[show=cluster]");
  for (let step = 1; step <= steps; step += 1) {
    await frame.getByRole("slider", { name: "Steps" }).press(step === 1 ? "Home" : "ArrowRight");
    await poll(() => stepped.evaluate(({ status }) => status)).toMatchObject({ step, steps });
  }
  // The last step comes after the failover, which happens only if the story's script was read.
  await poll(() => stepped.evaluate(({ status }) => status)).toMatchObject({ primary: 1, view: 1 });
}
