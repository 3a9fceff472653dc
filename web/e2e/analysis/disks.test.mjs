/** Disk fault controls, the display of damaged ops, fault rates and swarm settings. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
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

test("each verb of a disk has its button, and its button its act", async () => {
  const person = await Person.shared(site);
  await person.open(QUIET);
  await person.replica(1, "backup").click();
  await person.button("More…").click();
  const { page } = person;
  const verbs = page.getByRole("list", { name: "Disk faults for R1" });
  const press = (/** @type {string} */ name) => person.acts(verbs.getByRole("button", { name, exact: true }));
  assert.equal(await press("Corrupt op 7"), "205.corrupt.1.op7.prepare");
  await page.getByRole("spinbutton", { name: "Op", exact: true }).fill("5");
  await page.getByRole("combobox", { name: "Part of the op" }).selectOption("both");
  assert.equal(await press("Corrupt op 5"), "205.corrupt.1.op5.both");
  assert.equal(await press("Erase op 5"), "205.punch.1.op5");
  await page.getByRole("spinbutton", { name: "Op", exact: true }).fill("4");
  await page.getByRole("spinbutton", { name: "Overwritten op" }).fill("2");
  assert.equal(await press("Misdirect op 4"), "205.misdirect.1.op4.op2");
  assert.equal(await press("Tear writes"), "205.tear.1");
  assert.equal(await press("Disarm"), "205.disarm.1");
  assert.equal(await press("Ignore fsync"), "205.lie.1");
  assert.equal(await press("Restore fsync"), "205.lie.1.off");
  assert.equal(await press("Slow disk"), "205.slow.1.20");
  await page.getByText("Active now. I/O takes 20 times as long.").waitFor();
  assert.equal(await press("Restore speed"), "205.slow.1.1");
  await page.getByRole("group", { name: "Target replica" }).getByRole("button", { name: "R2" }).click();
  const others = page.getByRole("list", { name: "Disk faults for R2" });
  await others.waitFor();
  assert.equal(await person.acts(page.locator("vsr-faults").getByRole("button", { name: /^Crash/ })), "205.crash.2");
  assert.equal(await person.acts(others.getByRole("button", { name: "Wipe disk" })), "205.wipe.2");
  assert.equal(await person.acts(person.button("Misconfigure R2")), "205.boot.2.4");
  const fails = others.getByRole("button", { name: /^Fail next/ });
  assert.equal(await person.acts(fails.first()), "205.fail-sync.2");
  assert.equal(await person.acts(fails.last()), "205.fail-read.2");
  // A replica that has just started reads at once, so that only the sync is still to fail.
  await others.getByRole("listitem").filter({ hasText: "Active now. The replica never retries it." }).getByRole("button", { name: "Disarm" }).waitFor();
  assert.equal(await person.acts(others.getByRole("button", { name: "Fill disk" })), "205.fill.2");
  assert.equal(await person.acts(others.getByRole("button", { name: "Free space" })), "205.fill.2.off");
  await person.close();
});

test("damage goes to the group on show, and other faults to the whole disk", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=7&plane=metadata&load=0.5&delay-mean=1&at=900");
  await person.page.getByRole("tab", { name: /^metadata/ }).click();
  await person.tab("Faults");
  assert.equal(await person.acts(person.button("Corrupt snapshot")), "901.corrupt-snapshot.0.meta");
  await person.page.getByRole("combobox", { name: "Superblock copy" }).selectOption("2");
  assert.equal(await person.acts(person.button("Corrupt superblock")), "901.corrupt-superblock.0.2.meta");
  assert.equal(await person.acts(person.button("Ignore fsync")), "901.lie.0");
  await person.close();
});

test("a replica whose sync failed says why it stops, and is back by itself", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(QUIET.replace("load=0", "load=0.2"));
  await person.replica(1, "backup").click();
  await person.button("More…").click();
  assert.match(await person.acts(page.getByRole("button", { name: "Fail next fsync" })), /\.fail-sync\.1$/);
  // It stays down for one simulated second, which playback could miss.
  await page.locator("body").press("ArrowRight");
  await person.replica(1, "exited").waitFor();
  await page.getByText(/restarts at tick \d+/).first().waitFor();
  await person.playUntil(person.replica(1, "backup"));
  await person.close();
});

test("an act that finds nothing to do says why at once", async () => {
  const person = await Person.shared(site);
  await person.open(QUIET);
  await person.replica(1, "backup").click();
  await person.button("More…").click();
  await person.page.getByRole("spinbutton", { name: "Op", exact: true }).fill("90");
  await person.button("Erase op 90").click();
  await person.page.getByRole("status").getByText("Action rejected: R1's disk has no such block for op 90.").waitFor();
  assert.doesNotMatch((await person.place()).link, /punch/);
  await person.close();
});

test("a damaged op is cracked in matrix, journal and stage until it is repaired", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(QUIET.replace("&at=204", "&act=200.corrupt.1.op5.prepare&at=204"));
  await person.logOf(1, "op 5 of view 0, [^;]*damaged on disk").waitFor();
  await person.explore();
  const damaged = page.getByRole("row", { name: /replica 1/ }).getByRole("cell", { name: "op 5 of view 0, committed, damaged on disk" });
  await damaged.waitFor();
  assert.equal(await damaged.locator(".crack").count(), 1, "by its shape, not by colour");
  assert.equal(await page.getByRole("cell", { name: /damaged/ }).count(), 1);
  await person.replica(1, "backup, view 0, committed 7 of 7, 1 damaged on disk").click();
  await person.button("Show WAL and superblock").click();
  const slot = page.getByRole("cell", { name: "R1, slot 5, op 5 of view 0: prepare corrupt, header fsynced." });
  await slot.waitFor();
  assert.equal(await slot.locator(".crack").count(), 1);
  await page.getByRole("cell", { name: /^R1, superblock copies 0, 1, 2, 3: sequence/ }).waitFor();
  await person.button("Logs").click();
  assert.match(await person.acts(person.button("Crash replica 1")), /\.crash\.1$/);
  await page.getByRole("cell", { name: "op 5 of view 0, header only, damaged on disk" }).waitFor();
  assert.match(await person.acts(person.button("Restart replica 1")), /\.restart\.1$/);
  await person.playUntil(person.replica(1, "backup, view 0, committed 7 of 7$"));
  assert.equal(await page.getByRole("cell", { name: /damaged/ }).count(), 0, "the others had it");
  await person.close();
});

test("rates of disks are settings of the script, and say what follows from them", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(QUIET);
  await person.tab("Settings");
  const disks = page.getByRole("group", { name: "Disk faults" });
  await disks.locator("summary").click();
  const set = async (/** @type {string} */ name, /** @type {string} */ position) => {
    const before = (await person.place()).acts.join("_");
    await disks.getByRole("slider", { name, exact: true }).fill(position);
    return person.lastAct(before);
  };
  assert.equal(await set("Torn writes", "1000"), "205.set.tear.1000000");
  await page.getByText("Writes tear only in a crash, and random crashes are off.").waitFor();
  assert.equal(await set("Corruption", "500"), "205.set.rot.50000");
  assert.equal(await set("Misdirected writes", "500"), "205.set.misdirect.50000");
  assert.equal(await set("Ignored fsync", "1000"), "205.set.lie.20000");
  await page.getByText("The fault atlas prevents disks from ignoring fsync").waitFor();
  assert.equal(await set("Slow disk", "1000"), "205.set.slow.20000");
  assert.equal(await set("Full disk", "1000"), "205.set.disk-full.20000");
  assert.equal(await set("Failed fsync", "1000"), "205.set.sync-fail.20000");
  assert.equal(await set("Failed read", "1000"), "205.set.read-fail.200000");
  assert.equal(await person.acts(disks.getByRole("checkbox", { name: /^Fault atlas/ })), "205.set.atlas.no");
  await page.getByText("Without the fault atlas, disk faults can destroy the last copy of an op.").waitFor();
  assert.equal(await page.getByText("The fault atlas prevents disks from ignoring fsync").count(), 0);
  await page.getByRole("searchbox").fill("isolate");
  await disks.waitFor({ state: "detached" });
  const before = (await person.place()).acts.join("_");
  await page.getByRole("combobox", { name: "Partition mode" }).selectOption("isolate-single");
  assert.equal(await person.lastAct(before), "205.set.partition-mode.isolate-single");
  await page.getByRole("searchbox").fill("");
  await person.close();
});

test("swarm draws everything and prints every value", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(QUIET);
  await person.tab("Settings");
  const { link } = await person.place();
  await page.getByRole("combobox", { name: "Fault profile" }).selectOption("swarm");
  await person.button("Start").click();
  await person.elsewhere(link);
  assert.match((await person.place()).link, /^v=1&seed=7&faults=swarm-4&at=\d+&/, "nothing given stands in the way of what is drawn");
  const changed = page.getByRole("region", { name: "Changed settings" });
  await changed.getByLabel("Packet loss").waitFor();
  assert.ok((await changed.locator("label").count()) >= 20);
  await person.close();
});

test("swarm chosen in a running run is an act", async () => {
  const person = await Person.shared(site);
  await person.open(QUIET);
  await person.tab("Faults");
  assert.equal(await person.acts(person.page.getByRole("group", { name: "Fault profile" }).getByRole("button", { name: "swarm" })), "205.profile.swarm");
  await person.page.getByText("changes only the network").waitFor();
  await person.close();
});

test("the knobs of the protocol are acts, with a sentence each", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(`v=1&seed=7&${QUICK}&at=204`);
  await person.tab("Settings");
  const knob = page.getByRole("slider", { name: "Heartbeat timeout", exact: true });
  const before = (await person.place()).acts.join("_");
  await knob.fill("9");
  assert.equal(await person.lastAct(before), "205.set.heartbeat-wait.9");
  await page.getByText("Fewer than two heartbeats fit into the heartbeat timeout").waitFor();
  const hints = await page.locator("vsr-settings").evaluate((panel) => {
    const sliders = [...(panel.shadowRoot?.querySelectorAll("input[type=range]") ?? [])];
    return sliders.map((slider) => panel.shadowRoot?.getElementById(slider.getAttribute("aria-describedby") ?? "")?.textContent ?? "");
  });
  assert.ok(hints.length >= 12 && hints.every((hint) => hint.length > 20), hints.join(" | "));
  await person.close();
});
