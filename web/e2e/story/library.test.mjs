/** The story library: finding a story by pointer and keyboard, playing it, and "Break it". */

import { after, before } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { expect } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

for (const [form, viewport, colorScheme] of /** @type {const} */ ([
  ["wide", { width: 1440, height: 900 }, "light"],
  ["phone", { width: 390, height: 844 }, "dark"],
]).slice(0, sized(1, 2))) {
  sweep(`a story is found in the library and played on a ${form} page`, async () => {
    const person = await Person.calm(site, { viewport, colorScheme });
    const { page } = person;
    await person.open("");
    await person.library();
    const shelf = page.locator("vsr-library");
    await shelf.getByRole("heading", { name: "Writes and reads" }).waitFor();
    await expect(shelf.getByRole("listitem")).toHaveCount(11);
    await person.picture(`shelf-${form}`);
    await page.getByRole("searchbox").focus();
    await page.keyboard.type("unclean leader election");
    await page.getByText("best match first").waitFor();
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    const card = page.getByRole("article", { name: "Story" });
    await card.getByRole("button", { name: "Next" }).waitFor();
    await expect(page).toHaveURL(/#.*story=a3/);
    const source = card.getByRole("link", { name: "Apache Iggy #3824" });
    await expect(source).toHaveAttribute("href", "https://github.com/apache/iggy/pull/3824");
    await person.picture(`shelf-${form}-told`);
    await person.close();
  });
}

test("sections, tags and sources can be browsed by touch", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  await person.open("");
  await person.button("Course").tap();
  await person.button("All stories").tap();
  const library = person.page.locator("vsr-library .reference");
  await library.getByRole("button", { name: "Real bugs" }).tap();
  await expect(library.getByRole("heading", { level: 3 })).toHaveText(["Real bugs"], { useInnerText: true });
  await library.getByRole("button", { name: "Storage faults", exact: true }).tap();
  await library.getByRole("button", { name: "Search for torn write" }).first().tap();
  await library.getByText("best match first").waitFor();
  const best = library.getByRole("listitem").first();
  await expect(best).toContainText("Torn write or corruption", { useInnerText: true });
  await expect(best.getByRole("link")).toHaveAttribute("href", /^https:\/\/www\.usenix\.org\//);
  await person.picture("shelf-search");
  await library.getByRole("button", { name: "Clear the search" }).tap();
  await library.getByRole("heading", { name: "Storage faults" }).waitFor();
  await person.close();
});

test("a rule links to the violation that disabling it causes", async () => {
  const person = await Person.hasty(site, { reducedMotion: "no-preference" });
  const { page } = person;
  await person.open("");
  await person.panel("Rules");
  await page.locator("summary", { hasText: "View change" }).click();
  await person.picture("shelf-rules");
  await person.button("Break it without M08").click();
  const card = page.getByRole("article", { name: "Story" });
  await card.getByRole("heading", { name: "With rule M08 disabled" }).waitFor();
  await card.getByRole("heading", { name: "R2 truncates an acknowledged write" }).waitFor({ timeout: 60_000 });
  await page.getByText(/^Violated at /).waitFor();
  await person.picture("shelf-broken");
  await person.close();
});

test("Back returns to the same section and search, Return to the story, and a search without results says so", async () => {
  const person = await Person.calm(site);
  await person.open("");
  await person.library();
  const { page } = person;
  await person.button("All stories").click();
  await person.button("Real bugs").click();
  await isClean(person, "the library");
  await page.getByRole("searchbox").fill("split brain");
  await person.button(/^Split brain/).click();
  await person.button("Next").waitFor();
  await page.goBack();
  await page.getByText("best match first").waitFor();
  await expect(page.getByRole("searchbox")).toHaveValue("split brain");
  await person.page.keyboard.type("blockchain");
  await person.page.getByText("No stories match.").waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("heading", { name: "Real bugs" }).waitFor();
  await person.button(/^Return to: Split brain/).click();
  await page.locator("vsr-card").getByRole("heading", { name: "Split brain" }).waitFor();
  await person.close();
});
