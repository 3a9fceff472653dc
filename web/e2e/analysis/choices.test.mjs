/** The four tabs of Find bugs, the choices within Fuzz this run, and the fields that take a time. */

import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const RUN = "v=1&seed=211&load=0.1&at=150";
const JOB = { timeout: 60_000 };

/** @param {Person} person @param {string} name */
const choice = ({ page }, name) => page.getByRole("radio", { name: new RegExp(`^${name}`) });

test("a choice keeps the focus, its running job and its result, and survives a tab, reload and Back", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open(RUN, "?view=search");
  await expect(page.getByRole("tab")).toHaveText(["Plant a bug", "Write a rule", "Fuzz this run", "Compare settings"]);
  await page.getByRole("combobox", { name: "Goal" }).selectOption("A violation");
  await page.getByLabel("Search time").selectOption("5 min");
  await person.button("Search").click();
  await choice(person, "Next actions").press("ArrowUp");
  await expect(choice(person, "Seed")).toBeFocused();
  await page.getByLabel("Seeds", { exact: true }).fill("1");
  await person.button("Fuzz").click();
  await page.getByRole("heading", { name: "1 seed passed" }).waitFor(JOB);

  await choice(person, "Next actions").check();
  await page.getByRole("heading", { name: "Searching from 1.50 s…" }).waitFor();
  await person.button("Stop").click();
  await choice(person, "Seed").check();
  await page.getByRole("heading", { name: "1 seed passed" }).waitFor();

  await choice(person, "Crash point").check();
  await isClean(person, "the choices of Fuzz this run");
  for (const name of ["Compare settings", "Fuzz this run"]) await page.getByRole("tab", { name }).click();
  await expect(page).toHaveURL(/view=crashes/);
  await page.reload();
  await expect(choice(person, "Crash point")).toBeChecked();
  await person.button("Back to the run").click();
  await page.goBack();
  await expect(choice(person, "Crash point")).toBeChecked();
  await person.close();
});

test("times are shown and typed in seconds, but a URL's bare length stays in ticks", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 } });
  const { page } = person;
  const length = page.getByLabel("Run length");
  const complaint = () => poll(() => length.evaluate((input) => input.validationMessage));
  const speaksNoTicks = () => expect(page.locator("vsr-find-bugs").getByText(/\bticks?\b/i)).toHaveCount(0);
  await person.open(RUN, "?vary=replicas%3D3,5&seeds=1&ticks=300");
  await page.getByText("Finished: 2 runs").waitFor(JOB);
  await expect(length).toHaveValue("3 s");
  await length.fill("4");
  await length.press("Enter");
  await page.getByText(/ 4\ss per run/).waitFor(JOB);
  await expect(page).toHaveURL(/ticks=4s/);
  await speaksNoTicks();

  await page.getByRole("tab", { name: "Fuzz this run" }).click();
  for (const name of ["Next actions", "Crash point", "Seed"]) {
    await choice(person, name).check();
    await speaksNoTicks();
  }
  for (const [typed, shown] of Object.entries({ 30: "30 s", "2500 ms": "2.5 s", "1min": "60 s", "700 ticks": "7 s" })) {
    await length.fill(typed);
    await length.press("Tab");
    await expect(length).toHaveValue(shown);
    await complaint().toBe("");
  }
  await length.fill("soon");
  await complaint().toMatch(/^Expected a duration/);
  await length.fill("4000");
  await complaint().toBe("Expected 1 s to 1000 s.");
  await length.fill("2");
  await page.getByLabel("Seeds", { exact: true }).fill("1");
  await person.button("Fuzz").click();
  await page.getByText("Finished.").waitFor(JOB);
  await page.locator("vsr-fuzz .field").press("Home");
  await person.button(/^Open seed 1/).click();
  await person.at(200);
  await person.close();
});

test("a laptop shows the run's strip under the longest form, and a phone on its side shows every choice", async () => {
  const person = await Person.calm(site, { viewport: { width: 1280, height: 720 } });
  const { page } = person;
  const bottomOf = (part) => part.evaluate((element) => element.getBoundingClientRect().bottom);
  await person.open(`${RUN}&mutations=M03&act=100.crash.2`, "?view=fuzz");
  await page.getByLabel("Your actions").waitFor();
  await poll(() => bottomOf(page.locator("vsr-selected-run vsr-picture")), "the strip").toBeLessThanOrEqual(720);

  await page.setViewportSize({ width: 844, height: 390 });
  const choices = page.getByRole("group", { name: "What to vary" });
  const overlap = async () => (await bottomOf(choices)) - (await person.button("Fuzz").boundingBox()).y;
  await poll(overlap, "the button over the choices").toBeLessThanOrEqual(0);
  await person.close();
});
