/** Overview and its cards, by pointer, touch and keyboard, in an embed and as an image. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const CHAOS = "v=1&seed=211&faults=chaos&at=9000";
const SCRIPT = "v=1&replicas=5&load=1&act=100.cut.3-4_200.crash.0_400.heal&at=1500";

const site = await openSite();
after(() => site.close());

const cardOf = ({ page }, name = "Outage") => page.getByRole("region", { name, exact: true });

const listOf = ({ page }) => page.getByRole("list", { name: "Overview as a list" });

async function centreOf(locator) {
  return eventually(async () => {
    const { x, y, width, height } = await locator.boundingBox();
    return [x + width / 2, y + height / 2];
  });
}

test("an outage late in a run opens with its facts and proved cause, survives sharing, and plays beside the run without it", async () => {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  await person.open(CHAOS);
  const outages = person.timeline.locator(".outage");
  await outages.first().waitFor();
  const followed = await outages.count();
  await person.timelineMenu("Whole run");
  await outages.nth(followed).waitFor();
  await page.mouse.click(...(await centreOf(person.timeline.getByText(/5\.\d s$/).last())));
  const cause = await cardOf(person)
    .getByText(/^Cause: R\d/)
    .innerText();
  await person.whatHappened.getByText(/^C\d got its reply/).waitFor();
  const details = await person.details();
  const facts = async () => (await details.getByRole("listitem").allInnerTexts()).join();
  await poll(facts).toMatch(/the primary, crashed.*voted.*change to view.*became primary.*got its reply/s);
  await poll(() => person.place()).toMatchObject({ live: 9000 });
  await isClean(person, "an outage's card");

  await person.button("Share").click();
  const url = await page.getByRole("dialog").getByRole("textbox", { name: "URL", exact: true }).inputValue();
  await page.goto("about:blank");
  await page.goto(url);
  await cardOf(person).getByText(cause).waitFor();
  await person.button("Watch both runs").click();
  await page.getByRole("region", { name: /^Without “R\d/ }).waitFor();
  await poll(() => atob(new URLSearchParams(new URL(page.url()).hash).get("compare") ?? "")).toMatch(/act=\d+\.omit\.1/);
  await person.close();
});

test("the list has the same spans, removing a fault opens a branch without its outage, and Share saves an image", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(SCRIPT);
  await person.timelineMenu("As a list", (control) => control.press("Enter"));
  const entries = listOf(person).getByRole("button", { name: /^\d+\.\d\d s/ });
  await poll(async () => (await entries.allInnerTexts()).join()).toMatch(
    /R0 is primary of view 0.*R3–R4 cut, for 3\.0 s.*Outage: no reply for.*R1 is primary of view 1/s,
  );
  await entries.filter({ hasText: "Outage" }).press("Enter");
  await cardOf(person).getByText("Cause: R0 crashed.").waitFor();
  const details = await person.details();
  await poll(async () => (await details.innerText()).match(/R3.*R4 again|cut off/g)).toEqual(["R3 could reach R4 again"]);
  await person.button("Back to the list").press("Enter");
  await entries.filter({ hasText: "R0 crashed" }).press("Enter");
  await person.button("Remove this fault").press("Enter");
  await person.at(1500);
  await poll(() => person.place()).toMatchObject({ acts: ["100.cut.3-4", "400.heal"] });
  await person.timeline.locator(".outage").waitFor({ state: "detached" });
  await page.getByRole("button", { name: /^Go to branch/ }).click();
  await person.timeline.locator(".outage").waitFor();

  await person.share("Image");
  await page.getByLabel("Content").selectOption("Overview");
  const [download] = await Promise.all([page.waitForEvent("download"), person.button("Save as SVG").click()]);
  const svg = Buffer.concat(await (await download.createReadStream()).toArray()).toString();
  assert.match(svg, /writes acknowledged, 0 lost.*no reply for.*primary, view 1/s);
  await person.close();
});

test("a card names no cause by chance, selects its outage's group, and measures a slowdown", async () => {
  const person = await Person.shared(site);
  const openLast = async (link, hasText) => {
    await person.open(link);
    await person.timelineMenu("As a list");
    await listOf(person).getByRole("button").filter({ hasText }).last().click();
  };
  await openLast("v=1&seed=1&clients=4&sessions=3&load=1&act=100.crash.2_150.restart.2&at=4000", "Outage");
  await cardOf(person).getByText("No replay showed a cause.").waitFor();
  await openLast("v=1&load=0.2&partitions=2&act=300.filter.0to12.all.g1&at=700", "Outage");
  await cardOf(person).getByText("Cause: R0 → R1, R2 drops everything in g1.").waitFor();
  await poll(() => person.page.locator("vsr-span-card").evaluate((card) => card.state.run.frame.group)).toBe("g1");
  await openLast("v=1&load=1&act=500.delay.0to12.70&at=3000", "delayed");
  await cardOf(person, "Fault").getByText("During it: 1.2 replies/s").waitFor();
  await person.close();
});

test("a fault's chip opens its card, which leads to the outage and undoes the fault", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&load=1&act=100.cut.1-2_150.heal_200.crash.0&at=1000");
  const card = cardOf(person, "Fault");
  await person.button("Explain: R0 crashed").click();
  await card.getByText("You injected it at 2.00 s.").waitFor();
  await card.getByRole("button", { name: "Remove this fault" }).waitFor();
  await isClean(person, "a fault's card", { part: "vsr-details" });
  const restart = await person.acts(card.getByRole("button", { name: "Restart" }));
  assert.equal(restart, "1001.restart.0");
  await card.getByText("You injected it at 2.00 s, for 8.0 s.").waitFor();
  await card.getByRole("button", { name: /Outage: no reply/ }).click();
  await cardOf(person).getByText("Cause: R0 crashed.").waitFor();
  await person.open("v=1&replicas=5&act=100.cut.0c0-1234_100.mute.2-3&at=110");
  await person.button("Explain: R2 → R3 cut").click();
  await card.getByRole("heading", { name: "R2 → R3 cut" }).waitFor();
  await person.close();
});

test("a card that was opened during an outage follows it to its end", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  await person.open("v=1&load=0.1&retry=50&act=100.crash.0&at=550");
  await person.openTimeline();
  await person.page.touchscreen.tap(...(await centreOf(person.timeline.locator(".outage"))));
  await cardOf(person)
    .getByRole("heading", { name: /^No reply for 4\.\d s so far$/ })
    .waitFor();
  await person.seconds(5);
  await cardOf(person)
    .getByRole("heading", { name: /^No reply for 6\.\d s$/ })
    .waitFor();
  await cardOf(person).getByText("Cause: R0 crashed.").waitFor();
  await person.close();
});

test("a timeout and a view change open their cards, which lead to the messages", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await page.setViewportSize({ width: 1440, height: 900 });
  await person.open("v=1&seed=4&act=200.crash.0_900.restart.0&at=1500");
  await page.mouse.click(...(await centreOf(person.timeline.getByText("waiting 5 s for a heartbeat from R0"))));
  await cardOf(person, "Timeout").getByText("R1, 5 s from 1.96 s").waitFor();
  await person.replica(1).and(page.locator('[aria-pressed="true"]')).waitFor();
  await person.timelineMenu("As a list");
  await listOf(person).getByRole("button", { name: "View change to view 1" }).click();
  await cardOf(person, "View").getByText("R1 became primary after 130 ms.").waitFor();
  const steps = /R1 voted.*R2 voted.*merged the logs.*started view 1/s;
  await expect(cardOf(person, "View")).toHaveText(steps, { useInnerText: true });
  await person.button("Show messages").click();
  await page.locator("vsr-timeline .drawing").getByText("2 of 2 logs").waitFor();
  await person.close();
});

test("an embed shows the strip with its cards", async () => {
  const person = await Person.calm(site, { viewport: { width: 720, height: 420 } });
  const { page } = person;
  await page.goto(`${site.url}embed.html?show=clients#${SCRIPT}`);
  await person.button(/Play/).click();
  await page.getByRole("heading", { name: /writes acknowledged, 0 lost/ }).waitFor();
  await page.mouse.click(...(await centreOf(person.timeline.locator(".outage"))));
  await cardOf(person).getByText("Cause: R0 crashed.").waitFor();
  await person.close();
});

test("a new size says that it replaced the visitor's run, and offers it back", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&load=1&at=100");
  await person.replica(0).click();
  const crash = await person.acts(person.button("Crash replica 0"));
  await (await person.setting("Replicas")).fill("4");
  await person.button("Start").click();
  await person.replica(3).waitFor();
  await person.button("Return to the last run").click();
  await person.replica(0, "crashed").waitFor();
  await poll(() => person.place()).toMatchObject({ acts: [crash] });
  await person.open("v=1&replicas=4&members=012&act=10.members.013&at=300");
  await person.button(/^Settings.*3 replicas/).waitFor();
  await person.close();
});

test("the second of two runs is drawn while they play, and keeps up with each step", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&load=1&act=20.crash.2&at=30");
  await person.button("Explain: R2 crashed").click();
  await person.button("Watch both runs").click();
  await person.speed.selectOption("1×");
  // Each reply is a stroke, and the run had fewer than this when it was opened.
  const hasGrown = (timeline) => timeline.querySelectorAll(".replies")[1]?.getAttribute("d").split("M").length > 10;
  await person.page.waitForFunction(hasGrown, await person.timeline.elementHandle());
  await person.button("Pause").click();
  await person.seconds(1);
  const bars = person.timeline.locator('rect[fill="var(--v0)"]');
  await eventually(async () => {
    const widths = await bars.evaluateAll((all) => all.map((bar) => bar.getAttribute("width")));
    assert.deepEqual(widths, [widths[0], widths[0]]);
  });
  await person.close();
});
