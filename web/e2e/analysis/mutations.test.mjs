/** Disabling rules, the display of a violation in each view, and continuing past it. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually, expect, poll } from "../expect.mjs";
import { expectAct } from "./acts.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** The new view starts without a committed op, and no card narrates it. */
const LOSES = "v=1&story=unheard&mutations=M71";

/** @param {Person} person */
function rules(person) {
  return person.page.getByRole("region", { name: "Rules" });
}

test("rules are taken out one by one, several at once, and each says what it is for", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(`v=1&seed=7&${QUICK}&at=204`);
  await person.panel("Rules");
  const boxes = rules(person).getByRole("checkbox");
  await rules(person).waitFor();
  for (const topic of await rules(person).locator("summary").all()) await topic.click();
  await eventually(async () => {
    const texts = await rules(person).getByRole("listitem").allInnerTexts();
    assert.ok(texts.length >= 60);
    for (const text of texts) assert.match(text, /\w+ .*\.\s+If disabled: .+Disable M\d\d/s);
  });
  await expectAct(person, rules(person).getByRole("checkbox", { name: /M03$/ }), "205.mutate.M03");
  await expectAct(person, rules(person).getByRole("checkbox", { name: /M09$/ }), "205.mutate.M09");
  await page.getByText("Rules disabled: M03, M09").waitFor();
  await expectAct(person, rules(person).getByRole("checkbox", { name: /M03$/ }), "205.mutate.M03.off");
  await page.getByText("Rule disabled: M09").waitFor();
  await page.getByRole("searchbox").fill("disabled");
  await expect(boxes).toHaveCount(1);
  await page.getByRole("searchbox").fill("zebra");
  await page.getByText("Nothing matches this filter.").waitFor();
  await person.button("Close the panel").click();
  await person.button("New run with a random seed").click();
  await person.at(0);
  await person.button("Rule disabled: M09").click();
  await rules(person).getByRole("checkbox", { name: /M09$/, checked: true }).waitFor();
  await person.close();
});

test("a violation stops the run, stands in red wherever it belongs, and the run goes on past it", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(`${LOSES}&at=560`);
  await person.freePlay();
  await person.timeline.waitFor();
  await person.idle();
  await expect(page.locator("vsr-timeline .bad")).toHaveCount(0);
  await person.replica(1, ".*involved in a violation").waitFor({ state: "detached" });
  await person.speed.selectOption("0.5×");
  await person.button("Play").click();
  await person.replica(1, ".*involved in a violation").waitFor();
  await person.button("Play").waitFor();
  const said = await page.getByTestId("live").getByText(/^Op 3 \(C0's write, request #2\) was acknowledged and then lost: .* Paused at \d+\.\d\d s\.$/).innerText();
  const tick = Math.round(Number(/Paused at (\S+) s/.exec(said)?.[1]) * 100);
  await expect(page.locator("vsr-timeline .bad")).toHaveCount(1);
  await person.view("Logs");
  await person.logs.getByRole("cell", { name: "an invariant is violated here" }).first().waitFor();
  await person.view("Cluster");
  await person.panel("Invariants");
  const panel = person.card;
  await panel.getByText("R1 started view 1 with its head at op 2, but view 0 committed op 3").first().waitFor();
  const row = person.log.getByRole("button", { name: new RegExp(`^${(tick / 100).toFixed(2)} s.* I3 monotonic commits: R1 started view 1`) });
  await person.panel("Events");
  await person.button("Filter").click();
  await page.getByRole("textbox", { name: "Search events" }).fill("monotonic");
  await row.waitFor();
  await expect(person.log.getByRole("listitem").filter({ hasNotText: "monotonic" })).toHaveCount(0);
  await person.panel("Invariants");
  await panel.locator("summary", { hasText: "Convergence I12" }).click();
  await panel.getByRole("listitem").filter({ hasText: "Convergence I12" }).getByText("Checked: During the quiesce phase only.").waitFor();
  await person.timeline.press("Home");
  await person.at(0);
  await page.keyboard.press("End");
  await panel.getByRole("button", { name: `Go to ${(tick / 100).toFixed(2)} s` }).first().click();
  await person.at(tick);
  await panel.getByRole("button", { name: "Continue the run" }).first().click();
  await poll(async () => (await person.place()).tick).toBeGreaterThan(700);
  await person.button("Pause").click();
  await person.close();
});

test("Break it names the lost write by its op, and every rule that it disables", async () => {
  const person = await Person.hasty(site, { reducedMotion: "no-preference" });
  const { page } = person;
  await person.open("v=1&seed=7&at=10");
  await person.panel("Rules");
  await page.getByRole("searchbox").fill("m1");
  await rules(person).getByText("“Break it” also disables M25.").waitFor();
  await person.button("Break it without M01").click();
  const loss = page.getByRole("article", { name: "Story" }).getByText(/^Op 3 .* lost/);
  await loss.waitFor({ timeout: 60_000 });
  for (const rule of ["commit only with a quorum", "reply only after commit"]) {
    await expect(loss).toContainText(rule, { useInnerText: true });
  }
  await person.view("Logs");
  await person.logs.getByRole("cell", { name: "an invariant is violated here" }).first().waitFor();
  await person.button("Rules disabled: M01, M25").waitFor();
  await person.close();
});

test("a clock is set by hand, ahead and behind, and says how far it is off", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(`v=1&seed=7&${QUICK}&at=204`);
  await person.replica(2, "backup").click();
  await person.allFaults();
  const clock = person.card;
  await expectAct(person, clock.getByRole("button", { name: "Skew clock" }), "205.skew.2.500");
  await clock.getByText("Clock: 500 ms ahead").waitFor();
  await clock.getByRole("spinbutton", { name: "Offset" }).fill("-500");
  await clock.getByRole("spinbutton", { name: "Drift" }).fill("20");
  await expectAct(person, clock.getByRole("button", { name: "Skew clock" }), "205.skew.2.m500.d20");
  await clock.getByText(/Clock: \d+(\.\d+)? ms behind, gains 20 ppm/).waitFor();
  await person.button("Close the panel").click();
  await person.button("All fields").click();
  await page.getByRole("region", { name: "Replica 2", exact: true }).getByText(/^-\d+ ms, \+20 ppm$/).waitFor();
  await person.close();
});
