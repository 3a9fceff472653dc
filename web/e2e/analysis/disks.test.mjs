/** Disk fault controls, the display of damaged ops, fault rates and swarm settings. */

import { after, before, test } from "node:test";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { expectAct } from "./acts.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** Seven ops are on all disks, and nothing moves. */
const QUIET = "v=1&seed=7&load=0&heartbeat=6&heartbeat-wait=18&probe=20&repair-retry=20&slots=32&do=1.warm.6&at=204";

/** @param {Person} person @param {string} name of a fault */
const opField = (person, name) => person.card.getByRole("group", { name }).getByRole("spinbutton", { name: "Op", exact: true });

test("each verb of a disk has its button, and its button its act or the reason for rejecting it", async () => {
  const person = await Person.shared(site);
  await person.open(QUIET);
  await person.replica(1, "backup").click();
  await person.allFaults();
  const { page } = person;
  await opField(person, "Erase an op").fill("90");
  await person.button("Erase an op").click();
  await page.getByRole("status").getByText("Action rejected: R1's disk has no such block for op 90.").waitFor();
  await poll(() => person.place()).toMatchObject({ acts: [] });

  /** @param {string} name @param {string} act */
  const press = (name, act) => expectAct(person, person.card.getByRole("button", { name, exact: true }), act);
  await press("Corrupt an op", "205.corrupt.1.op7.prepare");
  await opField(person, "Corrupt an op").fill("5");
  await page.getByRole("combobox", { name: "Part of the op" }).selectOption("both");
  await press("Corrupt an op", "205.corrupt.1.op5.both");
  await opField(person, "Erase an op").fill("5");
  await press("Erase an op", "205.punch.1.op5");
  await opField(person, "Misdirect an op").fill("4");
  await page.getByRole("spinbutton", { name: "Overwritten op" }).fill("2");
  await press("Misdirect an op", "205.misdirect.1.op4.op2");
  await press("Tear writes", "205.tear.1");
  await press("Disarm", "205.disarm.1");
  await press("Ignore fsync", "205.lie.1");
  await press("Restore fsync", "205.lie.1.off");
  await press("Slow disk", "205.slow.1.20");
  await page.getByText("I/O takes 20 times as long. R1: active now").waitFor();
  await press("Restore speed", "205.slow.1.1");
  await person.replica(2).click();
  const others = person.card;
  await others.getByText("Target: R2").waitFor();
  await expectAct(person, page.locator("vsr-faults").getByRole("button", { name: /^Crash/ }), "205.crash.2");
  await expectAct(person, others.getByRole("button", { name: "Wipe disk" }), "205.wipe.2");
  await expectAct(person, person.button("Misconfigure"), "205.boot.2.4");
  const fails = others.getByRole("button", { name: /^Fail next/ });
  await expectAct(person, fails.first(), "205.fail-sync.2");
  await expectAct(person, fails.last(), "205.fail-read.2");
  // A replica that has just started reads at once, so that only the sync is still to fail.
  await others.getByRole("listitem").filter({ hasText: "The replica never retries it." }).getByRole("button", { name: "Disarm" }).waitFor();
  await expectAct(person, others.getByRole("button", { name: "Fill disk" }), "205.fill.2");
  await expectAct(person, others.getByRole("button", { name: "Free space" }), "205.fill.2.off");
  await person.close();
});

test("damage goes to the group on show, and other faults to the whole disk", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=7&plane=metadata&load=0.5&delay-mean=1&at=900");
  await person.page.getByRole("tab", { name: /^metadata/ }).click();
  const inject = async (/** @type {string} */ name, /** @type {string} */ act) => {
    await person.panel("Faults");
    await person.page.getByRole("combobox", { name: "Superblock copy" }).selectOption("2");
    await person.button(name).click();
    await expectAct(person, person.replica(0), act);
  };
  await inject("Corrupt snapshot", "901.corrupt-snapshot.0.meta");
  await inject("Corrupt superblock", "901.corrupt-superblock.0.2.meta");
  await inject("Ignore fsync", "901.lie.0");
  await person.close();
});

test("a replica whose sync failed says why it stops, and is back by itself", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(QUIET.replace("load=0", "load=0.2"));
  await person.replica(1, "backup").click();
  await person.allFaults();
  await expectAct(person, page.getByRole("button", { name: "Fail next fsync" }), /\.fail-sync\.1$/);
  // It stays down for one simulated second, which playback could miss.
  await page.locator("body").press("ArrowRight");
  await person.replica(1, "exited").waitFor();
  await page.getByText(/restarts at [\d.]+ s/).first().waitFor();
  await person.playUntil(person.replica(1, "backup"));
  await person.close();
});

test("a damaged op is cracked in Logs, Disks and the cluster until it is repaired", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(QUIET.replace("&at=204", "&act=200.corrupt.1.op5.prepare&at=204"));
  await person.logOf(1, "op 5 of view 0, [^;]*damaged on disk").waitFor();
  await person.view("Logs");
  const damaged = page.getByRole("row", { name: /^R1,/ }).getByRole("cell", { name: "op 5 of view 0, committed, damaged on disk" });
  await damaged.waitFor();
  const cracks = person.logsDrawing.locator("path[stroke-width='3.6']");
  await expect(cracks, "the tile and its key show it by shape, not by colour").toHaveCount(2);
  await expect(page.getByRole("cell", { name: /damaged/ })).toHaveCount(1);
  await person.view("Cluster");
  await person.replica(1, "backup, view 0, committed 7 of 7, 1 damaged on disk").click();
  await person.button("All fields").click();
  await person.button("Show WAL and superblock").click();
  const slot = page.getByRole("cell", { name: "R1, slot 5, op 5 of view 0: prepare corrupt, header fsynced." });
  await slot.waitFor();
  await expect(cracks).toHaveCount(2);
  await page.getByRole("cell", { name: /^R1, superblock copies 0, 1, 2, 3: sequence/ }).waitFor();
  await person.view("Logs");
  await expectAct(person, person.button("Crash replica 1"), /\.crash\.1$/);
  await page.getByRole("cell", { name: "op 5 of view 0, header only, damaged on disk" }).waitFor();
  await expectAct(person, person.button("Restart replica 1"), /\.restart\.1$/);
  await person.view("Cluster");
  await person.playUntil(person.replica(1, "backup, view 0, committed 7 of 7$"));
  await person.view("Logs");
  await person.logs.waitFor();
  await expect(page.getByRole("cell", { name: /damaged/ }), "the others had it").toHaveCount(0);
  await person.close();
});

test("a disk fault rate is set by an action, and swarm draws and prints every value", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(QUIET);
  await person.settingsTab("All");
  const disks = page.getByRole("group", { name: "Disk faults" });
  await disks.locator("summary").click();
  const rates = ["Torn writes", "Corruption", "Misdirected writes", "Ignored fsync", "Slow disk", "Full disk"];
  for (const name of [...rates, "Failed fsync", "Failed read"]) {
    await expect(disks.getByRole("textbox", { name, exact: true })).toBeEditable();
  }
  await disks.getByRole("textbox", { name: "Corruption", exact: true }).fill("2%");
  await page.keyboard.press("Tab");
  await poll(async () => (await person.place()).acts.at(-1)).toMatch(/set\.rot\.20000$/);
  await expectAct(person, disks.getByRole("checkbox", { name: /^Fault atlas/ }), /set\.atlas\.no$/);
  await page.getByRole("searchbox").fill("isolate");
  await disks.waitFor({ state: "detached" });
  await page.getByRole("combobox", { name: "Partition mode" }).selectOption("isolate-single");
  await poll(async () => (await person.place()).acts.at(-1)).toMatch(/set\.partition-mode\.isolate-single$/);
  await page.getByRole("searchbox").fill("");

  await person.visit(QUIET);
  await person.settingsTab("Changed");
  const profile = page.getByRole("combobox", { name: "Random faults" });
  await expect(profile).toHaveValue("none");
  await profile.selectOption("swarm");
  const link = async () => (await person.place()).link;
  await poll(link, "nothing given stands in the way of what is drawn").toMatch(/^v=1&seed=7&faults=swarm-4&at=\d+&/);
  const changed = page.getByRole("region", { name: "Changed settings" });
  await changed.getByLabel("Packet loss").waitFor();
  await poll(() => changed.locator("label").count()).toBeGreaterThanOrEqual(20);

  await person.visit("v=1&seed=7&act=205.profile.swarm&at=210");
  await poll(() => person.place()).toMatchObject({ acts: ["205.profile.swarm"] });
  await person.idle();
  await expect(profile).not.toHaveValue("none");
  await person.close();
});

test("a timeout is typed with its unit, and a rejected value stays at its row with one error", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&at=204`);
  await person.settingsTab("Common");
  const timeout = person.card.getByRole("textbox", { name: "Heartbeat timeout" });
  await person.button("More clients").click();
  await timeout.fill("20");
  await timeout.press("Enter");
  const error = "Heartbeat timeout must be more than Heartbeat interval, 60 ms.";
  await expect(person.page.getByRole("alert")).toHaveText(error, { useInnerText: true });
  await expect(timeout).toHaveValue("20");
  await isClean(person, "a rejected setting", { part: "vsr-details" });
  await timeout.fill("0,09s");
  await timeout.press("Enter");
  await poll(async () => (await person.place()).acts.at(-1)).toBe("205.set.heartbeat-wait.9");
  await expect(timeout).toHaveValue("90 ms");
  await person.card.getByText("New run: clients 2").waitFor();
  await person.close();
});
