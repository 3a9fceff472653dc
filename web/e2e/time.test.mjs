/**
 * Time travel: stepping by event, scrubbing, branches. Wherever the page stands, its hash is that of a fresh replay of its
 * link in an engine that never went back. It must never compare the page with itself alone.
 */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../test/soak.mjs";
import { eventually, expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK, replayer } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
/** @type {(link: string) => string} */
let replay;
before(async () => {
  site = await openSite();
  replay = await replayer();
});
after(() => site?.close());

const LONG = `v=1&seed=11&replicas=5&clients=3&faults=heavy&crash=0.003&restart=0.02&${QUICK.replace(/load=[^&]*|delay[^&]*/g, "").replace(/&+/g, "&").replace(/^&/, "")}&load=0.1&at=3000`;

/** @param {Person} person */
async function isAsReplayed(person) {
  const place = await person.place();
  assert.equal(place.hash, replay(place.link), `the hash at tick ${place.tick}`);
  return place;
}

/**
 * Presses on the timeline's axis, where no mark takes the press.
 * @param {Person} person
 * @param {number} part of its width
 */
async function scrub(person, part) {
  const { link } = await person.place();
  const box = await boxOf(person.timeline);
  await person.timeline.click({ position: { x: Math.round(box.width * part), y: box.height - 25 } });
  await person.elsewhere(link);
}

/** @param {import("playwright-core").Locator} element */
function boxOf(element) {
  return eventually(async () => {
    const box = await element.boundingBox();
    assert.ok(box);
    return box;
  });
}

test("the step buttons move by one event, and a row of the log leads to just after its event", async () => {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  await person.open("v=1&seed=7&load=0&act=1.warm.1_101.write.c0&at=108");
  await person.listEvents("replication");
  const row = person.log.getByRole("button", { name: /R\d appended op 3 to its log$/ }).last();
  const { link } = await person.place();
  await row.click();
  await person.button("Go to this event").click();
  await person.elsewhere(link);
  for (const id of [0, 1, 2]) await person.logOf(id, "op 2 of [^;]*committed; op 3 of [^;]*(in memory|on disk)$").waitFor();
  await row.waitFor();
  const atEvent = await isAsReplayed(person);

  await person.button("Step one event").click();
  await person.elsewhere(atEvent.link);
  await person.button("One event back").click();
  await poll(() => person.place()).toEqual(atEvent);
  await person.listEvents("packets");
  await expect(person.log.getByTitle(/^Replica \d received from [RC]\d: /).first()).toBeAttached();
  await person.close();
});

sweep("clicks, keys and drags on the timeline seek, and the logs follow", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(LONG);
  const end = await isAsReplayed(person);
  await person.timelineMenu("Whole run");
  await scrub(person, 0.5);
  const { tick } = await isAsReplayed(person);
  assert.ok(Math.abs(tick - end.tick / 2) < 30, `tick ${tick}`);
  await person.timeline.focus();
  for (const key of ["ArrowLeft", "ArrowRight", "PageDown", "PageUp", "End", "Home"]) {
    const { link } = await person.place();
    await page.keyboard.press(key);
    await person.elsewhere(link);
    await isAsReplayed(person);
  }
  await person.button("Return to live").click();
  await poll(() => person.place()).toEqual(end);
  await expect(person.button("Return to live")).toHaveCount(0);

  const box = await boxOf(person.timeline);
  const y = box.y + box.height / 2;
  await page.mouse.move(box.x + box.width * 0.9, y);
  await page.mouse.down();
  await page.mouse.move(box.x + box.width * 0.2, y, { steps: sized(10, 30) });
  await expect(page.locator("html")).toHaveCSS("user-select", "none");
  await page.mouse.up();
  await expect(page.locator("html")).toHaveCSS("user-select", "auto");
  await page.mouse.move(0, 0);
  await poll(async () => (await person.place()).tick).toBeLessThan(1000);
  await person.view("Logs");
  const { link } = await person.place();
  const logs = await person.logsDrawing.textContent();
  assert.ok(logs?.trim());
  // Only a page load replays the same run in a new engine.
  await person.leave();
  await person.open(link);
  await page.getByText("verified", { exact: true }).waitFor();
  await person.view("Logs");
  await poll(() => person.logsDrawing.textContent()).toBe(logs);
  await person.close();
});

test("the timeline of an opened link is painted with every view that led", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&act=300.crash.0_500.restart.0_600.crash.1&at=900`);
  await expect(person.timeline.getByText(/^(primary, )?view \d+$/)).toHaveText([/view 0$/, /view 1$/, /view 2$/]);
  // The steps of What happened come from a replay beside the command queue.
  await person.timeline.locator(".followed").first().waitFor();
  await person.idle();
  const before = await person.timeline.innerHTML();
  await person.page.keyboard.press("Home");
  await person.at(0);
  await person.page.keyboard.press("End");
  await person.at(900);
  await poll(() => person.timeline.innerHTML(), "going there again paints nothing else").toBe(before);
  await person.close();
});

test("acting in the past starts a branch, and Undo, Redo and the branch's rail switch between the two", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&act=300.crash.0&at=500`);
  const old = await person.place();
  await scrub(person, 0.4);
  await person.button("Return to live").waitFor();
  await person.page.getByText("Acting here forks the run.").waitFor();
  const { tick } = await person.place();
  await person.replica(2).click();
  await person.button("Crash replica 2").click();
  await poll(() => person.place()).toMatchObject({ acts: [`${tick + 1}.crash.2`] });
  await person.replica(2, "crashed").waitFor();
  const fork = await isAsReplayed(person);

  await person.button("Undo: crash R2").click();
  await person.at(tick);
  await person.replica(2, "backup").waitFor();
  await person.button("Redo").click();
  await poll(() => person.place()).toEqual(fork);

  const rail = person.page.getByRole("group", { name: "Other branches" }).getByRole("button", { name: /^Go to branch/ });
  await rail.click();
  await poll(() => person.place()).toEqual(old);
  await person.replica(0, "crashed").waitFor();
  await rail.click();
  await poll(() => person.place()).toEqual(fork);
  await person.replica(2, "crashed").waitFor();
  await person.close();
});

test("a link shows the place that it names, and nothing before", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    /** @type {Set<string>} */
    const seen = new Set();
    const look = () => {
      requestAnimationFrame(look);
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      const page = document.querySelector("vsr-page")?.shadowRoot?.querySelector("vsr-free-play")?.shadowRoot;
      const where = page?.querySelector("vsr-playback")?.shadowRoot?.querySelector(".clock")?.textContent;
      if (app?.runHash) seen.add(String(app.tick));
      if (where) seen.add(String(Math.round(100 * Number.parseFloat(where))));
    };
    requestAnimationFrame(look);
    Object.assign(window, { seen });
  });
  await person.open(LONG);
  const seen = () => person.page.evaluate(() => [.../** @type {any} */ (window).seen]);
  await poll(seen).toEqual(["3000"]);
  await person.page.evaluate((hash) => {
    location.hash = hash;
  }, LONG.replace("seed=11", "seed=12").replace("at=3000", "at=2000"));
  await person.at(2000);
  await poll(seen).toEqual(["3000", "2000"]);
  await isAsReplayed(person);
  await person.close();
});

test("a way that would take hours can be ended, and the tick reached is kept", async () => {
  const person = await Person.calm(site);
  const far = `v=1&seed=7&${QUICK}&at=1000000000`;
  await person.page.goto(`${site.url}#${far}`);
  const stop = person.button("Stop here");
  await person.page.getByRole("heading", { name: /^Replaying to 10000000\.00 s$/ }).waitFor();
  await expect(person.timeline, "nothing is shown yet").toHaveCount(0);
  await stop.click();
  await person.stands();
  const { tick } = await isAsReplayed(person);
  assert.ok(tick > 0 && tick < 1_000_000_000, `stands at tick ${tick}`);
  await expect(stop).toHaveCount(0);
  const written = await person.write();
  assert.match(written, new RegExp(`^${tick + 1}\\.send`));

  await person.page.evaluate((hash) => {
    location.hash = hash;
  }, far.replace("seed=7", "seed=8"));
  await stop.waitFor();
  await stop.press("Enter");
  await person.stands();
  await poll(async () => (await person.place()).link).toMatch(/seed=8&/);
  await isAsReplayed(person);
  await person.close();
});

test("who scrolls up the log reads on where it began, and what was in sight stays there", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=211&clients=8&load=1&at=3000");
  await person.listEvents();
  /** @returns {Promise<number>} the tick of the highest row in sight */
  const highest = () =>
    person.log.evaluate((log) => {
      const { top } = log.getBoundingClientRect();
      const rows = [...log.querySelectorAll("button")].filter((row) => row.getBoundingClientRect().top >= top);
      return Math.round(100 * Number.parseFloat(rows[0]?.querySelector(".t")?.textContent ?? ""));
    });
  let tick = 3000;
  while (tick > 2000) {
    await person.log.evaluate((log) => log.scrollTo({ top: 30 }));
    await poll(() => person.log.evaluate((log) => log.scrollTop)).toBeGreaterThan(1000);
    const before = tick;
    tick = await eventually(async () => {
      const top = await highest();
      assert.ok(top < before && top > before - 300, `from ${before} to ${top}`);
      return top;
    });
  }
  await person.close();
});

test("earlier rows load after a scroll to the top in the same frame as the log's jump to its end", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    const { get, set } = Object.getOwnPropertyDescriptor(Element.prototype, "scrollTop");
    Object.defineProperty(Element.prototype, "scrollTop", {
      get,
      set(top) {
        const isFirstJump = this.ariaLabel === "Event log" && top > 2000 && !window.heightAtJump;
        if (isFirstJump) window.heightAtJump = this.scrollHeight;
        set.call(this, isFirstJump ? get.call(this) + 30 : top);
      },
    });
  });
  await person.open("v=1&seed=211&clients=8&load=1&at=3000", "?panels=events");
  await poll(() => person.log.evaluate((log) => log.scrollHeight > window.heightAtJump)).toBe(true);
  await person.close();
});

test("a phone keeps fewer checkpoints than a desktop", async () => {
  const phone = await Person.calm(site, { viewport: { width: 844, height: 390 }, hasTouch: true, isMobile: true });
  for (const [person, mebibytes] of [[await Person.calm(site), 192], [phone, 16]]) {
    await person.page.addInitScript(() => Object.defineProperty(navigator, "deviceMemory", { value: 8 }));
    await person.open("v=1&at=10");
    await poll(() => person.page.locator("vsr-app").evaluate((app) => app.footprint.budget)).toBe(mebibytes << 20);
    await person.close();
  }
});
