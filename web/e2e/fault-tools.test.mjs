/** The fault tools by mouse and by touch, using visible controls only. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { isClean } from "./axe.mjs";
import { eventually, expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, replayer } from "./person.mjs";

/** @typedef {import("playwright-core").Locator} Locator */
/** @typedef {{ x: number, y: number }} Point */

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const FIVE = "v=1&seed=7&replicas=5&at=300";
const PHONE = { width: 390, height: 844 };

/** @param {Locator} target @returns {Promise<Point>} */
async function centreOf(target) {
  await target.hover({ trial: true });
  return eventually(async () => {
    const box = await target.boundingBox();
    assert.ok(box);
    return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  });
}

/** @param {Person} person @param {boolean} isTouch @param {Point} from @param {Point} to */
async function drag({ page }, isTouch, from, to) {
  if (!isTouch) {
    await page.mouse.move(from.x, from.y);
    await page.mouse.down();
    await page.mouse.move(to.x, to.y, { steps: 4 });
    await page.mouse.up();
    return;
  }
  const session = await page.context().newCDPSession(page);
  for (const part of [0, 0.25, 0.5, 0.75, 1]) {
    const point = { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
    await session.send("Input.dispatchTouchEvent", { type: part === 0 ? "touchStart" : "touchMove", touchPoints: [point] });
  }
  await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
}

/** @param {Person} person */
const lastAction = async (person) => (await person.place()).acts.at(-1);

/** @param {string} action @returns {string} */
const withoutTick = (action) => action.replace(/^\d+\./, "");

for (const hasTouch of [false, true]) {
  const input = hasTouch ? "touch" : "mouse";

  test(`by ${input} on a running cluster: crash in 2 presses, partition in 4, one-way in 1, clog in 3, heal in 1; drags partition it too`, async () => {
    const person = new Person(await site.open({ viewport: PHONE, hasTouch }), site.url);
    await person.open(FIVE);
    await person.button("Play").click();
    /** @param {Locator[]} targets @param {string[]} expected the actions that they append */
    const press = async (targets, expected) => {
      const { acts } = await person.place();
      for (const target of targets) await (hasTouch ? target.tap() : target.click());
      await poll(async () => (await person.place()).acts.slice(acts.length).map(withoutTick)).toEqual(expected);
    };
    await eventually(async () => {
      const heal = await person.button("Heal").boundingBox();
      assert.ok(heal && heal.x + heal.width <= PHONE.width);
    });
    await press([person.button("Crash"), person.replica(0, "primary")], ["crash.0"]);
    await press([person.button("Partition"), person.replica(0), person.replica(1), person.button("Apply partition")], ["cut.01-234"]);
    await person.replica(1, ".*no quorum").waitFor();
    await person.replica(2, ".*has quorum").waitFor();
    await press([person.button("Make one-way")], ["join.01-234", "mute.234-01"]);
    await press([person.button("Clog"), person.replica(2), person.replica(3)], ["clog.2to3.1000", "clog.3to2.1000"]);
    await press([person.button("Heal")], ["heal", "restart.0"]);
    await person.page.getByText("No active faults.").waitFor();
    const { link, hash } = await person.place();
    const replay = await replayer();
    assert.equal(replay(link), hash);

    await person.page.emulateMedia({ reducedMotion: "reduce" });
    await person.visit(FIVE);
    if (hasTouch) await person.button("Partition").tap();
    const y = ((await centreOf(person.replica(1))).y + 2 * (await centreOf(person.replica(2))).y) / 3;
    await drag(person, hasTouch, { x: 20, y }, { x: 370, y });
    await poll(() => lastAction(person)).toBe("301.cut.23-014");
    for (const node of [person.replica(4), person.button(/^Client 0,/)]) {
      const { acts } = await person.place();
      await person.button("Partition").click();
      await drag(person, hasTouch, await centreOf(node), { x: 60, y });
      await person.lastAct(acts.join("_"));
    }
    await poll(() => lastAction(person)).toBe("301.cut.234c0-01");
    await person.replica(4, ".*side 1").waitFor();
    await person.page.getByRole("group", { name: "partitioned: R2 R3 R4 C0 | R0 R1" }).waitFor();
    await person.acts(person.button("Rejoin: R0 and R1 cut off"));
    await person.page.getByText("No active faults.").waitFor();
    await person.close();
  });
}

test("kill, a power cut after it, a hung disk and partial writeback work by touch and by keyboard", async () => {
  const person = await Person.calm(site, { viewport: PHONE, hasTouch: true });
  const { page } = person;
  await person.open("v=1&load=0&at=300");
  /** @param {(Locator | string)[]} steps controls to tap and keys to press @param {string} expected the new action */
  const perform = async (steps, expected) => {
    const { acts } = await person.place();
    for (const step of steps) await (typeof step === "string" ? page.keyboard.press(step) : step.tap());
    await poll(async () => (await person.place()).acts.slice(acts.length).map(withoutTick).at(-1)).toBe(expected);
  };
  const more = person.button("More faults");
  const close = person.button("Close the panel");
  await perform([more, person.button("Kill"), person.replica(1)], "kill.1");
  await perform([more, person.button("Partial writeback"), person.replica(1)], "partial-writeback.1");
  await perform([person.button("Crash"), page.getByText("Cuts the power: unsynced writes are lost."), person.replica(1, "killed")], "crash.1");
  await person.replica(1, "crashed").waitFor();
  await perform([person.replica(2), person.button("More…"), person.button("All faults…"), person.button("Hang disk"), close], "hang.2");
  await perform([person.button("More…"), person.button("Release disk of replica 2")], "hang.2.off");
  await perform([more, person.button("Kill"), person.replica(2)], "kill.2");
  await perform([person.replica(2), person.button("Cut power to replica 2")], "crash.2");
  await perform(["1", "k"], "kill.0");
  await person.replica(0, "killed").waitFor();
  await perform(["c"], "crash.0");
  await person.replica(0, "crashed").waitFor();
  await perform(["k"], "restart.0");
  await person.close();
});

test("More… finds a fault by its row, which then asks for its target, also by keyboard", async () => {
  const person = await Person.shared(site);
  await person.open(FIVE);
  await person.replica(3).click();
  await person.button("More faults").press("Enter");
  await person.button("Quiesce").waitFor();
  await isClean(person, "faults", { part: "vsr-details" });
  await person.card.getByRole("searchbox").fill("wipe");
  await expect(person.card.locator("li b")).toHaveText(["Wipe disk"], { useInnerText: true });
  await person.button("Wipe disk").press("Enter");
  await person.page.getByText("A running replica is crashed first.").waitFor();
  await person.replica(0).and(person.page.locator(":focus")).press("Enter");
  await person.replica(0, "crashed").waitFor();
  await poll(() => person.place()).toMatchObject({ acts: ["301.crash.0", "301.wipe.0"] });
  await person.button("More faults").and(person.page.locator(":focus")).waitFor();
  await person.close();
});

test("a second cut, or a side added in the builder, makes three sides", async () => {
  const person = await Person.shared(site);
  await person.open(`${FIVE}&act=200.cut.0-1234`);
  const [a, b] = [await centreOf(person.replica(1)), await centreOf(person.replica(2))];
  const x = (a.x + b.x) / 2;
  await drag(person, false, { x, y: a.y - 30 }, { x, y: a.y + 90 });
  await person.page.getByText("R0 | R1 R4 | R2 R3").waitFor();
  await person.acts(person.button("Heal"));
  for (const target of [person.button("Partition"), person.replica(0), person.button("Add side"), person.replica(1), person.button("Apply partition")])
    await target.click();
  await person.replica(1, ".*side 3").waitFor();
  await person.page.getByRole("button", { name: /^Rejoin: R0 \| .*\|/ }).waitFor();
  await person.close();
});

test("a tool accepts only valid targets, ends with its run, and passes axe", async () => {
  const person = await Person.shared(site);
  await person.open(`${FIVE}&act=200.crash.4`);
  await person.button("Crash").click();
  await expect(person.replica(4)).toBeDisabled();
  await person.page.getByText("R4: already down.").waitFor();
  await person.button("Clog").click();
  await isClean(person, "clog armed", { part: "vsr-free-play" });
  await person.link(2, 3).click();
  await poll(() => lastAction(person)).toBe("301.clog.3to2.1000");
  await person.button("More faults").click();
  await person.button("Delay a link").click();
  await person.link(1, 2).click();
  await poll(() => lastAction(person)).toBe("301.delay.2to1.20");
  await person.replica(0).click();
  await person.button("Legend").click();
  await isClean(person, "selection and legend", { part: "vsr-free-play" });
  await person.button("Partition").click();
  await isClean(person, "partition builder", { part: "vsr-free-play" });
  await person.page.evaluate(() => location.assign("#v=1&replicas=2&at=50"));
  await person.at(50);
  await expect(person.button("Partition")).toHaveAttribute("aria-pressed", "false");
  await person.close();
});

test("in a challenge, the list of faults has only its tools", async () => {
  const person = await Person.shared(site);
  await person.open("challenge=choose-primary", "?panels=faults");
  await person.card.getByRole("searchbox").waitFor();
  await expect(person.card.locator("li b")).toHaveText(["Crash", "Restart"], { useInnerText: true });
  await person.close();
});
