/**
 * What is lit, told and in reach: a tile of Logs lights its packets and events, and rows that
 * are too wide say so. It must never ask the engine directly.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually, expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

// Packets that take long, and one request: its Prepares are under way.
const SLOW = "v=1&seed=7&load=0&delay-min=20&delay-mean=20&act=1.warm.1_300.write.c0&at=344";

/** @param {Person} person */
async function litPackets(person) {
  const texts = await person.page.getByRole("button", { name: /^Select packet/ }).and(person.page.locator(".lit")).allInnerTexts();
  return texts.map((text) => text.split("\n")[1]);
}

/**
 * @param {import("playwright-core").Page} page
 * @returns {Promise<number>} dots of the canvas that are painted
 */
function inkOn(page) {
  return page.locator("vsr-stage canvas").evaluate((node) => {
    const canvas = /** @type {HTMLCanvasElement} */ (node);
    const copy = new OffscreenCanvas(canvas.width, canvas.height);
    const context = copy.getContext("2d", { willReadFrequently: true });
    context?.drawImage(canvas, 0, 0);
    const { data } = context?.getImageData(0, 0, canvas.width, canvas.height) ?? { data: new Uint8ClampedArray() };
    let count = 0;
    for (let index = 3; index < data.length; index += 4) if ((data[index] ?? 0) > 200) count += 1;
    return count;
  });
}

test("the pointer or the keyboard on a tile of Logs lights its packets and its events", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(SLOW);
  await person.view("Logs");
  await person.menu("Cluster as a list");
  await page.getByRole("button", { name: /^Select packet/ }).filter({ hasText: "Prepare" }).first().waitFor();
  await poll(() => litPackets(person)).toEqual([]);
  const cell = page.getByRole("row", { name: /^R0,/ }).getByRole("cell", { name: "op 3 of view 0, prepared" });
  await cell.hover();
  await page.locator("vsr-cluster-card .lit").first().waitFor();
  await eventually(async () => {
    const lit = await litPackets(person);
    assert.ok(lit.length >= 2 && lit.every((text) => text === "Prepare 3"), lit.join());
  });
  await page.getByRole("heading", { name: "Replicas" }).hover();
  await page.locator("vsr-cluster-card .lit").first().waitFor({ state: "detached" });

  const cells = page.locator("vsr-logs [tabindex='0']");
  await expect(cells, "one cell takes part in the order of Tab").toHaveCount(1);
  await cells.focus();
  for (const key of ["ArrowLeft", "ArrowRight", "ArrowDown"]) await page.keyboard.press(key);
  await expect(page.locator("vsr-logs [data-op='3'][data-row='1']:focus")).toHaveCount(1);
  await poll(() => litPackets(person)).toContain("Prepare 3");
  await poll(() => person.place(), "arrows stay with the logs").toMatchObject({ tick: 344 });

  await person.listEvents("replication");
  await cell.hover();
  await page.locator("vsr-events li.lit").first().waitFor();
  await person.button("Crash").hover();
  await page.locator("vsr-events li.lit").first().waitFor({ state: "detached" });
  await person.close();
});

test("an entry in the drawing lights its op and opens its history, and Logs replaces the drawing", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(SLOW);
  await person.view("Cluster");
  const log = person.logOf(0, "op 3 of view 0, C0 #2, on disk$");
  const position = { x: ((await log.boundingBox())?.width ?? 0) - 20, y: 20 };
  const entries = page.locator("vsr-stage .drawing").getByText("3", { exact: true });
  await expect(entries).toHaveCount(3);
  await expect(person.logs).toHaveCount(0);
  await poll(() => inkOn(page)).toBeGreaterThan(0);
  const before = await inkOn(page);
  await log.hover({ position });
  await page.locator("vsr-stage .lit").nth(2).waitFor();
  await poll(() => inkOn(page), "rings and names around its packets").toBeGreaterThan(before + 100);
  await log.click({ position });
  await page.getByRole("region", { name: "History of op 3" }).waitFor();
  await person.view("Logs");
  await person.logsDrawing.getByText("C0 #2", { exact: true }).waitFor();
  await entries.first().waitFor({ state: "detached" });
  await person.close();
});

test("the stage's legend has only the marks on screen, and Help's has all", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&act=200.crash.2&at=204`);
  await person.view("Cluster");
  const legend = person.page.getByRole("list", { name: "Legend" });
  for (const button of ["Legend", "Help"]) {
    await legend.waitFor({ state: "hidden" });
    await (button === "Help" ? person.menu(button) : person.button(button).click());
    await legend.getByText("Crashed: a power cut").waitFor();
    for (const label of ["Network partition", "Clog", "Damaged ops", "Link cut both ways", "Paused", "Filter, hold or delay"]) {
      await expect(legend.getByText(label, { exact: true }), label).toHaveCount(Number(button === "Help"));
    }
    await person.page.keyboard.press("Escape");
  }
  await person.close();
});
