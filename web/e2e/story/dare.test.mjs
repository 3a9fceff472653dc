/** The game that follows the opening: losing a write while the cluster repairs itself. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { expect } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const END_OF_OPENING = "v=1&story=rescue&act=37.crash.0&at=200";
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

const title = ({ page }, name) => page.getByRole("heading", { name }).waitFor();
const copies = ({ page }) => page.getByRole("list", { name: "Copies" });

/** Destroys the four copies without time passing in between: R0's by its log entry, and R2's with the tools. */
async function destroy(person, how) {
  await title(person, "4 copies left");
  await expect(copies(person).getByRole("button"), "the card does not offer the moves").toHaveCount(0);
  const { width, height } = await person.logOf(0).boundingBox();
  await person.logOf(0)[how]({ position: { x: width - 16, y: height / 2 } });
  for (const name of ["Corrupt on disk", "Crash R0"]) await person.acts(person.button(name));
  await person.button("Close the card")[how]();
  for (const [tool, left] of Object.entries({ Crash: "2 copies left", "Corrupt last op": "1 copy left" })) {
    await title(person, left);
    await person.button(tool)[how]();
    await person.replica(2)[how]();
  }
}

/** The loss is judged at the end of a later tick. */
async function finish(person, how, moves) {
  const heading = person.page.getByRole("heading", { name: `You lost “hi” in ${moves} moves` });
  await heading.or(person.page.getByRole("heading", { name: "0 copies left" })).waitFor();
  await person.idle();
  await person.page.locator('article[aria-busy="false"]').waitFor();
  if (!(await heading.isVisible())) await person.button("Play")[how]();
  await heading.waitFor();
}

for (const [how, options] of Object.entries({ tap: PHONE, ...sized({}, { click: {} }) })) {
  sweep(`by ${how}, isolating R1 wins in five moves and speed in four, and a friend gets the score`, async () => {
    const person = await Person.calm(site, { ...options, permissions: ["clipboard-read", "clipboard-write"] });
    const { page } = person;
    await person.open(END_OF_OPENING);
    await person.button("Try to lose it")[how]();
    await title(person, "4 copies left");
    await person.idle();
    await expect(page.getByText("Hint 1.")).toHaveCount(0);
    const before = await copies(person).boundingBox();
    await person.button("Hint")[how]();
    await page.getByText("Hint 1.").waitFor();
    const withHint = await copies(person).boundingBox();
    assert.deepEqual(withHint, before, "a shorter text moves nothing");
    await isClean(person, "the dare");
    await person.button("Partition")[how]();
    await person.button(/^Replica 1, /)[how]();
    await person.acts(person.button("Apply partition"));
    await person.seconds(3);
    await destroy(person, how);
    await finish(person, how, 5);
    await page.getByText("It can be done in 4.").waitFor();

    await person.button("Try again")[how]();
    await destroy(person, how);
    await finish(person, how, 4);
    await page.getByText("That is the best known score.").waitFor();
    await person.button("Dare a friend")[how]();
    await page.getByText("URL copied.").waitFor();
    await page.goto(await page.evaluate(() => navigator.clipboard.readText()));
    await page.getByText("0 moves. Your friend needed 4.").waitFor();
    await person.library();
    await person.button("Lose “hi” Done: 4 moves").waitFor();
    await person.close();
  });
}

test("the first move starts the clock, and the cluster then copies the write and restarts the replica", async () => {
  const person = await Person.hasty(site, { reducedMotion: "no-preference" });
  await person.open("challenge=lose-hi");
  await person.button("Crash").press("Enter");
  await person.replica(0).press("Enter");
  await person.page.getByText("The cluster repaired itself: R1 has stored a new copy.").waitFor({ timeout: 60_000 });
  await title(person, "6 copies left");
  await person.close();
});

test("a solution and a score of the earlier dare still open, and its moves also work in free play", async () => {
  const person = await Person.calm(site);
  const act = [0, 1, 2].map((id) => `${100 + id}.corrupt.${id}.op2.prepare_${100 + id}.crash.${id}`).join("_");
  await person.open(`challenge=dare&act=${act}&at=200`, "?beat=7");
  await title(person, "You lost “hi” in 6 moves");
  await person.page.getByText("That is the best known score. Your friend needed 7.").waitFor();

  await person.visit("v=1&load=0&act=20.send.c0.hi&at=200");
  await person.page.locator("vsr-free-play").waitFor();
  await person.idle();
  const { width, height } = await person.logOf(2).boundingBox();
  await person.logOf(2).click({ position: { x: width - 16, y: height / 2 } });
  const action = await person.acts(person.button("Corrupt on disk"));
  assert.equal(action, "201.corrupt.2.op2.prepare");
  await person.page.getByText("R2 has not noticed").waitFor();
  await person.close();
});
