/** A change of members in an embed, a clip, Compare and Fuzz. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const SPARES = `v=1&replicas=4&members=012&${QUICK}`;
const PACKED_VIEW = /(?<!hash=\w*)\b\d{8,10}\b/;

test("an embed's reader replaces a crashed replica", async () => {
  const { page, close } = await site.open({ viewport: { width: 900, height: 700 } });
  await page.goto(`${site.url}embed.html?autoplay=1&controls=members+step-down#${SPARES}&act=50.crash.2&at=100`);
  await page.getByText("Select a replica to add, remove or replace it.").waitFor();
  await page.locator('[data-node="2"]').click();
  await page.getByRole("button", { name: "Replace with R3" }).click();
  await page.getByText("safe to switch off").first().waitFor();
  await close();
});

test("a clip shows the change", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await page.addInitScript(() => {
    const { fillText } = CanvasRenderingContext2D.prototype;
    window.drawn = new Set();
    CanvasRenderingContext2D.prototype.fillText = function (...args) {
      window.drawn.add(args[0]);
      fillText.apply(this, args);
    };
  });
  page.setDefaultTimeout(120_000);
  await person.open(`${SPARES}&act=20.members.013&at=110`);
  await person.share("Clip");
  await Promise.all([page.waitForEvent("download"), person.button("Save as GIF").click()]);
  const drawn = (await page.evaluate(() => [...window.drawn])).join("\n");
  assert.match(drawn, /safe to switch off/);
  assert.doesNotMatch(drawn, PACKED_VIEW);
  await person.close();
});

test("Compare varies the members, and Fuzz finds a disabled rule of the handover", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  const showsNoPackedView = async () => {
    await person.idle();
    const text = await page.locator("body").innerText();
    assert.doesNotMatch(text, PACKED_VIEW);
  };
  await person.open(`${SPARES}&act=100.members.013`, "?vary=members=012,023&seeds=2&ticks=4s");
  await page.getByText("Finished: 4 runs").waitFor({ timeout: 60_000 });
  await showsNoPackedView();

  await person.visit("v=1&seed=5&mutations=M82&at=10");
  await person.findBugs("Fuzz this run");
  const panel = page.getByRole("region", { name: "Fuzz seeds" });
  await panel.getByRole("combobox", { name: "Faults" }).selectOption("all");
  await panel.getByLabel("Seeds", { exact: true }).fill("20");
  await panel.getByRole("button", { name: "Fuzz" }).click();
  await panel.getByText("Finished.").waitFor({ timeout: 120_000 });
  await panel
    .getByRole("button", { name: /^Open seed/ })
    .first()
    .click();
  await page
    .getByText(/configuration \d/)
    .filter({ visible: true })
    .first()
    .waitFor();
  await showsNoPackedView();
  await person.close();
});
