/**
 * A person's own writes: each press of *Write* is one, whatever clients are busy with. It must never wait for a
 * quiet moment.
 */

import { after, before, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("every press writes, queued writes are shown, and the visitor chooses among several clients", async () => {
  const person = await Person.shared(site);
  const actions = async () => (await person.place()).acts;
  await person.open("v=1&load=0&at=110");
  for (let press = 0; press < 3; press += 1) await person.write();
  await poll(actions).toEqual(Array(3).fill(expect.stringMatching(/^\d+\.send\.c0\.hello$/)));
  await person.page.locator("vsr-stage").getByText(/^\+\d$/).waitFor();
  await person.button(/^Client 0, .*, \d queued$/).waitFor();
  await person.seconds(1);
  await expect(person.button(/^Client 0, .* queued$/)).toHaveCount(0);

  await person.visit("v=1&clients=3&at=110");
  await person.page.getByRole("combobox", { name: "Send from" }).selectOption("2");
  await person.button("Send").click();
  await person.button("Read").click();
  await poll(actions).toEqual(["111.send.c2.hello", "111.read-back.c2"]);
  await person.close();
});

test("a press that is refused says why once, and leaves nothing in the link", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&act=205.cut.0-1&at=210`);
  const before = await person.place();
  await person.link(0, 1, ": ").focus();
  await person.page.keyboard.press("Enter");
  await person.button("More…").click();
  const cut = person.button("Cut R0 → R1");
  for (let press = 0; press < 3; press += 1) await cut.click();
  const notice = person.page.getByRole("status").getByText(/^Action rejected: .*already/);
  await person.idle();
  await expect(notice).toHaveCount(1);
  await poll(() => person.place()).toEqual(before);
  await person.close();
});
