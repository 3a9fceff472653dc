/**
 * Hunting beside a run: seeds in workers or, where there are none, in slices; what broke made small; futures that say whether it was
 * bound to. It must never ask the engine directly.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { isClean, PANELS } from "./axe.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @param {Person} person @param {number} seeds @param {number} [first] */
async function hunt(person, seeds, first = 1) {
  const { page } = person;
  const panel = page.getByRole("region", { name: "Hunt" });
  for (const [name, value] of /** @type {const} */ ([["seeds", seeds], ["from", first]])) {
    await panel.getByLabel(name, { exact: true }).fill(String(value));
    await panel.getByLabel(name, { exact: true }).press("Tab");
  }
  await panel.getByRole("button", { name: "Hunt" }).click();
  await panel.getByText(`${seeds} of ${seeds} seeds.`).waitFor({ timeout: 120_000 });
  return panel;
}

test("a rule that is out is found by its seeds, made small, and handed on as a link that verifies and as a test", async () => {
  const person = await Person.calm(site, { permissions: ["clipboard-read", "clipboard-write"] });
  await person.open("v=1&seed=5&mutations=M08&at=100");
  await person.view("Fuzz");
  const panel = await hunt(person, 30, 100);
  const finding = panel.getByRole("listitem").filter({ hasText: "a new leader puts the logs of the others together" }).first();
  await isClean(person, "a hunt that found something", PANELS);
  await finding.getByRole("button", { name: "Make it small" }).click();
  await finding.getByText(/^It takes \d+ acts\.$/).waitFor({ timeout: 60_000 });
  const clipboard = () => person.page.evaluate(() => navigator.clipboard.readText());
  await finding.getByRole("button", { name: "Copy a Rust test" }).click();
  await finding.getByText("Copied.").waitFor();
  assert.match(await clipboard(), /#\[test\]\nfn i\d+_holds_with_seed_\d+\(\)/);
  await finding.getByRole("button", { name: "Copy URL" }).click();
  await person.page.waitForFunction(async () => (await navigator.clipboard.readText()).includes("#v=1"));
  const link = new URL(await clipboard()).hash.slice(1);
  await person.close();

  const friend = await Person.calm(site);
  await friend.open(link);
  await friend.page.getByText("verified", { exact: true }).waitFor();
  await friend.page.getByText("Violated:").waitFor();
  await friend.close();
});

test("where the browser refuses workers it hunts in slices, and the run goes on", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    // @ts-expect-error: as a frame without an origin has it
    window.Worker = class {
      constructor() {
        throw new DOMException("refused", "SecurityError");
      }
    };
  });
  await person.open("v=1&seed=5&at=100");
  await person.view("Fuzz");
  const panel = await hunt(person, 4);
  await panel.getByText("Nothing broke.").waitFor();
  await person.button("Play").click();
  await person.page.waitForFunction(() => /** @type {any} */ (document.querySelector("vsr-app")).tick > 102);
  await person.close();
});

test("a seed at which the engine itself fails is told of, and the hunt goes on past it", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    Object.defineProperty(navigator, "hardwareConcurrency", { value: 2 });
    const failing = 3;
    window.Worker = class extends Worker {
      /** @override @param {any} order */
      postMessage(order) {
        if (order?.kind !== "sweep" || order.first > failing || order.last < failing) return super.postMessage(order);
        const fail = () => this.dispatchEvent(new ErrorEvent("error", { cancelable: true }));
        if (!order.isSingle || order.first === failing) return void setTimeout(fail);
        // It plays as far as the seed before.
        const worker = /** @type {any} */ (this);
        const hear = worker.onmessage;
        worker.onmessage = (/** @type {MessageEvent} */ event) => (event.data.kind === "over" ? fail() : hear(event));
        super.postMessage({ ...order, last: failing - 1 });
      }
    };
  });
  await person.open("v=1&seed=5&at=100");
  await person.view("Fuzz");
  const panel = await hunt(person, 6);
  await panel.getByText("The engine itself failed.").waitFor();
  await person.close();
});

test("the futures of a lost write name the act that doomed it, and lead there", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&story=a9&mutations=M02&at=1600");
  await person.view("Fuzz");
  await page.getByRole("button", { name: "Ask", exact: true }).click();
  const odds = page.getByRole("region", { name: "Odds" });
  await odds.getByText("Tick 64 made the difference: story: partition R0, R1 and R2 from R3 and R4.").waitFor({ timeout: 60_000 });
  await isClean(person, "odds", { part: ".time" });
  await odds.getByRole("button", { name: "Go there" }).click();
  await person.stands();
  assert.equal((await person.place()).tick, 64);
  await odds.getByRole("button", { name: "Close the odds" }).click();
  assert.equal(await person.acts(page.getByRole("button", { name: "Try one yourself" })), "65.luck.1");
  await person.close();
});

test("charts stand over the timeline, and the slowest answer leads to its way", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&seed=7&clients=2&load=0.1&plane=producer&at=900");
  await person.view("Charts");
  const charts = page.getByRole("group", { name: "Charts" });
  await charts.getByText("Answers a second").waitFor();
  const [above, below] = await Promise.all([charts.locator("svg").first().boundingBox(), person.timeline.boundingBox()]);
  assert.ok(above && below && Math.abs(above.x - below.x) < 2 && Math.abs(above.width - below.width) < 3, JSON.stringify([above, below]));
  await isClean(person, "charts", { part: ".scene" });
  await charts.getByRole("button", { name: /: client \d, at / }).first().click();
  // Where the pointer rests, the words of what lies there stand.
  await page.mouse.move(0, 0);
  await page.getByText(/^Write \d+: client \d waited/).waitFor();
  await person.close();
});

test("two futures stand beside each other on one scale, with the first difference in words and in the log", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&seed=7&clients=2&load=0.1&at=600");
  await page.keyboard.press("Shift+ArrowLeft");
  await person.at(500);
  await page.keyboard.press("1");
  await person.acts(person.button("Crash replica 0"));
  await person.seconds(1);
  await page.getByRole("button", { name: /^Compare with branch \d+/ }).click();
  const told = page.getByText(/^The runs diverge at tick 501\. crash R0 at 500: You: crash R0\. as opened: /);
  await told.waitFor();
  // By now the run may be so far on that the log shows only later events.
  await told.getByRole("button", { name: "tick 501" }).click();
  await person.stands();
  await page.locator("vsr-events li.parts").waitFor();
  await person.view("Messages");
  const diagram = page.getByRole("group", { name: "Messages over time" });
  await diagram.getByText("here they part").waitFor();
  await isClean(person, "two futures", { part: ".scene" });
  await person.button("Close the comparison").click();
  await told.waitFor({ state: "detached" });
  await person.close();
});
