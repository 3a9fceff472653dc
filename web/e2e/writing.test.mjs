/**
 * A person's own writes: each press of *Write* is one, whatever clients are busy with. It must never wait for a
 * quiet moment.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openSite } from "./harness.mjs";
import { Person, QUICK, replayer } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("in the opening every press writes, and what waits is shown until a client is free", async () => {
  const person = await Person.shared(site);
  await person.open("");
  await person.seconds(1);
  const { acts: before } = await person.place();
  /** @type {string[]} */
  const written = [];
  for (let press = 0; press < 14; press += 1) written.push(await person.write());
  assert.ok(written.every((act) => /^\d+\.send\.c0\.hello$/.test(act)), written.join());
  assert.equal(await person.page.getByText(/^Action rejected/).count(), 0);
  await person.page.locator("vsr-stage").getByText(/^\+1?\d$/).waitFor();
  await person.page.getByRole("button", { name: /^Client 0, .*, 1?\d queued$/ }).waitFor();

  await person.seconds(5);
  await person.button(/^Client 0, .* queued$/).waitFor({ state: "detached" });
  const { link, hash, acts } = await person.place();
  assert.deepEqual(acts.slice(before.length).filter((act) => !act.endsWith(".end-story")), written);
  assert.equal((await replayer())(link), hash);
  await person.close();
});

test("with several clients, the visitor chooses which one sends", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&clients=3&at=110");
  await person.page.getByRole("combobox", { name: "Send from" }).selectOption("2");
  assert.equal(await person.acts(person.button("Send")), "111.send.c2.hello");
  assert.equal(await person.acts(person.button("Read")), "111.read-back.c2");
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
  await notice.waitFor();
  assert.equal(await notice.count(), 1);
  const after = await person.place();
  assert.deepEqual(after, before);
  await person.close();
});
