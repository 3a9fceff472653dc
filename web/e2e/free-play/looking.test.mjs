/** Looking changes nothing: no card, picture, level or explanation moves the playhead or changes the run. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { randomOf } from "../../test/truth/generate.mjs";
import { poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const FREE_PLAY = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const CUT = `${FREE_PLAY}&act=152.cut.0-12&at=295`;
/** A query, a run, and how many seconds to rewind, so that some marks come after the playhead. */
const STARTS = [
  ["", CUT, 0],
  ["", `${FREE_PLAY}&replicas=5&act=50.send.c0.hi_66.cut.04-12_300.crash.0&at=900`, 2],
  ["", "v=1&seed=5&faults=heavy&load=0.2&at=700", 0],
  ["?view=messages", "v=1&story=a1&at=640", 0],
  ["embed.html?show=cluster,clients,messages,executor", `${FREE_PLAY}&act=100.crash.0&at=700`, 0],
];
const SEQUENCES = sized(5, 200);
const PRESSES = 4;
/** The buttons of cards and of the timeline that do not say that they act or move time. */
const LOOKS = /^(Show |Follow |Explain|Select |Back to (\d|the list)|Heartbeats|Percentiles|Events$|All fields|Rule and|Zoom)/;

const drawn = ({ page }, text) => page.locator("vsr-timeline .drawing").getByText(text).first();

/** Waits until the levels and cards have finished their replays, after which one could still have moved the run. */
async function settled(person) {
  await person.page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
  await person.idle();
  await person.card.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
}

/** Runs in the page. @returns a point on a mark, which it scrolls into view */
function pointOnMark(timeline, share) {
  const { targets = [] } = timeline.viewport.drawing ?? {};
  const target = targets[Math.floor(share * targets.length)];
  if (!target) return null;
  timeline.scrollIntoView({ block: "nearest" });
  timeline.reveal(target);
  const { x, y } = timeline.shadowRoot.querySelector(".surface").getBoundingClientRect();
  const point = [x + (target.left + target.right) / 2, y + (target.top + target.bottom) / 2];
  return timeline.shadowRoot.elementFromPoint(...point)?.closest(".surface") ? { point, text: target.text } : null;
}

/** @returns {Promise<string | undefined>} what it pressed, unless the screen has nothing of the drawn kind */
async function look(person, random) {
  const { page } = person;
  const pick = (items) => items[Math.floor(random() * items.length)];
  const pressOne = async (controls) => {
    const control = pick(await controls.filter({ visible: true }).all());
    const name = await control?.evaluate((element) => element.ariaLabel ?? element.textContent.trim());
    await control?.press("Enter");
    return name;
  };
  const mark = async () => {
    const found = await pick(await page.locator("vsr-timeline").all())?.evaluate(pointOnMark, random());
    if (found) await page.mouse.click(...found.point);
    return found?.text;
  };
  const menu = async () => {
    if (!(await person.button("Timeline options").isVisible())) return;
    const name = pick(["As a list", "As a list", "Charts", "Zoom in", "Zoom out", "Whole run"]);
    await person.timelineMenu(name);
    return name;
  };
  const tab = () => pressOne(page.locator("button[role=tab]"));
  const button = () => pressOne(person.button(LOOKS));
  const subject = () => pressOne(page.locator("vsr-stage [role=button], vsr-logs [data-op], vsr-verdict button"));
  const row = () => pressOne(page.locator("vsr-timeline-list .rows li button, .subjects button"));
  return pick([mark, mark, tab, tab, button, button, subject, row, menu])();
}

sweep("random presses that only look leave the tick and the run in the URL alone", async () => {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  const runIn = (link) => ["act", "at"].map((key) => new URLSearchParams(link).get(key));
  const runInUrl = () => runIn(new URL(page.url()).hash.slice(1));
  for (const [index, [query, link, rewind]] of STARTS.entries()) {
    if (query.startsWith("embed")) {
      await page.goto(`${site.url}${query}#${link}`);
      await page.locator("#still").getByRole("button", { name: "Play" }).click();
      await person.stands();
      if (await person.button("Pause").isVisible()) await person.button("Pause").click();
    } else await (query ? person.open(link, query) : person.visit(link));
    if (rewind > 0) await person.seconds(-rewind);
    const place = await person.place();
    if (rewind > 0) await page.waitForURL(new RegExp(`at=${place.tick}`));
    const before = [place, runInUrl()];
    for (let seed = index + 1; seed <= SEQUENCES; seed += STARTS.length) {
      const [random, pressed] = [randomOf(seed), []];
      while (pressed.length < PRESSES) {
        const name = await look(person, random);
        if (name === undefined) continue;
        pressed.push(name);
        await settled(person);
        const now = [await person.place(), runInUrl()];
        assert.deepEqual(now, before, `sequence ${seed}: ${pressed.join("; ")}`);
      }
      await page.keyboard.press("Escape");
      await settled(person);
    }
  }
  await person.close();
});

test("after Why?, Tasks and Messages, there is a way back, and the next action keeps the fault", async () => {
  const person = await Person.shared(site);
  await person.open(CUT);
  const before = await person.place();
  await person.view("Messages");
  await poll(() => person.place()).toEqual(before);
  await person.button("Back to 2.95 s").click();
  await person.page.locator("vsr-timeline .targets:focus").waitFor({ state: "attached" });
  await person.page.locator("vsr-timeline .surface .hand").waitFor();
  await person.view("Tasks");
  await person.view("Overview");
  await poll(() => person.place()).toEqual(before);
  await person.seconds(2);
  await drawn(person, "Why?").click({ force: true });
  await person.card.getByText(/^Cause:/).waitFor();
  await person.replica(2).click();
  await person.acts(person.button("Crash replica 2"));
  await poll(() => person.place()).toMatchObject({ acts: ["152.cut.0-12", "496.crash.2"] });
  await person.close();
});

test("a message and a decision that come after the playhead have their cards", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=4&load=0.1&act=200.crash.0&at=800");
  await person.seconds(-2);
  await drawn(person, "view 1").click({ force: true });
  await person.button("Show messages").click();
  await drawn(person, /^DoViewChange$/).click({ force: true });
  await person.card.getByRole("heading", { name: /DoViewChange/ }).waitFor();
  await drawn(person, /chooses the log$/).click({ force: true });
  await person.card.getByText(/R1 merged the logs/).waitFor();
  await person.card.locator("code[aria-current]").waitFor();
  await poll(() => person.place()).toMatchObject({ tick: 600 });
  await person.close();
});

test("a search covers the whole run, and leads to each match", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&replicas=5&clients=2&load=1&act=100.crash.0_1000.crash.1&at=2500");
  await person.panel("Events");
  await person.button("Filter").click();
  await person.page.getByRole("textbox", { name: "Search events" }).fill("became primary");
  await person.card.getByText("3 matches in the whole run").waitFor();
  for (const view of [1, 2]) {
    const row = person.log.getByRole("button", { name: `became primary of view ${view}` });
    await row.click();
    await person.button("Go to this event").click();
    await person.at(Math.round(100 * Number.parseFloat(await row.innerText())));
  }
  await person.close();
});
