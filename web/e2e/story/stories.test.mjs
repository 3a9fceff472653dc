/** Story playback, on a virtual clock: autoplay, manual steps, quizzes, user actions and draft stories. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const STORY = `\
# The next primary knows least

The primary dies right after its promise, and next in line is the one replica that never heard of it.

Settings: \`clients=1&load=0&retry=100&delay-mean=1\`

Rules: M08

## Two of three hold the write

    0.warm.1
    filter.0to1.Prepare write.c0.to0
    when-replied-c0-2.expect-r0-executed-c0-2

Nothing with this write reaches replica 1. Replica 2 has it, so the client is told that it is *safe*.

## Replica 0 dies

    crash.0 filter.0to1.none

Who can lead now?

- [ ] Replica 2, which has the write
- [x] Replica 1, whose turn it is

## The promise holds

    when-r1-primary-v1.expect-executed-c0-2

Replica 1 asked 2 for its log, and fetched what it lacked before it began.
`;

/**
 * Drops a text on the page as a file.
 * @param {Person} person
 * @param {string} text
 * @param {string} name
 */
async function drop(person, text, name = "story.md") {
  const data = await person.page.evaluateHandle(
    ([content, as]) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([content ?? ""], as ?? "", { type: "text/markdown" }));
      return transfer;
    },
    [text, name],
  );
  await person.page.dispatchEvent("vsr-app", "drop", { dataTransfer: data });
}

/** @param {Person} person */
const cardOf = (person) => person.page.getByRole("article", { name: "Story" });

/**
 * Advances the page's virtual clock until the card with this title is shown.
 * @param {Person} person
 * @param {string} title
 * @param {number} ms the time limit
 */
async function passUntil(person, title, ms) {
  const heading = cardOf(person).getByRole("heading", { name: title });
  for (let passed = 0; passed < ms; passed += 250) {
    if (await heading.isVisible()) return passed;
    await person.page.clock.runFor(250);
  }
  throw new Error(`after ${ms} ms the story is not at “${title}”: ${await cardOf(person).innerText()}`);
}

test("a dropped story plays from its first card to its end without input", async () => {
  const person = await Person.clocked(site);
  await person.open("v=1&load=0");
  await drop(person, STORY);
  await cardOf(person).getByRole("heading", { name: "The next primary knows least" }).waitFor();
  assert.equal((await person.place()).tick, 0, "the title is read first");
  await passUntil(person, "Two of three hold the write", 30_000);
  const { tick } = await person.place();
  await person.page.clock.runFor(2000);
  assert.equal((await person.place()).tick, tick, "time holds at a card");
  await passUntil(person, "Replica 0 dies", 30_000);
  const thought = await passUntil(person, "The promise holds", 60_000);
  assert.ok(thought > 10_000, "a question waits for an answer");
  const end = await person.place();
  await person.replica(1, "primary, view 1").waitFor();
  await person.page.clock.runFor(20_000);
  assert.equal((await person.place()).tick, end.tick, "a story ends");
  await cardOf(person).getByRole("button", { name: "Replay" }).waitFor();
  await person.close();
});

test("a countdown can be paused, and after Next the words lead the motion and the story waits", async () => {
  const person = await Person.clocked(site);
  const { clock } = person.page;
  await person.open("v=1&load=0");
  await drop(person, STORY);
  await cardOf(person).getByRole("heading", { name: "The next primary knows least" }).waitFor();
  await passUntil(person, "Two of three hold the write", 30_000);
  await person.button("Pause").click();
  await person.button("Play").waitFor();
  await person.button("Next").click();
  await cardOf(person).getByText("Replica 0 dies").waitFor();
  await person.replica(0, "primary, view 0").waitFor();
  await passUntil(person, "Replica 0 dies", 30_000);
  await person.button("Replica 1, whose turn it is").click();
  await clock.runFor(5000);
  await cardOf(person).getByText("Correct.", { exact: true }).waitFor();
  await person.button("Play").waitFor();
  await person.close();
});

test("Next advances at once, and Back shows the cluster at the previous card", async () => {
  const person = await Person.hasty(site);
  await person.open("v=1&load=0");
  await drop(person, STORY);
  const card = cardOf(person);
  const heading = (/** @type {string} */ name) => card.getByRole("heading", { name }).waitFor();
  await heading("The next primary knows least");
  await card.getByRole("button", { name: "Next" }).click();
  await heading("Two of three hold the write");
  const first = await person.place();
  await person.page.locator("body").press("Space");
  await heading("Replica 0 dies");
  await person.replica(0, "crashed").waitFor();
  await card.getByRole("button", { name: "Back" }).click();
  await heading("Two of three hold the write");
  assert.equal((await person.place()).hash, first.hash);
  await person.replica(0, "primary, view 0").waitFor();
  await card.getByRole("button", { name: "Next" }).click();
  await heading("Replica 0 dies");
  await card.getByRole("button", { name: "Replica 2, which has the write" }).click();
  await card.getByText("Not quite.", { exact: true }).waitFor();
  await card.getByRole("button", { name: "Next" }).click();
  await card.getByRole("button", { name: "Skip ahead" }).click();
  await heading("The promise holds");

  await card.getByRole("button", { name: "Break it" }).click();
  await heading("An invariant is violated.");
  assert.match((await person.place()).link, /mutations=M08/);
  await person.page.getByText(/^Violated at /).waitFor();
  await card.getByRole("button", { name: "Restore the rule" }).click();
  await heading("The next primary knows least");
  assert.doesNotMatch((await person.place()).link, /mutations/);
  await person.close();
});

test("a real bug is narrated past its violation, card by card, and leads back to the correct run", async () => {
  const person = await Person.hasty(site);
  await person.open("v=1&story=rolling&mutations=M38");
  const card = cardOf(person);
  const heading = (name) => card.getByRole("heading", { name, exact: true }).waitFor();
  await heading("With rule M38 disabled");
  for (const title of [
    "R0 returns 40 ops behind",
    "R0 repeats the first chunk",
    "The second restart",
    "The third restart",
    "R0 cannot take over",
    "R1 takes over",
    "How Iggy differed",
  ]) {
    await card.getByRole("button", { name: "Next", exact: true }).click();
    if (title !== "How Iggy differed") await card.getByRole("button", { name: "Skip ahead" }).click();
    await heading(title);
    if (title === "R0 repeats the first chunk")
      await person.page
        .locator("vsr-logs .notes")
        .getByText(/for ops 1–16 \(5 times/)
        .waitFor();
  }
  await person.replica(2, "crashed").waitFor();
  await card.getByRole("button", { name: "Restore the rule" }).click();
  await heading("Rolling restart: each replica must catch up in time");
  await person.close();
});

test("a card can show another group, and a story that a lesson replaces still leads on", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&story=a17&at=1271");
  await person.page.getByRole("tab", { name: /^metadata/, selected: true }).waitFor();
  await person.open("v=1&story=a25&at=1027");
  await cardOf(person).getByRole("button", { name: "Next story" }).click();
  await person.page.waitForURL(/story=(?!a25)/);
  await person.close();
});

test("an action in the middle of a story forks the run, and offers a way back to the card", async () => {
  const person = await Person.hasty(site);
  await person.open("v=1&load=0");
  await drop(person, STORY);
  const card = cardOf(person);
  await card.getByRole("button", { name: "Next" }).click();
  await card.getByRole("heading", { name: "Two of three hold the write" }).waitFor();
  const { hash } = await person.place();
  await person.replica(2).click();
  await person.acts(person.button("Crash replica 2"));
  await card.getByRole("heading", { name: "You left the story." }).waitFor();
  await person.seconds(1);
  await card.getByRole("button", { name: "Back to the story" }).click();
  await card.getByRole("heading", { name: "Two of three hold the write" }).waitFor();
  assert.equal((await person.place()).hash, hash);
  await card.getByRole("button", { name: "Next" }).click();
  await card.getByRole("heading", { name: "Replica 0 dies" }).waitFor();
  await person.replica(2, "backup, view 0").waitFor();
  await person.close();
});

test("a story with an invalid line names it, plays the rest, and executes none of its markup", async () => {
  const person = await Person.hasty(site);
  await person.open("v=1&load=0");
  const text = STORY.replace("crash.0 filter", "crassh.0 crash.0 filter").replace("*safe*", "<img src=x onerror=alert(1)>");
  await drop(person, text);
  const notice = person.page.getByRole("alert");
  await notice.getByText("Line 19").waitFor();
  assert.match(await notice.innerText(), /crassh/);
  const card = cardOf(person);
  await card.getByRole("button", { name: "Next" }).click();
  await card.getByRole("paragraph").filter({ hasText: "<img src=x onerror=alert(1)>" }).waitFor();
  await card.getByRole("button", { name: "Next" }).click();
  await person.replica(0, "crashed").waitFor();
  await notice.getByRole("button", { name: "Close" }).click();
  await notice.waitFor({ state: "detached" });

  await person.page.waitForFunction(() => history.state.pausedCard === 2);
  await person.page.reload();
  await person.stands();
  await card.getByText("The next primary knows least").waitFor();
  await person.replica(0, "crashed").waitFor();
  await drop(person, "# A title alone");
  await notice.getByText("This story cannot be opened.").waitFor();
  await person.close();
});

test("a story is opened by pasting its text", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&load=0");
  const { link } = await person.place();
  const paste = (/** @type {string} */ text) =>
    person.page.evaluate((content) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", content);
      document.body.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, composed: true }));
    }, text);
  await paste("a shopping list");
  assert.equal((await person.place()).link, link);
  await paste(STORY);
  await cardOf(person).getByRole("heading", { name: "The next primary knows least" }).waitFor();
  await person.close();
});

test("Disks draws a header apart from its prepare, and keeps recovery's decision until the quiz is answered", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&story=a26&at=119");
  await cardOf(person).getByRole("button", { name: "Show me" }).waitFor();
  const slot = page.getByRole("cell", { name: /^R1, slot 4, op 4.*header corrupt/ });
  await slot.waitFor();
  await person.logsDrawing.getByText("corrupt", { exact: true }).waitFor();
  const decision = page.locator("vsr-logs p", { hasText: "Recovery cannot truncate it" });
  assert.equal(await decision.count(), 0);
  await cardOf(person).getByRole("button", { name: "No: R1 may have acked this one" }).click();
  await decision.waitFor();
  await person.close();
});

test("an Arabic card that begins with R0 runs right to left, among English labels", async () => {
  const person = await Person.calm(site);
  await person.open("v=1&at=1");
  const card = "## R0 تعطل فجأة\n\n    20.crash.0\n\nR1 و R2 ينتظران.\n\nMarks: R1, R2";
  await drop(person, `# قصة\n\nLanguage: ar\n\n${card}\n\n## النهاية\n\n    a5.restart.0\n\nMarks: none`);
  const heading = cardOf(person).getByRole("heading", { name: "R0 تعطل فجأة" });
  const next = cardOf(person).getByRole("button", { name: "Next", exact: true });
  await cardOf(person).getByRole("heading", { name: "قصة" }).waitFor();
  await next.click();
  await heading.waitFor();
  const languageOf = (/** @type {Element} */ element) => {
    return [element.matches(":lang(ar)"), getComputedStyle(element).direction];
  };
  assert.deepEqual(await heading.evaluate(languageOf), [true, "rtl"]);
  assert.deepEqual(await next.evaluate(languageOf), [false, "ltr"]);
  await person.close();
});
