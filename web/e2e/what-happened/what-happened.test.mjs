/** What happened in the browser: a recipient's first screen, its steps, Watch, and the cards that answer “Why?”. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { test } from "../../test/soak.mjs";
import { MILK, OWN_CLIENT, VIOLATED } from "../../test/what-happened/runs.mjs";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const WIDE = { viewport: { width: 1440, height: 900 } };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };
const NOTE = "<b>מדוע</b> https://example.com";

async function receive(options, fragment, query) {
  const person = await Person.calm(site, options);
  person.readsWhatHappened = true;
  await person.open(fragment, query);
  await person.whatHappened.waitFor();
  return person;
}

const stepsOf = (person) => person.whatHappened.getByRole("list", { name: "Steps" }).getByRole("listitem");

/** A step may show a range of time, and goes to its end. */
async function tickOf(step) {
  const [seconds] = /[\d.]+(?= s$)/.exec(await step.getByRole("button").innerText());
  return Math.round(100 * Number(seconds));
}

test("a shared URL opens with its note and every step in view, and a step moves the playhead", async () => {
  const person = await receive(WIDE, `${MILK}&at=300`, `?note=${encodeURIComponent(NOTE)}`);
  const { whatHappened: told } = person;
  const [first, last] = [stepsOf(person).first(), stepsOf(person).last()];
  await expect(told.getByRole("figure").locator('[dir="auto"]')).toHaveText(NOTE);
  await expect(told.getByRole("link")).toHaveCount(0);
  await expect(last).toBeInViewport({ ratio: 1 });
  await expect(last.getByRole("button")).toHaveAccessibleName(/later in the run$/);
  await expect(first.getByRole("button")).toHaveAttribute("aria-current", "step");
  await expect(first.getByRole("img", { name: /^R0: primary/ })).toBeVisible();
  await expect(person.page.locator("vsr-timeline .followed")).toHaveCount(await stepsOf(person).count());
  await isClean(person, "a shared run");
  await person.at(300);

  await last.getByRole("button").press("Enter");
  await person.at(await tickOf(last));
  await expect(last.getByRole("button")).toBeFocused();
  await first.getByRole("img").first().click();
  await person.at(await tickOf(first));

  const before = await person.replica(0).boundingBox();
  await person.page.getByRole("tab", { name: "Try this" }).click();
  await person.button("Goal: replace the primary").waitFor();
  await person.idle();
  await poll(() => person.replica(0).boundingBox(), "a tab moves no replica").toEqual(before);
  await person.close();
});

test("the sender's account survives a step and a reload, a copy of the address, and Share from the beginning", async () => {
  const person = await receive(WIDE, `${OWN_CLIENT}&faults=heavy&at=2513&note=Look`);
  const { page, whatHappened: told } = person;
  const sentences = told.locator("h2, .step > [id]");
  const account = await sentences.allTextContents();
  const first = stepsOf(person).first();
  const tick = await tickOf(first);
  await first.getByRole("button").click();
  await expect(page).toHaveURL(new RegExp(`&at=${tick}&`));
  const address = page.url();
  await page.reload();
  await person.at(tick);
  await expect(sentences).toHaveText(account);

  await person.share();
  await page.getByRole("combobox", { name: "Start at" }).selectOption("The beginning");
  const field = page.getByRole("textbox", { name: "URL", exact: true });
  await expect(field).not.toHaveValue(/&at=/);
  const shared = await field.inputValue();
  for (const url of [address, shared]) {
    assert.equal(new URL(url).search, "");
    await person.leave();
    await page.goto(url);
    await expect(sentences).toHaveText(account);
    await person.idle();
    await page.reload();
    await expect(sentences).toHaveText(account);
  }

  await person.share("Playground");
  await expect(page.getByRole("textbox", { name: "Code" })).toHaveValue(/^(?!.*subject=).*faults=heavy/s);
  await page.keyboard.press("Escape");
  await person.button("Crash").click();
  await person.replica(2).click();
  await expect(page, "the visitor's own run has its own range").toHaveURL(/^(?!.*subject=).*crash\.2/);
  await person.close();
});

test("on a phone it is the first screen, and Watch leads to the cluster", async () => {
  const person = await receive({ ...PHONE, colorScheme: "dark" }, `${MILK}&at=300`);
  const { page } = person;
  await expect(page.getByText("VSR Playground simulates")).toBeInViewport();
  await expect(stepsOf(person).last()).toBeInViewport({ ratio: 1 });
  await isClean(person, "a shared run on a phone");
  const sentences = (await stepsOf(person).first().locator("[id]").innerText()).trim();
  const time = await stepsOf(person).first().getByRole("button").innerText();
  await person.button("Watch").tap();
  const caption = page.locator("vsr-free-play .caption");
  await expect(caption).toContainText(sentences);
  await expect(caption).toContainText(`(${time})`);
  await expect(person.replica(0)).toBeInViewport({ ratio: 1 });
  await person.button("Pause").tap();
  await expect(caption).toBeHidden();
  await expect(person.button("Play")).toBeVisible();

  await person.button("What happened").tap();
  await expect(stepsOf(person).last()).toBeVisible();
  await person.button("Show the controls").press("Enter");
  await expect(person.button("What happened")).toBeFocused();
  await person.close();
});

test("the sender's card opens too, and does not cover it", async () => {
  const person = await receive(WIDE, `${MILK}&at=923`, "?select=1");
  const isAbove = async () => {
    const [step, card] = [await stepsOf(person).first().boundingBox(), await person.card.boundingBox()];
    return step.y + step.height <= card.y;
  };
  await poll(isAbove).toBe(true);
  await expect(stepsOf(person).first()).toBeVisible();
  await person.page.setViewportSize(PHONE.viewport);
  await expect(person.card).toBeHidden();
  await person.button("Show the controls").click();
  await expect(person.card).toBeVisible();
  await person.close();
});

test("Stop, Pause, Space and any other key each end Watch, and leave the run paused", async () => {
  const person = await receive(WIDE, `${MILK}&at=923`);
  const { page } = person;
  const inputs = [
    () => person.button("Stop").click(),
    () => page.keyboard.press("Enter"),
    () => person.button("Pause").click(),
    () => page.keyboard.press("Escape"),
    async () => {
      await person.button("Stop").blur();
      await page.keyboard.press(" ");
    },
  ];
  for (const input of inputs) {
    await person.button("Watch").click();
    await person.button("Stop").waitFor();
    await input();
    await person.idle();
    await expect(person.button("Play")).toBeVisible();
    await expect(page.locator("vsr-free-play .caption")).toBeHidden();
  }
  await person.close();
});

test("a plain seed opens with Try this, and the tab grows with the visitor's own run", async () => {
  const person = await Person.calm(site, WIDE);
  const { page } = person;
  await person.open(`${OWN_CLIENT}&at=200`, "?speed=10");
  await expect(page.getByRole("tab", { name: "Try this" })).toHaveAttribute("aria-selected", "true");
  await page.getByRole("tab", { name: "What happened" }).click();
  await person.button("Crash").click();
  await person.replica(0).click();
  await expect(person.whatHappened.locator(".fault")).toHaveCount(1);
  await expect(person.whatHappened.locator(".view-start")).toHaveCount(0);
  await person.button("Play").click();
  await expect(person.whatHappened.locator(".view-start").first()).toBeVisible();
  await person.close();
});

test("the cards of an outage, a write and a violation keep their steps while the reader visits them", async () => {
  const person = await Person.calm(site, WIDE);
  const cards = [
    [`${MILK}&at=923`, () => person.timeline.getByText(/Why\?$/).click({ force: true })],
    [`${MILK}&at=923`, () => person.page.getByTitle("Show what happened to this write").first().click()],
    [`${VIOLATED}&at=1500`, () => person.panel("Invariants")],
  ];
  for (const [link, ask] of cards) {
    await person.visit(link);
    await ask();
    const steps = person.card.getByRole("list", { name: "Steps" }).getByRole("listitem");
    await expect((await person.details()).getByRole("listitem").first()).toBeVisible();
    await steps.first().getByRole("button").click();
    await person.at(await tickOf(steps.first()));
    await expect(steps.last().getByRole("button")).toHaveAccessibleName(/later in the run$/);
    await isClean(person, link, { part: "vsr-details" });
    await person.button("Close the card").click();
  }
  await person.close();
});

test("a step's button works while the note is selected", async () => {
  const person = await receive(WIDE, `${MILK}&at=300`, "?note=Look");
  await person.whatHappened.getByText("Look", { exact: true }).selectText();
  const last = stepsOf(person).last();
  await last.getByRole("button").click();
  await person.at(await tickOf(last));
  await person.close();
});

test("copied steps have a line for each step and wait, and none for a cell or the key", async () => {
  const person = await receive({ ...WIDE, permissions: ["clipboard-read", "clipboard-write"] }, `${MILK}&at=923`);
  const { page, whatHappened: told } = person;
  await told.locator(".table").evaluate((table) => getSelection().selectAllChildren(table));
  await page.keyboard.press("Control+c");
  const copied = await page.evaluate(() => navigator.clipboard.readText());
  const rows = await told.locator(".wait, .step > [id]").allInnerTexts();
  const times = await stepsOf(person).getByRole("button").allInnerTexts();
  const lines = copied.split("\n").filter((line) => line.trim());
  assert.equal(lines.length, rows.length, copied);
  for (const text of [...rows, ...times.map((time) => `${time} `)]) assert.ok(copied.includes(text), `${text}\n${copied}`);
  await person.close();
});

test("during a slow replay, the last answer stays after a new action, and goes after a change of the past", async () => {
  const person = await receive(WIDE, `${MILK}&at=2000`);
  const { page } = person;
  const told = page.getByRole("region", { name: "What happened" });
  await page.evaluate(() => {
    const { app } = document.querySelector("vsr-page");
    // No answer for the whole run comes while another subject is followed.
    globalThis.endReplay = app.whatHappened.follow({ question: "loss", group: 0 });
  });
  await person.button("Crash").click();
  await person.replica(2).click();
  await expect(told.getByText("Updating…")).toBeVisible();
  await told.evaluate((section) => Promise.all(section.getAnimations({ subtree: true }).map(({ finished }) => finished)));
  const first = told.getByRole("list", { name: "Steps" }).getByRole("button").first();
  await expect(first).toBeVisible();
  await expect(told.getByText("Replaying the run…")).toHaveCount(0);
  await person.button("Watch").click();
  await person.button("Stop").click();

  await first.click();
  await person.at(272);
  await person.button("Heal").click();
  await expect(told.getByText("Replaying the run…")).toBeVisible();
  await expect(first).toBeHidden();
  await page.evaluate(() => globalThis.endReplay());
  await expect(stepsOf(person).first()).toBeVisible();
  await expect(told.getByText("Updating…")).toHaveCount(0);
  await person.close();
});

test("a write's card drops its steps when an action removes the write", async () => {
  const person = await receive(WIDE, `${MILK}&at=923`);
  await person.page.getByTitle("Show what happened to this write").first().click();
  const steps = person.card.getByRole("list", { name: "Steps" });
  await steps.getByRole("button").first().click();
  await person.button("Heal").click();
  await expect(person.card).toContainText("There is no such write");
  await person.page.keyboard.press("Control+z");
  await expect(steps).toContainText("milk");
  await person.close();
});

test("the tap that ends Watch does not press the control that it uncovers", async () => {
  const person = await receive(PHONE, `${MILK}&at=300`);
  const { page } = person;
  await person.button("Watch").tap();
  const caption = page.locator("vsr-free-play .caption");
  await caption.waitFor();
  const { x, y, width, height } = await person.button("What happened").boundingBox();
  const session = await page.context().newCDPSession(page);
  const touch = (type, ...touchPoints) => session.send("Input.dispatchTouchEvent", { type, touchPoints });
  await touch("touchStart", { x: x + width / 2, y: y + height / 2 });
  await caption.waitFor({ state: "hidden" });
  await touch("touchEnd");
  await person.idle();
  await expect(person.button("Play")).toBeVisible();
  await person.button("What happened").tap();
  await expect(stepsOf(person).last()).toBeVisible();
  await person.close();
});

/** Watch also ends by itself, after its last step. */
const AT_ONCE = { timeout: 2_000 };

test("Back ends Watch when it closes the card whose steps are being played", async () => {
  const person = await receive(WIDE, `${MILK}&at=923`);
  await person.timeline.getByText(/Why\?$/).click({ force: true });
  await person.card.getByRole("button", { name: "Watch", exact: true }).click();
  await person.button("Stop").waitFor();
  await person.page.goBack();
  await expect(person.card).toBeHidden();
  await expect(person.button("Stop")).toHaveCount(0, AT_ONCE);
  await person.close();
});

test("Space ends Watch without keyboard shortcuts too", async () => {
  const person = await receive(WIDE, `${MILK}&at=923`);
  const { page } = person;
  await page.keyboard.press("?");
  await page.getByRole("dialog").getByRole("checkbox").uncheck();
  await page.keyboard.press("Escape");
  await person.button("Watch").click();
  await person.button("Stop").blur();
  await page.keyboard.press(" ");
  await person.idle();
  await expect(person.button("Stop")).toHaveCount(0, AT_ONCE);
  await person.close();
});

test("an embed ignores the note of its run's URL", async () => {
  const person = await Person.calm(site, WIDE);
  await person.page.goto(`${site.url}embed.html#https://example.com/?note=Look#${MILK}&at=923`);
  await person.button(/Play/).click();
  await person.page.getByTitle("Show what happened to this write").first().click();
  await person.whatHappened.waitFor();
  await expect(person.whatHappened.getByRole("figure")).toHaveCount(0);
  await person.close();
});
