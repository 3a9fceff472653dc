/**
 * Everything by keyboard alone: Tab, arrows, Enter, and the page's keys. It must never touch the mouse.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const RUNNING = `v=1&seed=7&${QUICK}&at=204`;

/**
 * Presses keys, and checks the act that comes of them.
 * @param {Person} person
 * @param {string[]} keys
 * @param {string} act
 */
async function assertKeysAct(person, keys, act) {
  const before = (await person.place()).acts.join("_");
  for (const key of keys) await person.page.keyboard.press(key);
  const last = await person.lastAct(before);
  assert.equal(last, act);
  await person.idle();
}

/**
 * Goes on with Tab until something has the focus.
 * @param {Person} person
 * @param {RegExp} name
 */
async function tabTo(person, name) {
  for (let presses = 0; presses < 120; presses += 1) {
    await person.page.keyboard.press("Tab");
    const focused = await focusedName(person);
    if (name.test(focused)) return;
  }
  assert.fail(`Tab never came to ${name}`);
}

/**
 * @param {Person} person
 * @returns {Promise<string>} the name of what has the focus
 */
function focusedName(person) {
  return person.page.evaluate(() => {
    let element = document.activeElement;
    while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
    return element?.getAttribute("aria-label") ?? element?.textContent?.trim() ?? "";
  });
}

test("crash, restart, cut and heal by the page's keys", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  await assertKeysAct(person, ["1", "c"], "205.crash.0");
  await person.replica(0, "crashed").waitFor();
  await assertKeysAct(person, ["c"], "205.restart.0");
  await assertKeysAct(person, ["Escape", "1", "Shift+Digit2", "x"], "205.cut.01-2");
  await person.button("Rejoin: R2 cut off").waitFor();
  await assertKeysAct(person, ["h"], "205.heal");
  await person.link(0, 2, "$").waitFor();
  await person.close();
});

test("crash, cut, clog and heal by Tab and Enter", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  await tabTo(person, /^Replica 0, primary/);
  await person.page.keyboard.press("Enter");
  await person.loaded();
  await tabTo(person, /^Crash replica 0$/);
  await assertKeysAct(person, ["Enter"], "205.crash.0");
  await poll(() => focusedName(person), "the focus stays on the button").toBe("Restart replica 0");
  await assertKeysAct(person, ["Space"], "205.restart.0");

  await person.page.keyboard.press("Escape");
  await person.page.locator("body").evaluate(() => {
    let element = document.activeElement;
    while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
    /** @type {HTMLElement | null} */ (element)?.blur();
  });
  await tabTo(person, /^Link R0–R2$/);
  await person.page.keyboard.press("Enter");
  await person.loaded();
  await tabTo(person, /^Cut R0–R2$/);
  await assertKeysAct(person, ["Enter"], "205.cut.0-2");
  await tabTo(person, /^More…$/);
  await person.page.keyboard.press("Enter");
  await tabTo(person, /^Clog R0 → R2$/);
  await assertKeysAct(person, ["Enter"], "205.clog.0to2.100");
  await tabTo(person, /^Heal$/);
  await assertKeysAct(person, ["Enter"], "205.heal");
  await person.close();
});

test("an armed tool takes the focus to its targets and gives it back", async () => {
  const person = await Person.shared(site);
  await person.open(`${RUNNING}&replicas=5`);
  const { keyboard } = person.page;
  await tabTo(person, /^Crash$/);
  await keyboard.press("Enter");
  await poll(() => focusedName(person)).toMatch(/^Replica 0, primary/);
  await keyboard.press("Escape");
  await poll(() => focusedName(person)).toBe("Crash");
  await assertKeysAct(person, ["Enter", "Enter"], "205.crash.0");
  for (const key of ["Tab", "Enter", "Enter", "Tab", "Enter"]) await keyboard.press(key);
  await tabTo(person, /^Apply partition$/);
  await assertKeysAct(person, ["Enter"], "205.cut.01-234");
  await poll(() => focusedName(person)).toBe("Partition");
  await assertKeysAct(person, ["Tab", "Enter", "3", "4"], "205.clog.3to2.100");
  await tabTo(person, /^Make one-way$/);
  await assertKeysAct(person, ["Enter"], "205.mute.234-01");
  await poll(() => focusedName(person)).toBe("Reverse");
  await person.close();
});

test("play, step, scrub, go back and return to live", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  const live = await person.place();
  for (const [key, arrives] of /** @type {const} */ ([
    ["ArrowRight", /at=\d+\.1&/],
    ["ArrowLeft", /at=20\d\.\d+&/],
    ["Shift+ArrowLeft", /at=10\d&/],
    ["Home", /at=0&/],
    ["End", /at=\d+\.1&/],
    ["Home", /at=0&/],
    ["l", /at=\d+\.1&/],
    ["Shift+ArrowRight", /at=30\d&/],
  ])) {
    const { link } = await person.place();
    await person.page.keyboard.press(key);
    await person.elsewhere(link);
    await poll(async () => (await person.place()).link, key).toMatch(arrives);
  }
  await poll(async () => (await person.place()).tick).toBeGreaterThan(live.tick);

  await tabTo(person, /^Timeline$/);
  for (const key of ["ArrowLeft", "PageDown", "Home", "ArrowRight", "PageUp", "End"]) {
    const { link } = await person.place();
    await person.page.keyboard.press(key);
    await person.elsewhere(link);
  }

  await person.page.keyboard.press("Shift+ArrowLeft");
  await person.button("Return to live").waitFor();
  for (const key of ["3", "c"]) await person.page.keyboard.press(key);
  await poll(async () => (await person.place()).acts.join()).toMatch(/\.crash\.2$/);
  await person.page.getByRole("group", { name: "Other branches" }).getByRole("button", { name: /^Go to branch/ }).waitFor();

  const paces = ["0.05×", "0.1×", "0.05×", "0.02×", "0.05×", "0.1×"];
  for (const [index, key] of ["]", ".", "[", ",", "]", "."].entries()) {
    await person.page.keyboard.press(key);
    await expect(person.speed).toHaveValue(paces[index]);
  }
  const { tick } = await person.place();
  await person.page.keyboard.press("Space");
  await person.page.waitForFunction((from) => /** @type {any} */ (document.querySelector("vsr-app")).tick > from, tick);
  await person.page.keyboard.press("Space");
  await person.button("Play").waitFor();
  await person.close();
});

test("the log is one stop for Tab, and arrows go through its rows", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  await person.timelineMenu("As a list", (control) => control.press("Enter"));
  await person.page.getByRole("tab", { name: "On the timeline" }).press("ArrowRight");
  await tabTo(person, /^Event log$/);
  const tickOf = async () => Math.round(100 * Number.parseFloat(await focusedName(person)));
  await person.page.keyboard.press("ArrowUp");
  await poll(tickOf).toBeGreaterThan(190);
  let last = await tickOf();
  for (let row = 0; row < 30; row += 1) {
    await person.page.keyboard.press("ArrowUp");
    const tick = await tickOf();
    assert.ok(tick <= last, `${tick} after ${last}`);
    last = tick;
  }
  await poll(tickOf).toBeLessThan(190);
  last = await tickOf();
  await person.page.keyboard.press("ArrowDown");
  await person.idle();
  await poll(tickOf).toBeGreaterThanOrEqual(last);
  await person.page.keyboard.press("Enter");
  await person.button("Go to this event").waitFor();
  await person.page.keyboard.press("Enter");
  await tabTo(person, /^Event log$/);
  await person.page.keyboard.press("Tab");
  await person.idle();
  await poll(() => focusedName(person)).not.toMatch(/^\d+/);
  await person.close();
});

test("a row of the log keeps the focus when earlier rows load above it", async () => {
  const person = await Person.clocked(site, { reducedMotion: "reduce" });
  const { page } = person;
  await person.open(RUNNING, "?panels=events");
  const log = page.getByRole("region", { name: "Event log" });
  while ((await log.locator("li").count()) === 0) await page.clock.runFor(10);
  const heightOfRows = () => log.locator("ol").evaluate((list) => list.offsetHeight);
  await log.press("ArrowUp");
  await page.keyboard.press("ArrowUp");
  await poll(() => focusedName(person)).toMatch(/^\d+/);
  const [focused, height] = [await focusedName(person), await heightOfRows()];
  await page.clock.runFor(2000);
  await poll(heightOfRows, "earlier rows have loaded").toBeGreaterThan(height);
  await poll(() => focusedName(person)).toBe(focused);
  await person.close();
});

test("Share works by keyboard, and shortcuts leave fields and buttons their keys and can be switched off", async () => {
  const person = await Person.shared(site);
  await person.page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await person.open(RUNNING);
  await tabTo(person, /^Share$/);
  await person.page.keyboard.press("Enter");
  const share = person.page.getByRole("dialog", { name: "Share this run" });
  await share.waitFor();
  await poll(() => focusedName(person)).toBe("Copy URL");
  await person.page.keyboard.press("Enter");
  await share.getByText("Copied.").waitFor();
  await person.page.keyboard.press("Escape");
  await share.waitFor({ state: "hidden" });
  await poll(() => focusedName(person)).toBe("Share");

  await person.page.keyboard.press("1");
  await person.panel("Runs and branches");
  const field = person.page.getByRole("textbox", { name: "URL or command line" });
  await field.focus();
  await person.page.keyboard.type("c x h l 12");
  await expect(field).toHaveValue("c x h l 12");
  await poll(() => person.place()).toMatchObject({ acts: [] });

  await person.button("Menu").press("Space");
  await person.button("Help").focus();
  await person.page.keyboard.press("Space");
  const dialog = person.page.getByRole("dialog", { name: "Keyboard shortcuts and legend" });
  await dialog.getByRole("checkbox", { name: "Enable keyboard shortcuts" }).focus();
  await person.page.keyboard.press("Space");
  await person.page.keyboard.press("Escape");
  await dialog.waitFor({ state: "hidden" });
  await person.page.keyboard.press("c");
  await person.page.keyboard.press("h");
  await poll(() => person.place()).toMatchObject({ acts: [] });
  await person.page.keyboard.press("?");
  await dialog.waitFor();
  await person.close();
});
