/** Sets up regions and unsafe quorums in Settings, and fails and restores a region by touch. */

import { after, test } from "node:test";
import { poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

const site = await openSite();
after(() => site.close());

test("Settings starts a run with regions and unsafe quorums, and the stage marks both", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&replicas=4");
  await person.settingsTab("All");
  const form = person.card;
  await form.getByText("Quorums, regions and retries").click();
  await form.getByLabel("Replication quorum", { exact: true }).selectOption("2");
  await form.getByText("share at least one replica").waitFor();
  await form.getByLabel("View change quorum", { exact: true }).selectOption("2");
  await form.getByText("R0, R1 can commit an op, and R2, R3 can start a view without it.").waitFor();
  await form.getByLabel("Regions", { exact: true }).fill("2");
  await form.getByLabel("Region of R3").selectOption("C");
  await form.getByLabel("Region of C0").selectOption("B");
  await form.getByLabel("Region latency").fill("40-70");
  await form.locator("#retry-to").selectOption("all replicas");
  await person.lastAct("");
  await person.button("Start").click();
  await form.getByRole("alert").getByText("Region latency").waitFor();
  await form.getByLabel("Region latency").fill("40 ms-70-0.1s");
  await person.button("Start").click();
  await person.replica(3, ".*region C").waitFor();
  await poll(async () => (await person.place()).link).toMatch(
    /replication-quorum=2&view-change-quorum=2&regions=abac&client-regions=b&region-latency=4-7-10&retry-to=all/,
  );
  await person.button("Unsafe quorums").click();
  await person.page.locator("vsr-stage").getByRole("img", { name: "Replication quorum: R0, R1. View change quorum: R2, R3." }).waitFor();
  await person.close();
});

test("on a phone, a region fails from a replica's card and its chip restores it", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  await person.open("v=1&replicas=5&regions=3&at=100");
  await person.replica(3).tap();
  await person.button("More…").tap();
  await person.button("Fail region A").tap();
  await person.replica(0, "crashed").waitFor();
  await person.button("Restart: Region A down (R0, R3)").tap();
  await person.replica(0, "crashed").waitFor({ state: "detached" });
  await poll(async () => (await person.place()).link).toMatch(/act=\d+\.fail-region\.a_\d+\.fail-region\.a\.off/);
  await person.close();
});

test("quorums that are no majority are named, and Find bugs expects unsafe ones to fail", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=5&replicas=7&act=51.cut.056-1234&at=607");
  await person.button("Flexible quorums: 3 of 7 to commit, 5 to change view").click();
  await person.page.getByRole("link", { name: "Why a quorum need not be a majority" }).waitFor();
  await person.page.goto(`${site.url}?view=fuzz#v=1&replication-quorum=1&view-change-quorum=2`);
  await person.page.getByText("a replication quorum of 1 and a view change quorum of 2 need not intersect").waitFor();
  await person.close();
});
