/** The automatic speed on a virtual clock, Run until, and actions that share a tick. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

test("at the default speed, the status line rests on the first phase of a failover", async () => {
  const person = await Person.clocked(site, { viewport: { width: 1100, height: 720 } });
  const { page } = person;
  await person.open(`v=1&seed=211&${QUICK}&at=200`);
  await person.button("Play").click();
  await person.replica(0).press("Enter");
  await person.acts(person.button("Crash replica 0"));
  await page.locator("vsr-narration").evaluate((narration) => {
    window.lines = [];
    setInterval(() => window.lines.push(narration.checkVisibility() ? narration.shadowRoot.textContent.trim() : ""), 100);
  });
  await page.clock.runFor(9000);
  const labels = await page.evaluate(() => window.lines.map((line) => line.split(":")[0]));
  assert.ok(labels.filter((label) => label === "Timeout").length >= 15, `Timeout is shown for 1.5 s: ${labels}`);
  assert.ok(labels.indexOf("Votes") > labels.lastIndexOf("Timeout"), `Votes follows: ${labels}`);
  await person.close();
});

test("after Run until, paused actions share a tick, also in the URL", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open(`v=1&seed=211&${QUICK}&at=14`, "?speed=0.1&idle=play");
  await person.timelineMenu("Run until…", (control) => control.press("Enter"));
  await person.button("Run until this message is sent").press("Enter");
  await page
    .getByText(/^[\d.]+ s: .*Prepare/)
    .first()
    .waitFor();
  await person.timelineMenu("Step one tick");
  await person.stands();
  const tick = (await person.place()).tick + 1;
  const prepares = page.getByRole("button", { name: /^Select packet/ }).filter({ hasText: /Prepare\b/ });
  const onFirstPrepare = async (name) => {
    await page.locator("body").press("Escape");
    await person.menu("Cluster as a list");
    await prepares.first().click();
    return person.acts(person.button(name));
  };
  const first = await onFirstPrepare("Drop this packet");
  const second = await onFirstPrepare(/^Delay this packet/);
  assert.match(`${first} ${second}`, new RegExp(`^${tick}\\.drop\\.0to1\\.\\d+ ${tick}\\.delay-packet\\.0to2\\.\\d+\\.20$`));
  await page.waitForURL(new RegExp(`\\?speed=0\\.1&idle=play#.*at=${tick}\\.2`));
  await person.speed.selectOption("Auto");
  await page.waitForURL((url) => url.search === "");
  await person.close();
});

test("Run until works by touch in an embed, and says why it stays put", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  await page.goto(`${site.url}embed.html#v=1&load=0&act=100.crash.0`);
  await page.locator("#still").getByRole("button", { name: "Play" }).tap();
  await person.stands();
  await person.button("Run until…").tap();
  await person.button("View change").tap();
  await page
    .getByText(/^[\d.]+ s: .*view 1/)
    .first()
    .waitFor();
  const { link } = await person.place();

  await person.button("Run until…").tap();
  const condition = page.getByLabel("Condition", { exact: true });
  for (const [text, message] of [
    ["r7-up", /R7|replica/],
    ["r0-down", /r0-down is already true/],
    ["view-9", /view-9 does not become true within 10 simulated minutes/],
  ]) {
    await condition.fill(text);
    await condition.press("Enter");
    await page.getByRole("alert").filter({ hasText: message }).waitFor();
  }
  await page.locator("vsr-run-until").evaluate(async (menu) => {
    // Start and cancel in one task, because the search could finish before a second browser command arrives.
    const press = (name) => [...menu.shadowRoot.querySelectorAll("button")].find((button) => button.textContent === name).click();
    menu.shadowRoot.querySelector("input").value = "r1-primary";
    menu.shadowRoot.querySelector("input").form.requestSubmit();
    await menu.updateComplete;
    press("Cancel");
  });
  await condition.fill("r0-down");
  await condition.press("Enter");
  await page.getByRole("alert").filter({ hasText: "already true" }).waitFor();
  await poll(() => person.place()).toMatchObject({ link });
  await condition.fill("R1 primary");
  await person.button("Run until this condition is true").tap();
  await person.replica(1, "primary, view 1").waitFor();
  await person.close();
});
