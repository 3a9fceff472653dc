/**
 * Several groups in one cluster: which of them is shown, what stays the same whichever it is, and how many a run starts
 * with. It must never ask the engine directly, but for which keys its links take.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openSite } from "./harness.mjs";
import { engine, Person, QUICK } from "./person.mjs";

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

test("each group has a tab, and the shown one its log, while the run stays the same", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(TWO);
  await person.view("Logs");
  const names = await page.getByRole("tablist", { name: "Shown group" }).getByRole("tab").allInnerTexts();
  assert.deepEqual(names.map((name) => name.replace(/\s*view \d+$/, "").trim()), ["metadata", "topic partition 0", "topic partition 1"]);
  assert.equal(await groupTab(person, "partition 0").getAttribute("aria-selected"), "true");
  const before = await person.place();
  const log = await person.logsDrawing.textContent();
  await groupTab(person, "partition 1").click();
  await page.waitForFunction(([drawing, known]) => drawing.textContent !== known, [await person.logsDrawing.elementHandle(), log]);
  assert.equal(await groupTab(person, "partition 1").getAttribute("aria-selected"), "true");
  assert.deepEqual(await person.place(), before, "choosing what to look at changes nothing");
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("ArrowLeft");
  assert.equal(await groupTab(person, "metadata").getAttribute("aria-selected"), "true");
  await page.keyboard.press("ArrowRight");
  await page.waitForFunction(([drawing, known]) => drawing.textContent === known, [await person.logsDrawing.elementHandle(), log]);
  await person.close();
});

test("the shown group stays shown in the past and back, and its hashes too", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(TWO);
  await person.view("Logs");
  await groupTab(person, "partition 1").click();
  const [before, log] = [await person.place(), await person.logsDrawing.textContent()];
  await page.locator("body").press("Home");
  await person.at(0);
  assert.equal(await groupTab(person, "partition 1").getAttribute("aria-selected"), "true");
  await page.locator("body").press("End");
  await person.at(204);
  assert.equal(await groupTab(person, "partition 1").getAttribute("aria-selected"), "true");
  assert.deepEqual(await person.place(), before);
  // It follows a moment after the stage.
  await page.waitForFunction(({ table, text }) => table?.textContent === text, { table: await person.logsDrawing.elementHandle(), text: log });
  await person.close();
});

test("what is done to a log is done to that of the shown group", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(`v=1&seed=7&partitions=2&${QUICK.replace("load=0.2", "load=0")}&at=204`);
  assert.equal(await person.write(), "205.send.c0.hello");
  await person.view("Logs");
  await groupTab(person, "partition 1").click();
  assert.equal(await person.write(), "205.send.c0.hello.g1");
  await person.seconds(1);
  await page.getByRole("row", { name: /^R0,/ }).getByRole("cell", { name: /^op 1 of view 0/ }).waitFor();
  await page.getByRole("rowheader", { name: /^R1, backup/ }).click();
  await person.allFaults();
  assert.match(await person.acts(person.button("Corrupt an op")), /\.corrupt\.1\.op\d+\.prepare\.g1$/);
  await page.getByRole("cell", { name: /damaged on disk/ }).waitFor();
  await groupTab(person, "partition 0").click();
  await page.getByRole("cell", { name: /damaged on disk/ }).waitFor({ state: "detached" });
  await person.close();
});

test("the log of events is that of the shown group, and of all on demand", async () => {
  const person = await Person.shared(site);
  await person.open(TWO);
  await person.listEvents();
  const others = person.log.getByText(/^(partition 1|metadata): $/);
  assert.equal(await others.count(), 0);
  await person.button("Filter").click();
  await person.button("other groups").click();
  await others.first().waitFor();
  await person.close();
});

test("a run starts with the partitions, shards, durability and logins that are chosen", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(TWO);
  const { link } = await person.place();
  await (await person.setting("Durability")).selectOption("replicated");
  await page.getByRole("searchbox").fill("shell");
  await person.card.getByRole("combobox").first().selectOption("yes");
  await (await person.setting("Shards")).fill("2");
  const field = await person.setting("Topic partitions");
  await field.fill("3");
  await field.press("Enter");
  await person.elsewhere(link);
  const started = (await person.place()).link;
  for (const setting of ["partitions=3", "shards=2", "durability=replicated", "shell=1"]) assert.ok(started.includes(`&${setting}&`), started);
  await groupTab(person, "partition 2").waitFor();
  await person.close();
});

test("the fields of a run that swarm drew have what it drew", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=7&faults=swarm&plane=metadata&at=2000");
  const { groups, shards } = new (await engine()).Playground("v=1&seed=7&faults=swarm&plane=metadata").frame();
  const field = async (/** @type {string} */ name) => (await person.setting(name)).inputValue();
  assert.deepEqual([await field("Topic partitions"), await field("Shards")], [`${groups.length - 1}`, `${shards.count}`]);
  await person.close();
});

test("clients ask of the plane that is chosen, at the start and on the way", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(TWO);
  await person.panel("Settings");
  await page.getByRole("searchbox").fill("plane");
  await page.getByRole("combobox", { name: "Request mix" }).selectOption("metadata");
  await person.lastAct("");
  await (await person.setting("Seed")).fill("8");
  const { link } = await person.place();
  await person.button("Start").click();
  await person.elsewhere(link);
  await person.stands();
  assert.ok((await person.place()).link.includes("&plane=metadata&"));
  await person.at(0);
  await person.seconds(3);
  await person.panel("Settings");
  const before = (await person.place()).acts.join("_");
  await (await person.setting("Request mix")).selectOption("mixed");
  assert.equal(await person.lastAct(before), "301.set.plane.mixed");
  await person.close();
});
