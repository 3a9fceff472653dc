/** The shelf: a story found by hand and by keyboard, told, and broken. It must never wait for real seconds. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

for (const [form, viewport, colorScheme] of /** @type {const} */ ([
  ["wide", { width: 1440, height: 900 }, "light"],
  ["phone", { width: 390, height: 844 }, "dark"],
])) {
  test(`a story is one press away, found and told on a ${form} page`, async () => {
    const person = await Person.calm(site, { viewport, colorScheme });
    const { page } = person;
    await person.open("");
    await person.button("Stories").click();
    const shelf = page.getByRole("dialog", { name: "Stories" });
    assert.ok((await shelf.getByRole("listitem").count()) >= 50);
    await person.picture(`shelf-${form}`);
    // The search has the focus: somebody types, and goes on by keyboard alone.
    await page.keyboard.type("next leader knows least");
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    const card = page.getByRole("article", { name: "Story" });
    await card.getByRole("button", { name: "Next" }).waitFor();
    assert.match(await page.evaluate(() => location.hash), /story=a3/);
    await person.picture(`shelf-${form}-told`);
    await person.close();
  });
}

test("a rule leads to what breaks without it, in two presses", async () => {
  const person = new Person(await site.open(), site.url);
  const { page } = person;
  await person.open("");
  await person.tab("Rules");
  await person.picture("shelf-rules");
  await person.button("Break it without M08").click();
  const card = page.getByRole("article", { name: "Story" });
  await card.getByText("An invariant is violated.").waitFor({ timeout: 60_000 });
  await card.getByText("Client 0 was told that write 2 is safe. It is gone").waitFor();
  await person.picture("shelf-broken");
  await person.close();
});

test("what no story speaks of is said", async () => {
  const person = await Person.calm(site);
  await person.open("");
  await person.button("Stories").click();
  await person.page.keyboard.type("blockchain");
  await person.page.getByText("No story speaks of that.").waitFor();
  // The first press empties the search, as everywhere.
  await person.page.keyboard.press("Escape");
  await person.page.keyboard.press("Escape");
  await person.page.getByRole("dialog").waitFor({ state: "hidden" });
  await person.close();
});
