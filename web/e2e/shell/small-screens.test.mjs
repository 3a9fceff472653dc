/** On a small phone every panel shrinks or scrolls, so a finger can reach each control of the course and of free play. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { DEEPER, LESSONS, SLOWER_START } from "../../pure/story/course.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { eventually, expect } from "../expect.mjs";
import { Editing, FREE_PLAY } from "../free-play/editing.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { assertUncovered } from "./covered.mjs";

const SMALL = { width: 375, height: 553 };
const NARROW = { width: 360, height: 640 };
/** A 390×844 phone, less its browser's bars. */
const MEDIUM = { width: 390, height: 720 };
const LANDSCAPE = { width: 844, height: 390 };
const SIZES = [SMALL, NARROW, ...sized([], [MEDIUM])];
const ATTACKS = LESSONS.filter((id) => id.startsWith("fix-") || id === "seed-144");
const SKIP = "Skip the wait";
const CHECK = { timeout: 300_000 };
const SWIPES_MAX = 8;

const site = await openSite();
after(() => site.close());

/** A person who taps only what is in sight, and swipes to the rest. Playwright's own tap would scroll by script. */
class Phone {
  static async open(viewport) {
    const person = await Person.calm(site, { viewport, hasTouch: true, isMobile: true });
    return Object.assign(new Phone(), { person, page: person.page, finger: await person.page.context().newCDPSession(person.page) });
  }

  /** @param {(string | RegExp)[]} names of buttons */
  async tap(...names) {
    for (const name of names) {
      const button = this.person.button(name).and(this.page.locator(":not([aria-disabled=true])"));
      await button.waitFor(CHECK);
      await this.page.locator("vsr-card article[aria-busy=true]").waitFor({ state: "detached" });
      await this.person.idle();
      const { x, y } = await this.#reach(button);
      await this.page.touchscreen.tap(x, y);
      await this.person.stands();
    }
  }

  async #reach(button) {
    for (let swipes = 0; ; swipes += 1) {
      const { x, y, isHit } = await button.evaluate(centreOnceStill);
      if (isHit) return { x, y };
      assert.ok(swipes < SWIPES_MAX, `no swipe uncovers ${button}`);
      const middle = this.page.viewportSize().height / 2;
      await this.#swipe(middle, y > middle ? -100 : 100);
    }
  }

  /** Holds still before lifting, because a tap that follows a fling would only stop the scrolling. */
  async #swipe(y, dy) {
    const start = Date.now() / 1000;
    for (const part of [0, 0.3, 0.6, 1]) {
      const touchPoints = [{ x: 100, y: y + dy * part }];
      await this.finger.send("Input.dispatchTouchEvent", { type: part === 0 ? "touchStart" : "touchMove", touchPoints, timestamp: start + part / 10 });
    }
    await this.finger.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp: Date.now() / 1000 + 0.3 });
  }

  /** Checks the screen at each size, and returns to its own. @param {string} where */
  async check(where, sizes = [this.page.viewportSize()]) {
    const own = this.page.viewportSize();
    for (const size of sizes) {
      await this.page.setViewportSize(size);
      await assertUncovered(this.person, where);
    }
    await this.page.setViewportSize(own);
  }
}

/** Runs in the page. */
async function centreOnceStill(element) {
  let [before, now] = [null, element.getBoundingClientRect()];
  while (before?.x !== now.x || before.y !== now.y) {
    for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame);
    [before, now] = [now, element.getBoundingClientRect()];
  }
  const [x, y] = [now.x + now.width / 2, now.y + now.height / 2];
  return { x, y, isHit: element.contains(element.getRootNode().elementFromPoint(x, y)) };
}

/** Without any scrolling, nothing covers or clips its centre. */
function assertInSight(target) {
  return eventually(async () => {
    const { isHit } = await target.evaluate(centreOnceStill);
    assert.ok(isHit, `${target} is out of sight`);
  });
}

const heading = ({ page }, name) => page.locator("article[aria-busy=false]").getByRole("heading", { name }).waitFor(CHECK);

for (const viewport of [SMALL, NARROW]) {
  test(`lessons 2 and 10 are finished by touch at ${viewport.width}×${viewport.height}`, async () => {
    const phone = await Phone.open(viewport);
    const { person, page } = phone;
    await person.open("challenge=fix-commit");
    await phone.tap("Hint");
    await assertInSight(page.locator("vsr-card").getByRole("heading"));
    await assertInSight(person.button("Next hint"));
    await phone.tap("Partition");
    for (const id of [0, 1, 2]) await assertInSight(person.replica(id));
    await phone.tap(/^Replica 0, /, /^(Client 0|Your client)\b/, "Apply partition", "Next hint", "Send");
    await assertInSight(person.replica(0));
    await phone.tap(SKIP, "Now fix it");
    await page.getByRole("region", { name: "Write a rule" }).getByRole("textbox").fill("acks > replicas / 2");
    await phone.tap("Check my rule");
    await person.button("Replay your attack").waitFor(CHECK);
    await phone.check("a rule that passed");
    await phone.tap("Replay your attack", SKIP);
    await person.button("Next lesson").waitFor();
    await phone.check("the end of lesson 2");

    await person.visit("challenge=seed-144");
    await phone.tap("Hint", "Partition", /^Replica 0, /, /^(Client 0|Your client)\b/, "Apply partition", "Send");
    await page.getByLabel("Send from").selectOption({ label: "C1" });
    await phone.tap("Send", SKIP, "Heal", SKIP, "Now fix it", /^A backup throws away/, SKIP);
    await person.button("Next lesson").waitFor();
    await phone.check("the end of lesson 10");
    await person.close();
  });
}

sweep("no control is covered at any step of an attack", async () => {
  const phone = await Phone.open(SMALL);
  const { person, page } = phone;
  for (const id of ATTACKS) {
    await person.visit(`challenge=${id}`);
    await person.button("Hint").waitFor();
    await phone.check(`${id}'s goals`, SIZES);
    await phone.tap("Hint");
    await phone.check(`${id}'s hint`, SIZES);
    await phone.tap("Show me");
    await assertInSight(person.replica(0));
    await phone.tap(SKIP);
    await heading(phone, "You broke it");
    await phone.check(`${id}'s explanation`, SIZES);
    await phone.tap("Now fix it");
    await page.locator("vsr-attack .choices, vsr-write-rule").first().waitFor();
    await phone.check(`${id}'s question`, SIZES);
    const choice = page.getByRole("group", { name: "Fixes" }).getByRole("button").first();
    if (await choice.isVisible()) {
      await phone.tap(await choice.innerText(), SKIP);
      await person.button("Watch again").waitFor();
    } else {
      await phone.tap("Check my rule");
      await page.locator("vsr-write-rule[reading]").waitFor(CHECK);
    }
    await phone.check(`${id}'s result`, SIZES);
  }
  await person.close();
});

sweep("no control is covered at any card of the other lessons, or in the finale", async () => {
  const phone = await Phone.open(SMALL);
  const { person } = phone;
  for (const id of [...LESSONS.filter((each) => !ATTACKS.includes(each)), ...sized([], [...SLOWER_START, ...DEEPER])]) {
    await person.visit(`v=1&story=${id}`);
    await phone.check(id, SIZES);
    const last = Number(await person.steps.getAttribute("max"));
    for (let step = 1; step <= last; step += 1) {
      await person.steps.press("ArrowRight");
      await person.stands();
      await phone.check(`${id}, step ${step}`, SIZES);
    }
  }
  await person.library();
  await person
    .button(/finale/i)
    .first()
    .tap();
  await person.button("Run the check").waitFor();
  await phone.check("the finale", SIZES);
  await person.close();
});

test("a tool's prompt covers no control of a lesson, a story or a challenge", async () => {
  const phone = await Phone.open(SMALL);
  for (const link of ["challenge=fix-commit", "v=1&story=a1&at=640", "v=1&story=split-it&at=70", "challenge=lose-hi"]) {
    await phone.person.visit(link);
    await phone.tap("Partition");
    await phone.check(link, [SMALL, NARROW, LANDSCAPE]);
    await phone.tap("Cancel");
  }
  await phone.person.close();
});

test("a tool's prompt covers no control of an embedded lesson, and its button is in sight", async () => {
  const phone = await Phone.open({ width: 720, height: 420 });
  await phone.page.goto(`${site.url}embed.html#challenge=fix-commit`);
  await phone.person.button(/Play/).tap();
  await phone.tap("Partition");
  await assertInSight(phone.person.button("Cancel"));
  await phone.check("an embedded lesson");
  await phone.person.close();
});

test("no control of free play is covered, and its status line is in sight", async () => {
  const phone = await Phone.open(SMALL);
  const { person, page } = phone;
  const sizes = [SMALL, NARROW, MEDIUM, LANDSCAPE];
  await person.open(`${FREE_PLAY}&act=100.crash.0&at=300`);
  for (const size of [MEDIUM, NARROW, SMALL]) {
    await page.setViewportSize(size);
    await assertInSight(page.locator("vsr-narration").getByText("The next view change begins"));
    if (size === MEDIUM) await assertInSight(person.button("Send"));
  }
  await phone.tap("Timeline");
  await assertInSight(page.locator("vsr-free-play .time"));
  await phone.check("the open timeline");
  await phone.tap("Crash");
  await assertInSight(person.replica(0));
  await phone.tap("Cancel", "Timeline");
  await phone.check("nothing selected", sizes);
  await phone.tap(/^Replica 1, /);
  await person.card.waitFor();
  await phone.check("a replica's card", sizes);
  await phone.tap("Close the card");
  for (const tool of ["Crash", "Clog", "Partition"]) {
    await phone.tap(tool);
    await assertInSight(person.button("Cancel"));
    await phone.check(tool, sizes);
  }
  await phone.tap("Cancel", "Send");
  await new Editing(person, true).select("100.crash.0");
  await phone.check("the fault editor", sizes);
  await person.close();
});

test("lesson 6 draws both sides' writes on every phone", async () => {
  const { person, page } = await Phone.open(MEDIUM);
  await person.open("challenge=fix-log");
  for (const size of [MEDIUM, NARROW, SMALL, LANDSCAPE, { width: 667, height: 375 }]) {
    await page.setViewportSize(size);
    await assertUncovered(person, "lesson 6");
    const drawn = (word) => page.locator("vsr-stage .drawing text").filter({ hasText: new RegExp(`^(7 )?${word}$`) });
    await expect(drawn("plum"), `at ${size.height} px`).toHaveCount(2);
    await expect(drawn("pear"), `at ${size.height} px`).toHaveCount(1);
  }
  await person.close();
});
