/** "Search from here": from the run on screen to a branch, with several workers, bad input, and no result. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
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

/** @param {Person} person */
const panelOf = (person) => person.page.getByRole("region", { name: "Search from here" });

test("a lost write is found from the shown tick, and opens as a branch with the same past", async () => {
  const person = await Person.calm(site, { permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  await page.addInitScript(() => Object.defineProperty(navigator, "hardwareConcurrency", { value: 3 }));
  await person.open("v=1&load=0&mutations=M01&act=20.pause.2_40.resume.2_300.crash.1&at=100");
  const start = await person.place();
  await person.timelineMenu("Run until…");
  await person.button("Search from here…").click();
  const panel = panelOf(person);
  await panel.getByRole("combobox", { name: "Goal" }).selectOption("A lost write");
  await panel.getByText("Tools:").click();
  for (const tool of ["Crash", "Restart", "Clog", "Heal", "Read"]) await panel.getByLabel(tool, { exact: true }).uncheck();
  await person.button("Search").click();
  const headline = await panel.getByText(/^Goal reached at [\d.]+ s in 2 steps: an acknowledged write is lost\.$/).innerText({ timeout: 60_000 });
  await panel.getByText(/^The run's actions after .+ are dropped\.$/).waitFor();
  await panel
    .getByRole("listitem")
    .filter({ hasText: /^At .+: C0 (sends|writes)/ })
    .waitFor();
  await poll(() => person.place()).toEqual(start);
  await isClean(person, "a search result");
  await person.button("Copy URL").click();
  await panel.getByText("Copied.").waitFor();
  const url = await page.evaluate(() => navigator.clipboard.readText());

  await person.button("Open as branch").click();
  await person.at(Math.round(100 * Number(/[\d.]+/.exec(headline)?.[0])));
  await page
    .getByRole("button", { name: /violated/ })
    .first()
    .waitFor();
  const goal = await person.place();
  assert.ok(url.endsWith(`&hash=${goal.hash}`), url);
  assert.deepEqual([goal.acts.slice(0, 2), goal.acts.length], [start.acts.slice(0, 2), 4]);

  await person.button(/^Undo/).click();
  await person.at(100);
  await poll(() => person.place()).toEqual(start);
  await person.goTo("Find bugs");
  await person.button("Play from 1.00 s").click();
  await poll(async () => (await person.place()).tick).toBeGreaterThan(100);
  await poll(() => person.place()).toMatchObject({ acts: goal.acts });
  await person.close();
});

test("by touch: the run pauses, bad input changes nothing, and stopping says how much was tried", async () => {
  const person = await Person.calm(site, { hasTouch: true, isMobile: true, viewport: { width: 390, height: 844 } });
  await person.open("v=1&load=0&at=100");
  await person.button("Play").tap();
  await person.findBugs("Fuzz this run");
  await person.page.getByRole("radio", { name: /^Next actions/ }).tap();
  const panel = panelOf(person);
  // Only Stop may end this search, so its goal is out of reach and its limit far away.
  await panel.getByRole("combobox", { name: "Goal" }).selectOption("A violation");
  await panel.getByLabel("Search time").selectOption("5 min");
  await panel.getByText("Tools:").tap();
  await panel.getByLabel("Change members").check();
  await person.button("Search").tap();
  await panel.getByText(/^[1-9]\d* attempts/).waitFor({ timeout: 30_000 });
  await person.button("Stop").tap();
  await panel.getByText(/^Stopped\. Nothing found from [\d.]+ s/).waitFor();
  await panel.getByText(/attempts \(.* simulated .*The goal may still be reachable/).waitFor();

  const start = await person.place();
  await panel.getByRole("combobox", { name: "Goal" }).selectOption("A condition…");
  const condition = panel.getByRole("textbox", { name: "Condition" });
  await condition.fill("r7-primary");
  await person.button("Search").tap();
  await panel.getByRole("alert").getByText("replica 7; expected a replica from 0 to 2").waitFor();
  await condition.fill("R0 primary");
  await person.button("Search").tap();
  await panel.getByText(/^Already true at [\d.]+ s/).waitFor({ timeout: 30_000 });
  await expect(person.button("Open as branch")).toHaveCount(0);
  await poll(() => person.place()).toEqual(start);
  await person.close();
});
