/** The timeline: the path from an outage to a poll, zooming and panning, its URL, and its place under the cluster. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const RUN = "v=1&seed=4&load=0.1&act=200.crash.0_900.restart.0";
const DESKTOP = { viewport: { width: 1440, height: 900 } };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const OUTAGE = /no reply/i;
const CHOICE = /chooses the log$|R1 merged the logs/;

const marks = ({ page }) => page.getByRole("listbox", { name: "Marks on the lanes" });
const hasQuery = ({ page }, key, value) => page.waitForURL((url) => url.searchParams.get(key) === value);

async function atLevel(person, name) {
  await person.page.getByRole("region", { name, exact: true }).waitFor();
  await person.idle();
}

/** Waits for the lanes to be drawn at their present size. */
async function centreOf(locator) {
  await locator.page().evaluate(async () => {
    for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  });
  return eventually(async () => {
    const { x, y, width, height } = await locator.boundingBox();
    return [x + width / 2, y + height / 2];
  });
}

const visitors = new Map();

/** One page for each kind of screen. It stays open, so a test checks its complaints instead of closing it. */
async function visitorWith(options) {
  if (!visitors.has(options)) visitors.set(options, await Person.calm(site, options));
  return visitors.get(options);
}

const label = ({ page }, text) => page.locator("vsr-timeline .drawing").getByText(text).first();

/** How each visitor presses a mark and a button. */
const WAYS = {
  mouse: {
    options: DESKTOP,
    mark: async (person, text) => person.page.mouse.click(...(await centreOf(label(person, text)))),
    button: (button) => button.click(),
  },
  touch: {
    options: PHONE,
    mark: async (person, text) => person.page.touchscreen.tap(...(await centreOf(label(person, text)))),
    button: (button) => button.tap(),
  },
  keyboard: {
    options: DESKTOP,
    async mark(person, text) {
      await marks(person).press("Home");
      for (let keys = 0; !text.test(await marks(person).getByRole("option").innerText()); keys += 1) {
        assert.ok(keys < 10, `${text} is too many keys away`);
        await person.page.keyboard.press("ArrowDown");
      }
      await person.page.keyboard.press("Enter");
    },
    button: (button) => button.press("Enter"),
  },
  list: {
    options: PHONE,
    async mark(person, name) {
      await person.timelineMenu("As a list", (control) => control.press("Enter"));
      await isClean(person, `the list with ${name}`);
      await person.card.getByRole("button", { name }).first().press("Enter");
    },
    button: (button) => button.press("Enter"),
  },
};

for (const [name, { options, mark, button }] of Object.entries(WAYS).slice(sized(1, 0))) {
  sweep(`by ${name}, two presses lead from an outage to its messages, and two more to the poll`, async () => {
    const person = await visitorWith(options);
    await person.visit(`${RUN}&at=1000`);
    await person.openTimeline();
    await mark(person, OUTAGE);
    await button(person.button("Show messages"));
    await atLevel(person, "Messages");
    await mark(person, CHOICE);
    const marked = person.replica(1).and(person.page.locator("[aria-pressed=true]"));
    await marked.waitFor();
    await button(person.button("Show tasks"));
    await atLevel(person, "Tasks");
    await person.page.locator("vsr-poll-card").getByText(CHOICE).first().waitFor();
    for (const part of [marked, marks(person), person.button("Play")]) {
      await eventually(async () => {
        const [, y] = await centreOf(part);
        assert.ok(y > 0 && y < options.viewport.height, `${part} is in view`);
      });
    }
    assert.deepEqual(person.complaints, []);
  });
}

test("the URL keeps the level and the range, through a reload, Back and Share", async () => {
  const person = await Person.calm(site, DESKTOP);
  const { page } = person;
  await person.open(`${RUN}&at=730`, "?view=messages&range=650-730");
  await person.timelineMenu("Zoom in");
  await hasQuery(person, "range", "690-730");
  const isRestored = async () => {
    await atLevel(person, "Messages");
    await label(person, CHOICE).waitFor();
    await marks(person).press("-");
    await hasQuery(person, "range", "650-730");
    await marks(person).press("+");
    await hasQuery(person, "range", "690-730");
  };
  await page.reload();
  await isRestored();
  await person.goTo("Find bugs");
  await hasQuery(person, "range", null);
  await page.goBack();
  await isRestored();
  await expect((await person.share()).getByRole("textbox").first()).toHaveValue(/view=messages&range=690-730/);
  await page.keyboard.press("Escape");
  for (const query of ["?view=messages&range=9-x", "?view=executor&range=0-999999999", "?range=5000-6000"]) {
    // The page opens a history entry as it opens its first URL, without the cost of a load.
    await page.evaluate((url) => {
      history.pushState(null, "", url);
      dispatchEvent(new PopStateEvent("popstate"));
    }, `${query}#${RUN}&at=730`);
    await person.idle();
    await label(person, "R1").waitFor();
  }
  await person.close();
});

test("a drag pans, a pinch or a double press changes the level, and the grip changes the height", async () => {
  const person = await Person.calm(site, { ...DESKTOP, hasTouch: true });
  const { page } = person;
  const drag = async (locator, dx, dy) => {
    const [x, y] = await centreOf(locator);
    await page.mouse.move(x, y);
    await page.mouse.down();
    await page.mouse.move(x + dx, y + dy, { steps: 2 });
    await page.mouse.up();
  };
  await person.open(`${RUN}&at=1000`, "?view=messages&range=700-706");
  const { width } = await person.timeline.boundingBox();
  await drag(marks(person), -0.32 * width, 0);
  await hasQuery(person, "range", "702-708");
  await poll(() => person.place(), "panning leaves the playhead alone").toMatchObject({ tick: 1000 });
  await drag(page.locator("vsr-run-bar .window"), width / 100, 0);
  await hasQuery(person, "range", "712-718");

  const input = await page.context().newCDPSession(page);
  const [x, y] = await centreOf(marks(person));
  for (const [type, spread] of Object.entries({ touchStart: [-40, 40], touchMove: [-40, 140], touchEnd: [] })) {
    await input.send("Input.dispatchTouchEvent", { type, touchPoints: spread.map((dx, id) => ({ x: x + dx, y, id })) });
  }
  await atLevel(person, "Tasks");

  await person.view("Overview");
  const [left, top] = await centreOf(label(person, OUTAGE));
  // One timestamp makes it a double press on a machine of any speed.
  const press = { x: left, y: top, button: "left", timestamp: Date.now() / 1000 };
  for (const type of ["mousePressed", "mouseReleased", "mousePressed", "mouseReleased"]) {
    await input.send("Input.dispatchMouseEvent", { type, ...press });
  }
  await atLevel(person, "Messages");
  await label(person, CHOICE).waitFor();

  const height = async () => (await page.locator("vsr-timeline").boundingBox()).height;
  const grip = page.getByRole("separator", { name: "Height of the timeline" });
  const before = await height();
  await drag(grip, 0, -80);
  await poll(async () => Math.abs((await height()) - before - 80)).toBeLessThan(2);
  await grip.press("ArrowDown");
  await poll(async () => Math.abs((await height()) - before - 35)).toBeLessThan(2);
  await person.close();
});

test("a fault tool brings the cluster back in place of Logs, until it has its target", async () => {
  const person = await visitorWith(DESKTOP);
  await person.visit("v=1&at=100");
  await person.view("Messages");
  await person.view("Logs");
  await expect(person.replica(1)).toHaveCount(0);
  await person.button("Crash").click();
  await person.replica(1).click();
  await poll(() => person.place()).toMatchObject({ acts: ["101.crash.1"] });
  await person.page.locator("vsr-logs").waitFor();
  assert.deepEqual(person.complaints, []);
});

test("a paused page sleeps at each level", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    const { setTimeout: uncounted } = window;
    window.pause = (ms) => new Promise((resolve) => uncounted(resolve, ms));
    window.wakeups = 0;
    for (const name of ["requestAnimationFrame", "setTimeout"]) {
      const original = window[name];
      window[name] = (...parameters) => ++window.wakeups && original(...parameters);
    }
  });
  const isAsleep = async () => {
    window.wakeups = 0;
    await window.pause(600);
    return window.wakeups === 0;
  };
  await person.open(`${RUN}&at=730`, "?panels=list");
  for (const name of ["Messages", "Tasks", "Charts"]) {
    await person.view(name);
    await poll(() => person.page.evaluate(isAsleep), `${name} never sleeps`).toBe(true);
  }
  await person.close();
});
