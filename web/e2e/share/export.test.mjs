/** Exporting images from the Share dialog. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { MILK } from "../../test/what-happened/runs.mjs";
import { expect } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { visitUrl } from "../shell/visit-url.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("the cluster or the logs are saved as an image, for a post or a slide", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&story=a1&at=640");
  await person.idle();
  await person.share("Image");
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
  const logs = (await save("SVG")).toString("utf8");
  assert.match(logs, />R2<.*>view 1</);
  const pixels = await save("PNG");
  assert.deepEqual([pixels.readUInt32BE(16), pixels.readUInt32BE(20)], [1920, 1080]);
  assert.ok(pixels.length > 20_000, `${pixels.length} bytes`);
  await person.close();
});

test("an image and a clip start from the timeline's level, and every picture can be saved", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await visitUrl(person, "?view=messages&range=694-724#v=1&seed=4&act=200.crash.0&at=1200");
  await page.locator("vsr-timeline .drawing").getByText("DoViewChange").first().waitFor();
  await person.share("Image");
  await expect(page.getByLabel("Content")).toHaveValue("messages");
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
  await page.getByRole("img", { name: /^Preview at \d/ }).waitFor();
  await expect(page.getByLabel("Include the timeline")).toBeChecked();
  await person.close();
});

test("an image starts from What happened while its tab is open and has steps", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(`${MILK}&at=700`);
  const headline = page.locator("vsr-what-happened h2");
  await expect(headline).toContainText("milk");
  const words = await headline.textContent();
  await person.share("Image");
  await expect(page.getByLabel("Content")).toHaveValue("what-happened");
  const save = async (/** @type {string} */ kind) => {
    const [download] = await Promise.all([page.waitForEvent("download"), person.button(`Save as ${kind}`).click()]);
    return readFile(await download.path());
  };
  const svg = String(await save("SVG"));
  assert.ok(svg.replaceAll("\u00a0", " ").includes(`>${words}<`));
  assert.doesNotMatch(svg, /var\(--|"undefined"|"NaN"/);
  const pixels = await save("PNG");
  assert.deepEqual([pixels.readUInt32BE(16), pixels.readUInt32BE(20)], [1200, 675]);

  await page.keyboard.press("Escape");
  await page.getByRole("tab", { name: "Try this" }).click();
  await person.share("Image");
  await expect(page.getByLabel("Content")).toHaveValue("stage");

  await page.keyboard.press("Escape");
  await person.open("v=1&at=100");
  await page.getByRole("tab", { name: "What happened" }).click();
  await person.share("Image");
  await page.getByAltText("Preview").waitFor();
  await expect(page.getByLabel("Content")).toHaveValue("stage");
  await person.close();
});
