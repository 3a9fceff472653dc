/** Copying over plain HTTP, where the Clipboard API is unavailable. The tests verify by pasting. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("the link is copied from within the dialog, and the focus stays", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
  await person.open(`v=1&seed=7&${QUICK}&at=60`);
  const { link } = await person.place();
  await person.button("Share").click();
  const dialog = page.getByRole("dialog", { name: "Share this run" });
  const copy = dialog.getByRole("button", { name: "Copy URL" });
  await copy.click();
  await dialog.getByText("Copied.").waitFor();
  assert.ok(await copy.evaluate((button) => button.matches(":focus")));
  await page.keyboard.press("Escape");
  await person.panel("Runs and branches");
  const field = page.getByRole("textbox", { name: "URL or command line" });
  await field.focus();
  await page.keyboard.press("ControlOrMeta+V");
  assert.equal(await field.inputValue(), `${site.url}#${link}`);
  await person.close();
});

test("Share opens the system's share sheet where there is one, warns of relative previews, and offers Kill for an embed", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await page.addInitScript(() => Object.assign(navigator, { share: async (data) => Object.assign(window, { shared: data }) }));
  await person.open("v=1&story=a5");
  await person.button("Share").click();
  await person.button("Send to an app…").click();
  assert.equal(await page.evaluate(() => window.shared.url), await page.getByRole("textbox", { name: "URL", exact: true }).inputValue());
  await page.getByText("without its preview image").waitFor();
  await page.getByRole("tab", { name: "Embed" }).click();
  await page.getByRole("checkbox", { name: "Kill" }).check();
  assert.match(await page.locator("vsr-post textarea").inputValue(), /controls="?kill/);
  await person.close();
});
