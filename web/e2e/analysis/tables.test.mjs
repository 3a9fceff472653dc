/** The log table's view change and disk modes: what they say, when they appear, and that a phone and a URL keep them. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

let site;
before(async () => {
  site = await openSite();
});
after(() => site.close());

test("a view change shows which log won and why, and can be dismissed and recalled", async () => {
  const person = await Person.calm(site, { forcedColors: "active" });
  const { page } = person;
  await person.open("v=1&seed=211&story=a1&at=1622");
  await person.view("Logs");
  const table = page.getByRole("table", { name: "View change to view 2" });
  await page.getByText("R2’s log wins: it has the newest log_view (like a Raft term), although R0 has more ops.").waitFor();
  await page.getByText("Ops 10–11 dropped: R2’s log ends earlier.").waitFor();
  assert.equal(await table.getByRole("cell", { name: /^R0, .*not in the new log/ }).count(), 3);
  await person.button("Earlier view change").click();
  await page.getByRole("table", { name: "View change to view 1" }).waitFor();
  await page.waitForURL(/\?table=view-change\.1&card=off#/);
  await person.button("Logs").click();
  const fill = (name) =>
    person.matrix
      .getByRole("cell", { name })
      .first()
      .locator(".c")
      .evaluate((cell) => getComputedStyle(cell).backgroundColor);
  assert.equal(await fill(/committed/), "rgb(0, 0, 0)");
  assert.notEqual(await fill(/prepared/), "rgb(0, 0, 0)");
  await person.open("v=1&seed=211&story=a1&at=1700", "?table=logs&card=off");
  await person.matrix.getByText("R0 truncated ops 9–11.").waitFor();
  await person.close();
});

test("a card switches to the disks, which name the torn write and recovery's decision on a phone", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  const { page } = person;
  await person.open("v=1&seed=211&story=a26&at=100");
  await page.getByText("R2 restarted and found op 3: a torn write with no header, so it was never acked. Recovery truncated it.").waitFor();
  const table = page.getByRole("table", { name: "Disks" });
  const box = await table.boundingBox();
  assert.ok(box.x + box.width <= 390, `${box.width} px wide`);
  await table.getByRole("cell", { name: /^R0, slot 1,/ }).tap();
  await page.keyboard.press("ArrowDown");
  await page.locator(".told").getByText("R1, slot 1, op 1 of view 0: prepare fsynced, header fsynced.").waitFor();
  await person.close();
});

test("an embed keeps a chosen range in view, however far the log has grown", async () => {
  const person = await Person.calm(site, { viewport: { width: 720, height: 420 } });
  await person.page.goto(`${site.url}embed.html?autoplay=1&ops=2-3#v=1&load=1&slots=256&at=2000`);
  await person.page.getByRole("button", { name: /Play/ }).first().click();
  await person.matrix
    .getByRole("cell", { name: /^op 3 of view 0, committed/ })
    .nth(2)
    .waitFor();
  const headings = (await person.matrix.getByRole("columnheader").allTextContents()).map(Number).filter(Boolean);
  assert.deepEqual(headings.slice(0, 2), [2, 3]);
  assert.ok(headings.at(-1) > 70, headings.join());
  await person.close();
});
