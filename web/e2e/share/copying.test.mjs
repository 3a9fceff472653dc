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
  await person.tab("Settings");
  const field = page.getByRole("textbox", { name: "URL or command line" });
  await field.focus();
  await page.keyboard.press("Control+V");
  assert.equal(await field.inputValue(), `${site.url}#${link}`);
  await person.close();
});
