/** Copy as Markdown, with a clipboard that works and with one that refuses. */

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

test("Copy as Markdown starts its write within the click, and shows the text if that is refused", async () => {
  const person = await Person.calm(site, { permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  await person.open(`v=1&seed=7&${QUICK}&act=20.send.c0.milk_60.crash.0&at=200`);
  await page.evaluate(() => {
    // As in Safari, only a write that starts during the click's own handler is allowed.
    const write = navigator.clipboard.write.bind(navigator.clipboard);
    const refuse = () => Promise.reject(new DOMException("refused", "NotAllowedError"));
    let isInClick = false;
    for (const capture of [true, false]) addEventListener("click", () => (isInClick = capture), { capture });
    navigator.clipboard.write = (items) => (isInClick && !window.isDenied ? write(items) : refuse());
    navigator.clipboard.writeText = refuse;
    document.execCommand = () => false;
  });
  await person.share();
  await page.getByRole("textbox", { name: "Note" }).fill("a|b");
  await person.button("Copy as Markdown").click();
  await page.getByText("Copied as Markdown.").waitFor();
  const markdown = /^\*\*.+\*\*\n\n> The sender’s note: a\\\|b\n\n\| Time .+milk.+#v=1&\S+&note=a%7Cb>\n$/s;
  await poll(() => page.evaluate(() => navigator.clipboard.readText())).toMatch(markdown);

  await page.evaluate(() => Object.assign(window, { isDenied: true }).isDenied);
  await person.button("Copy as Markdown").click();
  const field = page.getByRole("textbox", { name: "Markdown" });
  await expect(field).toBeFocused();
  await expect(field).toHaveValue(markdown);
  await person.close();
});
