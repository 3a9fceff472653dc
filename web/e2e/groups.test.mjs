/**
 * Several groups in one cluster: which of them is shown, what stays the same whichever it is, and how many a run starts
 * with.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { expect, poll } from "./expect.mjs";
import { expectAct } from "./analysis/acts.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const TWO = `v=1&seed=7&partitions=2&${QUICK}&at=204`;

/**
 * @param {Person} person
 * @param {string} name
 */
function groupTab(person, name) {
  return person.page.getByRole("tablist", { name: "Shown group" }).getByRole("tab", { name: new RegExp(`^(topic )?${name}`) });
}

test("each group has a tab, a log and events, and choosing one survives a seek and changes no hash", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  const expectShown = (/** @type {string} */ name) => expect(groupTab(person, name)).toHaveAttribute("aria-selected", "true");
  const log = () => person.logsDrawing.textContent();
  await person.open(TWO);
  await person.view("Logs");
  const tabs = page.getByRole("tablist", { name: "Shown group" }).getByRole("tab");
  const names = async () => (await tabs.allInnerTexts()).map((name) => name.replace(/\s*view \d+$/, "").trim());
  await poll(names).toEqual(["metadata", "topic partition 0", "topic partition 1"]);
  await expectShown("partition 0");
  await person.logs.getByRole("cell", { name: /op \d+/ }).first().waitFor();
  const [before, firstLog] = [await person.place(), await log()];
  await groupTab(person, "partition 1").click();
  await poll(log).not.toBe(firstLog);
  await expectShown("partition 1");
  await poll(() => person.place(), "choosing what to look at changes nothing").toEqual(before);
  const secondLog = await log();
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("ArrowLeft");
  await expectShown("metadata");
  await page.keyboard.press("ArrowRight");
  await poll(log).toBe(firstLog);

  await groupTab(person, "partition 1").click();
  await person.timeline.press("Home");
  await person.at(0);
  await person.idle();
  await expectShown("partition 1");
  await person.timeline.press("End");
  await person.at(204);
  await poll(() => person.place()).toEqual(before);
  await expectShown("partition 1");
  await poll(log).toBe(secondLog);

  await groupTab(person, "partition 0").click();
  await person.listEvents();
  await person.log.getByRole("listitem").first().waitFor();
  const others = person.log.getByText(/^(partition 1|metadata): $/);
  await expect(others).toHaveCount(0);
  await person.button("Filter").click();
  await person.button("other groups").click();
  await others.first().waitFor();
  await person.close();
});

test("what is done to a log is done to that of the shown group", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(`v=1&seed=7&partitions=2&${QUICK.replace("load=0.2", "load=0")}&at=204`);
  const first = await person.write();
  assert.equal(first, "205.send.c0.hello");
  await person.view("Logs");
  await groupTab(person, "partition 1").click();
  const second = await person.write();
  assert.equal(second, "205.send.c0.hello.g1");
  await person.seconds(1);
  await page.getByRole("row", { name: /^R0,/ }).getByRole("cell", { name: /^op 1 of view 0/ }).waitFor();
  await page.getByRole("rowheader", { name: /^R1, backup/ }).click();
  await person.allFaults();
  await expectAct(person, person.button("Corrupt an op"), /\.corrupt\.1\.op\d+\.prepare\.g1$/);
  await page.getByRole("cell", { name: /damaged on disk/ }).waitFor();
  await groupTab(person, "partition 0").click();
  await page.getByRole("cell", { name: /damaged on disk/ }).waitFor({ state: "detached" });
  await person.close();
});

test("a run starts with the partitions, shards, durability, logins and request mix that are chosen", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(TWO);
  await person.panel("Settings");
  await page.getByRole("searchbox").fill("plane");
  await page.getByRole("combobox", { name: "Request mix" }).selectOption("metadata");
  await poll(() => person.place()).toMatchObject({ acts: ["205.set.plane.metadata"] });
  await (await person.setting("Durability")).selectOption("replicated");
  await page.getByRole("searchbox").fill("shell");
  await person.card.getByRole("combobox").first().selectOption("yes");
  await (await person.setting("Shards")).fill("2");
  const field = await person.setting("Topic partitions");
  await field.fill("3");
  await field.press("Enter");
  const settings = ["partitions=3", "shards=2", "durability=replicated", "shell=1", "plane=metadata"];
  await poll(async () => (await person.place()).link.split("&")).toEqual(expect.arrayContaining(settings));
  await groupTab(person, "partition 2").waitFor();
  await person.close();
});
