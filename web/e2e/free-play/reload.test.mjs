/** A reload, or Back from another page, keeps a run's branches, and a run at the URL's size limit. */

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

/** @param {Person} person @param {number} replica */
async function crash(person, replica) {
  await person.replica(replica).click();
  await person.acts(person.button(`Crash replica ${replica}`));
  await expect(person.page).toHaveURL(new RegExp(`crash\\.${replica}`));
}

test("after crashing R0, rewinding and crashing R2, a reload and Back keep both versions and Undo", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open(`v=1&seed=7&${QUICK}&at=300`);
  await crash(person, 0);
  const first = await person.place();
  await page.getByRole("slider").first().press("Home");
  await person.at(0);
  await crash(person, 2);
  const second = await person.place();

  await page.reload();
  await person.stands();
  await poll(() => person.place()).toEqual(second);
  await page.getByRole("button", { name: /^Go to branch \d+: crash R0/ }).click();
  await poll(() => person.place()).toEqual(first);
  await page.getByRole("button", { name: /^Go to branch \d+: crash R2/ }).click();
  await expect(page).toHaveURL(/crash\.2/);

  await page.goto("about:blank");
  await page.goBack();
  await person.stands();
  await person.button("Undo: crash R2").click();
  await poll(() => person.place()).toMatchObject({ acts: first.acts });
  await person.button("Redo").click();
  await poll(() => person.place()).toEqual(second);
  await person.close();
});

test("an embed stores no branches", async () => {
  const { page, close } = await site.open();
  await page.goto(`${site.url}embed.html?autoplay=1#v=1&seed=7&act=50.crash.0&at=100`);
  await page.waitForFunction(() => document.querySelector("vsr-app")?.tick >= 100);
  await page.reload();
  await poll(() => page.evaluate(() => Object.keys(sessionStorage))).toEqual([]);
  await close();
});

test("the action that does not fit the URL is refused, and the run outlasts a reload", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  // There is room for one crash.
  await person.open(`v=1&seed=7&load=0&act=${"1.heal_".repeat(2325)}1.heal&at=20`);
  await crash(person, 0);
  const full = await person.place();
  await person.replica(2).click();
  await person.button("Crash replica 2").click();
  await page.getByText("the run's URL is full").first().waitFor();
  await page.reload();
  await person.stands();
  await poll(() => person.place()).toEqual(full);
  await person.close();
});
