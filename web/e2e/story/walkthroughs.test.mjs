/** Lessons 2 and 3, with the fault tools in place of the cards' buttons. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const cardOf = (person) => person.page.getByRole("article", { name: "Story" });
const heading = (person, name) => cardOf(person).getByRole("heading", { name, exact: true });
const button = (person, name) => cardOf(person).getByRole("button", { name, exact: true });
const tool = (person, name) => person.page.getByRole("group", { name: "Fault tools" }).getByRole("button", { name });

/** At a fixed, high speed, a frame would pass several outcomes unless playback stopped at them. */
async function openTask(id, title, options) {
  const person = await Person.calm(site, options);
  await person.open(`v=1&story=${id}&at=70`, "?speed=8");
  await heading(person, title).waitFor();
  return person;
}

/** Uses each control of a step, then waits for the step's title. */
async function follow(person, use, steps) {
  const length = await person.steps.getAttribute("max");
  for (const [title, ...controls] of steps) {
    for (const control of controls) await use(typeof control === "string" ? button(person, control) : control);
    await heading(person, title).waitFor();
    await person.button("Play").waitFor();
    const max = await person.steps.getAttribute("max");
    assert.equal(max, length, `the slider keeps its length at: ${title}`);
  }
}

test("by touch, Partition and Heal lead to the truncation, which waits to be read", async () => {
  const task = "Cut off R0 and C0";
  const person = await openTask("split-it", task, { viewport: { width: 390, height: 844 }, hasTouch: true });
  await tool(person, "Partition").tap();
  await eventually(async () => {
    const instruction = await cardOf(person).locator(".words").boundingBox();
    const builder = await person.page.getByRole("group", { name: "Partition builder" }).boundingBox();
    assert.ok(instruction.y + instruction.height <= builder.y, "the builder leaves the instruction in view");
  });
  await follow(person, (control) => control.tap(), [
    ["R0 still acts as primary", person.replica(0), person.button(/^Client 0/), person.button("Apply partition")],
    ["R0 cannot commit “pear”", "Write “pear”"],
    ["Now there are two primaries", "Next"],
    ["Only the majority commits", "Write “plum”"],
    ["R0 truncates “pear”", tool(person, "Heal"), person.button("Play")],
    ["C0 retries “pear”", "Next"],
    ["R0 truncates “pear”", "Back"],
    ["C0 retries “pear”", "Next"],
    ["Both writes are committed", "Next"],
  ]);
  await button(person, /^Next lesson/).waitFor();
  await person.close();
});

test("by keyboard, a wrong fault can be taken back, and clogs last until Heal, also across a reload", async () => {
  const task = "Clog the link from R0 to R1";
  const person = await openTask("clog-it", task);
  const press = (control) => control.press("Enter");
  await follow(person, press, [
    ["R0 has a majority", tool(person, "Crash"), person.replica(2)],
    [task, "Try again"],
    ["R1 cannot hear R0", tool(person, "Clog"), person.replica(0), person.replica(1)],
    // The card's button must disarm the tool, or the next press of Clog would.
    ["One clog stops nothing", tool(person, "Clog"), "Write “pear”"],
    ["Both links are clogged", tool(person, "Clog"), person.link(0, 2)],
  ]);
  await person.page.waitForURL(/clog\.0to1\.0_.*clog\.0to2\.0_/);
  await person.page.reload();
  await follow(person, press, [
    ["“plum” is stuck on R0", "Write “plum”"],
    ["The backups start a view change", "Next"],
    ["Two clogs replaced the primary", "Next"],
    ["The late messages are refused", tool(person, "Heal")],
    ["Late messages did no harm", "Next"],
  ]);
  await button(person, /^Next lesson/).waitFor();
  await person.close();
});
