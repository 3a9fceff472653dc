/** The story library: finding a story by pointer and keyboard, playing it, and "Break it". */

import { after, before } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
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

test("All stories is one list, and an unlisted story is found by touch, plays, and leads Back to the search", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  const { page } = person;
  const { length: total } = await builtInStories(dist);
  await person.open("");
  await person.button("Course").tap();
  await person.button("All stories").tap();
  const library = page.locator("vsr-library .reference");
  await expect(library.getByRole("listitem")).toHaveCount(40);
  await expect(library.getByText(`40 stories, one for each idea. Search finds all ${total}.`)).toBeVisible();
  const title = "Bit rot in a committed op";
  await expect(library.getByText(title)).toHaveCount(0);
  await page.getByRole("searchbox").fill(title);
  const best = library.getByRole("listitem").first();
  await expect(best).toContainText(title);
  await expect(best.getByRole("link").first()).toHaveAttribute("href", /^https:/);
  await person.picture("shelf-search");
  await best.getByRole("button").tap();
  await expect(page).toHaveURL(/#.*story=a21\b/);
  await page.locator("vsr-card").getByRole("heading", { name: title }).waitFor();
  await page.goBack();
  await library.getByRole("button", { name: "Clear the search" }).tap();
  await library.getByRole("heading", { name: "Storage faults" }).waitFor();
  await person.close();
});

test("a rule in Settings offers every story about it", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  const stories = await builtInStories(dist);
  const ruled = stories.flatMap(({ title, rules }) => rules.map((id) => ({ id, title })));
  await person.open("");
  await person.panel("Rules");
  const topics = page.locator("vsr-settings summary");
  await topics.filter({ hasText: "View change" }).waitFor();
  await topics.evaluateAll((all) => {
    for (const topic of all) topic.click();
  });
  const offered = () =>
    page.locator("li.rule").evaluateAll((rows) =>
      rows.flatMap((row) => {
        const id = row.querySelector("p").id.replace("rule-", "");
        return [...row.querySelectorAll("button")].map((button) => ({ id, title: button.title || button.textContent }));
      }),
    );
  await poll(offered).toEqual(expect.arrayContaining(ruled));
  await person.button("A stale replica hears of a newer view").click();
  await expect(page).toHaveURL(/#.*story=a14\b/);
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

test("Back returns to the same list and search, Return to the story, and a search without results says so", async () => {
  const person = await Person.calm(site);
  await person.open("");
  await person.library();
  const { page } = person;
  await person.button("All stories").click();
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
  await person.library();
  await page.getByRole("searchbox").fill("code review");
  await person.button(/^Finale: a code review/).click();
  await person.button("Blame the commit rule").waitFor();
  await person.close();
});
