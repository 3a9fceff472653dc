/** Logs, View change and Disks: what they say, when they appear, and that a phone and a URL keep them. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

let site;
before(async () => {
  site = await openSite();
});
after(() => site.close());

test("a view change shows which log won and why, folds and the pager reach every op, and a tile opens its card", async () => {
  const person = await Person.calm(site, { forcedColors: "active" });
  const { page } = person;
  await person.open("v=1&seed=211&story=a1&at=1622");
  await person.view("Logs");
  const table = page.getByRole("table", { name: "View change to view 2" });
  await page.locator("vsr-logs .notes").getByText("R2’s log wins: it has the newest log_view (like a Raft term), although R0 has more ops.").waitFor();
  await page.locator("vsr-logs .notes").getByText("Ops 10–11 dropped: R2’s log ends earlier.").waitFor();
  await expect(table.getByRole("cell", { name: /^R0, .*not in the new log/ })).toHaveCount(3);
  await person.button("Earlier view change").click();
  await page.getByRole("table", { name: "View change to view 1" }).waitFor();
  await page.waitForURL(/\?table=view-change\.1&card=off#/);
  await person.button("View change").click();
  await person.logs.waitFor();
  const fills = () => person.logsDrawing.locator("rect").evaluateAll((tiles) => tiles.map((tile) => getComputedStyle(tile).fill));
  const colours = expect.arrayContaining(["rgb(0, 87, 154)", "rgb(255, 255, 255)"]);
  await poll(fills, "forced colours keep committed and prepared apart").toEqual(colours);
  await person.open("v=1&seed=211&story=a1&at=1700", "?table=logs&card=off");
  await person.logsDrawing.getByText("R0 truncated ops 9–11.").waitFor();

  await person.visit("v=1&load=1&slots=256&at=1000");
  await person.view("Logs");
  const tile = (op) => person.logs.locator(`[data-row='1'][data-op='${op}']`);
  await person.logs.getByRole("cell", { name: /^R1, ops 1–\d+, folded: \d+ executed/ }).click();
  await tile(2).waitFor();
  await person.button("Later ops").click();
  await tile(2).waitFor({ state: "detached" });
  await tile(15).waitFor();
  await person.button("Earlier ops").click();
  await tile(2).click();
  await page.getByRole("region", { name: "History of op 2" }).waitFor();
  await tile(2).and(page.locator("[aria-current=true]")).waitFor();
  await person.logs.getByRole("rowheader", { name: /^R2,/ }).press("Enter");
  await page.getByRole("region", { name: "Replica 2" }).waitFor();
  await person.close();
});

test("a card switches to the disks, which name the torn write and recovery's decision on a phone", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  const { page } = person;
  await person.open("v=1&seed=211&story=a26&at=100");
  await page
    .locator("vsr-logs .notes")
    .getByText("R2 restarted and found op 3: a torn write with no header, so it was never acked. Recovery truncated it.")
    .waitFor();
  const table = page.getByRole("table", { name: "Disks" });
  await eventually(async () => {
    const box = await table.boundingBox();
    assert.ok(box.x + box.width <= 390, `${box.width} px wide`);
  });
  await table.getByRole("cell", { name: /^R0, slot 3,/ }).focus();
  await page.keyboard.press("ArrowDown");
  await page.locator(".description").getByText("R1, slot 3, op 3 of view 0: prepare fsynced, header fsynced.").waitFor();
  await table.getByRole("cell", { name: /^R0, slot 3,/ }).tap();
  await page.getByRole("region", { name: "History of op 3" }).waitFor();
  await person.close();
});

test("an embed keeps a chosen range in view, however far the log has grown", async () => {
  const person = await Person.calm(site, { viewport: { width: 720, height: 420 } });
  await person.page.goto(`${site.url}embed.html?autoplay=1&ops=2-3#v=1&load=1&slots=256&at=2000`);
  await person.page.getByRole("button", { name: /Play/ }).first().click();
  await person.logs
    .getByRole("cell", { name: /^op 3 of view 0, committed/ })
    .nth(2)
    .waitFor();
  const tiles = person.logs.locator("[data-row='0'][data-op]");
  await eventually(async () => {
    const ops = await tiles.evaluateAll((all) => all.map(({ dataset }) => Number(dataset.op)));
    assert.deepEqual(ops.slice(0, 3), [1, 2, 3]);
    assert.ok(ops.at(-1) > 70, ops.join());
  });
  await person.close();
});
