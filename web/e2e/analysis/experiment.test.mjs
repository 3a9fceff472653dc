/** “Compare settings”: from the bare page to a single run and back, its URL, CSV, embed and errors, and its figures against the CLI's. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { isClean } from "../axe.mjs";
import { openEmbedTab, openHost, pressPlay } from "../host-page.mjs";
import { engine, Person } from "../person.mjs";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const CLI = process.env.WORKLOAD_FUZZ ?? resolve(ROOT, process.env.CARGO_TARGET_DIR ?? "target", "ci/workload-fuzz");
const compare = (...flags) => execFileSync(CLI, ["compare", ...flags], { encoding: "utf8" });

const host = await openHost();
after(() => host.close());

const figures = (scope) => scope.getByRole("group", { name: "Figures" });
const finished = (scope, runs) => scope.getByText(`Finished: ${runs} runs`).waitFor({ timeout: 60_000 });

test("the engine's figures are the same natively and in wasm", async () => {
  const glue = await engine("experiment");
  const [run, vary, seeds] = [
    "v=1&clients=2&faults=heavy&crash=0.002&restart=0.02&crash-primary=yes&act=400.crash.0_900.restart.0",
    "replicas/mutations=3/none,4/M01",
    "4",
  ];
  const results = new glue.ExperimentResults(run, vary, seeds, "");
  new glue.Errand({ kind: "compare", run, vary, seeds, ticks: "", first: 0, step: 1 }).go_on(Infinity, (report) => {
    for (const text of report.runs ?? []) results.add(text);
  });
  const native = compare(run, "--vary", vary, "--seeds", seeds, "--json").trim().split("\n").map(JSON.parse);
  assert.deepEqual(
    results.summaries(),
    native.map(({ runs, ticks, ...summary }) => summary),
  );
  assert.ok(native.every((variant) => variant.seeds === 4 && variant.latency_ticks.count > 0));
});

test("the bare page compares cluster sizes; a point opens its run, and URL, CSV and embed give the same figures", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  await person.open("v=1&story=opening");
  await person.findBugs("Compare settings");
  assert.equal(await page.getByLabel("Values").inputValue(), "3, 5");
  await page.getByLabel("Values").fill("3, 5, 7");
  await page.getByLabel("Seeds", { exact: true }).fill("12");
  await person.button("Compare").click();
  await finished(page, 36);
  assert.deepEqual(await figures(page).locator("thead th").allInnerTexts(), ["3 replicas", "5 replicas", "7 replicas"]);
  const table = await figures(page).textContent();
  const lead = await figures(page).locator(".lead th").innerText();
  await isClean(person, "the results of an experiment");

  await page.getByText(/^Scenario: .* Settings: .*heartbeat-wait 180\sms/).waitFor();
  const strip = page.getByRole("slider", { name: /^Runs of 7 replicas/ });
  await strip.press("End");
  const [, seed] = /^seed (\d+):/.exec(await strip.getAttribute("aria-valuetext"));
  await strip.press("Enter");
  await person.replica(6).waitFor();
  await person.stands();
  assert.match((await person.place()).link, new RegExp(`seed=${seed}&replicas=7&`));

  await person.findBugs("Compare settings");
  const [download] = await Promise.all([page.waitForEvent("download"), person.button("Export CSV").click()]);
  await person.button("Share").click();
  const url = await page.getByLabel("URL", { exact: true }).inputValue();
  assert.equal(await readFile(await download.path(), "utf8"), compare(url, "--csv"));
  await page.keyboard.press("Escape");
  const readCode = await openEmbedTab(page);
  await page.getByLabel("Format").selectOption("element");
  const code = await readCode();

  await page.goto("about:blank");
  await page.goto(url);
  await finished(page, 36);
  assert.equal(await figures(page).textContent(), table);
  await person.close();

  const { embed, context, close } = await host.post(code.replace(/<script.*\n/, ""));
  await embed.getByText(lead, { exact: true }).waitFor();
  await pressPlay(embed);
  await finished(embed, 36);
  assert.equal(await figures(embed).textContent(), table);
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
  assert.equal((await person.place()).hash, hash);

  await person.library();
  await page.getByLabel("Search the stories").fill("cluster size experiment");
  await page.getByRole("button", { name: /^Cluster size/ }).tap();
  await page.getByRole("heading", { name: /^Cluster size/ }).waitFor();
  await page.getByRole("slider", { name: /^Runs of 3 replicas/ }).waitFor();
  await person.button("Stop").tap();
  await page.getByRole("slider", { name: /^Runs of 3 replicas/ }).tap();
  await person.replica(0).waitFor();
  await person.stands();
  assert.match((await person.place()).link, /act=300\.crash\.0&at=290&/);
  await person.close();
});

test("Charts and the status line show the outage that Compare measured", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  await person.open("v=1&act=300.crash.0", "?vary=replicas=7&seeds=82..%3D82");
  await figures(page).waitFor();
  assert.ok((await figures(page).getByRole("rowheader").count()) <= 7);
  await page.getByRole("combobox", { name: "Distribution" }).selectOption("longest_outage");
  const outage = (await figures(page).getByRole("row", { name: "Longest outage" }).getByRole("cell").innerText()).trim();
  assert.match(outage, /^1\d\.\d+ s$/);
  await person.open("v=1&seed=82&replicas=7&act=300.crash.0&at=2700");
  await person.view("Overview");
  await page.getByText(`requests resumed after ${outage}.`).first().waitFor();
  await person.view("Charts");
  await person.button("Percentiles").click();
  await person.button("Worst outages").click();
  await page.getByRole("group", { name: "Worst outages" }).getByText(`${outage}: C0`).waitFor();
  await person.close();
});

test("the form compares a run with and without a verb, and rejects a verb that the run lacks", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  await person.open("v=1&act=100.crash.0&at=200");
  await person.findBugs("Compare settings");
  await page.getByLabel("Vary").selectOption("omit");
  await page.getByLabel("Seeds", { exact: true }).fill("2");
  await person.button("Compare").click();
  await finished(page, 4);
  assert.deepEqual(await figures(page).locator("thead th").allInnerTexts(), ["all actions", "without crash"]);
  await page.getByLabel("Values").fill("none, pause");
  await person.button("Compare").click();
  await page.getByText(/^Cannot compare.*pause/).waitFor();
  await person.close();
});
