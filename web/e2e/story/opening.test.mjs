/** The opening story: it asks for a prediction, and answers from what the visitor did. */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { openSite } from "../harness.mjs";
import { engine, Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const stories = await builtInStories(dist);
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

/**
 * A visit whose clock stands until a test lets it run.
 * @param {string} [link]
 */
async function timed(link = "") {
  const person = await Person.clocked(site);
  await person.open(link);
  return person;
}

/** @param {Person} person @param {string | RegExp} name */
const press = (person, name) => cardOf(person).getByRole("button", { name }).click();

/** @param {Person} person */
async function toTheQuestion(person) {
  await person.open("");
  for (const title of ["You write “hi”", "Two of three is enough", QUESTION]) {
    await press(person, "Next");
    await isAt(person, title);
  }
}

/** @param {Person} person @param {number} id */
async function crash(person, id) {
  await person.replica(id).click();
  await person.acts(person.button(`Crash replica ${id}`));
}

/**
 * Skips to the last outcome, and checks its text and size.
 * @param {Person} person
 * @param {string} title
 * @param {string | RegExp} text
 */
async function isAnswered(person, title, text) {
  const card = cardOf(person);
  const skip = card.getByRole("button", { name: /^(Next|Skip ahead)$/ });
  const last = card.getByRole("button", { name: /^(Try to lose it|Save the clip)/ });
  for (let presses = 0; !(await last.isVisible()); presses += 1) {
    assert.ok(presses < 100, await card.innerText());
    // The run plays on, so the button may have become another since it was found.
    await skip.evaluateAll(([button]) => /^(Next|Skip ahead)$/.test(button?.textContent.trim()) && button.click());
    await person.page.waitForTimeout(200);
    await person.stands();
  }
  await isAt(person, title);
  await card.getByText(text).waitFor();
  if ((await person.place()).link.includes("story=rescue")) await isSmall(person);
}

/** The first screen has room for 40 words and three controls on the card. @param {Person} person */
async function isSmall(person) {
  const words = (await cardOf(person).innerText()).split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word));
  assert.ok(words.length <= 40, `${words.length} words: ${words.join(" ")}`);
  assert.ok((await cardOf(person).locator("button:visible, a:visible").count()) <= 3, words.join(" "));
}

/** @param {Person} person @param {number} seconds @returns {Promise<Map<string, number>>} when each title was first seen */
async function watch(person, seconds) {
  const firstSeen = new Map();
  for (let second = 0; second < seconds; second += 1) {
    const [title] = (await cardOf(person).locator(".words").innerText()).split("\n");
    if (!firstSeen.has(title)) firstSeen.set(title, second);
    await isSmall(person);
    await person.page.clock.runFor(1000);
  }
  return firstSeen;
}

test("it asks within 15 seconds, waits while R1 lacks the write, and shows the rescue under the prediction", async (context) => {
  const person = await timed();
  const before = await watch(person, 20);
  assert.deepEqual([...before.keys()], [TITLE, "You write “hi”", "Two of three is enough", QUESTION]);
  context.diagnostic(`the question is first seen after ${before.get(QUESTION)} s`);
  assert.ok(before.get(QUESTION) <= 15, [...before].join("; "));
  assert.equal(await person.page.evaluate(() => location.hash), "");
  assert.equal(await person.acts(cardOf(person).getByRole("button", { name: "Lost" })), "28.crash.0");
  const after = await watch(person, 22);
  assert.deepEqual([...after.keys()], ["R0 is down", "R1 must first hear from a majority", "R2 is in both majorities", "It survived"]);
  const [down, hears, learns, survived] = after.values();
  assert.ok(hears - down >= 3 && learns - hears >= 3 && survived - learns >= 4, [...after].join("; "));
  for (const text of ["You predicted: Lost", "Try to lose it"]) await cardOf(person).getByText(text).waitFor();
  await person.close();
});

test("a visitor who plays on without a crash is told that R1 caught up", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&story=rescue&at=150");
  await cardOf(person).getByText("While you waited, R1 caught up. “hi” is now on R0, R1 and R2.").waitFor();
  await person.acts(cardOf(person).getByRole("button", { name: "Survives" }));
  await isAnswered(person, "It survived", "R1 is primary, and “hi” is on R0, R1 and R2.");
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

test("a URL that opens before its actions offers to watch them, and adds none", async () => {
  const person = await Person.shared(site);
  for (const [story, crash, tick] of [
    ["survive", "53.crash.0", 33],
    ["rescue", "28.crash.0", 27],
  ]) {
    await person.open(`v=1&seed=211&story=${story}&act=${crash}&at=${tick}`);
    await press(person, "Watch what happened");
    await person.replica(0, "crashed").waitFor();
    assert.deepEqual((await person.place()).acts, [crash]);
  }
  await person.close();
});

test("after the crash the answer follows a reload, a share URL, a rewind and an undo, and offers the dare", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await toTheQuestion(person);
  await person.acts(cardOf(person).getByRole("button", { name: "Survives" }));
  await isAt(person, "R0 is down");
  const survived = "always share a replica.";
  await isAnswered(person, "It survived", survived);
  await person.replica(1, "primary, view 1").waitFor();
  const { link, hash } = await person.place();
  await page.waitForFunction((now) => location.hash === `#${now}`, link);

  await page.locator("body").press("Shift+ArrowLeft");
  await isAt(person, TITLE);
  await page.locator("body").press("Shift+ArrowRight");
  await isAt(person, "It survived");
  await page.keyboard.press("ControlOrMeta+z");
  await isAt(person, QUESTION);

  await person.open(link);
  await isAnswered(person, "It survived", survived);
  await page.reload();
  await person.stands();
  await isAnswered(person, "It survived", survived);
  assert.equal((await person.place()).hash, hash);
  await press(person, "Try to lose it");
  await page.getByText("4 copies left").waitFor();
  await person.close();
});

test("two crashes, a restart, a partition and a crashed backup each get their own answer", async () => {
  const person = await Person.shared(site);
  await toTheQuestion(person);
  await crash(person, 0);
  await crash(person, 1);
  await isAnswered(person, "Stalled, but not lost", "“hi” is still on R0 and R2. Crashes and partitions can only stall");
  await person.acts(person.button("Heal"));
  await isAnswered(person, "It survived", /“hi”/);

  await press(person, "Try again");
  await isAt(person, QUESTION);
  await person.replica(0).click();
  await person.acts(person.button("Isolate R0"));
  await isAnswered(person, "It survived", /“hi”/);
  await person.replica(0, "stale primary").waitFor();

  await press(person, "Try again");
  await isAt(person, QUESTION);
  await crash(person, 2);
  await isAnswered(person, "It is safe so far", "R0 is primary and has a quorum.");
  await person.close();
});

test("a visitor who acts before the question gets an answer too", async () => {
  const person = await Person.shared(site);
  await person.open("");
  await crash(person, 0);
  await isAt(person, "There is no write to lose");
  await person.acts(cardOf(person).getByRole("button", { name: "Write “hi”" }));
  await isAnswered(person, "It is safe so far", "“hi” is on R1 and R2. R1 is primary");
  await person.close();
});

test("a URL shows the answer of its run: lost to wipes, lost to ignored fsyncs, and survived in the earlier opening", async () => {
  const person = await Person.shared(site);
  const onAll = (/** @type {string} */ action) => [0, 1, 2].map((id) => `${action}.${id}`).join("_");
  await person.open(`v=1&story=rescue&act=28.crash.0_90.crash.1_90.crash.2_${onAll("91.wipe")}&at=100`);
  await isAnswered(person, "You lost it", "Losing it took 3 disk wipes.");
  await press(person, "Save the clip");
  await person.page.getByText(/s with every card of the story/).waitFor();
  await person.button("Close").click();
  await person.open(`v=1&story=survive&act=${onAll("30.crash")}_${onAll("31.wipe")}&at=40`);
  await isAnswered(person, "It is lost", "did not outlive 3 disk wipes.");
  await person.open(`v=1&story=survive&act=${onAll("13.lie")}_${onAll("30.crash")}_${onAll("40.restart")}&at=600`);
  await isAnswered(person, "It is lost", "did not outlive ignored fsyncs on R0, R1 and R2.");
  await person.open("v=1&seed=211&story=opening&act=138.send.c0.hi_234.crash.1_418.read-back.c0&at=511");
  await isAt(person, "It survived");
  await cardOf(person).getByText(/^R0 had “hi” \(op 6\), and its/).waitFor();
  await person.close();
});

test("under reduced motion it opens paused, and a story that was opened in free play stays there after a reload", async () => {
  const person = await Person.calm(site);
  await person.open("");
  await isAt(person, TITLE);
  await person.page.waitForTimeout(500);
  assert.equal((await person.place()).tick, 0);
  await person.view("Logs");
  const groups = person.page.getByRole("tablist", { name: "Shown group" });
  await person.timelineMenu("Metadata group");
  await person.page.waitForURL(/group=meta/);
  await person.page.reload();
  await person.stands();
  assert.equal(await cardOf(person).count(), 0);
  assert.equal(await groups.getByRole("tab", { name: /^metadata/ }).getAttribute("aria-selected"), "true");
  await person.close();
});

/**
 * Looks whether the card that stands belongs to this very tick of its story, by an engine of its own.
 * @param {Person} person
 * @param {any} glue
 * @param {string} name of the story
 * @returns {Promise<boolean>} whether a card stood
 */
async function isTrue(person, glue, name) {
  const told = stories.find((story) => story.name === name);
  assert.ok(told);
  const [title] = await cardOf(person).getByRole("heading").allInnerTexts();
  const number = told.cards.findIndex((each) => each.title === title) + 1;
  if (number === 0) return false;
  const { tick, acts } = await person.place();
  const run = new glue.Playground(told.link);
  run.set_card_stops(told.stops);
  while (run.cards_reached() < number) run.advance_ticks(1);
  const due = run.tick();
  run.free();
  const where = `“${title}” at tick ${tick}`;
  assert.deepEqual(acts.filter((act) => Number.parseInt(act, 10) <= tick), [], where);
  assert.equal(tick, due, where);
  return true;
}

const WATCHED_SECONDS = sized(60, 300);

sweep(`no card is untrue while somebody does nothing for ${WATCHED_SECONDS} s`, async () => {
  const person = await timed("v=1&story=opening");
  const glue = await engine("idle");
  let cards = 0;
  for (let seconds = 0; seconds < WATCHED_SECONDS; seconds += 2) {
    await person.page.clock.runFor(2000);
    cards += Number(await isTrue(person, glue, "opening"));
  }
  assert.ok(cards > sized(3, 20), `a card stood in ${cards} looks`);
  await person.close();
});

sweep("no card is untrue while somebody presses whatever there is", async () => {
  const person = await timed("v=1&story=a5");
  const glue = await engine("busy");
  const { page } = person;
  let random = 7;
  let cards = 0;
  for (let seconds = 0; seconds < sized(45, 300); seconds += 3) {
    random = (random * 48_271) % 2_147_483_647;
    // Every other press is one of the card's own: the story is found again, and left again.
    const anywhere = ":is(vsr-transport, vsr-playback) button:visible, vsr-details [role=toolbar] button:visible, vsr-stage [role=button]:visible";
    const buttons = page.locator(seconds % 2 === 0 ? "vsr-card button:visible" : anywhere);
    const count = await buttons.count();
    const one = buttons.nth(random % Math.max(1, count));
    const name = count === 0 ? "" : await one.evaluate((it) => it.getAttribute("aria-label") ?? it.textContent ?? "");
    if (count > 0 && !/free play/.test(name)) await one.dispatchEvent("click");
    await page.clock.runFor(3000);
    await person.stands();
    cards += Number(await isTrue(person, glue, "a5"));
  }
  assert.ok(cards > sized(0, 5), `a card stood in ${cards} looks`);
  await person.close();
});
