/** The card's controls, quizzes, and stories from files. `test/guided` has the order and timing of cards. */

import { after, before, test } from "node:test";
import { QUIZ_STORY } from "../../test/guided/sample-stories.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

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
    if (await heading.isVisible()) return;
    await person.page.clock.runFor(250);
  }
  throw new Error(`after ${ms} ms the story is not at “${title}”: ${await cardOf(person).innerText()}`);
}

test("a countdown can be paused, and after Next the words lead the motion and the story waits", async () => {
  const person = await Person.clocked(site);
  const { clock } = person.page;
  await person.open("v=1&load=0");
  await drop(person, QUIZ_STORY);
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

test("a pasted story is stepped through, left, resumed and broken with the card's buttons", async () => {
  const person = await Person.hasty(site);
  const card = cardOf(person);
  const heading = (/** @type {string} */ name) => card.getByRole("heading", { name }).waitFor();
  const press = (/** @type {string} */ name) => card.getByRole("button", { name, exact: true }).click();
  const shownLink = async () => (await person.place()).link;
  const paste = (/** @type {string} */ text) =>
    person.page.evaluate((content) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", content);
      document.body.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, composed: true }));
    }, text);
  await person.open("v=1&load=0");
  const link = await shownLink();
  await paste("a shopping list");
  await person.idle();
  await poll(shownLink).toBe(link);
  await paste(QUIZ_STORY);
  await heading("The next primary knows least");
  await press("Next");
  await heading("Two of three hold the write");
  await person.page.locator("body").press("Space");
  await heading("Replica 0 dies");
  await person.replica(0, "crashed").waitFor();
  await press("Back");
  await heading("Two of three hold the write");
  await person.replica(2).click();
  await person.acts(person.button("Crash replica 2"));
  await heading("You left the story.");
  await press("Back to the story");
  await heading("Two of three hold the write");
  await press("Next");
  await heading("Replica 0 dies");
  await press("Replica 2, which has the write");
  await card.getByText("Not quite.", { exact: true }).waitFor();
  await press("Next");
  await press("Skip ahead");
  await heading("The promise holds");
  await expect(card.getByRole("button", { name: "Replay" })).toBeVisible();

  await press("Break it");
  await heading("An invariant is violated.");
  await poll(shownLink).toMatch(/mutations=M08/);
  await person.page.getByText(/^Violated at /).waitFor();
  await press("Restore the rule");
  await heading("The next primary knows least");
  await poll(shownLink).not.toMatch(/mutations/);
  await person.close();
});

test("a card can show a repair loop or another group, and a story that a lesson replaces still leads on", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&story=rolling&mutations=M38");
  await cardOf(person).getByRole("heading", { name: "With rule M38 disabled" }).waitFor();
  await person.steps.fill("2");
  await expect(person.page.locator("vsr-logs .notes").getByText(/for ops 1–16 \(5 times/)).toBeVisible();
  await person.steps.press("End");
  await cardOf(person).getByRole("button", { name: "Restore the rule" }).waitFor();
  await person.open("v=1&story=a17&at=1271");
  await person.page.getByRole("tab", { name: /^metadata/, selected: true }).waitFor();
  await person.open("v=1&story=a25&at=1027");
  await cardOf(person).getByRole("button", { name: "Next story" }).click();
  await person.page.waitForURL(/story=(?!a25)/);
  await person.close();
});

test("a story with an invalid line names it, plays the rest, and executes none of its markup", async () => {
  const person = await Person.hasty(site);
  await person.open("v=1&load=0");
  const text = QUIZ_STORY.replace("crash.0 filter", "crassh.0 crash.0 filter").replace("*safe*", "<img src=x onerror=alert(1)>");
  await drop(person, text);
  const notice = person.page.getByRole("alert");
  await notice.getByText("Line 19").waitFor();
  await expect(notice).toContainText("crassh", { useInnerText: true });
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

test("neither Disks nor a card's own button gives a quiz's answer away", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&story=a26&at=119");
  await cardOf(person).getByRole("button", { name: "Show me" }).waitFor();
  const slot = page.getByRole("cell", { name: /^R1, slot 4, op 4.*header corrupt/ });
  await slot.waitFor();
  await person.logsDrawing.getByText("corrupt", { exact: true }).waitFor();
  const decision = page.locator("vsr-logs p", { hasText: "Recovery cannot truncate it" });
  await person.idle();
  await expect(decision).toHaveCount(0);
  await cardOf(person).getByRole("button", { name: "No: R1 may have acked this one" }).click();
  await decision.waitFor();

  const answers = page.getByRole("group", { name: "Answers" });
  await person.open("v=1&story=rolling-bug");
  for (const key of ["End", "ArrowLeft", "ArrowLeft"]) {
    await person.steps.press(key);
    await person.idle();
  }
  await answers.waitFor();
  await person.button("Apply the fix").click({ force: true });
  await person.idle();
  await expect(answers.locator(".right")).toHaveCount(0);
  await person.button("At the first op that is missing from its disk").click();
  await person.button("Apply the fix").click();
  await page.getByRole("heading", { name: "R0 and R1 catch up" }).waitFor();
  await person.close();
});

test("an Arabic card that begins with R0 runs right to left, among English labels", async () => {
  const person = await Person.shared(site);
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
  await poll(() => heading.evaluate(languageOf)).toEqual([true, "rtl"]);
  await poll(() => next.evaluate(languageOf)).toEqual([false, "ltr"]);
  await person.close();
});
