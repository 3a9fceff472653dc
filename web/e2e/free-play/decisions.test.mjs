/** The decision in the drawing, and the sentence under it, while a visitor steps through a run. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const drawn = ({ page }, words) => page.locator("vsr-stage .drawing text", { hasText: words });
const sentence = ({ page }, words) => page.locator("vsr-narration .line", { hasText: words });

test("stepping through a commit fills its tally, and the sentence says what each step did", async () => {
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
  await person.close();
});

test("the countdown names the replica that will abdicate", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=4&act=100.cut.0c0-12_200.send.c0.stale&at=900");
  await sentence(person, /R0 abdicates in/).waitFor();
  await person.close();
});

test("a decision waits until the quiz is answered", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=211&story=a39&at=63");
  await person.button("Show me").waitFor();
  await drawn(person, /^R0$/).waitFor();
  assert.equal(await drawn(person, /2 of 3 acks/).count(), 0);
  await person.button("Show me").click();
  await drawn(person, /2 of 3 acks/).waitFor();
  await person.close();
});
