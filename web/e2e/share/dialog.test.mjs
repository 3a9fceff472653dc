/** The Share dialog's tabs, and what it offers on each screen. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

test("the three tabs stay put while a part loads, changes and scrolls, at every size", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&at=20");
  await person.share();
  await person.button("Copy URL").and(page.locator(":focus")).waitFor();
  const tabs = page.getByRole("tablist", { name: "Ways to share" });
  assert.deepEqual(await tabs.getByRole("tab").allInnerTexts(), ["Link", "Picture", "Embed"]);

  const start = await tabs.boundingBox();
  const download = new Promise((resolve) => void page.route("**/app-clip-*", resolve));
  await page.getByRole("tab", { name: "Picture" }).click();
  await page.getByText("Loading the clip export").waitFor();
  assert.deepEqual(await tabs.boundingBox(), start);
  await (await download).continue();

  for (const [width, height, ...parts] of [
    [1440, 900, "Command line", "Figure"],
    [390, 844, "URL", "Playground"],
    [844, 390, "Image", "Clip"],
  ]) {
    await page.setViewportSize({ width, height });
    const before = await tabs.boundingBox();
    for (const part of parts) {
      const dialog = await person.share(part);
      await dialog.getByRole("button").last().scrollIntoViewIfNeeded();
      assert.deepEqual(await tabs.boundingBox(), before, `${part} at ${width} px`);
    }
  }
  await isClean(person, "Share");
  await person.close();
});

test("Share offers what is on screen, and names a run that is not", async () => {
  const person = await Person.calm(site);
  const read = async (part, role, name) => (await person.share(part)).getByRole(role, { name, exact: true }).inputValue();
  await person.open("v=1&seed=7&at=20", "?view=messages&table=disk");
  assert.equal(await read("Image", "combobox", "Content"), "disks");
  assert.match(await read("Playground", "textbox", "Code"), /show=messages\+logs&amp;table=disk/);
  await person.button("Close").click();

  await person.library();
  assert.equal(await read("URL", "textbox", "URL"), `${site.url}?view=stories`);
  await (await person.share("Image")).getByText("open last: seed 7, at tick 20").waitFor();

  await person.open("", "?bug=early-reply&first=1");
  const url = new URL(await read("URL", "textbox", "URL"));
  assert.deepEqual([url.pathname, url.searchParams.get("bug")], ["/", "early-reply"], "no story's preview page");
  assert.match(await read("Playground", "textbox", "Code"), /embed\.html\?bug=early-reply&amp;first=1&[^"]*show=bug/);
  await person.close();
});
