/** What follows the opening: losing the write, and letting the simulator find a bug. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const END_OF_OPENING = "v=1&story=rescue&act=37.crash.0&at=200";
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

/** Presses the newest entry of a replica's log. */
async function pressEntry(person, id, how = "click") {
  const { width, height } = await person.logOf(id).boundingBox();
  await person.logOf(id)[how]({ position: { x: width - 16, y: height / 2 } });
}

for (const [how, options] of Object.entries({ click: {}, tap: PHONE })) {
  test(`by ${how}, the write is lost in ten presses, and a friend gets the score`, async () => {
    const person = await Person.calm(site, { ...options, permissions: ["clipboard-read", "clipboard-write"] });
    const { page } = person;
    const title = (name) => page.getByRole("heading", { name }).waitFor();
    await person.open(END_OF_OPENING);
    await person.button("Try to lose it")[how]();
    for (const id of [1, 0, 2]) {
      await title(`${[4, 6, 2][id]} copies left`);
      await pressEntry(person, id, how);
      await person.button("Corrupt on disk")[how]();
      await page.getByText(`Crash R${id} to destroy`).waitFor();
      if (id === 0) await isClean(person, "the dare");
      await person.button(`Crash R${id}`)[how]();
    }
    await title("You lost “hi” in 6 moves");
    await page.getByText("It took 3 corrupted blocks and 3 crashes.").waitFor();
    await person.button("Dare a friend")[how]();
    await page.getByText("URL copied.").waitFor();
    await page.goto(await page.evaluate(() => navigator.clipboard.readText()));
    await page.getByText("0 moves. Your friend needed 6.").waitFor();
    await person.close();
  });
}

test("by keyboard and after a long wait, a restart repairs a corrupt copy", async () => {
  const person = await Person.shared(site);
  await person.open("challenge=dare&act=100.corrupt.1.op2.prepare&at=40000");
  await person.button(/R1 has not noticed/).press("Enter");
  await person.button("Crash R1").press("Enter");
  await person.button("Restart R1").press("Enter");
  await person.button("Crash R1").waitFor();
  await person.seconds(1);
  await person.button(/R1 has repaired/).waitFor();
  await person.page.getByRole("heading", { name: "6 copies left" }).waitFor();
  await person.close();
});

test("in free play, a log entry can be corrupted", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&load=0&act=20.send.c0.hi&at=200");
  await pressEntry(person, 2);
  assert.equal(await person.acts(person.button("Corrupt on disk")), "201.corrupt.2.op2.prepare");
  await person.page.getByText("R2 has not noticed").waitFor();
  await person.close();
});

test("three presses after the opening a found bug replays, and the same seeds pass once it is fixed", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  await person.open(END_OF_OPENING);
  for (const name of ["Plant a bug", /^Reply too early/]) await person.button(name).tap();
  await person.button("Watch it").waitFor({ timeout: 60_000 });
  await isClean(person, "a found bug");
  const seeds = await page.getByRole("toolbar", { name: /^Seeds/ }).getAttribute("aria-label");
  await person.button("Watch it").tap();
  await page.getByRole("heading", { name: "Bug: Reply too early" }).waitFor();
  const main = page.locator("vsr-card .row button").first();
  while ((await main.innerText()) !== "Fix the bug") await main.evaluate((button) => button.textContent === "Fix the bug" || button.click());
  await page.getByRole("heading", { name: /^Violation/ }).waitFor();
  await person.button("Fix the bug").tap();
  await page.getByText(/With the bug fixed, 120 seeds passed, including the \d+ that failed/).waitFor({ timeout: 60_000 });
  await page.getByRole("toolbar", { name: seeds }).waitFor();
  await person.close();
});

test("a URL names the bug and its seeds, the search stops, and any seed opens", async () => {
  const person = await Person.calm(site);
  // The search cannot finish before the press if its workers never get their orders.
  await person.page.addInitScript(() => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (order) {
      if (order?.kind !== "sweep") postMessage.call(this, order);
    };
  });
  await person.open("", "?bug=own-log&first=500");
  await person.button("Stop").first().click();
  await person.page.getByRole("region", { name: "Plant a bug" }).getByText("Stopped.").waitFor();
  const { link } = await person.place();
  await person.button(/^Seed 619: not run/).click();
  await person.button("Open the whole run").click();
  await person.elsewhere(link);
  assert.match((await person.place()).link, /seed=619&.*mutations=M08/);
  await person.close();
});

test("a bug's replay names a dropped message by its sender and receiver", async () => {
  const person = await Person.calm(site);
  await person.open("", "?bug=retry&first=1");
  await person.button("Watch it").click({ timeout: 60_000 });
  await person.page.getByRole("heading", { name: /^Bug: / }).waitFor();
  const main = person.page.locator("vsr-card .row button").first();
  const dropped = person.page
    .locator("vsr-card")
    .getByText(/Injected: drop/)
    .first();
  while (!(await dropped.isVisible())) {
    assert.notEqual(await main.innerText(), "Fix the bug");
    await main.click();
    await person.stands();
  }
  assert.match(await dropped.innerText(), /drop R\d['’]s \w+ to C\d/);
  await person.close();
});
