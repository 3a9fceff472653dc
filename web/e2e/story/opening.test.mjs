/** The opening story: it asks for a prediction, and answers from what the visitor did. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const TITLE = "Can a crash lose your write?";
const QUESTION = "Crash R0: is “hi” lost?";

/** @param {Person} person */
const cardOf = (person) => person.page.getByRole("article", { name: "Story" });

/**
 * @param {Person} person
 * @param {string} title
 */
async function isAt(person, title) {
  await cardOf(person).getByRole("heading", { name: title, exact: true }).waitFor();
}

/** @param {Person} person @param {string | RegExp} name */
const press = (person, name) => cardOf(person).getByRole("button", { name }).click();

/** The first screen has room for 40 words and three controls on the card. @param {Person} person */
async function isSmall(person) {
  const text = await cardOf(person).innerText();
  const controls = await cardOf(person).locator("button:visible, a:visible").count();
  const words = text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word));
  assert.ok(words.length <= 40, `${words.length} words: ${words.join(" ")}`);
  assert.ok(controls <= 3, words.join(" "));
}

/** Runs the clock until a title is shown, and checks the card's size every second. @param {Person} person @param {string} title */
async function watchUntil(person, title) {
  const heading = cardOf(person).getByRole("heading", { name: title, exact: true });
  for (let second = 0; second < 30 && !(await heading.isVisible()); second += 1) {
    await person.page.clock.runFor(1000);
    await isSmall(person);
  }
  await isAt(person, title);
}

test("it plays by itself to the question, and shows the rescue under the prediction, on a small card", async () => {
  const person = await Person.clocked(site);
  await person.open("");
  await isAt(person, TITLE);
  await isSmall(person);
  await watchUntil(person, QUESTION);
  await expect(person.page).toHaveURL((url) => url.hash === "");
  await press(person, "Lost");
  await watchUntil(person, "It survived");
  for (const text of ["You predicted: Lost", "Try to lose it"]) await cardOf(person).getByText(text).waitFor();
  await person.close();
});

test("the first card can be read while the engine downloads, and a press on it counts", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/*.wasm*", (route) => released.then(() => route.continue()));
  await page.goto(site.url, { waitUntil: "domcontentloaded" });
  await page.locator("#loading").getByRole("heading", { name: TITLE }).waitFor();
  await person.picture("loading");
  await person.button("Next").click();
  release();
  await isAt(person, "You write “hi”");
  await person.close();
});

test("each answer fits the card, and its buttons watch, try again, write and save the clip", async () => {
  const person = await Person.shared(site);
  const isAnswered = async (/** @type {string} */ keys, /** @type {string} */ title) => {
    await person.open(`v=1&story=rescue&${keys}`);
    await isAt(person, title);
    await expect(cardOf(person)).toHaveAttribute("aria-busy", "false");
    await isSmall(person);
  };
  await isAnswered("act=28.crash.0&at=27", QUESTION);
  await press(person, "Watch what happened");
  await person.replica(0, "crashed").waitFor();
  await isAnswered("act=28.crash.0_29.crash.1&at=300", "Stalled, but not lost");
  await isAnswered("act=151.crash.0&at=400", "It survived");
  await isAnswered("act=28.cut.0-12&at=400", "It survived");
  await isAnswered("act=28.crash.0_29.crash.1_300.restart.0_300.restart.1&at=900", "It survived");
  await isAnswered("act=1.end-story_1.crash.0_5.send.c0.hi&at=600", "It is safe so far");
  await isAnswered("act=28.crash.2&at=300", "It is safe so far");
  await press(person, "Try again");
  await isAt(person, QUESTION);
  await isAnswered("act=1.end-story_1.crash.0&at=2", "There is no write to lose");
  const write = await person.acts(cardOf(person).getByRole("button", { name: "Write “hi”" }));
  assert.match(write, /\.send\.c0\.hi$/);
  await isAnswered("act=28.crash.0_90.crash.1_90.crash.2_91.wipe.0_91.wipe.1_91.wipe.2&at=300", "You lost it");
  await cardOf(person).getByText("Losing it took 3 disk wipes.").waitFor();
  await press(person, "Save the clip");
  await person.page.getByText(/s with every card of the story/).waitFor();
  await person.close();
});

test("under reduced motion it opens paused, and a story that was opened in free play stays there after a reload", async () => {
  const person = await Person.calm(site);
  await person.open("");
  await isAt(person, TITLE);
  await person.idle();
  await expect(person.button("Play")).toBeVisible();
  await poll(() => person.place()).toMatchObject({ tick: 0 });
  await person.view("Logs");
  const groups = person.page.getByRole("tablist", { name: "Shown group" });
  await person.timelineMenu("Metadata group");
  await person.page.waitForURL(/group=meta/);
  await person.page.reload();
  await person.stands();
  await expect(groups.getByRole("tab", { name: /^metadata/ })).toHaveAttribute("aria-selected", "true");
  await expect(cardOf(person)).toHaveCount(0);
  await person.close();
});
