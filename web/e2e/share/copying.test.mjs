/** Copying over plain HTTP, where the Clipboard API is unavailable. The tests verify by pasting. */

import { after, before, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("the link is copied from within the dialog, and the focus stays; refused code is selected instead", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined, writable: true }));
  await person.open(`v=1&seed=7&${QUICK}&at=60`);
  const { link } = await person.place();
  await person.button("Share").click();
  const dialog = page.getByRole("dialog", { name: "Share this run" });
  const copy = dialog.getByRole("button", { name: "Copy URL" });
  await copy.click();
  await dialog.getByText("Copied.").waitFor();
  await expect(copy).toBeFocused();
  await page.keyboard.press("Escape");
  await person.panel("Runs and branches");
  const field = page.getByRole("textbox", { name: "URL or command line" });
  await field.focus();
  await page.keyboard.press("ControlOrMeta+V");
  await expect(field).toHaveValue(`${site.url}#${link}`);

  await person.share("Playground");
  await page.evaluate(() => {
    navigator.clipboard = { writeText: () => Promise.reject(new DOMException("refused", "NotAllowedError")) };
    document.execCommand = () => false;
  });
  await person.button("Copy code").click();
  await page.getByText("Clipboard access was denied. The code is selected").waitFor();
  const selection = ({ value, selectionStart, selectionEnd }) => value.slice(selectionStart, selectionEnd);
  await poll(() => page.getByLabel("Code", { exact: true }).evaluate(selection)).toMatch(/^<iframe /);
  await person.close();
});

test("Share opens the system's share sheet where there is one, warns of relative previews, and offers Kill for an embed", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&story=a5");
  await page.evaluate(() => {
    navigator.share = async (data) => Object.assign(window, { shared: data });
  });
  await person.share("URL");
  await person.button("Send to an app…").click();
  const sent = await (await page.waitForFunction(() => window.shared?.url)).jsonValue();
  await expect(page.getByRole("textbox", { name: "URL", exact: true })).toHaveValue(sent);
  await page.getByText("without its preview image").waitFor();
  await page.getByRole("tab", { name: "Embed" }).click();
  await page.getByRole("checkbox", { name: "Kill" }).check();
  await expect(page.locator("vsr-post textarea")).toHaveValue(/controls="?kill/);
  await person.close();
});
