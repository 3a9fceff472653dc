/** “Compare settings”: from the bare page to a single run and back, its URL, CSV, embed and errors, and its figures against the CLI's. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openEmbedTab, openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const CLI = process.env.WORKLOAD_FUZZ ?? resolve(ROOT, process.env.CARGO_TARGET_DIR ?? "target", "ci/workload-fuzz");
const compare = (...flags) => execFileSync(CLI, ["compare", ...flags], { encoding: "utf8" });

const host = await openHost();
after(() => host.close());

const figures = (scope) => scope.getByRole("group", { name: "Figures" });
const finished = (scope, runs) => scope.getByText(`Finished: ${runs} ${runs === 1 ? "run" : "runs"}`).waitFor({ timeout: 60_000 });

test("the bare page compares cluster sizes; a point opens its run, and URL, CSV and embed give the same figures", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  await person.open("v=1&story=opening");
  await person.findBugs("Compare settings");
  await expect(page.getByLabel("Values")).toHaveValue("3, 5");
  await page.getByLabel("Values").fill("3, 5, 7");
  await page.getByLabel("Seeds", { exact: true }).fill("12");
  await person.button("Compare").click();
  await finished(page, 36);
  await poll(() => figures(page).locator("thead th").allInnerTexts()).toEqual(["3 replicas", "5 replicas", "7 replicas"]);
  const table = await figures(page).textContent();
  const lead = await figures(page).locator(".lead th").innerText();
  await isClean(person, "the results of an experiment");

  await page.getByText(/^Scenario: .* Settings: .*heartbeat-wait 180\sms/).waitFor();
  const strip = page.getByRole("slider", { name: /^Runs of 7 replicas/ });
  await strip.press("End");
  await expect(strip).toHaveAttribute("aria-valuetext", /^seed \d+:/);
  const [, seed] = /^seed (\d+):/.exec(await strip.getAttribute("aria-valuetext"));
  await strip.press("Enter");
  await person.replica(6).waitFor();
  await person.stands();
  await poll(async () => (await person.place()).link).toMatch(new RegExp(`seed=${seed}&replicas=7&`));

  await person.findBugs("Compare settings");
  const [download] = await Promise.all([page.waitForEvent("download"), person.button("Export CSV").click()]);
  await person.button("Share").click();
  const url = await page.getByLabel("URL", { exact: true }).inputValue();
  const csv = await readFile(await download.path(), "utf8");
  assert.equal(csv, compare(url, "--csv"));
  await page.keyboard.press("Escape");
  const readCode = await openEmbedTab(page);
  await page.getByLabel("Format").selectOption("element");
  const code = await readCode();

  await page.goto("about:blank");
  await page.goto(url);
  await finished(page, 36);
  await poll(() => figures(page).textContent()).toBe(table);
  await person.close();

  const { embed, context, close } = await host.post(code.replace(/<script.*\n/, ""));
  await embed.getByText(lead, { exact: true }).waitFor();
  await pressPlay(embed);
  await finished(embed, 36);
  await poll(() => figures(embed).textContent()).toBe(table);
  const [tab] = await Promise.all([context.waitForEvent("page"), embed.getByRole("slider", { name: /^Runs of 5 replicas/ }).click()]);
  await tab.waitForURL(/replicas=5&.*at=/, { waitUntil: "commit" });
  await close();
});

test("by touch: bad input keeps the run and the results, Stop keeps what was measured, and the library starts an experiment", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  const { page } = person;
  await person.open("v=1&replicas=5&act=50.crash.4&at=60", "?vary=retry=1s,2s&seeds=2");
  await finished(page, 4);
  await page.getByText("No failover was measured").waitFor();
  const { hash } = await person.place();
  for (const [vary, values, seeds, message] of [
    ["replicas", "3, 5", "2", /action 50.crash.4: names replica 4/],
    ["loss", "1%, 0.01", "2", /loss 1% is given twice/],
    ["loss", "0, 1%", "99999", /at most 10000 seeds/],
  ]) {
    await page.getByLabel("Vary").selectOption(vary);
    await page.getByLabel("Values").fill(values);
    await page.getByLabel("Seeds", { exact: true }).fill(seeds);
    await person.button("Compare").tap();
    await page.getByRole("alert").filter({ hasText: message }).waitFor();
    await finished(page, 4);
  }
  await page.getByLabel("Seeds", { exact: true }).fill("10000");
  await person.button("Compare").tap();
  await figures(page).getByText("loss 1%").waitFor();
  await person.button("Stop").tap();
  await page.getByText(/^Stopped: [1-9].* of 20.000 runs/).waitFor();
  for (const part of ["URL", "Command line"]) {
    const dialog = await person.share(part);
    await expect(dialog.getByText(/to its end\. Your results cover only [1-9].* of 20.000 runs/)).toBeVisible();
    await expect(dialog.getByText("same results")).toHaveCount(0);
  }
  await page.keyboard.press("Escape");
  await poll(() => person.place()).toMatchObject({ hash });

  await person.library();
  await page.getByLabel("Search the stories").fill("cluster size experiment");
  await page.getByRole("button", { name: /^Cluster size/ }).tap();
  await page.getByRole("heading", { name: /^Cluster size/ }).waitFor();
  await page.getByRole("slider", { name: /^Runs of 3 replicas/ }).waitFor();
  await person.button("Stop").tap();
  await page.getByRole("slider", { name: /^Runs of 3 replicas/ }).tap();
  await person.replica(0).waitFor();
  await person.stands();
  await poll(async () => (await person.place()).link).toMatch(/act=300\.crash\.0&at=290&/);
  await person.close();
});

test("Charts and the status line show the outage that Compare measured, and the form omits a verb that the run has", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  await person.open("v=1&act=300.crash.0", "?vary=replicas=7&seeds=82..%3D82");
  await figures(page).waitFor();
  await finished(page, 1);
  await poll(() => figures(page).getByRole("rowheader").count()).toBeLessThanOrEqual(8);
  await page.getByRole("combobox", { name: "Distribution" }).selectOption("longest_outage");
  const outage = await eventually(async () => {
    const text = (await figures(page).getByRole("row", { name: "Longest outage" }).getByRole("cell").innerText()).trim();
    assert.match(text, /^1\d\.\d+ s$/);
    return text;
  });
  await person.visit("v=1&seed=82&replicas=7&act=300.crash.0&at=2700");
  await person.view("Overview");
  await page.getByText(`requests resumed after ${outage}.`).first().waitFor();
  await person.view("Charts");
  await person.button("Percentiles").click();
  await person.button("Worst outages").click();
  await page.getByRole("group", { name: "Worst outages" }).getByText(`${outage}: C0`).waitFor();

  await person.visit("v=1&act=100.crash.0&at=200");
  await person.findBugs("Compare settings");
  await page.getByLabel("Vary").selectOption("omit");
  await page.getByLabel("Seeds", { exact: true }).fill("2");
  await person.button("Compare").click();
  await finished(page, 4);
  await poll(() => figures(page).locator("thead th").allInnerTexts()).toEqual(["all actions", "without crash"]);
  await page.getByLabel("Values").fill("none, pause");
  await person.button("Compare").click();
  await page.getByText(/^Cannot compare.*pause/).waitFor();
  await person.close();
});

test("a comparison of fault profiles says which of them crash replicas", async () => {
  const person = await Person.calm(host.site);
  await person.page.goto(`${person.url}?view=experiment#v=1`);
  await person.page.getByRole("combobox", { name: "Vary" }).selectOption("faults");
  await expect(person.page.getByText(/chaos: crashes replicas.*heavy: no crashes/)).toBeVisible();
  await person.close();
});
