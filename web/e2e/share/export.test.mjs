/** Exporting images and embed code, a denied clipboard, and a page that is older than the deployed site. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @param {string} way */
async function share(way) {
  const person = await Person.calm(site);
  await person.open("v=1&story=a1&at=640");
  await person.share(way);
  return { person, page: person.page };
}

test("the cluster or the logs are saved as an image, for a post or a slide", async () => {
  const { person, page } = await share("Image");
  const save = async (/** @type {string} */ kind) => {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: `Save as ${kind}` }).click()]);
    assert.equal(download.suggestedFilename(), `vsr-211-640.${kind.toLowerCase()}`);
    return readFile(await download.path());
  };
  const drawing = (await save("SVG")).toString("utf8");
  assert.match(drawing, /^<svg .*width="1200" height="675"/);
  assert.match(drawing, />stale primary</);
  assert.match(drawing, />Divergent logs: which one wins\?</);
  const [which, size] = [page.locator("vsr-portrait select").nth(0), page.locator("vsr-portrait select").nth(1)];
  await which.selectOption("logs");
  await size.selectOption("slide");
  assert.match((await save("SVG")).toString("utf8"), />R2<.*>view 1</);
  const pixels = await save("PNG");
  assert.deepEqual([pixels.readUInt32BE(16), pixels.readUInt32BE(20)], [1920, 1080]);
  assert.ok(pixels.length > 20_000, `${pixels.length} bytes`);
  await person.close();
});

test("an image and a clip start from the timeline's level, and every picture can be saved", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&seed=4&act=200.crash.0&at=1200", "?view=messages&range=694-724");
  await page.locator("vsr-timeline .drawing").getByText("DoViewChange").first().waitFor();
  await person.share("Image");
  assert.equal(await page.getByLabel("Content").inputValue(), "messages");
  const contents = { Messages: />DoViewChange</, Disks: />fsynced</, "Overview with charts": />Latency</, Tasks: />pump</ };
  for (const [label, words] of Object.entries(contents)) {
    await page.getByLabel("Content").selectOption({ label });
    const [download] = await Promise.all([page.waitForEvent("download"), person.button("Save as SVG").click()]);
    const svg = await readFile(await download.path(), "utf8");
    assert.match(svg, words);
    assert.doesNotMatch(svg, /var\(--|"undefined"|"NaN"/);
    await page.getByAltText("Preview").evaluate((image) => image.decode());
  }
  await person.share("Clip");
  await page.getByRole("img", { name: /^Preview of tick/ }).waitFor();
  assert.ok(await page.getByLabel("Include the timeline").isChecked());
  await person.close();
});

test("where the clipboard is refused, the code for a post is selected instead", async () => {
  const { person, page } = await share("Playground");
  await page.evaluate(() => {
    Object.defineProperty(navigator, "clipboard", { value: { writeText: () => Promise.reject(new DOMException("refused", "NotAllowedError")) } });
    document.execCommand = () => false;
  });
  await page.getByRole("button", { name: "Copy code" }).click();
  await page.getByText("Clipboard access was denied. The code is selected").waitFor();
  const selected = await page.getByLabel("Code", { exact: true }).evaluate((field) => {
    const { value, selectionStart, selectionEnd } = /** @type {HTMLTextAreaElement} */ (field);
    return value.slice(selectionStart, selectionEnd);
  });
  assert.match(selected, /^<iframe /);
  await person.close();
});

test("a page never runs with the engine of another build", async () => {
  const context = await site.browser.newContext();
  const page = await context.newPage();
  const emptyModule = Buffer.from([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]);
  await page.route("**/sim-wasm_bg*", (route) => route.fulfill({ contentType: "application/wasm", body: emptyModule }));
  await page.goto(site.url);
  await page.getByText("The host sent a wrong file for the simulator. Reload the page.").first().waitFor();
  await context.close();
});
