/**
 * What axe finds in the rarer states of the page: damaged disks, a violation, many groups. It must never excuse a rule.
 */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../test/soak.mjs";
import { COLOURS, isClean, NAMES, PANELS } from "./axe.mjs";
import { eventually, expect } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** With a rotten, a lost and a misplaced op, a disk that lies and a slow one, and a clock that is ahead. */
const DISKS =
  "v=1&seed=7&load=0&slots=32&do=1.warm.6&act=200.corrupt.1.op5.prepare_201.punch.1.op3_202.misdirect.2.op6.op7_203.lie.2_204.slow.0.20_205.skew.0.500&at=230";
/** The longest log wins: a rule is out, and what a client was told is lost. */
const VIOLATED = "v=1&story=a1&mutations=M06&at=1640";
const GROUPS = `v=1&seed=7&partitions=8&${QUICK}&at=204`;
const WIDE = { width: 1440, height: 900 };

/**
 * @param {{ width: number, height: number }} viewport
 * @param {{ colorScheme?: "dark", forcedColors?: "active" }} [media]
 */
async function sharedWith(viewport, media) {
  const person = await Person.shared(site);
  await person.page.setViewportSize(viewport);
  await person.page.emulateMedia({ colorScheme: "light", forcedColors: "none", ...media });
  return person;
}

for (const [form, viewport] of [["wide", WIDE], ...sized([], [["narrow", { width: 390, height: 844 }]])]) {
  sweep(`axe finds nothing serious in damaged disks, a violation and many groups, on the ${form} page`, async () => {
    const person = await sharedWith(viewport);
    await person.open(GROUPS);
    await isClean(person, "many groups", { part: "main" });
    await person.visit(VIOLATED);
    await person.panel("Invariants");
    await isClean(person, "a violation", { part: "main" });
    await person.visit(DISKS);
    await person.page.keyboard.press("2");
    await person.button("All fields").click();
    await person.button("Show WAL and superblock").click();
    await person.page.locator("vsr-logs").getByRole("cell", { name: /R1.*corrupt/ }).first().waitFor();
    await isClean(person, "damaged disks", { part: "main" });
    await person.panel("Faults");
    await isClean(person, "what can be done to a disk", PANELS);
    await person.close();
  });
}

test("axe finds no weak colour in them on the dark page", async () => {
  const person = await sharedWith(WIDE, { colorScheme: "dark" });
  for (const [state, link] of Object.entries({ "many groups": GROUPS, "a violation": VIOLATED, "damaged disks": DISKS })) {
    await person.visit(link);
    await person.panel("Invariants");
    await expect(person.page.locator("html")).toHaveAttribute("data-theme", "dark");
    await isClean(person, state, { rules: COLOURS });
  }
  await person.close();
});

test("names contain their visible text, no heading level is skipped, and forced colours show what is pressed", async () => {
  const person = await sharedWith(WIDE, { forcedColors: "active" });
  await person.open(`v=1&seed=7&${QUICK}&act=300.clog.1to2.0&at=340`);
  await person.view("Charts");
  for (const tab of ["Events", "Cluster as a list"]) {
    await person.panel(tab);
    await isClean(person, tab, { rules: NAMES });
  }
  await person.button("Menu").click();
  const background = (/** @type {string} */ name) => person.button(name).evaluate((button) => getComputedStyle(button).backgroundColor);
  await eventually(async () => {
    assert.notEqual(await background("System"), await background("Light"));
  });
  await person.close();
});

test("a log of which a lesson draws no entry is not called empty", async () => {
  const person = await sharedWith(WIDE);
  await person.open("v=1&story=when-to-reply");
  await person.logOf(0, "no entries shown").waitFor();
  await person.close();
});
