/** The Messages level, by mouse and touch. */

import { after, before } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

/** @param {Person} person @param {string | RegExp} text */
const label = (person, text) => person.page.locator("vsr-timeline .messages .drawing").getByText(text, { exact: true }).first();

for (const [where, options] of Object.entries({ "on a phone": phone, ...sized({}, { "by mouse": {} }) })) {
  sweep(`pressing a message breaks down its latency, its card leads to it, and later marks stay, ${where}`, async () => {
    const person = await Person.calm(site, options);
    await person.open("v=1&story=a1&at=640", "?view=messages&range=610-640");
    // The drawing itself takes no pointer events.
    await label(person, "Reply 9").click({ force: true });
    await person.card.getByRole("heading", { name: /Reply/ }).waitFor();
    await person.stands();
    await poll(() => person.place()).toMatchObject({ tick: 640 });
    await person.button("Go to 6.22 s").click();
    await person.at(622);
    await person.page.getByText("C3 waited 100 ms for op 9: 10 ms until a primary prepared it, 80 ms to reach a quorum, 10 ms to deliver the Reply.").waitFor();
    await label(person, /^6\.\d\d s$/).waitFor();
    await label(person, "crashed").waitFor();
    await isClean(person, "the messages", { part: "vsr-timeline" });
    await person.close();
  });
}

test("only lasting faults are labelled, heartbeats can be shown, and Messages opens on activity, however old", async () => {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  await person.open("v=1&load=0&act=150.cut.2-0_180.fill.0_300.join.2-0_320.crash.1&at=520", "?view=messages&range=330-520");
  await label(person, /disk full/).waitFor();
  await expect(label(person, /cut|Commit/)).toHaveCount(0);
  await person.button("Heartbeats").click();
  await label(person, "Commit").waitFor();
  await label(person, /receiver down/).waitFor();
  await person.button("Heartbeats").click();

  for (const link of ["v=1&seed=7&at=30", "v=1&load=0&act=50.send.c0.hi&at=9000"]) {
    await person.visit(link);
    await person.view("Overview");
    await person.view("Messages");
    await label(person, /^PrepareOk/).waitFor();
  }
  await poll(() => person.place()).toMatchObject({ tick: 9000 });
  await person.close();
});

test("the page turns during playback, and follows a seek to events that the engine has forgotten", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 700 } });
  await person.open("v=1&seed=7&clients=4&load=1&at=4000", "?view=messages");
  await label(person, /^39\.\d\d s$/).waitFor();
  await person.button("Play").click();
  await label(person, /^[4-9]\d\.(?!00)\d\d s$/).waitFor();
  await person.button("Pause").click();
  const bar = await person.page.getByRole("slider", { name: "Timeline" }).boundingBox();
  await person.page.mouse.click(bar.x + 0.08 * bar.width, bar.y + bar.height / 2);
  await label(person, /^\d\.\d\d s$/).waitFor();
  await person.page.locator("vsr-timeline .arrow.strong").first().waitFor();
  await person.close();
});
