/**
 * What a person does to the cluster by mouse: each control appends its act to the link, and the cluster answers. It must
 * never ask the engine directly.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually, expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

// A packet is taken before the link that it is on: at this tick none is under way.
const RUNNING = `v=1&seed=7&${QUICK}&at=204`;
// Packets that take long, and one request: its Prepares are under way.
const SLOW = "v=1&seed=7&load=0&delay-min=20&delay-mean=20&act=1.warm.1_300.write.c0&at=344";

/**
 * Clicks a control, and expects the action that it appends.
 * @param {Person} person
 * @param {import("playwright-core").Locator} control
 * @param {string | RegExp} expected
 */
async function appends(person, control, expected) {
  const action = await person.acts(control);
  if (typeof expected === "string") assert.equal(action, expected);
  else assert.match(action, expected);
}

test("the primary crashes by a click, the next one leads, and the dead one rejoins", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  await person.replica(0, "primary, view 0").click();
  await appends(person, person.button("Crash replica 0"), "205.crash.0");
  await person.replica(0, "crashed").waitFor();
  await person.playUntil(person.replica(1, "primary, view 1"));
  await appends(person, person.button("Restart replica 0"), /\.restart\.0$/);
  await person.seconds(2);
  await person.replica(0, "backup, view 1, committed [1-9]").waitFor();
  await person.close();
});

test("0 cut from 1 and 2: the others go on without it, and after Heal it follows them", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  await person.replica(0, "primary, view 0").click();
  await appends(person, person.button("Isolate R0"), "205.cut.0-12");
  await person.button("Rejoin: R0 cut off").waitFor();
  await person.seconds(1);
  await person.replica(1, "primary, view 1").waitFor();
  await person.replica(0, "stale primary, view 0").waitFor();
  await appends(person, person.button("Heal"), /\.heal$/);
  await person.seconds(1);
  await person.replica(0, "backup, view 1").waitFor();
  await expect(person.link(0, 1, "$"), "nothing lies on the link").toHaveCount(1);
  await person.page.getByText("No active faults.").waitFor();
  await person.close();
});

test("what a replica sends or hears, or one direction of a link, is cut by one button each", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  await person.replica(2, "backup").click();
  await person.allFaults();
  await appends(person, person.button("Cut outbound"), "205.mute.2-01");
  await person.button("Rejoin: R2 → R0 R1 cut").waitFor();
  await person.button("Close the panel").click();
  await appends(person, person.button("Rejoin R2"), "205.join.2-01");
  await person.link(0, 2, "$").waitFor();
  await person.allFaults();
  await appends(person, person.button("Cut inbound"), "205.mute.01-2");
  await person.button("Rejoin: R2 ← R0 R1 cut").waitFor();

  await person.visit(RUNNING);
  await person.link(0, 1).click();
  await person.button("More…").click();
  await appends(person, person.button("Cut R0 → R1"), "205.mute.0-1");
  await person.link(0, 1, ": R0 to R1 cut$").waitFor();
  await person.listEvents("lost packets");
  await person.seconds(1);
  await person.log.getByRole("button", { name: /R1.*the link is cut/ }).first().waitFor();
  await person.link(0, 1).press("Enter");
  await appends(person, person.button("Rejoin R0–R1"), /\.join\.0-1$/);
  await person.link(0, 1, "$").waitFor();
  await person.close();
});

test("a cluster that cannot commit says why, whichever way one came there", async () => {
  const person = await Person.shared(site);
  const why = person.page.locator("vsr-narration").getByText(/^No quorum: /);
  await person.open(`v=1&seed=7&${QUICK}&act=205.cut.0-12_230.cut.1-2&at=420`);
  await person.listEvents();
  await why.waitFor();
  await person.idle();
  const said = await why.locator("..").innerText();
  await person.page.keyboard.press("Home");
  await why.waitFor({ state: "detached" });
  await person.page.keyboard.press("End");
  await person.at(420);
  await poll(() => why.locator("..").innerText()).toBe(said);
  await person.acts(person.button("Heal"));
  await person.seconds(2);
  await person.log.getByRole("button", { name: /got the reply/ }).last().waitFor();
  await why.waitFor({ state: "detached" });
  await person.close();
});

test("behind a clog packets wait, with their count on the link, and then come all at once", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  await person.button("Clog").click();
  await person.page.getByRole("checkbox", { name: "One-way" }).check();
  await person.page.getByRole("combobox", { name: "Clog duration" }).selectOption("for 2 s");
  await person.replica(0).click();
  await appends(person, person.replica(1), "205.clog.0to1.200");
  await person.link(0, 1, ": R0 to R1 clogged").waitFor();
  await person.seconds(1);
  await eventually(async () => {
    const name = (await person.link(0, 1).getAttribute("aria-label")) ?? "";
    const waiting = Number(/R0 to R1 clogged, (\d+) queued, until 4\.05 s/.exec(name)?.[1]);
    assert.ok(waiting >= 3, name);
    const drawn = person.page.locator("vsr-stage").getByText(`${waiting} queued · 1.0 s left`, { exact: true });
    assert.equal(await drawn.count(), 1, "the count is on the link");
  });
  await person.seconds(1);
  await person.link(0, 1, "$").waitFor();
  await person.listEvents("replication", "ignored messages, checkpoints");
  const burst = person.log.getByRole("button", { name: /^4\.05 s\s+R1 / });
  await poll(() => burst.count(), "they all came at tick 405").toBeGreaterThan(5);
  await person.close();
});

test("each act has its button, and its button its act", async () => {
  const person = await Person.shared(site);
  await person.open(RUNNING);
  const { page } = person;

  await person.replica(1, "backup").click();
  await person.allFaults();
  await appends(person, person.card.getByRole("button", { name: "Pause" }), "205.pause.1");
  await person.button("Close the panel").click();
  await person.replica(1, "paused").waitFor();
  await appends(person, person.button("Resume replica 1"), "205.resume.1");
  await person.replica(1, "backup").waitFor();

  // By keyboard: a heartbeat may lie before the link by now.
  await person.link(0, 2).focus();
  await page.keyboard.press("Enter");
  await appends(person, person.button("Delay R0–R2"), "205.delay.2to0.20");
  await person.link(0, 2, ": R0 to R2 delayed by 200 ms").waitFor();
  await person.button("More…").click();
  const there = page.getByRole("region", { name: "From R0 to R2" });
  await appends(person, there.getByRole("checkbox", { name: "Prepare", exact: true }), "205.filter.0to2.Prepare");
  await person.link(0, 2, ": .*filters Prepare").waitFor();
  await appends(person, there.getByRole("checkbox", { name: "Prepare", exact: true }), "205.filter.0to2.none");
  const before = (await person.place()).acts.length;
  await there.getByRole("combobox", { name: "Hold R0 to R2" }).selectOption("Commit");
  await person.link(0, 2, ": .*holds Commit").waitFor();
  await poll(async () => (await person.place()).acts[before]).toBe("205.hold.0to2.Commit");
  await person.seconds(1);
  await appends(person, there.getByRole("button", { name: "Release held" }), /\.release\.0to2$/);
  await appends(person, there.getByRole("button", { name: "Delay R0 to R2" }), /\.delay\.0to2\.20$/);
  await there.getByRole("spinbutton", { name: /^Clog R0 to R2/ }).fill("0");
  await appends(person, there.getByRole("button", { name: "Clog R0 to R2" }), /\.clog\.0to2\.0$/);
  await appends(person, person.button("Heal"), /\.heal$/);
  await person.link(0, 2, "$").waitFor();

  await page.locator("body").press("Escape");
  await person.button(/^Client 0,/).click();
  await appends(person, person.card.getByRole("button", { name: "Send" }), /\.send\.c0\.hello$/);
  await person.close();
});

test("one packet is dropped, another delivered at once, another sent twice", async () => {
  const person = await Person.shared(site);
  const packet = person.page.getByRole("button", { name: /^Select packet/ }).filter({ hasText: "Prepare" }).first();
  for (const [button, verb] of [
    ["Drop this packet", "drop"],
    ["Duplicate this packet", "dup"],
    ["Deliver this packet now", "deliver"],
  ]) {
    await person.open(SLOW);
    await person.menu("Cluster as a list");
    await expect(packet).toHaveText(/Select packet \S+:/);
    const key = /Select packet (\S+):/.exec((await packet.textContent()) ?? "")?.[1];
    await packet.click();
    if (verb === "deliver") await person.button("More…").click();
    await appends(person, person.button(button), `345.${verb}.${key}`);
  }
  await person.close();
});
