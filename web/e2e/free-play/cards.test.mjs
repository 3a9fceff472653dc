/** The cards of a replica, a link and a message, where the one card opens, and the decisions in the drawing. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const FREE = "v=1&seed=211&load=0.1&retry=50&ordered=yes";
const CLOGGED = `${FREE}&act=100.clog.0to2.0_150.send.c0.plum&at=400`;

const site = await openSite();
after(() => site.close());

const group = (person, name) => person.card.getByRole("group", { name, exact: true });
const drawn = ({ page }, words) => page.locator("vsr-stage .drawing text", { hasText: words });
const sentence = ({ page }, words) => page.locator("vsr-narration .line", { hasText: words });

async function openMessage(person, hasText) {
  await person.menu("Cluster as a list");
  await person
    .button(/^Select packet/)
    .filter({ hasText })
    .first()
    .click();
}

test("one card is open at a time, Back and Escape close it, the focus returns, and it undoes a clog", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(CLOGGED);
  await person.panel("Settings");
  await person.replica(0).click();
  await person.replica(2).click({ modifiers: ["Shift"] });
  await person.button("Crash replica 0, 2").waitFor();
  await page.goBack();
  await person.card.waitFor({ state: "detached" });
  await person.replica(1).press("Enter");
  await page.locator("vsr-details:focus-within").waitFor();
  await page.keyboard.press("Escape");
  await page.locator('[data-node="1"]:focus').waitFor();
  await expect(person.card).toHaveCount(0);

  await person.replica(2).click();
  await person.card.getByText("The link from R0 to R2 is clogged.").waitFor();
  const unclog = await person.acts(person.card.getByRole("button", { name: /^Unclog/ }));
  assert.match(unclog, /\.clog\.0to2\.1$/);
  await person.close();
});

test("a crash empties the memory and keeps the disk, no action moves, and the card lists the replica's events", async () => {
  const person = await Person.shared(site);
  await person.open(`${FREE}&act=50.send.c0.plum&at=100`);
  await person.replica(1).click();
  const entry = (layer) => group(person, layer).getByRole("button", { name: /“plum”/ });
  const actions = person.card.getByRole("toolbar").getByRole("button");
  const boxes = () => actions.evaluateAll((all) => all.map((button) => button.getBoundingClientRect().toJSON()));
  await entry("Memory").waitFor();
  const before = await boxes();
  await person.acts(person.button("Crash replica 1"));
  await entry("Memory").waitFor({ state: "detached" });
  await entry("Disk").waitFor();
  const crashed = await boxes();
  assert.deepEqual(crashed, before);
  await person.button("Events").click();
  await expect(group(person, "Events")).toHaveText(/op \d/, { useInnerText: true });
  await person.close();
});

test("a message's card shows what it carries, and forecasts its arrival or that it is held", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=7&load=0&delay-min=20&delay-mean=20&act=100.send.c0.plum&at=145");
  const before = await person.place();
  await openMessage(person, /Prepare \d/);
  await expect(person.card.locator(".fields")).toHaveText(/(?=.*plum)(?=.*commit)/s, { useInnerText: true });
  const forecast = await group(person, "On arrival").getByRole("list").innerText();
  await poll(() => person.place()).toEqual(before);
  await person.seconds(1);
  await poll(() => group(person, "What happened").getByRole("list").innerText()).toBe(forecast);
  await expect(person.button("Drop this packet")).toHaveAttribute("aria-disabled", "true");

  await person.page.keyboard.press("Escape");
  await person.open(`${FREE}&act=100.crash.0_200.hold.1to2.StartView&at=680`);
  await person.link(1, 2).press("Enter");
  await group(person, /^Messages in flight/)
    .getByRole("button", { name: /StartView\b/ })
    .first()
    .click();
  await person.card.locator(".fields", { hasText: /headers\s*ops? \d/ }).waitFor();
  await group(person, "On arrival").getByText("still in flight").waitFor();
  await person.close();
});

test("one press on a decision opens its code, and a shared URL opens it again", async () => {
  const person = await Person.shared(site);
  await person.open(`${FREE}&act=100.crash.0_200.hold.2to1.DoViewChange&at=680`);
  await person.button("R1: 1 of 2 logs").click();
  const code = person.card.locator("vsr-code").getByText(/\.rs:\d+/);
  const source = await code.innerText();
  const field = (await person.share()).getByRole("textbox").first();
  await expect(field).toHaveValue(/at=680/);
  const url = await field.inputValue();
  await person.page.goto("about:blank");
  await person.page.goto(url);
  await expect(code).toHaveText(source, { useInnerText: true });
  await person.close();
});

test("stepping through a commit fills its tally, and the sentence says what a step did or what comes next", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&load=0&act=30.send.c0.hi&at=38");
  await drawn(person, "1 of 2 acks").waitFor();
  await person.button("Step one event").click();
  await sentence(person, /This step:.*R0 committed/).waitFor();
  await drawn(person, /R0 \+ R\d acks/).waitFor();
  await person.button("One event back").click();
  await sentence(person, /Back to: R2 wrote/).waitFor();
  await drawn(person, "1 of 2 acks").waitFor();
  await person.open("v=1&load=0&act=30.send.c0.hi&at=39");
  await person.page.locator("vsr-headline", { hasText: "has a quorum" }).waitFor();
  await person.timelineMenu("Step one tick");
  await sentence(person, /This step: C0 got the reply/).waitFor();
  await person.open("v=1&seed=4&act=100.cut.0c0-12_200.send.c0.stale&at=900");
  await sentence(person, /R0 abdicates in/).waitFor();
  await person.close();
});

test("a decision waits until the quiz is answered", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=211&story=a39&at=63");
  await person.button("Show me").waitFor();
  await drawn(person, /^R0$/).waitFor();
  await person.idle();
  await expect(drawn(person, /2 of 3 acks/)).toHaveCount(0);
  await person.button("Show me").click();
  await drawn(person, /2 of 3 acks/).waitFor();
  await person.close();
});

test("on a phone and in an embed, the card covers neither Play nor its replica", async () => {
  const person = await Person.calm(site, { hasTouch: true });
  const { page } = person;
  for (const path of ["", "embed.html"]) {
    for (const run of [CLOGGED, "v=1&story=rescue"]) {
      if (path) {
        await page.goto("about:blank");
        await page.goto(`${site.url}${path}#${run}`);
        await person.button(/Play/).tap();
      } else await person.visit(run);
      await person.replica(2).tap();
      for (const [width, height] of [
        [390, 844],
        [720, 420],
      ]) {
        await page.setViewportSize({ width, height });
        for (const control of [person.button("All fields"), person.replica(2), person.button(/^(Play|Pause)$/)]) {
          await control.tap({ trial: true });
        }
      }
    }
  }
  await person.close();
});
