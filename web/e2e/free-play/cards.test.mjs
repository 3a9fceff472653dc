/** The cards of a replica, a link and a message, and where the one card opens. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const FREE = "v=1&seed=211&load=0.1&retry=50&ordered=yes";
const CLOGGED = `${FREE}&act=100.clog.0to2.0_150.send.c0.plum&at=400`;

const site = await openSite();
after(() => site.close());

const group = (person, name) => person.card.getByRole("group", { name, exact: true });

async function openMessage(person, hasText) {
  await person.menu("Cluster as a list");
  await person
    .button(/^Select packet/)
    .filter({ hasText })
    .first()
    .click();
}

test("a replica behind a clog says so, and its card undoes the clog", async () => {
  const person = await Person.shared(site);
  await person.open(CLOGGED);
  await person.replica(2).click();
  await person.card.getByText("The link from R0 to R2 is clogged.").waitFor();
  assert.match(await person.acts(person.card.getByRole("button", { name: /^Unclog/ })), /\.clog\.0to2\.1$/);
  await person.close();
});

test("a crash empties the memory and keeps the disk, and no action moves", async () => {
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
  assert.deepEqual(await boxes(), before);
  await person.close();
});

test("a replica's events are those of the shown group", async () => {
  const person = await Person.calm(site);
  const eventsOf = async (query) => {
    await person.open(`${FREE}&act=100.crash.0&at=580`, query);
    await person.button("Events").click();
    return group(person, "Events").innerText();
  };
  assert.match(await eventsOf("?select=1&group=meta"), /primary of view 1/);
  const events = await eventsOf("?select=1");
  assert.match(events, /op \d/);
  assert.doesNotMatch(events, /primary of view 1/);
  await person.close();
});

test("a Prepare shows what it carries, and its receiver does what the card forecast", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=7&load=0&delay-min=20&delay-mean=20&act=100.send.c0.plum&at=145");
  const before = await person.place();
  await openMessage(person, /Prepare \d/);
  assert.match(await person.card.locator(".fields").innerText(), /(?=.*plum)(?=.*commit)/s);
  const forecast = await group(person, "On arrival").getByRole("list").innerText();
  assert.deepEqual(await person.place(), before);
  await person.seconds(1);
  assert.equal(await group(person, "What happened").getByRole("list").innerText(), forecast);
  assert.equal(await person.button("Drop this packet").getAttribute("aria-disabled"), "true");
  await person.close();
});

test("a link leads to a held StartView, which shows its headers", async () => {
  const person = await Person.shared(site);
  await person.open(`${FREE}&act=100.crash.0_200.hold.1to2.StartView&at=680`);
  await person.link(1, 2).press("Enter");
  await group(person, "Messages in flight")
    .getByRole("button", { name: /StartView\b/ })
    .first()
    .click();
  await person.card.locator(".fields", { hasText: /headers\s*ops? \d/ }).waitFor();
  await group(person, "On arrival").getByText("still in flight").waitFor();
  await person.close();
});

test("one press on a decision opens its code, and a shared URL opens it again", async () => {
  const person = await Person.calm(site);
  await person.open(`${FREE}&act=100.crash.0_200.hold.2to1.DoViewChange&at=680`);
  await person.button("R1: 1 of 2 logs").click();
  const code = person.card.locator("vsr-code").getByText(/\.rs:\d+/);
  const source = await code.innerText();
  const url = new URL(await (await person.share()).getByRole("textbox").first().inputValue());
  await person.open(url.hash.slice(1), url.search);
  assert.equal(await code.innerText(), source);
  await person.close();
});

test("one card is open at a time, Back and Escape close it, and the focus returns", async () => {
  const person = await Person.calm(site);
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
  assert.equal(await person.card.count(), 0);
  await person.close();
});

test("on a phone and in an embed, the card covers neither Play nor its replica", async () => {
  const person = await Person.calm(site, { hasTouch: true });
  const { page } = person;
  for (const path of ["", "embed.html"]) {
    for (const run of [CLOGGED, "v=1&story=rescue"]) {
      await page.goto("about:blank");
      await page.goto(`${site.url}${path}#${run}`);
      if (path) await person.button(/Play/).tap();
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
