/** Changes the members by touch, by keyboard and in the dialog, and checks that no text shows a packed view. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { poll } from "../expect.mjs";
import { expectAct } from "../analysis/acts.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const SPARES = `v=1&replicas=5&members=012&${QUICK}`;

test("on a phone, three taps replace a crashed replica", async () => {
  const person = await Person.hasty(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  await person.open(`${SPARES}&act=50.crash.1&at=100`);
  const taps = [person.replica(1, "crashed"), person.button("Replace with R3"), person.button("Play")];
  for (const target of taps) await target.tap();
  await person.replica(3, "backup, view \\d+ of configuration 2").waitFor();
  await person.replica(1, "crashed, safe to switch off").waitFor();
  await person.close();
});

test("the keyboard makes the primary step down, and adds a spare", async () => {
  const person = await Person.shared(site);
  await person.open(`${SPARES}&at=100`);
  await person.replica(0, "primary").press("Enter");
  await person.button("More…").press("Enter");
  await person.button("Step down R0").press("Enter");
  await poll(async () => (await person.place()).acts.at(-1)).toMatch(/step-down\.0$/);
  await person.replica(4, "spare").press("Enter");
  await person.button("More…").press("Enter");
  await person.button("Add R4 as a member").press("Enter");
  await poll(async () => (await person.place()).acts.at(-1)).toMatch(/members\.0124$/);
  await person.seconds(1);
  await person.replica(4, "backup").waitFor();
  await person.close();
});

test("the dialog restarts with spares, compares the quorums, and shows the engine's refusal", async () => {
  const person = await Person.shared(site);
  const dialog = person.page.getByRole("dialog", { name: "Change members" });
  const openDialog = async () => {
    await person.button(/^Change members…/).click();
  };
  await person.open("v=1&replication-quorum=2&view-change-quorum=2&at=50");
  await person.button("More faults").click();
  await openDialog();
  await person.button("Add two spares").click();
  await dialog.getByRole("checkbox", { name: "R4 spare" }).check();
  await dialog.getByRole("row", { name: "Replication quorum 2 of 3 2 of 4" }).waitFor();
  await person.button("Change members").click();
  await person.page.getByText("the quorums would be unsafe").first().waitFor();
  await openDialog();
  await dialog.getByRole("checkbox", { name: /^R3/ }).check();
  await dialog.getByRole("checkbox", { name: /^R2/ }).uncheck();
  await dialog.getByText("Adds R3. Removes R2.").waitFor();
  await expectAct(person, person.button("Change members"), /members\.013$/);
  await person.close();
});

/** Text, tooltips and accessible names, in every shadow root. */
function allText() {
  const textOf = (node) => {
    if (node.nodeType === Node.TEXT_NODE) return node.textContent;
    if (["STYLE", "SCRIPT"].includes(node.nodeName) || node.classList?.contains("mono")) return "";
    const labels = ["title", "aria-label", "aria-valuetext", "data-view"].map((name) => node.getAttribute?.(name) ?? "");
    return [...labels, ...[...node.childNodes, ...(node.shadowRoot?.childNodes ?? [])].map(textOf)].join(" ");
  };
  return `${location.search} ${textOf(document.body)}`;
}

test("no view, table or panel shows a packed view, and Settings starts a run with other members", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  const check = async (/** @type {import("playwright-core").Locator} */ shown) => {
    await shown.first().waitFor();
    await person.idle();
    const text = await page.evaluate(allText);
    assert.doesNotMatch(text, /.{0,60}\b(\d{8,10}|Cnull|undefined|NaN)\b.{0,20}/);
  };
  await person.open(`${SPARES}&act=40.step-down.0_100.members.134_170.crash.1&at=260`);
  await person.view("Logs");
  await check(person.logs);
  await person.button("View change").click();
  await check(page.getByRole("table", { name: /^View change to view \d+ of configuration 2/ }));
  await person.view("Disks");
  await check(page.getByRole("table", { name: "Disks" }));
  await person.view("Cluster");
  for (const id of [1, 3]) {
    await person.replica(id).press("Enter");
    if (id === 1) await person.button("All fields").click();
    await check(page.getByRole("region", { name: `Replica ${id}` }));
  }
  for (const [tab, element] of Object.entries({
    Events: "vsr-events",
    Faults: "vsr-faults",
    Invariants: "vsr-verdict-card",
    Settings: "vsr-settings",
    "Runs and branches": "vsr-runs",
  })) {
    await person.panel(tab);
    await check(page.locator(`${element} *`).filter({ visible: true }));
  }
  for (const [view, element] of Object.entries({ Messages: "vsr-timeline .messages .arrow", Charts: "vsr-timeline .median", Tasks: "vsr-timeline .lane" })) {
    await person.view(view);
    await check(page.locator(element).filter({ visible: true }));
  }
  await person.view("Overview");
  await (await person.setting("Members")).fill("234");
  await person.button("Start").click();
  await person.replica(2, "primary, view 0").waitFor();
  await person.replica(0, "spare").waitFor();
  await person.close();
});
