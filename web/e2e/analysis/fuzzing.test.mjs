/** “Fuzz this run”, crash points and Charts: fuzzing with and without workers, shrinking, failure probability, latency and comparisons. */

import { after, before, test } from "node:test";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { expectAct } from "./acts.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @param {Person} person @param {number} seeds @param {number} [first] */
async function fuzz(person, seeds, first = 1) {
  const { page } = person;
  const panel = page.getByRole("region", { name: "Fuzz seeds" });
  for (const [name, value] of /** @type {const} */ ([
    ["Seeds", seeds],
    ["First seed", first],
  ])) {
    await panel.getByLabel(name, { exact: true }).fill(String(value));
    await panel.getByLabel(name, { exact: true }).press("Tab");
  }
  await panel.getByRole("button", { name: "Fuzz" }).click();
  await panel.getByText("Finished.").waitFor({ timeout: 120_000 });
  return panel;
}

test("a failure of every strategy opens as a violated run, and Back returns to the results", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=5&mutations=M25&at=10", "?view=fuzz");
  await person.page.getByRole("combobox", { name: "Faults" }).selectOption("all");
  const panel = await fuzz(person, 5);
  await panel.getByText("workload-fuzz sweep --all --seeds 1..=5 --mutations M25").waitFor();
  await expect(panel.getByLabel("Run length")).toHaveCount(0);
  await panel
    .getByRole("button", { name: /^Open seed/ })
    .first()
    .click();
  await person.button(/^\d+ invariants? violated$/).waitFor();
  await person.page.goBack();
  await panel.getByRole("heading", { name: /of 5 seeds failed/ }).waitFor();
  await panel.getByText("3 replicas, seed 5, M25 disabled").waitFor();
  await expect(panel.getByLabel("Seeds", { exact: true })).toHaveValue("5");
  await person.close();
});

test("a disabled rule fails seeds, which shrink to What happened, a URL that verifies and a test", async () => {
  const person = await Person.calm(site, { permissions: ["clipboard-read", "clipboard-write"] });
  await person.open("v=1&seed=5&at=100");
  await person.findBugs("Fuzz this run");
  await person.page.getByLabel("Disabled rule").selectOption("M25");
  const panel = await fuzz(person, 10);
  await panel.getByText(/^\d+ of 10 seeds failed\.$/).waitFor();
  await person.button(/^Durability violated \(I4\) in \d+ seed/).click();
  await person.button(/^Shrink seed/).click();
  const finding = person.page.getByRole("region", { name: "Shrink" });
  await finding.getByText(/^Seed \d+ shrank to \d+ actions?\.$/).waitFor({ timeout: 90_000 });
  const steps = finding.getByRole("list", { name: "Steps" });
  await expect(steps.locator(".decision").first()).toContainText("M25");
  await expect(steps.getByRole("listitem").last().locator(".harm")).toContainText("I4");
  const firstStep = await steps.locator("[id]").first().innerText();
  await finding.getByRole("button", { name: "Watch it happen" }).click();
  await expect(finding.getByRole("region", { name: "Replay" }).getByRole("status")).toContainText(firstStep);
  await finding.getByRole("button", { name: "Back to the steps" }).click();
  await isClean(person, "a shrunk failure");
  const clipboard = () => person.page.evaluate(() => navigator.clipboard.readText());
  await finding.getByRole("button", { name: "Copy Rust test" }).click();
  await finding.getByText("Copied.").waitFor();
  await poll(clipboard).toMatch(/#\[test\]\nfn i\d+_holds_with_seed_\d+\(\)/);
  await finding.getByRole("button", { name: "Copy URL" }).click();
  await poll(clipboard).toMatch(/^http\S*#v=1/);
  const link = new URL(await clipboard()).hash.slice(1);
  await person.close();

  const friend = await Person.shared(site);
  await friend.open(link);
  await friend.page.getByText("exact replay", { exact: true }).waitFor();
  await friend.page
    .getByRole("button", { name: /violated/ })
    .first()
    .waitFor();
  await friend.close();
});

test("without workers, fuzzing runs in time slices, can omit the user's actions, and the run still plays", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    // @ts-expect-error: simulates a sandboxed frame, in which creating a worker throws
    window.Worker = class {
      constructor() {
        throw new DOMException("refused", "SecurityError");
      }
    };
  });
  await person.open("v=1&seed=5&act=100.crash.0_200.crash.0&at=300");
  await person.findBugs("Fuzz this run");
  await person.page.getByRole("combobox", { name: "Faults" }).selectOption("here");
  await person.idle();
  await expect(person.button("Failure probability")).toHaveCount(0);
  const panel = await fuzz(person, 1);
  await panel.getByText(/ 1 seed survived your 2 actions, /).waitFor();
  await panel.getByLabel("Your actions").selectOption("omit");
  await fuzz(person, 2);
  await panel.getByText("2 seeds passed").waitFor();
  await panel.getByText(/ 2 seeds had no crash, /).waitFor();
  await person.button("Back to the run").click();
  await person.button("Play").click();
  await poll(async () => (await person.place()).tick).toBeGreaterThan(302);
  await person.close();
});

test("a run that loses a write shrinks, and its estimate leads to the decisive action", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&story=a9&mutations=M02&at=1600", "?card=off");
  await person.findBugs("Fuzz this run");
  await person.button("Shrink this run").click();
  await page.getByRole("list", { name: "Steps" }).locator(".fault", { hasText: "R3 and R4" }).first().waitFor({ timeout: 60_000 });
  await person.button("Failure probability").click();
  const estimate = page.getByRole("region", { name: "Failure probability" });
  await estimate.getByText("The probability jumps at 0.64 s (story: partition R0, R1 and R2 from R3 and R4)").waitFor({ timeout: 60_000 });
  await expect(estimate.getByText(/\bticks?\b/)).toHaveCount(0);
  await expect(estimate.getByRole("img")).toHaveAccessibleName(/0\.64 s: \d+ of \d+ runs/);
  await estimate.getByRole("button", { name: "Go to 0.64 s" }).click();
  await isClean(person, "an estimate over the timeline", { part: "vsr-probability-strip" });
  await person.stands();
  await poll(() => person.place()).toMatchObject({ tick: 64 });
  await person.findBugs("Fuzz this run");
  await expectAct(person, page.getByRole("button", { name: "Reseed and play" }), "65.luck.1");
  await person.close();
});

test("crash points find an ack before its fsync, a failure has its own estimate, and a long range stops", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await page.addInitScript(() => Object.defineProperty(navigator, "hardwareConcurrency", { value: 3 }));
  await person.open("v=1&seed=211&load=0.1&mutations=M17&at=150", "?view=crashes");
  await expect(page.getByLabel("From", { exact: true })).toHaveValue("0.51 s");
  await page.getByLabel("To", { exact: true }).fill("800 ms");
  await person.button("Try every crash").click();
  await page.getByRole("heading", { name: /^\d+ crashes: \d+ failed/ }).waitFor({ timeout: 60_000 });
  await isClean(person, "crash points");
  await person.button("Failure probability").click();
  await person.button("Stop").click();
  await person.button(/^Open crash/).click();
  await person.button(/^\d+ invariants? violated$/).waitFor();
  await person.button("Close the estimate").click();
  await page.goBack();
  await page.getByLabel("To", { exact: true }).fill("20");
  await person.button("Try every crash").click();
  await page.getByRole("heading", { name: /crashes tried/ }).waitFor();
  await person.button("Stop").click();
  await page.getByText("From 0.51 s to 20.00 s. Stopped.").waitFor();
  await person.close();
});

test("charts have axes that seek, and the slowest request leads to its messages", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&seed=211&replicas=5&faults=heavy&at=2400");
  await person.view("Charts");
  await person.timeline.getByText("Latency").waitFor();
  const labels = async () => (await person.timeline.locator("text").allTextContents()).join();
  await poll(labels).toMatch(/0,(12\.5 s,)?25 s,Latency,p50,max/);
  const { link } = await person.place();
  const time = await person.timeline.getByText("10 s", { exact: true }).boundingBox();
  const lane = await person.timeline.getByText("Latency").boundingBox();
  await page.mouse.click(time.x + time.width / 2, time.y + time.height / 2);
  await person.elsewhere(link);
  await poll(async () => Math.abs((await person.place()).tick - 1000)).toBeLessThan(15);
  await page.mouse.click(time.x, lane.y + 20);
  const request = page.getByRole("group", { name: "20.15 s: C0, op 2" });
  await request.getByText("440 ms to reach a quorum, 19.59 s to recover from a lost Reply").waitFor();
  await isClean(person, "the latency card", { part: "vsr-details" });
  await request.getByRole("button", { name: "Show messages" }).click();
  await page.getByRole("region", { name: "Messages", exact: true }).waitFor();
  await page
    .locator("vsr-timeline")
    .getByText(/^C0 waited 20.15 s for op 2: .* lost Reply/)
    .waitFor();
  await person.close();
});

test("two branches are compared on one time axis, with their first difference described and marked in the log", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&seed=7&clients=2&load=0.1&at=600");
  await page.keyboard.press("Shift+ArrowLeft");
  await person.at(500);
  await page.keyboard.press("1");
  await person.acts(person.button("Crash replica 0"));
  await person.seconds(1);
  await page.getByRole("button", { name: /^Side by side with branch \d+/ }).click();
  const told = page.getByText(/^The runs diverge at 5\.01 s: “Action: crash R0” in the first run, .+ in the second/);
  await told.waitFor();
  await told.getByRole("button", { name: "5.01 s" }).click();
  await person.stands();
  await person.listEvents();
  await page.locator("vsr-events li.parts").waitFor();
  await person.view("Messages");
  const diagram = page.getByRole("region", { name: "Messages", exact: true });
  await diagram.getByText("runs diverge").waitFor();
  await isClean(person, "two futures", { part: "vsr-timeline" });
  await person.button("Close the side-by-side view").click();
  await told.waitFor({ state: "detached" });
  await person.close();
});
