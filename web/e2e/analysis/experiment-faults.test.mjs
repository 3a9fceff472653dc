/** From one fault to many seeds, results that can be sent, and the search that finds a fault or a setting. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { Editing, FREE_PLAY } from "../free-play/editing.mjs";
import { openHost } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());

const figures = (page) => page.getByRole("group", { name: "Figures" });
const finished = (page, runs) => page.getByText(`Finished: ${runs} runs`).waitFor({ timeout: 60_000 });

/** @returns {Promise<number>} by how many pixels the widest cell passes the edge of the figures or of the window */
const overflow = (page) =>
  figures(page).evaluate((group) => {
    const edge = Math.min(innerWidth, group.getBoundingClientRect().right);
    return Math.max(...[...group.querySelectorAll("th, td")].map((cell) => cell.getBoundingClientRect().left + cell.scrollWidth - edge));
  });

test("a fault's card compares its length, the form adds a setting and a threshold, and no column is clipped", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1389, height: 900 }, permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  await person.open(`${FREE_PLAY}&act=300.cut.0-12_720.heal&at=900`);
  await new Editing(person).select("300.cut.0-12");
  await person.picture("compare-card");
  await person.button("Compare on 100 seeds").click();
  await page.getByRole("heading", { name: "How does changing the length of the partition affect clients?" }).waitFor();
  await page.getByText(/^Running: .* of 700 runs/).waitFor();
  await person.button("Stop").click();
  const vary = page.getByRole("combobox", { name: "Vary" });
  await expect(vary.locator("option:checked")).toHaveText("Length of the partition at 3 s");
  await expect(page.getByLabel("Values")).toHaveValue("1s,2s,4s,4.2s,6s,8s,10s");
  await poll(() => vary.locator("optgroup").evaluateAll((all) => all.slice(0, 2).map(({ label }) => label))).toEqual(["This run’s faults", "Common"]);

  await vary.selectOption("300.start");
  await expect(page.getByLabel("Values")).toHaveValue("1 s, 2 s, 3 s, 4 s, 5 s, 6 s");
  await page.getByLabel("Values").fill("1, 2, 3, 4, 5, 6");
  await page.getByRole("combobox", { name: "Second setting" }).selectOption("heartbeat-wait");
  await page.getByLabel("Its values").fill("1s, 5s");
  await page.getByLabel("Seeds", { exact: true }).fill("2");
  await page.getByLabel("Outage after").fill("0.5");
  await person.button("Compare").click();
  await finished(page, 24);
  await expect(page).toHaveURL(/#.*threshold=500ms/);
  await expect(figures(page).getByRole("columnheader", { name: /heartbeat-wait/ })).toHaveCount(12);
  await poll(() => overflow(page)).toBeLessThanOrEqual(1);
  await isClean(person, "twelve variants");
  await person.picture("compare-twelve");

  await page.getByLabel("Note").fill("Which timeout?");
  await person.button("Copy as Markdown").click();
  await page.getByText("Copied as Markdown.").waitFor();
  const markdown = await page.evaluate(() => navigator.clipboard.readText());
  assert.match(markdown, /note: Which timeout\?.*\| Throughput \|.*more than 500 ms/s);
  await page.setViewportSize({ width: 360, height: 800 });
  await page.goto("about:blank");
  await page.goto(/<(http.*)>/.exec(markdown)[1]);
  await finished(page, 24);
  await page.getByText("Which timeout?").waitFor();
  await expect(page.getByLabel("Values", { exact: true })).toHaveValue("1s,2s,3s,4s,5s,6s");
  await expect(page.getByLabel("Its values")).toHaveValue("1s,5s");
  await poll(() => overflow(page)).toBeLessThanOrEqual(1);
  await figures(page).scrollIntoViewIfNeeded();
  await person.picture("compare-phone");
  await person.close();
});

test("a disk stall states its assumption, and the same comparison with pauses finds a view change and keeps the note", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1389, height: 900 }, permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  await person.open("v=1&load=0.2&act=500.hang.0_700.hang.0.off", "?view=experiment&vary=heartbeat-wait=600ms,5s&seeds=10");
  await finished(page, 20);
  await page.getByText(/keeps sending heartbeats while its disk stalls/).waitFor();
  await page.getByText("A pause replaces R0's hung disk.").waitFor();
  await person.picture("compare-disk");
  await page.getByLabel("Note").fill("Is a stall free?");
  await person.button("Compare with pauses").click();
  await page.getByRole("heading", { name: /in a run with a pause/ }).waitFor();
  await finished(page, 20);
  await expect(figures(page).getByRole("row", { name: "View changes" }).getByRole("cell")).toHaveText([/^1\b/, /^0\b/]);
  await expect(person.button("Compare with pauses")).toHaveCount(0);
  await expect(page.getByLabel("Note")).toHaveValue("Is a stall free?");

  const dialog = await person.share();
  await expect(dialog.getByLabel("URL", { exact: true }).and(page.locator("textarea"))).toHaveValue(/note=Is%20a%20stall/);
  await dialog.getByLabel("Note").fill("Is a pause free?");
  await dialog.getByRole("button", { name: "Copy as Markdown" }).click();
  await dialog.getByText("Copied as Markdown.").waitFor();
  const markdown = await page.evaluate(() => navigator.clipboard.readText());
  assert.match(markdown, /in a run with a pause.*note: Is a pause free\?.*\| Throughput \|/s);
  await page.keyboard.press("Escape");
  await expect(page.getByLabel("Note")).toHaveValue("Is a pause free?");
  await person.close();
});

test("the element's threshold attribute sets what counts as an outage", async () => {
  const code = '<vsr-playground autoplay vary="replicas=3,5" seeds="2" ticks="300" threshold="700ms" link="v=1&load=0.2"></vsr-playground>';
  const { page, embed, close } = await host.post(code);
  await embed.getByText(/wait of more than 700\sms/).waitFor();
  await page.locator("vsr-playground").evaluate((element) => element.setAttribute("threshold", "2s"));
  await embed.getByText(/wait of more than 2\ss/).waitFor();
  await close();
});

test("More… steps down the current primary, begins a rolling restart and fails a region", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  const row = async (name) => {
    await person.panel("Faults");
    return page.locator("vsr-faults").getByRole("button", { name, exact: true });
  };
  // R0 is cut off, and still acts as the primary of view 0.
  await person.open(`${FREE_PLAY}&abdicate=5000&act=100.cut.0-12&at=900`);
  const stepDown = await person.acts(await row("Step down"));
  assert.match(stepDown, /step-down\.1$/);

  await person.visit(`${FREE_PLAY}&act=100.crash.0&at=150`);
  await (await row("Step down")).click();
  await page.getByText("Action rejected: R0 is not a primary.").first().waitFor();

  await person.visit(`${FREE_PLAY}&at=100`);
  await (await row("Rolling restart")).click();
  const kill = await person.acts(page.locator('[data-node="1"]').first());
  assert.match(kill, /kill\.1$/);
  await new Editing(person).select(kill);
  await new Editing(person).type("Lasts", "2");
  await person.button("Repeat…").waitFor();

  await person.visit(`${FREE_PLAY}&at=100`);
  await (await row("Fail a region…")).click();
  await expect(page.getByLabel("Search settings and rules")).toHaveValue("regions");
  await person.visit(`${FREE_PLAY}&regions=abc&at=100`);
  const failure = await person.acts(await row("Fail region B"));
  assert.match(failure, /fail-region\.b$/);
  await person.close();
});

test("the searches of faults and of settings know an operator's words, and lead to each other", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  await person.open(`${FREE_PLAY}&at=100`);
  await person.panel("Settings");
  const inSettings = { zone: "Regions", "data center": "Regions", stall: "Hang disk", hang: "Slow disk", rolling: "Rolling restart", step: "Step down" };
  for (const [query, label] of Object.entries(inSettings)) {
    await page.getByLabel("Search settings and rules").fill(query);
    await page.locator("vsr-settings").getByText(label).first().waitFor();
  }
  await person.button("Matching faults").click();
  await expect(page.getByLabel("Search faults")).toHaveValue("step");
  const inFaults = { zone: "Fail a region…", stall: "Hang disk", hang: "Pause process", upgrade: "Rolling restart", step: "Step down" };
  for (const [query, label] of Object.entries(inFaults)) {
    await page.getByLabel("Search faults").fill(query);
    await person.button(label).waitFor();
  }
  await person.picture("search-faults");
  await person.button("Step down").click();
  await poll(async () => (await person.place()).link).toMatch(/act=\d+\.step-down\.0/);
  await person.close();
});

test("fuzzing lesson 2 makes writes, and says so in its headline if the run's own faults make none", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("challenge=fix-commit");
  await person.findBugs("Fuzz this run");
  await page.getByLabel("Seeds", { exact: true }).fill("3");
  await page.getByRole("combobox", { name: "Faults" }).selectOption("here");
  await person.button("Fuzz").click();
  await page.getByRole("heading", { name: "3 seeds passed, but no write was acknowledged." }).waitFor();
  await page.getByRole("combobox", { name: "Faults" }).selectOption("storm");
  await person.button("Fuzz").click();
  await page.getByText(/ [1-9][\d\s]* replies in total|\d of 3 seeds failed/).waitFor();
  await person.close();
});
