/** “Plant a bug”, and the path through it: a bug, its seeds, a replay, and the fix. `test/bugs/` checks which failure is told. */

import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { BUGS } from "../../pure/bugs/ladder.js";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const SLOW = { timeout: 120_000 };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

const title = ({ page }, name) => page.getByRole("heading", { name }).waitFor(SLOW);
const field = ({ page }) => page.getByRole("slider", { name: /^Seeds/ });
const watch = ({ page }) => page.getByRole("button", { name: "Watch it happen", disabled: false });
const side = ({ page }, name) => page.getByRole("group", { name, exact: true });
const currentStep = ({ page }) => page.getByRole("region", { name: "Replay" }).locator('button[aria-current="step"]');

/** Ends each sweep after a few seeds without reporting its end, so that the search is still running whenever the test acts. */
const keepSearching = ({ page }, seeds) =>
  page.addInitScript((count) => {
    const { postMessage } = Worker.prototype;
    Object.defineProperty(navigator, "hardwareConcurrency", { value: 2 });
    Worker.prototype.postMessage = function (order) {
      if (order?.kind !== "sweep") return postMessage.call(this, order);
      const { onmessage } = this;
      this.onmessage = (event) => event.data.kind === "over" || onmessage(event);
      postMessage.call(this, { ...order, last: order.first + count - 1 });
    };
  }, seeds);

/** Goes through a story's steps with its slider, and presses its last button. */
async function readTo(person, label, how) {
  await person.steps.press("End");
  await person.button(label)[how]();
}

test("by touch, a failure is watched while the search goes on, and its seeds pass with the fix", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  await keepSearching(person, 40);
  await person.open("v=1&story=rescue&act=37.crash.0&at=200");
  await person.goTo("Find bugs");
  await title(person, "Plant a bug, and let the simulator find it.");
  await person.button(/^Reply too early/).tap();
  await watch(person).waitFor(SLOW);
  await title(person, / of 40 clusters/);
  await person.button("Stop").waitFor();
  await page.getByText(/Shrunk: \d+ faults? (is|are) enough/).waitFor();
  await isClean(person, "a found bug");
  const seeds = await field(person).getAttribute("aria-label");
  await expect(side(person, "With the bug").locator("h2.harm")).toBeVisible();
  await expect(side(person, "Without the bug")).toContainText("The same faults violate no invariant");
  await page.getByText(BUGS[0].lesson).scrollIntoViewIfNeeded();
  await watch(person).tap();
  await expect(page.getByRole("heading", { name: "With the bug" })).toBeInViewport();
  await person.button("Next step").tap();
  await expect(currentStep(person)).toHaveText("2");
  await isClean(person, "a bug's replay");
  await person.button("Play it with the fix").tap();
  await title(person, "Without the bug");
  await expect(currentStep(person)).toHaveText("1");
  await person.button("Run all seeds with the fix").tap();
  await title(person, "With the fix, 40 clusters passed.");
  await page.getByText(/passed, with \d+ faults? and the bug fixed/).waitFor();
  await expect(field(person)).toHaveAttribute("aria-label", seeds);
  await expect(page.getByText(/violated|Data lost/i).filter({ visible: true })).toHaveCount(0);
  await person.close();
});

test("by keyboard, the focus follows into a replay, and Back returns to each screen", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await keepSearching(person, 10);
  await person.open("v=1&seed=5&at=10");
  await page.getByRole("link", { name: "Find bugs" }).press("Enter");
  await title(person, /^Plant a bug, and/);
  await page.goBack();
  await person.replica(0).waitFor();
  await page.goForward();
  await title(person, /^Plant a bug, and/);

  await page.goto(`${person.url}?view=fuzz&bug=retry&first=1`);
  await watch(person).waitFor(SLOW);
  await watch(person).press("Enter");
  await expect(page.getByRole("heading", { name: "With the bug" })).toBeFocused();
  await page.goBack();
  await title(person, / of 10 clusters executed one write twice/);
  await expect(watch(person)).toBeFocused();

  await person.button("Read what happened").press("Enter");
  const thirdStep = side(person, "Without the bug")
    .getByRole("button", { name: /^Go to/ })
    .nth(2);
  await expect(thirdStep).toBeInViewport();
  await thirdStep.press("Enter");
  await expect(page.getByRole("heading", { name: "Without the bug" })).toBeFocused();
  await expect(currentStep(person)).toHaveText("3");
  await person.button("Open this run").press("Enter");
  await page.waitForURL(/#.*act=\d+\.drop/);
  expect(page.url()).not.toContain("mutations");
  await page.goBack();
  await title(person, "Without the bug");
  await person.button("Back to the search").press("Enter");
  await title(person, / of 10 clusters executed one write twice/);
  await person.close();
});

test("the story that an earlier release wrote of a found bug still opens, and leads to the fix", async () => {
  const person = await Person.calm(site);
  await keepSearching(person, 2);
  await person.open(readFileSync(new URL("released-replay.txt", import.meta.url), "utf8").trim());
  await title(person, /^A write becomes op \d+$/);
  await readTo(person, "Play it with the fix", "click");
  await title(person, /^The same faults with the fix/);
  await readTo(person, "Run all seeds with the fix", "click");
  await title(person, "With the fix, 2 clusters passed.");
  await person.close();
});

test("a URL names the bug and its seeds, the search stops, and any seed opens", async () => {
  const person = await Person.calm(site);
  await keepSearching(person, 1);
  await person.open("", "?bug=own-log&first=500");
  await title(person, /1 cluster/);
  await person.button("Stop").click();
  await person.page.getByText("Stopped.").waitFor();
  const { link } = await person.place();
  await field(person).press("End");
  await person.page.getByText("The search has not reached it.").waitFor();
  await person.button("Open seed 1499").click();
  await person.elsewhere(link);
  await poll(async () => (await person.place()).link).toMatch(/seed=1499&.*mutations=M08/);
  await person.close();
});

test("a search ends by itself, and any other rule can be planted", async () => {
  const person = await Person.calm(site);
  await person.open("", "?bug=early-reply&first=1");
  await person.page.getByText(/Simulated \d+ minutes in/).waitFor(SLOW);
  await title(person, /^\d+ of 1.000 clusters/);
  await field(person).click({ position: { x: 300, y: 100 } });
  await person.page.getByText(/^Seed [1-9]\d\d$/).waitFor();
  await person.button(/^Break any rule/).click();
  await person.page.getByRole("searchbox", { name: "Search the rules" }).fill("fsync ack");
  await isClean(person, "the list of rules");
  await person.button(/^fsync before ack/).click();
  await person.page.waitForURL(/bug=M17#(.*&)?first=\d+/);
  await title(person, /^\d+ of \d+ clusters? failed\.$/);
  await person.button(/^Open seed/).click();
  await person.page.waitForURL(/#.*mutations=M17/);
  await person.close();
});

test("a rule without a preset is told with and without the bug, also in an embed that does not scroll", async () => {
  const person = await Person.calm(site, { viewport: { width: 680, height: 600 } });
  const { page } = person;
  await keepSearching(person, 1);
  await person.open("", "?bug=M40&first=1");
  await expect(side(person, "With the bug").locator("h2.harm")).toBeVisible(SLOW);
  await expect(side(person, "Without the bug")).toContainText("The same faults violate no invariant");

  await page.goto(`${site.url}embed.html?show=bug&bug=M40&first=1&figure=1#v=1`);
  await watch(person).click(SLOW);
  await person.button("Play it with the fix").click();
  await title(person, "Without the bug");
  await expect(currentStep(person)).toHaveText("1");
  await poll(() => page.locator("vsr-plant").evaluate((it) => it.scrollHeight - it.clientHeight)).toBe(0);
  await person.close();
});
