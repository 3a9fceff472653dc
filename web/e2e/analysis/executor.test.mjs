/** The Tasks level: stepping by polls, picking a task, crashes, seed streams and injected bugs. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { after } from "node:test";
import { fileURLToPath } from "node:url";
import { isSoak, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { pictures, takesScreenshots } from "../harness.mjs";
import { openHost } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const CLI = process.env.WORKLOAD_FUZZ ?? resolve(ROOT, process.env.CARGO_TARGET_DIR ?? "target", "ci/workload-fuzz");
const TASKS = "vsr-timeline, vsr-poll-card";
const PHONE = { hasTouch: true, viewport: { width: 320, height: 740 } };

/** @param {string} url */
function replayNatively(url) {
  const { error, status, stdout } = spawnSync(CLI, ["replay", url, "--json"], { encoding: "utf8" });
  assert.ifError(error);
  return { status, stdout, report: JSON.parse(stdout) };
}

/** @param {string} link */
async function open(link, query = "", options = {}) {
  const person = await Person.calm(host.site, options);
  await person.open(link, `?view=executor${query}`);
  return person;
}

/** @param {Person} person @param {string} text */
const see = (person, text) => person.page.locator(TASKS).getByText(text).first().waitFor();

/** The lanes take the press, not the mark. @param {import("playwright-core").Locator} mark */
const press = (mark) => mark.click({ force: true });

test("stepping by polls changes no hash, and the view shows the CLI's schedule hash", async () => {
  const link = "v=1&story=hop&at=62";
  const person = await open(link);
  await see(person, "Tick 62, 7 polls");
  await person.button("Previous poll").click({ clickCount: 10 });
  await see(person, "Tick 61, poll 1 of 3");
  await person.button("Explain poll").click();
  await see(person, "forwarded Request to its owner, shard 2");
  await person.button("Previous poll").click();
  await person.button("Next poll").click({ clickCount: 4 });
  await see(person, "Tick 62, poll 1 of 7");
  await press(
    person.page
      .locator("vsr-timeline .drawing")
      .getByText(/leave$/)
      .last(),
  );
  await see(person, "Tick 62, 7 polls");
  const before = await person.place();
  await person.button("Go here").click();
  await person.elsewhere(before.link);
  const { report } = replayNatively(link);
  await poll(() => person.place()).toMatchObject({ hash: report.hash });
  await expect(person.page.getByTestId("schedule-hash")).toHaveText(report.schedule_hash, { useInnerText: true });
  await person.close();
});

test("Tasks opens on the poll behind a decision, and reports a spinning task while the run goes on", async () => {
  const person = await Person.calm(host.site);
  await person.open("v=1&seed=4&act=200.crash.0_900.restart.0&at=730", "?select=1.e290");
  await person.view("Tasks");
  await person.page.locator("vsr-poll-card").getByText("Tick 710, poll 2 of 3").waitFor();
  await expect(person.replica(1)).toHaveAttribute("aria-pressed", "true");

  await person.visit("v=1&load=0&delay-mean=1&at=1");
  await person.view("Tasks");
  await person.button("Explain poll").click();
  await person.button("Executor bugs").click();
  await person.page.getByRole("checkbox", { name: "Task that spins" }).click();
  await see(person, "tasks must go idle within the poll budget");
  await see(person, "100,000 of 100,000 used");
  await person.button("Next poll").click();
  await see(person, "poll 1 of");
  await person.close();
});

test("picking another task fires the borrow check, and the shared URL fails the same way in the CLI", async () => {
  const failure = "must not be removed while a task borrows it";
  const person = await open("v=1&story=borrow&mutations=M73&at=64", "&poll=65.2");
  await see(person, "2 tasks were ready, and the seed picked R0 append g2 op 3");
  await person.button("Explain poll").click();
  await person.button("Run instead: R0 pump").click();
  await see(person, failure);
  await isClean(person, "the Tasks level");
  await person.picture("executor-borrow");
  const { hash } = await person.place();
  await person.button("Share").click();
  const urlField = person.page.getByRole("dialog").getByRole("textbox").first();
  await expect(urlField).toHaveValue(/poll=65\.2.*act=65\.pick\.2\.2/);
  const url = await urlField.inputValue();
  const { status, stdout, report } = replayNatively(url);
  assert.notEqual(status, 0);
  assert.ok(stdout.includes(failure), stdout);
  assert.equal(report.hash, hash);

  await person.page.goto("about:blank");
  await person.page.goto(url);
  await see(person, "2 tasks were ready, and you picked R0 pump");
  await see(person, failure);
  await person.button("Run instead: R0 append g2 op 3, the seed’s pick").click();
  await see(person, "the seed picked R0 append");
  await expect(person.page.locator(TASKS).getByText(failure)).toHaveCount(0);
  await person.close();
});

test("a crash lists what it dropped, and one stream is reseeded beside the original", async () => {
  const person = await open("v=1&story=await&at=64");
  await see(person, "append g0 op 3 (waiting for fsync). Unsynced writes: g0 op 3 prepare.");
  await see(person, "2 tasks dropped");
  await press(person.page.locator("vsr-timeline .poll").first());
  await person.page
    .locator("vsr-poll-card")
    .getByText(/^Tick 6\d, poll \d of/)
    .waitFor();
  await person.visit("v=1&story=await&at=64");
  await person.page.getByRole("tab", { name: "Tasks" }).click();
  await person.button("Explain poll").click();
  await person.button("Seed streams").click();
  await person.picture("executor-crash");
  await person.button("Reseed side by side: network").click();
  await person.page.locator("vsr-pair").waitFor();
  await poll(async () => (await person.place()).link).toMatch(/act=64\.luck\.1\.network/);
  await person.close();
});

test("Tasks follows a story's cards, whose polls show after a reload, a fault tool, and in embeds", async () => {
  const person = await Person.calm(host.site);
  await person.open("v=1&at=1");
  await person.library();
  await person.page.getByRole("searchbox").fill("poll");
  await person.page.getByText("One tick, poll by poll").click();
  await person.page.getByRole("tab", { name: "Tasks" }).click();
  await see(person, "A poll runs one async task");
  await person.page.locator("vsr-card button.main").click();
  await see(person, "Tick 60,");
  await person.page.locator("vsr-card button.main").click();
  await see(person, "Tick 61, 2 polls");
  await person.page.locator("vsr-card button.main").click();
  await person.page.locator("vsr-card").getByText("Next tick: timers fire").waitFor();
  await person.page.locator("vsr-card button.main").click();
  await see(person, "Tick 62, poll 1 of 5");
  await person.page.locator("vsr-card button.main").click();
  await person.page.locator("vsr-card").getByText("Two packets arrive in one tick").waitFor();
  await see(person, "Tick 62, 5 polls");
  await person.button("Next poll").click();
  await see(person, "Tick 62, poll 2 of 5");
  await person.picture("executor-story");
  await expect(person.page.locator("vsr-card").getByText("Two packets arrive in one tick")).toBeVisible();

  const picture = (root) => root.locator("vsr-card-picture .task.running").getByText("forwards it to pump 2");
  await person.visit("v=1&story=hop&at=61");
  await person.page.reload();
  await picture(person.page).waitFor();
  await isClean(person, "a card's tasks");
  await person.button("Crash").click();
  await person.replica(0).waitFor();
  await person.page.keyboard.press("Escape");
  await picture(person.page).waitFor();
  await person.close();
  for (const kind of ["", "figure steps"]) {
    const markup = `<vsr-playground id="v" story="hop" ${kind}></vsr-playground>`;
    const { page, embed, close } = await host.post(markup, { reducedMotion: "reduce" });
    await page.evaluate("v.seek(61)");
    await picture(embed).waitFor();
    if (takesScreenshots) await page.locator("#v").screenshot({ path: `${pictures}card-tasks-${kind || "embed"}.png` });
    await close();
  }
});

sweep("the running task and the waits are shown with 1 and 4 shards, on a desktop, a phone and in an embed", async () => {
  for (const [shards, story] of Object.entries({ 1: "tick", 4: "hop" })) {
    for (const [name, options] of Object.entries({ desktop: {}, phone: PHONE })) {
      if (!isSoak && (shards === "1") !== (name === "desktop")) continue;
      const person = await open(`v=1&story=${story}&at=61`, "&poll=62.2", options);
      await person.page.locator("vsr-timeline .poll.selected").waitFor();
      await see(person, /^(op 3: awaits |awaits )?fsync$/);
      await person.picture(`executor-${name}-${shards}`);
      await person.close();
    }
    const { page, embed, close } = await host.post(`<vsr-playground id="v" story="${story}" show="executor"></vsr-playground>`, { reducedMotion: "reduce" });
    await page.evaluate("v.seek(62)");
    await embed.getByText("Tick 62,").waitFor();
    await press(embed.locator(".poll").getByText("2", { exact: true }));
    await embed.getByText("2 tasks were ready, and the seed picked R2 pump").first().waitFor();
    if (takesScreenshots) await page.locator("#v").screenshot({ path: `${pictures}executor-embed-${shards}.png` });
    await close();
  }
});
