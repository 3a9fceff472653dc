/** Share's Figure from each tab of Find bugs, and the pasted code of each. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { expect } from "../expect.mjs";
import { openHost } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());

const CALM = { reducedMotion: "reduce" };
const codeField = (dialog) => dialog.getByLabel("Code", { exact: true });

async function savedPoster(person) {
  const [download] = await Promise.all([person.page.waitForEvent("download"), person.button("Save poster").click()]);
  await expect(codeField(person.page)).toHaveValue(new RegExp(`poster="${download.suggestedFilename()}"`));
  return readFile(await download.path(), "utf8");
}

/** @returns the frame of a post with that code */
const pasted = (code) => host.post(code.replace(/<script.*<\/script>/, ""), CALM);

test("Write a rule offers its exercise, with the rule in the editor", async () => {
  const person = await Person.calm(host.site);
  await person.open("v=1&seed=7&act=10.crash.0", "?rule=log&expr=log.view");
  await person.page.locator("vsr-write-rule").getByRole("textbox").fill("log.length");
  const dialog = await person.share("Figure");
  await expect(codeField(dialog)).toHaveValue(/<vsr-playground figure rule="log" [^>]*expr="log.length" /);
  await expect(dialog.getByText("open last")).toHaveCount(0);
  const code = await codeField(dialog).inputValue();
  assert.doesNotMatch(code, /crash\.0/);
  await isClean(person, "the figure of a rule");
  const poster = await savedPoster(person);
  assert.match(poster, />log\.length</);
  await person.close();
  const { embed, close } = await pasted(code);
  await expect(embed.locator("vsr-write-rule").getByRole("textbox")).toHaveValue("log.length");
  await close();
});

test("Compare's measure is in its URL, its figure and its poster, whichever run is open", async () => {
  const person = await Person.calm(host.site);
  const base = btoa("v=1&act=20.crash.0").replaceAll("=", "");
  await person.open("v=1&seed=7", `?vary=replicas=3,5&seeds=2&ticks=100&base=${base}&measure=view-changes`);
  const distribution = person.page.getByRole("combobox", { name: "Distribution" });
  await expect(distribution).toHaveValue("view_changes");
  await distribution.selectOption("longest_outage");
  await expect(person.page).toHaveURL(/measure=longest_outage/);
  await expect(codeField(await person.share("Playground"))).toHaveValue(/measure=longest_outage/);
  const dialog = await person.share("Figure");
  await expect(codeField(dialog)).toHaveValue(/measure="longest_outage".* link="[^"]*act=20\.crash\.0/);
  await dialog.getByRole("combobox", { name: "Measure" }).selectOption("availability");
  await expect(codeField(dialog)).toHaveValue(/measure="availability"/);
  const code = await codeField(dialog).inputValue();
  const poster = await savedPoster(person);
  assert.match(poster, />Availability by number of replicas</);
  await person.close();
  const { page, embed, close } = await pasted(code);
  await embed.getByText("Availability by number of replicas").waitFor();
  await embed.getByRole("img", { name: /^Availability by .*3 replicas, median/ }).waitFor();
  await page.locator("vsr-playground").evaluate((figure) => figure.setAttribute("measure", "failover"));
  await embed.getByText("Failover time by number of replicas").waitFor();
  await page.locator("vsr-playground").evaluate((figure) => figure.setAttribute("measure", "speed"));
  await embed
    .getByRole("alert")
    .getByText(/no measure "speed".*availability/)
    .waitFor();
  await close();
});

test("Plant a bug and crash points offer their results, and a fuzzed run offers the selected seed", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("", "?bug=early-reply&first=17");
  await expect(codeField(await person.share("Figure"))).toHaveValue(/<vsr-playground figure bug="early-reply" [^>]*first="17" /);

  await person.open("v=1&load=0&delay-mean=1&act=20.send.c0.hi&at=19", "?view=crashes");
  await person.button("Try every crash").click();
  await expect(codeField(await person.share("Figure"))).toHaveValue(/<vsr-playground figure show="crashes" from="\d+" .*20\.send\.c0\.hi/);

  await person.open("v=1&seed=900&faults=heavy&mutations=M01-M25", "?view=fuzz");
  await person.button("Fuzz").click();
  await page
    .locator("vsr-selected-run")
    .getByText(/^Seed \d+/)
    .first()
    .waitFor();
  const dialog = await person.share("Figure");
  const instead = dialog.getByRole("button", { name: /^Share seed \d+ instead$/ });
  const [seed] = /\d+/.exec(await instead.innerText());
  await instead.click();
  await expect(page).toHaveURL(new RegExp(`seed=${seed}&`));
  await dialog.locator("vsr-figure-maker").waitFor();
  await expect(dialog.getByText("open last")).toHaveCount(0);
  await person.close();
});
